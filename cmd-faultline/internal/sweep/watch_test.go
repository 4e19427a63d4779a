package sweep

import (
	"io"
	"testing"

	"github.com/hmdsefi/faultline/cmd-faultline/internal/testproc"
)

func TestWatchRemovesMarks(t *testing.T) {
	const printed = "\x0f    a_test.go:7: \x1b\x1b[1mwrong\x0e\n\x16--- FAIL: TestA (0.00s)\n"
	const want = "    a_test.go:7: \x1b[1mwrong\n--- FAIL: TestA (0.00s)\n"
	w := &watch{out: &testproc.Output{}}
	if _, err := io.WriteString(w, printed); err != nil {
		t.Fatal(err)
	}
	if got := w.out.String(); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
