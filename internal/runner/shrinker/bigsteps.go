package shrinker

import (
	"bytes"
	"cmp"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/choice"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/shrink"
)

// isSlow reports whether a search must begin with big steps: the other strategies need hundreds of
// runs to get far. The work of programs is only a rough estimate, so their runs always count as slow.
func isSlow(c Config) bool {
	const fewRuns = 200
	return c.Programs || c.Budget/workShare < fewRuns*c.Work
}

// shrinkInBigSteps reduces the best outcome so far with few runs. It halves the faults
// for as long as one half still fails, and then removes what it can of the rest. It does the same with
// the operations and the choices. Clients carry out only the recorded operations, and the run is moved
// forward in time. Both make the next runs shorter.
func (s *Shrinker) shrinkInBigSteps(best outcome) outcome {
	b := s.sorted(scheduleOf(best.before, best.entries), best.failure)
	if !b.fails() {
		return outcome{complete: true}
	}
	b.tryWithoutChoices()
	b.reduce(faultsOf)
	if len(b.choices) > 0 && s.mayRun() {
		b.record()
	}
	b.settleTriggers()
	b.reduce(operationsOf)
	s.budget.reserve = s.budget.left * 2 / 3 // a restart does better if each of hundreds of choices matters
	b.reduce(choicesOf)
	b.try(func(b *bigSteps) { b.setup = nil })
	return b.outcome()
}

// bigSteps is what is left of a schedule, by sort.
type bigSteps struct {
	s                                  *Shrinker
	before                             *fault.Schedule
	failure                            *kernel.Failure // of the run with these items
	faults, setup, choices, operations []item
	shape                              item

	// These fields are for a summary.
	leads  leads
	gains  int    // counts the changes that it has taken
	onGain func() // may be nil
}

// sortOf selects the items of one sort.
type sortOf func(*bigSteps) *[]item

func faultsOf(b *bigSteps) *[]item     { return &b.faults }
func choicesOf(b *bigSteps) *[]item    { return &b.choices }
func operationsOf(b *bigSteps) *[]item { return &b.operations }

// sorted returns the items of a schedule that fails with f.
func (s *Shrinker) sorted(before *fault.Schedule, f *kernel.Failure) *bigSteps {
	b := &bigSteps{s: s, before: before, failure: f}
	for _, e := range itemsOf(before) {
		switch {
		case e.shape != nil:
			b.shape = item{shape: e.shape.listed(f), index: e.index}
		case e.fault != nil:
			b.faults = append(b.faults, e)
		case e.isOperation():
			b.operations = append(b.operations, e)
		case choice.OfSetup(*e.choice):
			b.setup = append(b.setup, e)
		default:
			b.choices = append(b.choices, e)
		}
	}
	return b
}

func (b *bigSteps) outcome() outcome {
	return outcome{entries: slices.Concat(b.faults, b.setup, b.choices, b.operations, []item{b.shape}), before: b.before, failure: b.failure}
}

func (b *bigSteps) schedule() *fault.Schedule { return scheduleOf(b.before, b.outcome().entries) }

// fails reports whether the run with these items fails in the same way, and remembers how.
func (b *bigSteps) fails() bool {
	if b.s.test(b.schedule()) != shrink.Same {
		return false
	}
	b.failure = cmp.Or(b.s.last, b.failure)
	return true
}

// try changes what is left if the budget allows a run, and the run still fails.
func (b *bigSteps) try(change func(*bigSteps)) bool { return b.s.mayRun() && b.take(change) }

// take changes what is left if it still fails then.
func (b *bigSteps) take(change func(*bigSteps)) bool {
	next := *b
	change(&next)
	if !next.fails() {
		return false
	}
	isGain := len(next.outcome().entries) < len(b.outcome().entries) || !bytes.Equal(b.schedule().Encode(), next.schedule().Encode())
	if *b = next; isGain {
		b.noteGain()
	}
	b.s.logProgress(b.outcome())
	return true
}

func (b *bigSteps) noteGain() {
	if b.gains++; b.onGain != nil {
		b.onGain()
	}
}

// record replaces the items by what happened in their run, which leaves out those without effect.
func (b *bigSteps) record() {
	f := b.s.record(b.schedule(), false)
	if f.flaky {
		return
	}
	if next := b.s.sorted(f.before, f.failure); next.fails() {
		*b = *next
	}
}

// settleTriggers makes each fault that waits for a later match of its trigger wait for the first match from
// shortly before the time at which it fires. Otherwise it would miss when earlier operations are removed.
// The requests of a recovery count from a restart, so operations do not move them.
func (b *bigSteps) settleTriggers() {
	waits := func(e item) bool {
		isSettled := e.fault.When.Site != "" && e.fault.When.Nth <= 1 || e.fault.IsOutsideCore()
		return !isSettled && e.fault.When != (fault.Trigger{}) && e.fault.When.Message != fault.RecoveryRequest
	}
	if len(b.operations) == 0 || !slices.ContainsFunc(b.faults, waits) || !b.s.mayRun() {
		return
	}
	x := b.s.execute(b.schedule(), RunOptions{Full: true})
	if x.System == nil {
		return
	}
	firedAt := map[string]time.Duration{}
	for r := range x.System.Sim.Records() {
		if id, _ := r.Get("fault"); r.Kind == "fault/fire" {
			firedAt[id.Text] = r.Time.Sub(0)
		}
	}
	for _, early := range []time.Duration{20 * time.Millisecond, time.Millisecond, 0} {
		settled := slices.Clone(b.faults)
		for i, e := range settled {
			if at, fired := firedAt[e.fault.ID]; fired && waits(e) {
				settled[i] = e.moved(max(at-early-e.fault.At, 0))
				settled[i].fault.When.Nth, settled[i].fault.When.Chance = 1, 0
			}
		}
		if b.try(func(b *bigSteps) { b.faults = settled }) {
			return
		}
	}
}

