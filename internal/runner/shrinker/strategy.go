package shrinker

import (
	"slices"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/choice"
	"github.com/hmdsefi/faultline/internal/runner/env"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/wording"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/shrink"
)

// strategy is one way to reduce a schedule. Each ends in a local minimum, where no single step
// leads further, and their minima differ.
type strategy struct {
	namedFirst  bool // begin with the operations that the failure names, if it needs no others
	bigSteps    bool // cut much with few runs, see bigsteps.go
	aim         bool // move one or two faults to the requests that they hit, see aim.go
	finish      bool // reduce what big steps have left, if that is little
	freeClients bool // remove faults first, while clients run whatever operations they like
	lastFirst   bool // begin with the last items of the schedule
	keepJitter  bool // do not remove the network jitter
	restart     bool // try few faults, and draw everything else from new seeds
	exhaustive  bool // restart until the budget is used up
}

// strategies returns the strategies in the order in which they are tried while the budget
// lasts. If runs are slow, the largest cuts come first.
func strategies(slow bool) []strategy {
	if slow {
		return []strategy{{namedFirst: true}, {bigSteps: true}, {aim: true}, {finish: true}, {aim: true}, {restart: true}, {}, {restart: true, exhaustive: true}}
	}
	return []strategy{{namedFirst: true}, {freeClients: true}, {restart: true}, {}, {keepJitter: true}, {lastFirst: true, keepJitter: true}, {lastFirst: true}, {restart: true, exhaustive: true}}
}

// outcome is the result of a strategy.
type outcome struct {
	entries  []item          // what is left; nil if the strategy found nothing
	before   *fault.Schedule // schedule that the entries belong to
	failure  *kernel.Failure // failure of that schedule
	complete bool            // the strategy was not stopped by the budget
	flaky    bool            // a schedule failed and then passed
}

// left counts what is left.
func (f outcome) left() wording.Counts { return wording.Count(scheduleOf(f.before, f.entries)) }

// cost is what strategies minimize. Faults weigh most, because a reader has to understand them;
// operations are mostly the load that the failure needs.
func (f outcome) cost() int {
	n := f.left()
	return 24*n.Faults + 4*n.Choices + n.Operations
}

// smallEnough reports whether so little is left that other strategies are not worth their
// time.
func (f outcome) smallEnough() bool {
	n := f.left()
	return 4*n.Faults+2*n.Choices+n.Operations < 8
}

// search runs the strategies and returns the smallest outcome.
func (s *Shrinker) search() outcome {
	best := outcome{entries: itemsOf(s.Schedule), before: s.Schedule, failure: s.Failure, complete: true}
	whole, guessed := best.cost(), false
	cut, minimal := false, false // a strategy was stopped; no single step makes best smaller
	if s.cut != nil {
		best = outcome{entries: itemsOf(s.cut.After), before: s.cut.After, failure: s.cut.Run.Failure, complete: true}
	}
	if small := s.Start; small != nil && s.test(small) == shrink.Same {
		best, guessed = s.outcomeOf(small), true
	}
	if s.hasSummary() {
		return s.orFallback(s.searchForSummary(best))
	}
	all := strategies(s.slow)
	if failure.IsHang(s.Failure) { // each run that hangs is expensive, and it has neither faults nor operations
		all = []strategy{{keepJitter: true}}
	}
	if slices.ContainsFunc(s.Schedule.Choices, choice.IsTrial) { // it has at most one hold, so other faults cannot do better
		all = []strategy{{}}
	}
	small := func() bool {
		return best.smallEnough() && best.cost() < whole && best.complete && (guessed || best.cost() == 0)
	}
	for i := 0; i < len(all) && !small() && s.Abandoned == ""; i++ {
		if i > 0 && (s.budget.isOverdue() || !s.budget.affords(1, s.budget.last)) { // a strategy begins with runs that no budget refuses
			cut = true
			break
		}
		f := s.runStrategy(all[i], best)
		cut, guessed = cut || !f.complete && !all[i].bigSteps, guessed || all[i].restart
		switch {
		case f.flaky:
			best.flaky = true
			return best
		case f.entries != nil && f.cost() < best.cost():
			if best, minimal = f, f.complete; all[i].restart {
				i-- // restart again, from what is left now
			}
		case f.entries != nil && f.cost() == best.cost() && f.complete && !best.complete:
			best, minimal = f, true // its items are as weak as they can be
		}
	}
	best = s.preferKills(s.dropShortcuts(best))
	best.complete = (minimal || !cut) && !s.budget.capped
	return s.orFallback(best)
}

