package shrinker

import (
	"slices"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/kernel"
)

func power(id string, at time.Duration, nodes ...string) fault.Fault {
	return fault.Fault{ID: id, Kind: fault.PowerLoss, At: at, For: 100 * time.Millisecond, Nodes: nodes,
		Target: fault.Target{Group: "servers", Pick: fault.One}, Outcome: fault.Fired}
}

// broken is the failure of runs without a system.
var broken = &kernel.Failure{Kind: failure.KindFinal, Check: "whole", Message: "it is broken"}

// Guesses have fewer faults than the schedule has, down to none.
func TestSuspicions(t *testing.T) {
	a, b, c := power("a", 1, "n1"), power("b", 2, "n2"), power("c", 3, "n3")
	c.Kind = fault.Kill
	d := power("d", 4, "n1")
	for n, want := range map[int][4]int{0: {}, 1: {1}, 2: {1, 2}, 3: {1, 3, 3}, 4: {1, 4, 6, 4}} {
		var got [4]int
		for i, sets := range faultSubsets([]fault.Fault{a, b, c, d}[:n]) {
			got[i] = len(sets)
			for _, set := range sets {
				if len(set) >= max(n, 1) {
					t.Errorf("of %d faults %d are no guess", n, len(set))
				}
			}
		}
		if got != want {
			t.Errorf("%d faults: %v sets of 0, 1, 2 and all but one, want %v", n, got, want)
		}
	}
	many := slices.Repeat([]fault.Fault{a, b, c}, 20)
	if sets := faultSubsets(many); len(sets[1]) != 2 || len(sets[3]) != 0 {
		t.Errorf("of many faults of two sorts: %d single ones, %d sets of all but one", len(sets[1]), len(sets[3]))
	}
}

// A fault that was made weak is tried again as strong as it was.
func TestStrong(t *testing.T) {
	whole := power("a", time.Second, "n1")
	weak := whole
	weak.For, weak.At = time.Millisecond, 2*time.Second
	s := New(Config{Schedule: &fault.Schedule{Faults: []fault.Fault{whole}}})
	if got := s.restoreStrength([]fault.Fault{weak, power("b", 1, "n2")}); got[0].For != whole.For || got[0].At != weak.At || got[1].ID != "b" || weak.For != time.Millisecond {
		t.Errorf("%+v", got)
	}
}

// Faults are put on more nodes only as far as the rules go.
func TestWidened(t *testing.T) {
	one := power("a", 1, "n1")
	for _, c := range []struct {
		unrestricted bool
		rules        fault.Rules
		want         fault.Pick
	}{
		{true, nil, fault.All},
		{false, nil, fault.One},
		{false, fault.Rules{{Kind: fault.Kill, Picks: []fault.Pick{fault.All}}}, fault.One},
		{false, fault.Rules{{Kind: fault.PowerLoss, Picks: []fault.Pick{fault.Minority, fault.Majority}}}, fault.Majority},
	} {
		s := New(Config{Schedule: &fault.Schedule{Faults: []fault.Fault{one}}, Rules: c.rules, Unrestricted: c.unrestricted})
		got := s.widenTargets([]fault.Fault{one}, fault.All)[0]
		if got.Target.Pick != c.want || got.Nodes != nil {
			t.Errorf("%+v: it picks %q of %v", c, got.Target.Pick, got.Nodes)
		}
		if s.allowed(fault.PowerLoss, 1) != true || s.allowed(fault.PowerLoss, 3) != c.unrestricted {
			t.Errorf("%+v: stands 1: %v, 3: %v", c, s.allowed(fault.PowerLoss, 1), s.allowed(fault.PowerLoss, 3))
		}
	}
}

// After the first rounds faults are at other moments, in the variants that the
// rules have, and some are shorter, or over at once.
func TestOtherwise(t *testing.T) {
	f := power("a", time.Second, "n1")
	f.Profile, f.For = "torn", 2*time.Second
	s := New(Config{Schedule: &fault.Schedule{Faults: []fault.Fault{f}}, Rules: fault.Rules{
		{Kind: fault.PowerLoss, Profiles: []string{"torn", "lose-all"}}, {Kind: fault.Kill, Profiles: []string{"other"}}}})
	moments, profiles, spans, atOnce := map[time.Duration]bool{}, map[string]bool{}, map[time.Duration]bool{}, 0
	for round := range uint64(40) {
		got := s.perturb([]fault.Fault{f}, round, round, 3*time.Second)[0]
		if round < perturbations && (got.At != f.At || got.For != f.For || got.Profile != f.Profile) {
			t.Errorf("in round %d it is %+v", round, got)
		}
		if got.At >= 3*time.Second || got.For > f.For || got.For < time.Millisecond {
			t.Errorf("in round %d it is at %v for %v", round, got.At, got.For)
		}
		moments[got.At], profiles[got.Profile], spans[got.For] = true, true, true
		if got.For == time.Millisecond {
			atOnce++
		}
	}
	if atOnce < 6 || atOnce > 16 { // half of the 20 that may be shorter, and some more
		t.Errorf("%d of 40 are over at once", atOnce)
	}
	if len(moments) < 30 || len(profiles) != 2 || !profiles["lose-all"] || len(spans) < 5 || !spans[time.Millisecond] {
		t.Errorf("%d moments, the variants %v, the lengths %v", len(moments), profiles, spans)
	}
}