// reduce reduces the items of one sort: by halves, then to those before the failure was certain, and
// then by ever smaller parts.
func (b *bigSteps) reduce(sort sortOf) {
	fails := func(items []item) bool { return b.try(func(b *bigSteps) { *sort(b) = items }) }
	all := b.effective(*sort(b))
	if len(all) == 0 {
		return
	}
	all, halved := halve(all, inRun(b.failure), func(lists [][]item) int {
		if !b.s.mayRun() {
			return -1
		}
		return slices.Index(b.tryAll(sort, lists), shrink.Same)
	})
	if !halved && !fails(all) {
		return
	}
	keepFirst(all, fails)
	b.moveForward()
	shrink.Minimize(b.problem(sort))
	b.moveForward()
}

// problem lets shrink.Minimize remove the items of one sort.
func (b *bigSteps) problem(sort sortOf) shrink.Problem[item] {
	return shrink.Problem[item]{
		Items: slices.Clone(*sort(b)), Key: item.key, Quick: true, Continue: b.s.mayRun,
		Test: func(items []item) shrink.Verdict {
			if b.try(func(b *bigSteps) { *sort(b) = items }) {
				return shrink.Same
			}
			return shrink.Gone
		},
		Width:   b.s.width(),
		TestAll: func(lists [][]item) []shrink.Verdict { return b.tryAll(sort, lists) },
	}
}

// tryAll runs several lists in place of the items of one sort, on all workers. It takes the first list
// that fails in the same way, and returns the verdicts up to that list.
func (b *bigSteps) tryAll(sort sortOf, lists [][]item) []shrink.Verdict {
	schedules := make([]*fault.Schedule, len(lists))
	for i, items := range lists {
		next := *b
		*sort(&next) = items
		schedules[i] = next.schedule()
	}
	verdicts := b.s.testAll(schedules)
	if last := len(verdicts) - 1; verdicts[last] == shrink.Same {
		b.take(func(b *bigSteps) { *sort(b) = lists[last] })
	}
	return verdicts
}

// effective returns the items that can matter, in order of time: not faults without effect, and
// nothing that comes after the failure.
func (b *bigSteps) effective(items []item) []item {
	items = slices.DeleteFunc(slices.Clone(items), func(e item) bool {
		idle := e.fault != nil && e.fault.Outcome != fault.Fired
		late := inRun(b.failure) && e.time() > b.failure.Time
		return idle || late
	})
	slices.SortStableFunc(items, byTime)
	return items
}

// halve keeps one half of the items for as long as a half fails, and reports whether one did. So even a
// search that can afford only a few runs removes most items. firstFailing returns the index of the
// first list that fails, or -1.
//
// The cause of a failure that ends a run mostly comes right before it, so lateFirst tries the later half
// first. Otherwise the earlier half has the better chance: the run stays the same up to its end.
func halve(items []item, lateFirst bool, firstFailing func([][]item) int) (left []item, halved bool) {
	lists := [][]item{nil} // the failure may need none
	for len(items) > 0 {
		early, late := items[:len(items)/2], items[len(items)/2:]
		switch {
		case len(items) == 1:
		case lateFirst:
			lists = append(lists, late, early)
		default:
			lists = append(lists, early, late)
		}
		if len(lists) == 0 {
			break
		}
		i := firstFailing(lists)
		if i < 0 {
			break
		}
		items, lists, halved = lists[i], nil, true
	}
	return items, halved
}

// keepFirst searches for the last item that matters. Without those after it, the run is the same
// up to there. The first half alone has been tried.
func keepFirst(items []item, fails func([]item) bool) {
	for few, enough := len(items)/2, len(items); enough-few > 1+enough/16; {
		if n := (few + enough) / 2; fails(items[:n]) {
			enough = n
		} else {
			few = n
		}
	}
}

// moveForward removes most of the time before the first fault and the first operation.
func (b *bigSteps) moveForward() {
	first := b.failure.Time
	for _, e := range slices.Concat(b.faults, b.operations) {
		first = min(first, e.time())
	}
	for _, part := range []time.Duration{8, 2} {
		by := first.Sub(0) - first.Sub(0)/part
		if by > time.Second && b.try(func(b *bigSteps) { b.move(by) }) {
			return
		}
	}
}

func (b *bigSteps) move(by time.Duration) {
	shape := *b.shape.shape
	shape.resize(max(shape.faultsEnd()-by, 0))
	b.shape.shape = &shape
	b.faults, b.operations = slices.Clone(b.faults), slices.Clone(b.operations)
	for _, items := range [][]item{b.faults, b.operations} {
		for i, e := range items {
			items[i] = e.moved(-by)
		}
	}
}

// lastChance returns when a slow run can no longer fail in the same way at about the same time. It
// returns 0 if runs are fast, or if only their end tells. It depends on the schedule alone, so that
// a schedule which has failed once fails again.
func (s *Shrinker) lastChance(schedule *fault.Schedule) kernel.Time {
	if !s.slow || !inRun(s.Failure) {
		return 0
	}
	failed := s.Failure.Time.Sub(0)
	beforeEnd := s.Schedule.Duration - failed
	return kernel.Time(max(runShapeOf(schedule).faultsEnd(), schedule.Duration-beforeEnd) + failed/4)
}
