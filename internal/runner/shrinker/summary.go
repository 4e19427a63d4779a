package shrinker

import (
	"cmp"
	"iter"
	"slices"
	"sort"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/shrink"
)

// The failure of a workload has a summary: its cause, with a few faults and operations. This search works only for that summary.
// It keeps what the summary names, removes the rest in whole classes, and stops when nothing more goes. The other strategies
// would spend most of their runs on decisions of the scheduler, which no summary shows.

// hasSummary reports whether the search ends with its summary.
func (c *Config) hasSummary() bool { return c.Fate != nil && !c.IsThorough }

// decisionShare is the part of the budget for the decisions that are left at the end. They change only the story and the pin.
const decisionShare = 16

// searchForSummary removes what it can of the faults and the operations, and looks for other runs with fewer faults.
// Such a run has other operations. So those wait while a run has more faults than a summary shows. They also wait while it
// needs its random decisions, because such a run passes after nearly any change.
func (s *Shrinker) searchForSummary(best outcome) outcome {
	b := s.stepsFrom(best)
	for b.reduceFaults(); len(b.faults) > 1; b.reduceFaults() {
		if len(b.faults) <= run.MostFaultsInSummary && len(b.choices) == 0 {
			b.reduceHastily((*bigSteps).removeOperations)
		}
		fewer := b.restartEarly()
		if fewer.flaky {
			return outcome{entries: best.entries, before: best.before, flaky: true}
		}
		if fewer.entries == nil {
			break
		}
		b = s.stepsFrom(fewer)
	}
	b.reduceHastily((*bigSteps).removeOperations)
	isComplete := s.mayRun()

	s.budget.reserve = max(s.budget.left-s.Budget/workShare/decisionShare, 0)
	b.hastily(func(b *bigSteps) { b.remove(choicesOf, nil, b.leads.late, item.kind) })
	if b.gains > 0 || b.before != s.Schedule {
		best = b.outcome()
	}
	best = s.preferKills(best)
	best.complete = isComplete && !s.budget.capped
	return best
}

// stepsFrom returns the items of an outcome, with its leads.
func (s *Shrinker) stepsFrom(from outcome) *bigSteps {
	b := s.sorted(scheduleOf(from.before, from.entries), from.failure)
	b.leads = s.leads[from.before]
	return b
}

// hastily takes some steps, and checks only at their end that the failure has kept its cause. That check takes up to four runs, and
// seldom fails. If it does, hastily goes back to the last step that has kept the cause, and reports false.
func (b *bigSteps) hastily(steps func(*bigSteps)) bool {
	s, way := b.s, []bigSteps{*b}
	s.isHasty, b.onGain = true, func() { way = append(way, *b) }
	s.known[string(b.schedule().Encode())] = shrink.Same
	steps(b)
	s.isHasty, b.onGain = false, nil
	clear(s.unchecked)

	hasSlipped := func(i int) bool { return s.test(way[i].schedule()) != shrink.Same }
	last := len(way) - 1
	if last == 0 || s.Abandoned != "" || !hasSlipped(last) {
		return true
	}
	*b = way[sort.Search(last-1, func(i int) bool { return hasSlipped(i + 1) })]
	b.onGain = nil
	if sufficient := way[last].faults; len(sufficient) > 0 && len(sufficient) <= run.MostFaultsInSummary {
		b.leads.faults = nil // they fail the same check, so they are the best guess for a restart
		for _, e := range sufficient {
			b.leads.faults = append(b.leads.faults, e.fault.ID)
		}
	}
	return false
}

// reduceHastily is like [bigSteps.hastily]. After a slip it goes on, and checks the cause at each step.
func (b *bigSteps) reduceHastily(steps func(*bigSteps)) {
	if !b.hastily(steps) {
		steps(b)
	}
}

// reduceFaults leaves half of the budget to the later steps.
func (b *bigSteps) reduceFaults() {
	b.s.budget.reserve = b.s.budget.left / 2
	b.reduceHastily((*bigSteps).removeFaults)
	b.s.budget.reserve = 0
}

// removeFaults first tries two classes of other items, because all later runs are much cheaper without them.
func (b *bigSteps) removeFaults() {
	b.tryWithoutChoices()
	if len(b.faults) > 1 && len(b.leads.operations) > 0 && !b.tryOnly(b.leads.names) {
		b.tryOnly(func(e item) bool { return b.leads.names(e) || b.leads.unrelated(e) == "" })
	}
	b.remove(faultsOf, b.leads.names, b.leads.late, item.kind)
	b.remove(faultsOf, nil)
}

func (b *bigSteps) removeOperations() {
	b.settleTriggers()
	b.remove(operationsOf, b.leads.names, b.leads.unrelated, b.leads.late)
	b.endEarly()
	b.tryWithoutChoices()
	if len(b.operations) > len(b.leads.operations) { // another wrong response may have taken the place of the first
		b.remove(operationsOf, nil)
	}
	b.weakenFaults()
	b.try(func(b *bigSteps) { b.setup = nil })
}

func (b *bigSteps) tryWithoutChoices() { b.try(func(b *bigSteps) { b.choices = nil }) }