// orFallback returns the result of an earlier search if that is smaller, and still fails.
func (s *Shrinker) orFallback(best outcome) outcome {
	// The fallback runs to its end: it can fail later than the schedules that this search may try.
	if small := s.Fallback; small != nil && s.outcomeOf(small).cost() < best.cost() && s.judge(small, TrialOf(s.execute(small, RunOptions{}))) == shrink.Same {
		best = s.outcomeOf(small)
		best.complete = false // a longer search has found it
	}
	return best
}

// dropShortcuts removes faults and disturbances that only make the failure come sooner. The strategies keep
// them, because their slow runs end soon after the time at which the failure is expected.
func (s *Shrinker) dropShortcuts(best outcome) outcome {
	const few = 4 // items that are each worth a run to its end
	left := best.left()
	if s.lastChance(s.Schedule) == 0 || left.Faults+left.Choices < 2 || left.Faults+left.Choices > few {
		return best
	}
	s.budget.reserve = 0
	for i := len(best.entries) - 1; i >= 0; i-- {
		if !best.entries[i].disturbs() || !s.mayRun() {
			continue
		}
		rest := slices.Delete(slices.Clone(best.entries), i, i+1)
		if schedule := scheduleOf(best.before, rest); s.judge(schedule, TrialOf(s.execute(schedule, RunOptions{}))) == shrink.Same {
			best.entries, best.failure = rest, s.last
		}
	}
	return best
}

// outcomeOf turns the result of an earlier search into an outcome.
func (s *Shrinker) outcomeOf(small *fault.Schedule) outcome {
	return outcome{entries: itemsOf(small), before: small, failure: s.Failure, complete: true}
}

// fewEntries is up to how many entries are quicker to remove one by one than by a restart.
const fewEntries = 24

// runStrategy runs one strategy with a share of the remaining budget. While the best outcome is
// incomplete, it is reduced further instead: no other order would get further in that time.
func (s *Shrinker) runStrategy(w strategy, best outcome) outcome {
	switch left := s.budget.left; {
	case w.exhaustive:
		s.budget.reserve = left / 3 // for reducing what it finds
	case w.bigSteps:
		s.budget.reserve = 0
	case w.freeClients, w.restart, w.namedFirst, w.aim:
		s.budget.reserve = left - left/3
	case !best.complete:
		s.budget.reserve = 0
	default:
		s.budget.reserve = left / 2
	}
	switch {
	case w.namedFirst:
		return s.shrinkNamed()
	case w.aim:
		return s.aim(best)
	case w.restart:
		return s.restart(best, w.exhaustive)
	case w.bigSteps && !best.smallEnough():
		return s.shrinkInBigSteps(best)
	case w.bigSteps, w.finish && (best.complete || len(best.entries) > fewEntries):
		return outcome{complete: true}
	case !best.complete:
		return s.minimize(best.before, best.failure, best.entries, strategy{})
	case w.freeClients:
		return s.shrinkWithFreeClients(w)
	}
	return s.minimize(s.Schedule, s.Failure, itemsOf(s.Schedule), w)
}

