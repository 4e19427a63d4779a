package search

import (
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/internal/local"
	"github.com/hmdsefi/faultline/internal/runner/choice"
	"github.com/hmdsefi/faultline/internal/runner/env"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
)

// fakeTest stands for an ordinary test that can be preempted at some places, in any combination. Its runs teach a
// reduction nothing, so a reduced search never ends.
type fakeTest struct {
	places     uint64
	picks      uint64 // further alternatives, which are no preemptions
	draws      simgo.Draws
	timed      bool
	allocated  Allocations
	readings   []time.Duration
	statements *local.Order
	fails      func(*Run) bool // may be nil

	work           time.Duration
	stalls, starts int // runs
	seeds          int
	reported       *Run
}

const fakeWork = time.Millisecond

func (f *fakeTest) result() *run.Result {
	return &run.Result{System: &run.System{ProgramWork: fakeWork, Statements: f.statements}}
}

func (f *fakeTest) listAlternatives(r *Run) {
	found := r.Alternatives
	*found = simgo.Alternatives{Reduction: found.Reduction, Concurrent: f.places > 0, Readings: f.readings, Draws: f.draws}
	if f.timed {
		found.Timed, found.Operations, found.LongestStall = true, 1, time.Millisecond
	}
	if found.Reduction != nil && found.Reduction.Stalls {
		f.stalls++
	}
	var last uint64
	for _, c := range r.Choices {
		last = c.Of
		if c.Point == choice.Start {
			f.starts++
		}
	}
	for place := last + 1; place <= f.places+f.picks; place++ {
		found.List = append(found.List, simgo.Alternative{Choice: kernel.Choice{Of: place}, Preempts: place <= f.places})
	}
}

// search drives the test's plan up to the first failure that is to be reported.
func (f *fakeTest) search(budget time.Duration, bound int) *Claim {
	settings := Settings{Budget: budget, Seed: numbered, Seeds: env.MaxSeeds, Enumerates: true}
	p := ForTest(settings, Test{Default: f.result(), Rounds: 1, Bound: bound, VaryStart: true})
	f.work = fakeWork
	for r := p.Next(); r != nil; r = p.Next() {
		if r.Alternatives != nil {
			f.listAlternatives(r)
		}
		if r.Kind == Random {
			f.seeds++
		}
		o := OutcomeOf(r, f.result())
		o.Allocations = f.allocated
		o.Failed = r.Made != nil || f.fails != nil && f.fails(r)
		if o.Failed && !r.Tentative {
			f.reported = r
			break
		}
		p.Learn(o)
		f.work += o.Work
	}
	return p.Claim()
}

func TestSmallTestIsCoveredAndLeavesItsBudget(t *testing.T) {
	f := &fakeTest{places: 2}
	if c := f.search(TestBudget, -1).Schedules; !c.Exhaustive || c.Enumerated != 4 || f.work > TestBudget/4 {
		t.Errorf("%+v has taken %v, want all 4 schedules at once", c, f.work)
	}
}

func TestHeavyTestWithOneSchedule(t *testing.T) {
	for draws, seeds := range map[simgo.Draws]int{0: 0, simgo.DrewMapOrder: 1, simgo.DrewIO: 1} {
		f := &fakeTest{draws: draws, allocated: Allocations{Objects: 1e8}}
		if c := f.search(time.Second, -1).Schedules; !c.OneGoroutine || f.seeds != seeds {
			t.Errorf("draws %b: the claim is %+v after %d seeds, want one goroutine and %d seeds", draws, c, f.seeds, seeds)
		}
	}
}

func TestLargeTestKeepsToItsBudget(t *testing.T) {
	f := &fakeTest{places: 100, timed: true}
	c := f.search(time.Second, -1).Schedules
	if f.work < time.Second || f.work > time.Second+2*fakeWork || f.stalls == 0 || f.seeds < 100 {
		t.Errorf("%v of work, with %d stalls and %d seeds; want a second, with both", f.work, f.stalls, f.seeds)
	}
	if c.Exhaustive || c.Preemptions != 1 || c.Enumerated != 101 || !c.Timers || c.Stall != 0 {
		t.Errorf("the claim is %+v, want one preemption and no stall", c)
	}
}

func TestPreemptionsAreSampledIfOtherOrdersAreTooMany(t *testing.T) {
	f := &fakeTest{places: 100, picks: 100, draws: simgo.DrewIO}
	f.fails = func(r *Run) bool { return len(r.Choices) == 1 && r.Choices[0].Of == 50 }
	if f.search(time.Second, -1); f.reported == nil {
		t.Error("a failure with one preemption is not found")
	}
	f = &fakeTest{places: 1000, picks: 100, draws: simgo.DrewIO}
	if f.search(time.Second, -1); f.seeds < 190 {
		t.Errorf("%d seeds have run, want half of what the orders have left", f.seeds)
	}
}

func TestBoundOutlastsTheBudget(t *testing.T) {
	if c := (&fakeTest{places: 100}).search(time.Second, 2); c.Unmet != "" || c.Schedules.Preemptions != 2 {
		t.Errorf("the claim is %+v, want two preemptions", c)
	}
	if c := (&fakeTest{places: 100}).search(time.Second, 3); !strings.Contains(c.Unmet, "3 preemptions cannot all be run") {
		t.Errorf("the claim is %+v, want an unmet bound", c)
	}
}

func TestFailureOfTheReducedSearchWaitsForASimplerFailure(t *testing.T) {
	f := &fakeTest{places: 100, fails: func(r *Run) bool { return r.Tentative }}
	if f.search(50*fakeWork, -1); f.reported == nil || f.reported.Made == nil {
		t.Errorf("%+v is reported, want the failure of the reduced search", f.reported)
	}
	f = &fakeTest{places: 100, fails: func(r *Run) bool { return r.Tentative || len(r.Choices) == 1 && r.Choices[0].Of == 50 }}
	if f.search(time.Second, -1); f.reported == nil || len(f.reported.Choices) != 1 {
		t.Errorf("%+v is reported, want the schedule with one preemption", f.reported)
	}
}

func TestStartTimesFollowACompleteEnumeration(t *testing.T) {
	f := &fakeTest{readings: []time.Duration{0, time.Second}}
	if f.search(time.Second, -1); f.starts != 32 {
		t.Errorf("%d start times, want one between the readings and one for each day", f.starts)
	}
}

// A bound must not make the search smaller, and neither claim may replace the other.
func TestGoroutinesAreSearchedBesideStatements(t *testing.T) {
	for _, bound := range []int{-1, 2} {
		c := (&fakeTest{places: 2, statements: &local.Order{Varied: true}}).search(time.Second, bound)
		if text := c.Schedules.String(); !strings.Contains(text, "no two statements overlap") || !strings.Contains(text, "all 4 schedules") {
			t.Errorf("with the bound %d, the claim is: %s", bound, text)
		}
	}
}
