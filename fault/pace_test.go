package fault_test

import (
	"slices"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
)

func TestAtPace(t *testing.T) {
	kill := fault.Default().Only(fault.Kill)[0]
	written := fault.Rule{Kind: kill.Kind, Every: kill.Every, For: kill.For, Target: kill.Target}
	shortened := fault.Default().Only(fault.Isolate)[0]
	shortened.For.Max /= 2
	for name, c := range map[string]struct {
		rules         fault.Rules
		takeover      time.Duration
		rarer, longer time.Duration // factors, for the first rule
	}{
		"a quick system":        {fault.Rules{kill}, time.Second, 1, 1},
		"a slow system":         {fault.Rules{kill}, 15 * time.Second, 10, 10},
		"a written rule":        {fault.Rules{written}, 15 * time.Second, 1, 1},
		"a changed rule":        {fault.Rules{kill}.Rarer(2), 15 * time.Second, 1, 1},
		"beside a short rule":   {fault.Rules{kill, shortened}, 15 * time.Second, 10, 1},
		"a disk":                {fault.Default().Only(fault.StallDisk), 15 * time.Second, 10, 1},
		"a clock":               {fault.Default().Only(fault.ClockFreeze), 15 * time.Second, 10, 1},
		"an outage of minutes":  {fault.LongOutages(), 15 * time.Second, 1, 1},
		"a kill of all servers": {fault.Operations().Only(fault.Kill), 15 * time.Second, 10, 10},
	} {
		before := slices.Clone(c.rules)[0]
		got := c.rules.AtPace(c.takeover)[0]
		if got.Every != before.Every*c.rarer || got.For != (fault.Span{Min: before.For.Min * c.longer, Max: before.For.Max * c.longer}) {
			t.Errorf("%s: every %v for %v has become every %v for %v", name, before.Every, before.For, got.Every, got.For)
		}
	}
}