// shrinkWithFreeClients removes faults while clients run whatever operations they like, and then
// reduces the operations that they ran.
func (s *Shrinker) shrinkWithFreeClients(w strategy) outcome {
	if wording.Count(s.Schedule).Operations == 0 {
		return outcome{complete: true}
	}
	entries := withoutOperations(s.Schedule)
	if inRun(s.Failure) { // with fewer faults it may fail later
		entries = limitFaultPhase(entries, 2*justAfter(s.Failure.Time))
	}
	if s.test(scheduleOf(s.Schedule, entries)) != shrink.Same {
		return outcome{complete: true} // the failure needs the recorded operations
	}
	f := s.minimize(s.Schedule, s.Failure, entries, w)
	if f.flaky || s.Abandoned != "" {
		return outcome{flaky: f.flaky}
	}
	// That run has other operations, which are reduced now.
	if f = s.record(scheduleOf(s.Schedule, f.entries), false); f.flaky {
		return f
	}
	if !s.keepsCause(scheduleOf(f.before, f.entries), f.failure) {
		return outcome{complete: true} // those operations fail for another reason, such as without the faults
	}
	return s.minimize(f.before, f.failure, f.entries, strategy{})
}

// withoutOperations returns the items of a schedule except for its operations.
func withoutOperations(s *fault.Schedule) []item {
	return slices.DeleteFunc(itemsOf(s), func(e item) bool {
		if e.shape != nil {
			e.shape.load = choice.LoadFree
		}
		return e.choice != nil && strings.HasPrefix(e.choice.Point, choice.OperationPrefix)
	})
}

// limitFaultPhase shortens the fault phase to at most that length.
func limitFaultPhase(entries []item, length time.Duration) []item {
	for _, e := range entries {
		if e.shape != nil {
			e.shape.resize(min(e.shape.faultsEnd(), length))
		}
	}
	return entries
}

// minimize reduces entries of the schedule before, which fails with failure. shrink.Minimize
// picks the candidates: it removes, weakens and joins items, and asks Test for each result.
func (s *Shrinker) minimize(before *fault.Schedule, failure *kernel.Failure, entries []item, w strategy) outcome {
	entries = s.findStallsByPlace(before, s.keepRelated(before, failure, entries))
	if w.lastFirst {
		slices.Reverse(entries)
	}
	p := shrink.Problem[item]{
		Items: entries, Key: func(e item) string { return keyForSeed(before.Seed, e) },
		Test:   func(entries []item) shrink.Verdict { return s.test(scheduleOf(before, entries)) },
		Groups: []func(item) string{item.kind, item.owner},
		Fixed:  func(e item) bool { return e.shape != nil },
		Weaker: func(e item) []item {
			if e.shape != nil && w.freeClients {
				return nil
			}
			out := e.weaker(failure)
			if w.keepJitter {
				out = slices.DeleteFunc(out, func(v item) bool { return v.shape != nil && v.shape.noJitter && !e.shape.noJitter })
			}
			return out
		},
		Join: s.join,
		Follow: func(gone, rest []item) [][]item {
			return slices.Concat(renumberLater(gone, rest), s.atOtherTimes(before, gone, rest))
		},
		Continue: s.mayRun,
		Progress: func(entries []item, _ int) { s.logProgress(outcome{entries: entries, before: before}) },
		Width:    s.width(),
		TestAll: func(lists [][]item) []shrink.Verdict {
			schedules := make([]*fault.Schedule, len(lists))
			for i, l := range lists {
				schedules[i] = scheduleOf(before, l)
			}
			return s.testAll(schedules)
		},
	}
	if s.Cache != nil {
		p.Memory, p.Learn = s.Cache.verdicts, s.Cache.learn
	}
	r := shrink.Minimize(p)
	return outcome{entries: r.Items, before: before, failure: failure, complete: r.Complete, flaky: r.Flaky}
}

// keyForSeed identifies an item in the cache, which strategies share. After a restart the
// schedule has another seed, under which the same items lead to another run.
func keyForSeed(seed uint64, e item) string {
	if e.shape != nil { // each list has one
		return env.FormatSeed(seed) + " " + e.key()
	}
	return e.key()
}

// logProgress logs an outcome that is smaller than all before.
func (s *Shrinker) logProgress(f outcome) {
	c := f.cost()
	if s.leastCost != 0 && c >= s.leastCost {
		return
	}
	s.leastCost = c
	summary := summaryLine(s.Schedule, scheduleOf(f.before, f.entries), time.Since(s.start), s.Runs)
	if s.Cache != nil {
		s.Cache.Log(summary)
	}
	if s.Progress != nil {
		s.Progress(summary)
	}
}
