package mutate

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/hmdsefi/faultline/internal/protocol"
)

// Most mutants that runs reach change nothing, and to show that takes every run. So those mutants share their runs, as
// samples share a test in group testing. A mutant with an effect usually shows it in the first run that reaches it. So each
// mutant gets that run alone, and leaves the group early.
//
// No run of this file catches a mutant. It only decides who gets a search of its own, and what a difference there means.

// effect is what single runs have shown of a mutant.
type effect int

const (
	// sameTrace says that the test's own runs have the same trace with it.
	sameTrace effect = iota
	// otherOrder says that they differ, but that runs with the default order of goroutines behave the same. Each lock and atomic
	// operation changes a random order, even in a logger. The default order has no such noise.
	otherOrder
	// otherBehavior says that nothing excuses a difference.
	otherBehavior
)

// suspect is a mutant that matters in some run, and has no verdict yet.
type suspect struct {
	*Mutant
	effect effect
	// isAlone says that it needs a search of its own, whatever its effect.
	isAlone bool
	cpu     time.Duration // its share of the work so far
}

// hasEffectIn reports whether a search with the mutant has shown an effect.
func (s *suspect) hasEffectIn(o *outcome) bool {
	differs, mayBeOrder := o.differs()
	return differs && (!mayBeOrder || s.effect != otherOrder)
}

// comparedRun is a run of a test that can be repeated.
type comparedRun struct {
	protocol.RecordedRun
	test *reference
	// inOrder returns that run with the default order of goroutines, or nil if there is no such run.
	inOrder func() (*protocol.Observation, error)
}

// comparer finds the effects of mutants.
type comparer struct {
	runs []*comparedRun
	// repeat makes a run. It returns nil if that run has ended its process.
	repeat func(*comparedRun, protocol.Repeat) (*protocol.Observation, error)
}

func newComparer(ctx context.Context, tests []*reference, all *repeaters) *comparer {
	c := &comparer{repeat: func(r *comparedRun, q protocol.Repeat) (*protocol.Observation, error) { return all.repeat(ctx, r, q) }}
	for _, test := range tests {
		for _, recorded := range test.runs {
			if !recorded.IsGiven {
				c.add(test, recorded)
			}
		}
	}
	return c
}

func (c *comparer) add(test *reference, recorded protocol.RecordedRun) {
	r := &comparedRun{RecordedRun: recorded, test: test}
	r.inOrder = sync.OnceValues(func() (*protocol.Observation, error) { return c.repeat(r, protocol.Repeat{InOrder: true}) })
	c.runs = append(c.runs, r)
}

// comparison is a run without a mutant, in its own order or in the default order.
type comparison struct {
	*comparer
	run     *comparedRun
	inOrder bool
	want    *protocol.Observation // nil if there is no such run
}

func (c *comparer) comparisonOf(r *comparedRun, inOrder bool) (with comparison, err error) {
	with = comparison{comparer: c, run: r, inOrder: inOrder, want: &r.Observation}
	if inOrder {
		with.want, err = r.inOrder()
	}
	return with, err
}

func (c comparison) reaches(s *suspect) bool { return c.want != nil && c.want.Mattered.Has(s.number) }

// A run that takes this many times the events differs in any case. It need not wait for its failure.
const eventsFactor, leastEvents = 2, 1000

// culprits returns those of some mutants that change the run.
func (c comparison) culprits(group []*suspect) ([]*suspect, error) {
	if len(group) == 0 {
		return nil, nil
	}
	q := protocol.Repeat{InOrder: c.inOrder, MostEvents: leastEvents + eventsFactor*c.want.Events}
	for _, s := range group {
		q.On.Add(s.number)
	}
	got, err := c.repeat(c.run, q)
	if err != nil {
		return nil, err
	}
	if got != nil {
		charge(group, got.CPU)
	}
	switch {
	case got != nil && (got.Hash == c.want.Hash || c.inOrder && got.Behavior == c.want.Behavior):
		if masked := maskedIn(group, got.Mattered); len(masked) < len(group) {
			return c.culprits(masked)
		}
		return nil, nil
	case len(group) == 1:
		return group, nil
	}
	first, err := c.culprits(group[:len(group)/2])
	if err != nil {
		return nil, err
	}
	second, err := c.culprits(group[len(group)/2:])
	return slices.Concat(first, second), err
}

// maskedIn returns the mutants that have not mattered, such as those in a function whose call another mutant has left out.
func maskedIn(group []*suspect, mattered protocol.Switches) []*suspect {
	return slices.DeleteFunc(slices.Clone(group), func(s *suspect) bool { return mattered.Has(s.number) })
}

func charge(group []*suspect, cpu time.Duration) {
	for _, s := range group {
		s.cpu += cpu / time.Duration(len(group))
	}
}

// screen gives a mutant its first effect, from the first run that reaches it.
func (c *comparer) screen(s *suspect) error {
	if isSame, err := c.isSameAtFirst(s, false); isSame || err != nil {
		return err
	}
	return c.screenInOrder(s)
}

// screenInOrder does that for a mutant that has changed a trace.
func (c *comparer) screenInOrder(s *suspect) error {
	isSame, err := c.isSameAtFirst(s, true)
	if s.effect = otherBehavior; isSame {
		s.effect = otherOrder
	}
	return err
}

// isSameAtFirst reports whether a run reaches a mutant, and the first such run stays the same with it.
func (c *comparer) isSameAtFirst(s *suspect, inOrder bool) (bool, error) {
	for _, r := range c.runs {
		with, err := c.comparisonOf(r, inOrder)
		if err != nil {
			return false, err
		}
		if with.reaches(s) {
			culprits, err := with.culprits([]*suspect{s})
			return len(culprits) == 0, err
		}
	}
	return false, nil
}

// sift compares all runs for mutants that were screened, and corrects their effects. It makes one run at a time, so that
// the groups are always the same.
func (c *comparer) sift(suspects []*suspect) error {
	late, err := c.culpritsInAnyRun(withEffect(suspects, sameTrace), false)
	if err != nil {
		return err
	}
	for _, s := range late {
		s.isAlone = true // the noise of a group would take away the very runs that it changes
		if err := c.screenInOrder(s); err != nil {
			return err
		}
	}
	late, err = c.culpritsInAnyRun(withEffect(suspects, otherOrder), true)
	for _, s := range late {
		s.effect = otherBehavior
	}
	return err
}

func (c *comparer) culpritsInAnyRun(suspects []*suspect, inOrder bool) (all []*suspect, err error) {
	for _, r := range c.runs {
		if len(all) == len(suspects) {
			break
		}
		with, err := c.comparisonOf(r, inOrder)
		if err != nil {
			return nil, err
		}
		group := slices.DeleteFunc(slices.Clone(suspects), func(s *suspect) bool { return !with.reaches(s) || slices.Contains(all, s) })
		culprits, err := with.culprits(group)
		if err != nil {
			return nil, err
		}
		all = append(all, culprits...)
	}
	return all, nil
}

func withEffect(suspects []*suspect, effects ...effect) []*suspect {
	return slices.DeleteFunc(slices.Clone(suspects), func(s *suspect) bool { return !slices.Contains(effects, s.effect) })
}
