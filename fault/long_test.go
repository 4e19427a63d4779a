package fault

import (
	"slices"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/kernel"
)

func TestAddLongOutage(t *testing.T) {
	const seeds = 200
	phase, rules, grown := Span{sec, 11 * sec}, slices.Concat(Default().Only(Kill), LongOutages()), 0
	for seed := range uint64(seeds) {
		from := kernel.NewStream(seed, "plan")
		planned, _, err := Plan(from, rules, phase.Max, Known{})
		if err != nil {
			t.Fatal(err)
		}
		faults, growth := AddLongOutage(from, rules, planned, phase, Known{})
		if growth == 0 {
			continue
		}
		grown++
		isLong := func(f Fault) bool { return f.For == growth && f.At >= phase.Min }
		if growth < time.Minute || len(faults) != len(planned)+1 || !slices.ContainsFunc(faults, isLong) {
			t.Errorf("seed %d: the run grows by %v for the faults %v", seed, growth, faults)
		}
		if last := faults[len(faults)-1]; last.At+last.For > phase.Max+growth {
			t.Errorf("seed %d: %s ends after the fault phase", seed, last.ID)
		}
	}
	if grown < seeds/10 || grown > seeds/3 {
		t.Errorf("%d of %d seeds have a long outage, want about a fifth", grown, seeds)
	}
}
