package run

import (
	"cmp"
	"math"
	"slices"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/kernel"
)

// Distance returns how far a stretch of time is from the nearest step of a fate.
func (f *Fate) Distance(from, until artifact.Duration) (nearest artifact.Duration) {
	nearest = math.MaxInt64
	for _, s := range f.Steps {
		nearest = min(nearest, max(from-s.Time, s.Time-until, 0))
	}
	return nearest
}

// MostFaultsInSummary is how many faults the summary of a fate has at most.
const MostFaultsInSummary = 4

// NearestFaults returns the faults that a summary has: the crashes that its steps speak of, the last crash of its first suspect,
// and the nearest other faults. omitted counts the rest of the faults before its last step.
func (f *Fate) NearestFaults(injector *fault.Injector) (nearest []fault.Fault, omitted int) {
	timeOf := func(one fault.Fault) artifact.Duration { return artifact.Duration(injector.FiredAt(one.ID)) }
	faults := slices.DeleteFunc(slices.Clone(injector.Faults()), func(one fault.Fault) bool {
		return one.Outcome != fault.Fired || f.IsOverAt(timeOf(one))
	})
	slices.SortStableFunc(faults, func(a, b fault.Fault) int { return cmp.Compare(timeOf(b), timeOf(a)) })
	var lastCrash string
	for _, one := range faults {
		if isCrash(one.Kind) && len(f.Suspects) > 0 && slices.Contains(one.Nodes, f.Suspects[0]) {
			lastCrash = cmp.Or(lastCrash, one.ID)
		}
	}
	rank := func(one fault.Fault) artifact.Duration {
		from, until := timeOf(one), timeOf(one)+artifact.Duration(one.For)
		isWithin := func(crash kernel.Time) bool {
			return from <= artifact.Duration(crash) && artifact.Duration(crash) <= until
		}
		if one.ID == lastCrash || isCrash(one.Kind) && slices.ContainsFunc(f.Crashes, isWithin) {
			return -1
		}
		return f.Distance(from, until)
	}
	// Among equals, a fault of some servers says more than a lossy network.
	slices.SortStableFunc(faults, func(a, b fault.Fault) int {
		return cmp.Or(cmp.Compare(rank(a), rank(b)), cmp.Compare(min(len(b.Nodes), 1), min(len(a.Nodes), 1)))
	})
	nearest = faults[:min(len(faults), MostFaultsInSummary)]
	return nearest, len(faults) - len(nearest)
}

func isCrash(kind fault.Kind) bool {
	info, _ := kind.Info()
	return kind == fault.Kill || kind == fault.Terminate || info.Effects&fault.CutsPower != 0
}
