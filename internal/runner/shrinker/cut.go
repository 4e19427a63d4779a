package shrinker

import (
	"cmp"
	"slices"

	"github.com/hmdsefi/faultline/internal/runner/choice"
	"github.com/hmdsefi/faultline/kernel"
)

// Cut returns the run up to its violation, without the later faults and operations. That takes no search, so it comes first
// and needs no budget. It returns nil if the failure names no such moment, or if it needs the rest of the run.
func (s *Shrinker) Cut() *Result {
	if !s.hasTriedCut {
		s.hasTriedCut, s.cut = true, s.cutAt(cmp.Or(s.given.violated, s.Failure.Violated))
	}
	return s.cut
}

func (s *Shrinker) cutAt(violated kernel.Time) *Result {
	shape, end := runShapeOf(s.Schedule), justAfter(violated)
	if violated == 0 || end >= shape.faultsEnd() {
		return nil
	}
	if shape.resize(end); shape.load == choice.LoadListedThenFree {
		shape.load = choice.LoadListed
	}
	entries := slices.DeleteFunc(itemsOf(s.Schedule), func(e item) bool { return e.time() > violated })
	entries[len(entries)-1].shape = shape
	schedule := scheduleOf(s.Schedule, entries)
	schedule.Shrunk = true
	// The two runs are the same up to the violation, so no further run has to show that the cause is the same.
	x := s.execute(schedule, RunOptions{Full: true, Contents: true})
	if x.System == nil || !s.same(x.Failure) || x.HasGivenUp {
		return nil
	}
	recorded, ok := s.replayable(schedule, x)
	if !ok {
		return nil
	}
	s.leads[recorded] = leadsOf(x, s.Fate)
	return s.result(recorded, x)
}
