package workload_test

import (
	"regexp"
	"testing"

	"github.com/hmdsefi/faultline/faultline"
)

// Each cause needs only the operations of its own workload.
func TestShrinkingWorksForOneCause(t *testing.T) {
	skipIfShort(t)
	faultline.ContinueSimulated(t)
	output := runDiary(t, "forgets-count forgets-keys", "FAULTLINE_SHRINK=5s")
	for _, pattern := range []string{
		`shrunk: +to .* [1-3] of \d+ client operations`,
		`before it was shrunk, the run had another cause:\n.*a confirmed write is lost`,
		`\d  lost write +\S+ +Counter, `,
		`\d  lost write +\S+ +Keys: `,
	} {
		if !regexp.MustCompile(pattern).MatchString(output) {
			t.Errorf("the output lacks %s", pattern)
		}
	}
	if t.Failed() {
		t.Log(output)
	}
}
