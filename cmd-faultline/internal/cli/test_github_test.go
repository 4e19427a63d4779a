package cli

import (
	"io"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/internal/finding"
)

func TestAnnotationsKeepTextAsText(t *testing.T) {
	root := t.TempDir()
	found := finding.Finding{Class: finding.Timing, Headline: "100%0A\n::notice::hi", File: filepath.Join(root, "a,b", "c_test.go"), Line: 7}
	var out strings.Builder
	writeAnnotations(&out, []*cause{{Finding: found, tests: []string{"TestA/x::y"}}}, root)
	const want = `::error file=a%2Cb/c_test.go,line=7,title=timing in TestA/x%3A%3Ay::100%250A\n::notice::hi` + "\n"
	if out.String() != want {
		t.Errorf("got %q, want %q", &out, want)
	}
}

func TestOutputOfTestsIsNoCommand(t *testing.T) {
	var out strings.Builder
	_, _ = io.WriteString(withoutCommands{to: &out}, "dial [::1]:80\n  \t::notice::a\r::notice::b ##[error]c\n")
	if want := "dial [::1]:80\n  \t\\::notice::a\r\\::notice::b ##\\[error]c\n"; out.String() != want {
		t.Errorf("got %q, want %q", &out, want)
	}
}
