package neededfaults

import (
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/finding"
)

func TestWhatAnEntryOfRunCovers(t *testing.T) {
	random := neededFault{Fault: fault.Fault{Kind: fault.Kill, Nodes: []string{"shop-2"}}, place: "save < pay"}
	atSite := random
	atSite.When.Site = "save < pay"
	for _, c := range []struct {
		faults []neededFault
		needs  string
		want   bool
	}{
		{[]neededFault{random}, "kill on shop-# in save < pay", true},
		{[]neededFault{random}, "kill on shop-# in save", true},
		{[]neededFault{random}, "kill on shop-#", true},
		{[]neededFault{random}, "kill", true},
		{[]neededFault{random}, "kill on shop-# in save < refund", false},
		{[]neededFault{random}, "kill on db in save < pay", false},
		{[]neededFault{atSite}, "kill on shop-# in save", false}, // save has got another caller
		{[]neededFault{random, random}, "kill", false},
		{[]neededFault{random, random, random}, "kill and kill", true},
	} {
		cause := finding.RunEntry{Failure: "lost"}
		for _, f := range c.faults {
			cause.Faults = append(cause.Faults, f.need())
		}
		if got := cause.Fits("lost | needs " + c.needs); got != c.want {
			t.Errorf("an entry for %q covers %q: got %v", c.needs, cause.Needs(), got)
		}
	}
}

func TestCrashIsTracedPastManyHeartbeats(t *testing.T) {
	const harm = 40 * time.Second
	replays := 0
	crashAt := func(at time.Duration) (fault.Activity, bool) { // an activity begins in each second
		replays++
		return fault.Activity{Since: at.Truncate(time.Second)}, at >= harm
	}
	if got := firstHarmful(fault.Activity{Since: 1000 * time.Second}, crashAt); got.Since != harm || replays > 60 {
		t.Errorf("%d replays have led to the activity at %v, want a few dozen and %v", replays, got.Since, harm)
	}
}
