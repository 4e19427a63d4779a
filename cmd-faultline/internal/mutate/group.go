package mutate

import (
	"context"
	"slices"

	"github.com/hmdsefi/faultline/internal/protocol"
)

// groupsOf divides mutants whose effects are known into those that share a search.
func (j *judge) groupsOf(suspects []*suspect) (groups [][]*suspect) {
	var quiet, noisy []*suspect
	for _, s := range suspects {
		switch {
		case s.effect == sameTrace:
			quiet = append(quiet, s)
		case s.effect == otherOrder && !s.isAlone && j.changesMostRuns(s.Mutant):
			noisy = append(noisy, s)
		default:
			groups = append(groups, []*suspect{s})
		}
	}
	return slices.DeleteFunc(append([][]*suspect{noisy, quiet}, groups...), func(g []*suspect) bool { return len(g) == 0 })
}

// changesMostRuns reports whether a mutant that changes the order of goroutines makes most of a search random anew. The noise
// of a group then takes nothing away. Any other mutant keeps the few runs that reach it, and they cost little.
func (j *judge) changesMostRuns(m *Mutant) bool {
	return slices.ContainsFunc(j.tests, func(test *reference) bool {
		return test.mattersToAll(m.number) || 2*test.runsWith(m.number) > len(test.runs)
	})
}

// tryGroup runs the tests with all mutants of a group, and passes each verdict to keep. A group can only show that its
// mutants have no effect. If anything else happens it is split, so each other verdict comes from a search with one mutant.
func (j *judge) tryGroup(ctx context.Context, group []*suspect, keep func(*Mutant, Verdict) error) error {
	if len(group) == 1 {
		v, err := j.try(ctx, group[0])
		if err != nil {
			return err
		}
		return keep(group[0].Mutant, v)
	}
	open, err := j.searchWith(ctx, group)
	if err != nil {
		return err
	}
	for _, s := range group {
		if slices.Contains(open, s) {
			continue
		}
		v := j.glance(s.Mutant)
		v.Result, v.CPU = NoEffect, s.cpu
		if err := keep(s.Mutant, v); err != nil {
			return err
		}
	}
	size := len(group) // the mutants that were masked stay together
	if len(open) == len(group) {
		size = (size + 1) / 2
	}
	for part := range slices.Chunk(open, size) {
		if err := j.tryGroup(ctx, part, keep); err != nil {
			return err
		}
	}
	return nil
}

// searchWith runs the tests with a group, and returns the mutants that may still have an effect.
func (j *judge) searchWith(ctx context.Context, group []*suspect) (open []*suspect, err error) {
	for _, test := range j.tests {
		reached := slices.DeleteFunc(slices.Clone(group), func(s *suspect) bool { return test.runsWith(s.number) == 0 })
		if len(reached) == 0 {
			continue
		}
		var mutants []*Mutant
		for _, s := range reached {
			mutants = append(mutants, s.Mutant)
		}
		p := test.process(mutants...)
		p.endsAt = j.isNew(j.known)
		o, err := j.binary.run(ctx, p)
		if err != nil {
			return nil, err
		}
		charge(reached, o.cpu)
		if o.isCutShort() || test.failsAsWhole(o) || group[0].hasEffectIn(o) {
			return group, nil
		}
		for _, s := range reached {
			hasMattered := func(summary protocol.RunsSummary) bool { return summary.Shared.Mattered.Has(s.number) }
			if !slices.ContainsFunc(o.summaries, hasMattered) && !slices.Contains(open, s) {
				open = append(open, s)
			}
		}
	}
	return open, nil
}
