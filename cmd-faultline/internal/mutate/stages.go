package mutate

import (
	"context"
	"fmt"
	"slices"

	"github.com/hmdsefi/faultline/human"
)

// tryAll gives each mutant of a report its verdict, and shows the progress.
func (j *judge) tryAll(ctx context.Context, r *Report, journal *journal) error {
	var suspects []*suspect
	kept := 0
	for _, m := range shuffled(r.Mutants) {
		if v, ok := journal.verdicts[m.ID]; ok {
			m.Verdict = v
			kept++
		} else if m.Verdict = j.glance(m); m.Result == "" {
			suspects = append(suspects, &suspect{Mutant: m})
		}
	}
	o := &r.options
	if kept > 0 {
		o.say("keeping the verdicts on %s from the last run", human.Plural(kept, "mutant"))
	}
	o.say("trying %d of %s, in %s", len(suspects), human.Plural(len(r.Mutants), "mutant"), human.Plural(o.Parallel, "process"))

	s := &stages{judge: j, report: r, journal: journal, suspects: suspects, repeaters: newRepeaters(j.binary, o.Parallel)}
	defer s.repeaters.stop()
	s.comparer = newComparer(ctx, j.tests, s.repeaters)
	if err := s.screen(ctx); err != nil {
		return err
	}
	return s.search(ctx)
}

// stages take the mutants that runs reach to their verdicts.
type stages struct {
	judge     *judge
	report    *Report
	journal   *journal
	suspects  []*suspect
	repeaters *repeaters
	comparer  *comparer
}

func (s *stages) screen(ctx context.Context) error {
	o, p := &s.report.options, &progress{total: len(s.suspects)}
	defer p.show(o, func() string { return fmt.Sprintf("%d of %d mutants have had their first run", p.done, p.total) })()
	return inParallel(ctx, o.Parallel, s.suspects, func(_ context.Context, _ int, one *suspect) error {
		defer p.step()
		return s.comparer.screen(one)
	})
}

// search gives the verdicts. While one process sifts the mutants that have shown no effect, the others search those that have.
func (s *stages) search(ctx context.Context) error {
	r, o := s.report, &s.report.options
	plain, doubtful := withEffect(s.suspects, otherBehavior), withEffect(s.suspects, sameTrace, otherOrder)
	p := &progress{total: len(plain) + 1}
	defer p.show(o, func() string {
		judged := len(r.Mutants) - r.Count("")
		return fmt.Sprintf("%d of %d judged: %d caught, %d unnoticed", judged, len(r.Mutants), r.Count(Caught), r.Count(Unnoticed))
	})()
	keep := func(m *Mutant, v Verdict) error {
		p.mu.Lock()
		defer p.mu.Unlock()
		m.Verdict = v
		return s.journal.add(m)
	}
	try := func(ctx context.Context, _ int, group []*suspect) error {
		defer p.step()
		return s.judge.tryGroup(ctx, group, keep)
	}
	first := slices.Insert(s.judge.groupsOf(plain), 0, doubtful)
	err := inParallel(ctx, o.Parallel, first, func(ctx context.Context, i int, group []*suspect) error {
		if i > 0 {
			return try(ctx, i, group)
		}
		defer s.repeaters.stop()
		defer p.step()
		return s.comparer.sift(group)
	})
	if err != nil {
		return err
	}
	rest := s.judge.groupsOf(doubtful)
	p.mu.Lock()
	p.total += len(rest)
	p.mu.Unlock()
	return inParallel(ctx, o.Parallel, rest, try)
}
