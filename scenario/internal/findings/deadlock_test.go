package findings

import (
	"testing"

	"github.com/hmdsefi/faultline/internal/finding"
)

func TestDeadlockStaysApartFromARaceAtTheSameHold(t *testing.T) {
	hold := []string{"a hold at order.go:80"}
	lostUpdate := finding.Cause{Trigger: finding.Race, Promise: "are serial", Code: hold}
	f := new(inquiry)
	f.Cause = finding.Cause{Trigger: finding.Race, Outage: "two orders deadlock", Code: hold}
	victim := access{err: "ERROR: deadlock detected (SQLSTATE 40P01)", lines: []string{"order.go:91"}}
	f.findRace([]access{victim}, nil)
	if lostUpdate.Joins(f.Cause) {
		t.Errorf("the deadlock has the code %q, and joins the lost update", f.Cause.Code)
	}
}
