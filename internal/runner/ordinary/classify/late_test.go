package classify

import (
	"testing"

	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/protocol"
)

func TestMissedDeadlineIsNeverAccepted(t *testing.T) {
	failed := []NativeFailure{{Test: "TestStore", Output: "store_test.go:9: faultline: the search is unfinished after 7 runs\n"}}
	entry := []finding.Excuse{Native(failed, nil)[0].Excuse()}
	if found := Native(failed, entry)[0]; len(found.By) == 0 {
		t.Fatal("the entry does not cover its own failure")
	}
	failed[0].Unchecked = protocol.MissedDeadline
	if found := Native(failed, entry)[0]; len(found.By) > 0 || found.Indistinct == "" {
		t.Errorf("a missed deadline is covered by %v, or can be accepted: %q", found.By, found.Indistinct)
	}
}
