package suite

import (
	"slices"
	"testing"

	"github.com/hmdsefi/faultline/internal/accepted"
	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/protocol"
)

// Two tests have the same leak, and there is one entry.
func TestWhichTestsAnEntryExcuses(t *testing.T) {
	leak := finding.Finding{Class: finding.Leak, Signature: "leak | pool.work | @"}
	entryOf := func(test string) []accepted.Entry {
		return []accepted.Entry{{Test: test, Class: leak.Class, Signature: leak.Signature}}
	}
	only := func(test string) acceptedFailures {
		return acceptedFailures{byTest: map[string][]accepted.Entry{test: entryOf(test)}}
	}
	for name, c := range map[string]struct {
		entries acceptedFailures
		want    []string
	}{
		"its own test":   {only("TestB"), []string{"TestB"}},
		"all tests":      {only(accepted.AllTests), []string{"TestA", "TestB"}},
		"a renamed test": {acceptedFailures{orphans: entryOf("TestOld"), heirs: map[string]string{}}, []string{"TestA"}},
	} {
		coordinator := &coordinator{suite: new(protocol.Suite), accepted: c.entries}
		var got []string
		for _, test := range []string{"TestA", "TestB"} {
			excuses := c.entries.excusesOf(test)
			if len(excuses) == 0 {
				continue
			}
			var n node
			n.result.Accepted = []protocol.Excused{{Finding: leak, By: excuses}}
			if coordinator.settleHeirs(&n); !n.hasFailure() {
				got = append(got, test)
			}
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}
