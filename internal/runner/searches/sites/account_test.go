package sites

import (
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/internal/protocol"
)

func TestSiteNamesEachFaultOnce(t *testing.T) {
	got := details(protocol.Site{Passed: []string{"kill", "lose-answer"}, Left: []string{"lose-answer", "hold"}})
	if want := "; passed: kill; passed in some of its runs: lose-answer; left: hold"; !strings.HasSuffix(got, want) {
		t.Errorf("got %q, want it to end with %q", got, want)
	}
}
