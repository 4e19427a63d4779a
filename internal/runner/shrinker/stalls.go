package shrinker

import (
	"slices"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/choice"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/shrink"
	"github.com/hmdsefi/faultline/simgo"
)

// shrinkNamed reduces a run of ordinary programs that has only the operations which the failure
// names, and a few before them, which may open connections. Such a run takes a fraction of the
// time, and a race between two requests needs no others.
func (s *Shrinker) shrinkNamed() outcome {
	whole := itemsOf(s.Schedule)
	if !slices.ContainsFunc(whole, item.isStall) || failure.IsOverdue(s.Failure) {
		return outcome{complete: true}
	}
	for _, e := range whole {
		if e.shape != nil {
			e.shape.load = choice.LoadListed
		}
	}
	for _, each := range []int{1, 4, 16} {
		named := namedOperations(s.Failure.Message, whole, each)
		entries := slices.DeleteFunc(slices.Clone(whole), func(e item) bool {
			return e.isOperation() && !slices.Contains(named, e.index)
		})
		for _, entries := range [][]item{entries, longStalls(entries)} {
			if s.mayRun() && s.test(scheduleOf(s.Schedule, entries)) == shrink.Same {
				return s.minimize(s.Schedule, s.Failure, entries, strategy{})
			}
		}
	}
	return outcome{complete: true}
}

// longStalls returns the items with stalls by place that are as long as they can be: without the
// other operations, what has to happen meanwhile may happen a little later.
func longStalls(entries []item) []item {
	out := stallsByPlace(entries)
	for i, e := range out {
		if e.isAnyStall() {
			long := *e.choice
			long.Value, _ = simgo.MaxChoice(long.Point)
			out[i].choice = &long
		}
	}
	return out
}

// namedOperations returns the indexes of the operations that a message can be about: of each
// client that it names, the last ones that began before each time that it names.
func namedOperations(message string, entries []item, each int) (named []int) {
	said := words(message)
	for _, word := range said {
		at, err := time.ParseDuration(word)
		if err != nil {
			continue
		}
		before := map[string][]int{}
		for _, e := range entries {
			if client, is := e.operationOf(); is && slices.Contains(said, client) && e.choice.Time.Sub(0) <= at {
				before[client] = append(before[client], e.index)
			}
		}
		for _, all := range before {
			named = append(named, all[max(len(all)-each, 0):]...)
		}
	}
	return named
}

// operationOf returns the client whose operation an item is.
func (e item) operationOf() (client string, is bool) {
	if e.choice == nil {
		return "", false
	}
	return choice.IsOperation(*e.choice)
}

func (e item) isOperation() bool { _, is := e.operationOf(); return is }

// isAnyStall reports whether an item is a goroutine that stalls.
func (e item) isAnyStall() bool { return e.choice != nil && simgo.IsStall(*e.choice) }

// isStall reports whether an item is a goroutine that stalls or is preempted, and says which one.
func (e item) isStall() bool {
	return e.choice != nil && (simgo.IsStall(*e.choice) || simgo.IsSwitch(*e.choice)) && e.choice.Of != 0 && e.choice.N != 0
}

// findStallsByPlace returns the items with stalls that do not say which goroutine stalls, if it
// still fails. A goroutine is known by when it was started, and by whom. So a stall that says it
// is lost as soon as an earlier request, message or crash is removed, although any goroutine at
// that place would do.
func (s *Shrinker) findStallsByPlace(before *fault.Schedule, entries []item) []item {
	if !slices.ContainsFunc(entries, item.isStall) {
		return entries
	}
	if out := stallsByPlace(entries); s.test(scheduleOf(before, out)) == shrink.Same {
		return out
	}
	return entries
}

func stallsByPlace(entries []item) []item {
	out := slices.Clone(entries)
	for i, e := range out {
		if e.isStall() {
			anyone := *e.choice
			anyone.Of = 0
			out[i].choice = &anyone
		}
	}
	return out
}