// A fault that waits for something waits for fewer of them, or not at all.
func TestOtherwiseWaits(t *testing.T) {
	f := power("a", time.Second, "n1")
	f.When, f.Target.Pick = fault.Trigger{Op: "sync", Nth: 20}, fault.Self
	s := New(Config{Schedule: &fault.Schedule{Faults: []fault.Fault{f}}})
	numbers := map[int]bool{}
	for round := range uint64(80) {
		got := s.perturb([]fault.Fault{f}, round, round, 3*time.Second)[0]
		waits := got.When.Op != ""
		switch {
		case round < perturbations && got.When != f.When, waits && (got.When.Nth < 1 || got.When.Nth > 20):
			t.Errorf("in round %d it waits for %+v", round, got.When)
		case !waits && got.Target.Pick == fault.Self:
			t.Errorf("in round %d it waits for nothing and hits itself", round)
		}
		numbers[got.When.Nth] = true
	}
	if len(numbers) < 12 || !numbers[0] {
		t.Errorf("it waits for %v", numbers)
	}
	weaker := weakerFault(&f)
	if len(weaker) < 2 || weaker[0].fault.When.Nth != 1 || weaker[1].fault.When.Nth != 10 {
		t.Errorf("a weaker fault waits for %+v", weaker[0].fault.When)
	}
}

// When nothing else is left to try there are more guesses.
func TestDeepGuesses(t *testing.T) {
	before := &fault.Schedule{Duration: time.Second, Faults: []fault.Fault{power("a", 1, "n1"), power("b", 2, "n2")}, Choices: []kernel.Choice{}}
	best := outcome{entries: itemsOf(before), before: before, failure: &kernel.Failure{Kind: failure.KindFinal}}
	count := func(more uint64) (n int) {
		s := New(Config{Schedule: before})
		for _, guesses := range s.candidateSets(best, more) {
			for range guesses {
				n++
			}
		}
		return n
	}
	if usual, deep := count(1), count(exhaustiveRounds); usual < 200 || deep != exhaustiveRounds*usual {
		t.Errorf("%d guesses, and %d when nothing else is left", usual, deep)
	}
	if all := strategies(false); !all[len(all)-1].exhaustive {
		t.Error("the last way does not take the time that is left")
	}
}

// A guess runs for as long as the best run takes to fail, or twice that.
func TestGuessesAreShort(t *testing.T) {
	whole := &fault.Schedule{Duration: 10 * time.Second, Quiet: 8 * time.Second, Choices: []kernel.Choice{}}
	s := New(Config{Schedule: whole})
	for _, c := range []struct {
		kind          string
		at            time.Duration
		times, length time.Duration
	}{
		{kernel.KindInvariant, time.Second, 2, 2004 * time.Millisecond},
		{kernel.KindInvariant, time.Second, 1, 1002 * time.Millisecond},
		{kernel.KindInvariant, 7 * time.Second, 2, 8 * time.Second},
		{failure.KindFinal, time.Second, 1, 8 * time.Second},
	} {
		best := outcome{entries: itemsOf(whole), before: whole, failure: &kernel.Failure{Kind: c.kind, Time: kernel.Time(c.at)}}
		if got := s.emptySchedule(best, c.times); got.Quiet != c.length || got.Duration != c.length+2*time.Second {
			t.Errorf("%s at %v: a guess lasts %v of %v, want %v", c.kind, c.at, got.Quiet, got.Duration, c.length)
		}
	}
}

// Of the guesses that fail the one with the least is taken apart.
func TestPicksTheSmallestGuess(t *testing.T) {
	made := 0
	run := func(s *fault.Schedule, _ RunOptions) *run.Result {
		drawn := *s
		for n := range []int{30, 2}[s.Seed%2] {
			drawn.Choices = append(drawn.Choices, kernel.Choice{Point: "work/c/op", N: uint64(n + 1), Value: int64(n + 1)})
		}
		return &run.Result{Failure: broken, System: &run.System{Schedule: func() *fault.Schedule { return &drawn }}}
	}
	s := New(Config{Schedule: &fault.Schedule{}, Run: run, Failure: broken, Budget: time.Hour})
	f, ok := s.tryCandidates(func(yield func(*fault.Schedule) bool) {
		for yield(&fault.Schedule{Seed: uint64(made), Duration: 8 * time.Second, Choices: []kernel.Choice{}}) {
			made++
		}
	}, maxHits)
	if n := f.left(); !ok || n.Operations != 2 || made < 1 || made > 16 {
		t.Errorf("after %d guesses %v are left", made, n)
	}
}

func TestEnumeratedFailureGetsNoNewSeeds(t *testing.T) {
	schedule := &fault.Schedule{Duration: time.Second, Choices: []kernel.Choice{{Point: "go/switch", N: 1, Value: 1}}}
	passes := func(*fault.Schedule, RunOptions) *run.Result { return &run.Result{System: new(run.System)} }
	for _, enumerated := range []bool{false, true} {
		s := New(Config{Run: passes, Schedule: schedule, Failure: broken, Budget: time.Hour, Enumerated: enumerated})
		s.restart(outcome{entries: itemsOf(schedule), before: schedule, failure: broken}, false)
		if triesSeeds := s.Runs > 0; triesSeeds == enumerated {
			t.Errorf("enumerated: %v; the shrinker has tried %d seeds", enumerated, s.Runs)
		}
	}
}
