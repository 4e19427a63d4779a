package testproc

import (
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/internal/protocol"
)

func TestSite(t *testing.T) {
	const stack = "\ngoroutine 7 [running]:\npanic({0x1, 0x2})\n\t/go/panic.go:8\nexample.com/kv.(*Log).Get(0x7)\n\t/kv/log.go:7 +0x1d\n"
	for _, c := range []struct{ name, how, output, want string }{
		{"silent", "exited", "", ""},
		{"log", "exited", "started\n2026/01/02 03:04:05 log.go:7: entry 7 of \"wal\" [a b] is corrupt\n", ": entry # of # is corrupt"},
		{"logfmt", "exited", `time=03:04 level=ERROR msg="key \"some\" is lost" node=n1`, ": key # is lost"},
		{"JSON", "exited", `{"level":"fatal","msg":"term 7 is stale","node":"n1"}`, ": term # is stale"},
		{"not structured", "exited", "bad checksum in msg=7", ": bad checksum in #"},
		{"signal", "ended by a signal: killed", "started\n", ""},
		{"panic", "exited", "panic: index out of range [7]\n" + stack, ": kv.(*Log).Get: panic: index out of range #"},
		{"many goroutines", "exited", "fatal error: out of memory\n" + strings.Repeat(stack, 1000), ": fatal error: out of memory"},
		{"simulated", "exited", "no quorum\n" + protocol.Message{Kind: protocol.ChildCrashed}.String() + "--- FAIL: TestKV (0.1s)\n    kv_test.go:7: it exited before TestKV had a result\nFAIL\n", ": no quorum"},
	} {
		var out Output
		for line := range strings.Lines(c.output) {
			_, _ = out.Write([]byte(line))
		}
		if got := Site(c.how, out.LastWords()); got != c.how+c.want {
			t.Errorf("%s: the cause is %q, want %q", c.name, got, c.how+c.want)
		}
	}
}