// tryOnly removes the operations that are not to be kept, if the run still fails then.
func (b *bigSteps) tryOnly(isKept func(item) bool) bool {
	kept := slices.DeleteFunc(slices.Clone(b.operations), func(e item) bool { return !isKept(e) })
	return b.try(func(b *bigSteps) { b.operations = kept })
}

// endEarly ends the faults right after the last item that is left.
func (b *bigSteps) endEarly() {
	end := b.leads.violated
	for _, e := range slices.Concat(b.faults, b.operations) {
		end = max(end, e.time())
	}
	if shape := *b.shape.shape; justAfter(end)+b.leads.takeover < shape.faultsEnd() {
		shape.resize(justAfter(end) + b.leads.takeover/2)
		b.try(func(b *bigSteps) { b.shape.shape = &shape })
	}
}

// remove removes the items of one sort, first all at once, then by some groups, and then by ever smaller parts. It keeps
// those for which isKept reports true. isKept may be nil.
func (b *bigSteps) remove(of sortOf, isKept func(item) bool, groups ...func(item) string) {
	p := b.problem(of)
	p.Fixed, p.Groups, p.Continue = isKept, groups, b.whileGaining()
	slices.SortStableFunc(p.Items, byTime)
	shrink.Minimize(p)
}

// weakenFaults makes the faults shorter and simpler, and joins them.
func (b *bigSteps) weakenFaults() {
	p := b.problem(faultsOf)
	p.Quick, p.Continue, p.Join = false, b.whileGaining(), b.s.join
	p.Weaker = func(e item) []item { return e.weaker(b.failure) }
	if len(b.faults) == 1 {
		p.Fixed = func(item) bool { return true }
	}
	shrink.Minimize(p)
}

// A step gives up after leastMisses runs in a row have gained nothing, once they have also taken one of missShare parts of the budget.
// Halves and quarters take that many runs. Smaller parts mostly only move the times of a run, until it passes by chance.
const (
	leastMisses = 6
	missShare   = 64
)

// whileGaining returns a function that reports whether a step may make another run.
func (b *bigSteps) whileGaining() func() bool {
	s := b.s
	gains, runs, left := b.gains, s.Runs, s.budget.left
	return func() bool {
		if gains != b.gains {
			gains, runs, left = b.gains, s.Runs, s.budget.left
		}
		return s.mayRun() && (s.Runs-runs < leastMisses || left-s.budget.left < s.Budget/workShare/missShare)
	}
}

// restartEarly looks for a run with fewer faults, in which clients do what they like. It takes the faults that the summary names,
// and moves them to the beginning. It does up to as much work as the search has done so far, and returns the first run that it finds.
func (b *bigSteps) restartEarly() outcome {
	s, left := b.s, b.s.restoreStrength(b.schedule().Faults)
	if len(left) < 2 {
		return outcome{}
	}
	var named []fault.Fault
	for _, id := range b.leads.faults {
		if i := slices.IndexFunc(left, func(f fault.Fault) bool { return f.ID == id }); i >= 0 {
			named = append(named, left[i])
		}
	}
	if len(named) == 0 {
		named = left
	}
	var sets [][]fault.Fault
	subsets := faultSubsets(named)
	for _, set := range slices.Concat(subsets[1], subsets[2], [][]fault.Fault{named}) {
		if len(set) < len(left) {
			sets = append(sets, set)
		}
	}
	s.budget.reserve = max(2*s.budget.left-s.Budget/workShare, s.budget.left/2)
	defer func() { s.budget.reserve = 0 }()
	found, _ := s.tryCandidates(b.earlyCandidates(sets), 1)
	return found
}

// earlyCandidates returns short runs with those sets of faults and new seeds, so that other servers lead. The sets take turns.
func (b *bigSteps) earlyCandidates(sets [][]fault.Fault) iter.Seq[*fault.Schedule] {
	s, l, bare := b.s, b.leads, b.s.emptySchedule(b.outcome(), 1)
	draws, first := kernel.NewStream(s.Schedule.Seed, "guess"), s.restarts
	s.restarts += sameFaultRounds * uint64(len(sets))
	return func(yield func(*fault.Schedule) bool) {
		for n := range sameFaultRounds * len(sets) {
			c, shape := *bare, runShapeOf(bare)
			c.Seed = draws.At(first + uint64(n) + 1)
			var end time.Duration
			c.Faults, end = movedTo(sets[n%len(sets)], l.firstWrite+l.takeover)
			shape.resize(min(end+l.takeover, runShapeOf(s.Schedule).faultsEnd()))
			if c.Quiet, c.Duration = shape.quiet, shape.duration; !yield(&c) {
				return
			}
		}
	}
}

// movedTo returns some faults, of which the first begins no later than at. It also returns when the last one ends.
func movedTo(faults []fault.Fault, at time.Duration) (moved []fault.Fault, end time.Duration) {
	moved = slices.Clone(faults)
	slices.SortStableFunc(moved, func(a, b fault.Fault) int { return cmp.Compare(a.At, b.At) })
	by, end := time.Duration(-1), at
	for i := range moved {
		f := &moved[i]
		if f.Outcome, f.Aim = "", ""; f.IsOutsideCore() {
			continue
		}
		if by < 0 {
			by = max(f.At-at, 0)
		}
		f.At -= by
		end = max(end, f.At+f.For)
	}
	return moved, end
}
