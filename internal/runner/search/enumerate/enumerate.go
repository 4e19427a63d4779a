// Package enumerate lists the schedules of a test in order of their number of preemptions. This is
// iterative context bounding (Musuvathi and Qadeer, PLDI 2007).
//
// A schedule is the list of its choices that differ from the default scheduler. A run reports the
// alternatives that came up after its last choice, and each of them extends the schedule to a new one. So
// every schedule is reached exactly once.
package enumerate

import (
	"errors"
	"slices"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
)

// The reasons why a search cannot go on.
var (
	ErrTooLarge    = errors.New("too large to enumerate")
	ErrNotRepeated = errors.New("not enumerated, because its runs do not repeat exactly")
)

// Search is the state of an enumeration. Call [Search.Next] and [Search.Record] in turn.
type Search struct {
	Bound     int // all schedules with up to this many preemptions have run; -1 at first
	Schedules int // how many schedules those are

	ran     int
	limit   int
	seed    uint64
	current []*schedule // those with Bound+1 preemptions that are known and have not run
	later   []*schedule // those with one more preemption
	dropped bool        // later lacks some
}

// schedule is its parent with one more choice. The default schedule is nil.
type schedule struct {
	parent *schedule
	last   simgo.Alternative
}

// New begins a search. It gives up on a bound for which more than limit schedules are waiting. A seed other
// than 0 shuffles the schedules of each bound, so that an unfinished search covers another part.
func New(limit int, seed uint64) *Search {
	return &Search{Bound: -1, limit: limit, seed: seed, current: []*schedule{nil}}
}

// Done reports whether every schedule has run, with any number of preemptions.
func (s *Search) Done() bool { return len(s.current) == 0 && !s.dropped }

// Waiting returns how many schedules are known that must run before Bound can grow.
func (s *Search) Waiting() int { return len(s.current) }

// Next returns the choices of the next schedule, which has Bound+1 preemptions. The search must not be done.
func (s *Search) Next() []kernel.Choice {
	choices := []kernel.Choice{}
	for x := s.current[0]; x != nil; x = x.parent {
		choices = append(choices, x.last.Choice)
	}
	slices.Reverse(choices)
	return choices
}

// Record takes the alternatives that the run of the next schedule has reported. After an error the
// search cannot go on. Bound and Schedules still hold, except after [ErrNotRepeated].
func (s *Search) Record(found *simgo.Alternatives) error {
	ran := s.current[0]
	switch {
	case ran != nil && found.Path != ran.last.Path:
		return ErrNotRepeated
	case found.Partial:
		return ErrTooLarge
	}
	s.ran++
	s.current[0], s.current = nil, s.current[1:]
	for _, a := range found.List {
		switch {
		case !a.Preempts:
			s.current = append(s.current, &schedule{ran, a})
		case len(s.later) < s.limit:
			s.later = append(s.later, &schedule{ran, a})
		default:
			s.dropped = true
		}
	}
	if len(s.current) == 0 {
		s.Bound, s.Schedules = s.Bound+1, s.ran
		s.current, s.later = s.later, nil
		Shuffle(s.current, s.seed)
		if s.dropped {
			return ErrTooLarge
		}
	}
	if len(s.current) > s.limit {
		return ErrTooLarge
	}
	return nil
}

// Shuffle gives a list the order of a seed. The seed 0 keeps its order.
func Shuffle[T any](list []T, seed uint64) {
	if seed == 0 {
		return
	}
	draws := kernel.NewStream(seed, "order of a search")
	for i := len(list) - 1; i > 0; i-- {
		k := draws.Below(uint64(i), uint64(i+1))
		list[i], list[k] = list[k], list[i]
	}
}

// FalseFirst compares two values for a sort that puts false before true.
func FalseFirst(a, b bool) int {
	switch {
	case a == b:
		return 0
	case b:
		return -1
	}
	return 1
}
