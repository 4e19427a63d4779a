package testbinary

import (
	"strings"
	"testing"
)

func TestLibraryStaysOptimized(t *testing.T) {
	for gcflags, want := range map[string]string{
		"all=-N -l": "-gcflags=std=", "all=-l -d=checkptr": "-gcflags=std=-d=checkptr", "all=-m": "", "-N -l": "", "./...=-N -l": "",
	} {
		if got := strings.Join(optimizeLibrary(gcflags), " "); got != want {
			t.Errorf("-gcflags=%s adds %q, want %q", gcflags, got, want)
		}
	}
}
