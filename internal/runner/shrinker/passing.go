package shrinker

import (
	"cmp"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/choice"
	"github.com/hmdsefi/faultline/internal/runner/run"
)

// Passing is the shrunk run without one of its parts, in which the failure is gone. The story is the
// difference between the two runs.
type Passing struct {
	Run     *run.Result // recorded, with the contents of its messages
	Without string      // what it lacks, such as "the kill on app"
}

// maxRemoved is how many faults are removed one at a time in search of a run that passes.
const maxRemoved = 3

// variation is a schedule without some of its items, and what it lacks in words.
type variation struct {
	schedule *fault.Schedule
	without  string
}

// NearestPassing returns the first variation of a shrunk run that passes, or nil. It makes its few
// runs even if the search has used up its work, because a search that was cut short needs the comparison most.
func (s *Shrinker) NearestPassing(small *fault.Schedule, x *run.Result) *Passing {
	if len(small.Faults) == 0 && len(x.System.Sim.Nodes()) == 1 {
		return nil // the switches of an ordinary test are its whole story
	}
	for _, v := range variationsOf(small) {
		if !s.mayFinish(recordingFactor * x.Work()) {
			break
		}
		if y := s.execute(v.schedule, RunOptions{Full: true, Contents: true}); y.System != nil && y.Failure == nil && y.SetupErr == nil {
			return &Passing{Run: y, Without: v.without}
		}
	}
	return nil
}

// variationsOf returns the variations of a schedule, the most similar first: without one of its last
// faults, without all faults, and without its disturbances too. A run is the same as the shrunk run up to
// the first item that it lacks.
func variationsOf(small *fault.Schedule) (list []variation) {
	all := itemsOf(small)
	faults := slices.DeleteFunc(slices.Clone(all), func(e item) bool { return e.fault == nil || e.fault.Outcome != fault.Fired })
	slices.SortStableFunc(faults, byTime)
	for _, e := range slices.Backward(faults[max(len(faults)-maxRemoved, 0):]) {
		list = append(list, variation{scheduleOf(small, allBut(all, e)), nameAmong(faults, e)})
	}
	rest := slices.DeleteFunc(all, func(e item) bool { return e.fault != nil })
	if len(faults) > 1 {
		list = append(list, variation{scheduleOf(small, rest), "the faults"})
	}
	if rest = slices.DeleteFunc(rest, func(e item) bool { return !e.disturbs() }); len(rest) > 0 {
		without := "the disturbances"
		if !slices.ContainsFunc(rest, func(e item) bool { return !choice.OfScheduler(*e.choice) }) {
			without = "the switches"
		}
		if len(faults) > 0 {
			without = "the faults and " + without
		}
		list = append(list, variation{calmed(small), without})
	}
	return list
}

// nouns name the kinds of faults whose own names are no nouns.
var nouns = map[fault.Kind]string{
	fault.Terminate: "SIGTERM",
	fault.Isolate:   "isolation",
	fault.OneWay:    "one-way cut",
	fault.Partial:   "partial cut",
	fault.Duplicate: "duplication",
	fault.Corrupt:   "corruption",
}

// nameAmong returns words that tell a fault from the other faults of its run, such as "the kill", "the
// kill on db" or "the last kill on db".
func nameAmong(faults []item, e item) string {
	name := cmp.Or(nouns[e.fault.Kind], e.fault.Kind.Text())
	alike := slices.DeleteFunc(slices.Clone(faults), func(other item) bool { return other.fault.Kind != e.fault.Kind })
	if len(alike) > 1 && len(e.fault.Nodes) > 0 {
		name += " on " + strings.Join(e.fault.Nodes, ", ")
		alike = slices.DeleteFunc(alike, func(other item) bool { return !slices.Equal(other.fault.Nodes, e.fault.Nodes) })
	}
	if len(alike) == 1 {
		return "the " + name
	}
	later := len(alike) - 1 - slices.IndexFunc(alike, func(other item) bool { return other.index == e.index })
	return [maxRemoved]string{"the last ", "the second to last ", "the third to last "}[later] + name
}
