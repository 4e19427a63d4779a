package simgo_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"regexp"
	"slices"
	"testing"
	"testing/synctest"
	"time"
	_ "unsafe" // for go:linkname

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simdisk"
	"github.com/hmdsefi/faultline/simgo"
	"github.com/hmdsefi/faultline/simgo/gofs"
	"github.com/hmdsefi/faultline/simgo/internal/testprogram"
)

// scripted is a script to be run under many schedules, perhaps in a synctest bubble.
type scripted struct {
	t        *testing.T
	script   testprogram.Script
	inBubble bool
}

//go:linkname runBody testing.simRunBody
var runBody func(name string, f func(*testing.T), match func(pattern, name string) (bool, error), run, skip string,
	parallel int, timeout time.Duration, begins func(string, bool) bool, report func(string, int, string))

// simulatedHost runs scripts in a simulation.
var simulatedHost = testprogram.Host{
	Go:    func(f func()) { time.AfterFunc(time.Millisecond, f) }, // go statements would only multiply the schedules
	Yield: func() {},
	Test: func(f func(*testing.T)) {
		runBody("Test", f, regexp.MatchString, "", "", 1, 0, func(string, bool) bool { return true }, func(string, int, string) {})
	},
	Dir:  "/tmp",
	Late: time.Millisecond + time.Second, // when the first sleep ends
}

// newScripted returns script n. Every third script is in a bubble.
func newScripted(t *testing.T, n uint64) scripted {
	return scripted{t, testprogram.NewScript(n), n%3 == 2}
}

// run replays choices, and returns the outcome. found may be nil.
func (s scripted) run(choices []kernel.Choice, found *simgo.Alternatives) string {
	var outcome func() string
	main := func() {
		defer time.Sleep(time.Hour)
		if !s.inBubble {
			outcome = s.script.Start(simulatedHost)
			return
		}
		defer func() { _ = recover() }() // goroutines that wait forever are an outcome like any other
		synctest.Test(s.t, func(*testing.T) {
			outcome = s.script.Start(simulatedHost)
			time.Sleep(time.Minute)
		})
	}
	var disks *simdisk.Disks
	build := func(w *world) {
		if found != nil {
			w.rt.ListAlternatives(found)
		}
		var err error
		if disks, err = simdisk.New(w.Sim, simdisk.Config{}); err == nil {
			_, err = disks.Attach(w.AddNode("n1", w.rt.Fork(main)))
		}
		if err != nil {
			s.t.Fatal(err)
		}
	}
	instantFiles := kernel.Choice{Point: gofs.InstantChoice, Value: 1}
	w := simulate(s.t, kernel.Config{Replay: append(slices.Clip(choices), instantFiles)}, build, func(w *world) {
		if _, err := gofs.Install(w.Sim, disks); err != nil {
			s.t.Error(err)
		}
		w.RunFor(10 * time.Minute)
	})
	if f := w.Failure(); f != nil {
		return f.Message
	}
	return outcome()
}

// naive returns the outcomes of all schedules, and how many it has run. If there are more than limit, it runs a sample.
func (s scripted) naive(limit int) (outcomes map[string]bool, runs int) {
	outcomes = map[string]bool{}
	var found simgo.Alternatives
	r := rand.New(rand.NewPCG(1, 2))
	for todo := [][]kernel.Choice{nil}; len(todo) > 0 && runs < limit; runs++ {
		i := r.IntN(len(todo))
		choices := todo[i]
		todo = slices.Delete(todo, i, i+1)
		outcomes[s.run(choices, &found)] = true
		for _, a := range found.List {
			todo = append(todo, append(slices.Clip(choices), a.Choice))
		}
	}
	return outcomes, runs
}

// reduced returns the outcomes of a reduced search, each with the choices of a run that has it. It returns nil if
// the search needs more than limit runs.
func (s scripted) reduced(search *simgo.Reduction, limit int) map[string][]kernel.Choice {
	outcomes := map[string][]kernel.Choice{}
	for found := (simgo.Alternatives{Reduction: search}); !search.Complete(); {
		if search.Schedules() == limit {
			return nil
		}
		outcome := s.run(nil, &found)
		if outcomes[outcome] = found.Implied; search.GaveUp() {
			s.t.Fatalf("the search has given up on %v", s.script)
		}
	}
	return outcomes
}

// missing returns the outcomes in all that some lacks.
func missing[A, B any](all map[string]A, some map[string]B) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(all)), func(outcome string) bool { _, ok := some[outcome]; return ok })
}

// allScripts is how many scripts a thorough run compares.
const allScripts uint64 = 1700

// rareScripts have conflicts that the first scripts lack, so a quick run compares them too. In one, a Wait takes
// the wakeup of another Wait. In the other, a timer is reset before its woken receiver has run.
var rareScripts = []uint64{964, 1288}

// The reduced search finds exactly the outcomes that the naive enumerator finds without a bound, and the
// comparison catches mistakes in the conflict relation.
func TestReductionFindsAllOutcomes(t *testing.T) {
	if len(raceFlags()) > 0 {
		t.Skip("some scripts have data races on purpose, such as a close during a send")
	}
	scripts, limit := seeds(204, allScripts), int(seeds(250, 500))
	uncaught := maps.Clone(simgo.Mistakes)
	var compared, naiveRuns, reducedRuns int
	for n := range allScripts {
		if n >= scripts && !slices.Contains(rareScripts, n) {
			continue
		}
		s := newScripted(t, n)
		var search simgo.Reduction
		got := s.reduced(&search, 2*limit)
		if got == nil {
			continue
		}
		want, runs := s.naive(limit)
		name := fmt.Sprintf("script %d, %v", n, s.script)
		if lost := missing(want, got); len(lost) > 0 {
			t.Errorf("%s: the reduced search lacks %q", name, lost)
		}
		if runs < limit {
			compared, naiveRuns, reducedRuns = compared+1, naiveRuns+runs, reducedRuns+search.Schedules()
			if extra := missing(got, want); len(extra) > 0 {
				t.Errorf("%s: the naive enumerator lacks %q", name, extra)
			}
		}
		for outcome, choices := range got {
			if again := s.run(choices, nil); again != outcome {
				t.Errorf("%s: the choices that gave %q replay as %q", name, outcome, again)
			}
		}
		for mistake, plant := range uncaught {
			var mistaken simgo.Reduction
			plant(&mistaken)
			if some := s.reduced(&mistaken, limit); some != nil && len(missing(want, some)) > 0 {
				delete(uncaught, mistake)
			}
		}
	}
	t.Logf("%d scripts were enumerated completely: %d naive runs, %d reduced", compared, naiveRuns, reducedRuns)
	for mistake := range uncaught {
		t.Errorf("no script shows the mistake that %s", mistake)
	}
	if compared < int(scripts)/3 || 5*reducedRuns > naiveRuns {
		t.Errorf("only %d of %d scripts were enumerated completely, or the reduction saves too little", compared, scripts)
	}
}

// withOneStall returns the outcomes of some schedules that have one stall. It takes the visits from the switches that
// the bounded search lists, and knows nothing of which stalls can matter.
func (s scripted) withOneStall(runs int) map[string]bool {
	outcomes := map[string]bool{}
	r := rand.New(rand.NewPCG(1, 2))
	var found simgo.Alternatives
	var choices []kernel.Choice
	for range runs {
		if outcomes[s.run(choices, &found)] = true; len(found.List) == 0 {
			choices = nil
			continue
		}
		next := found.List[r.IntN(len(found.List))].Choice
		if simgo.IsSwitch(next) && !slices.ContainsFunc(choices, simgo.IsStall) && r.IntN(2) == 0 {
			next.Point, next.Value = "go/n1/stall", 11+r.Int64N(4)
		}
		choices = append(choices, next)
	}
	return outcomes
}

func TestReductionFindsAllOutcomesOfOneStall(t *testing.T) {
	if len(raceFlags()) > 0 {
		t.Skip("the results of a script are read without synchronization")
	}
	scripts, needStall := seeds(45, 600), uint64(0)
	for n := range scripts {
		s := scripted{t: t, script: testprogram.NewTimedScript(n)}
		got := s.reduced(&simgo.Reduction{Stalls: true}, 1000)
		if got == nil {
			continue
		}
		want := s.withOneStall(100)
		if lost := missing(want, got); len(lost) > 0 {
			t.Errorf("script %d, %v: the reduced search lacks %q", n, s.script, lost)
		}
		if len(missing(want, s.reduced(new(simgo.Reduction), 1000))) > 0 {
			needStall++
		}
		for outcome, choices := range got {
			if again := s.run(choices, nil); again != outcome {
				t.Errorf("script %d, %v: the choices that gave %q replay as %q", n, s.script, outcome, again)
			}
		}
	}
	if needStall < scripts/10 {
		t.Errorf("only %d of %d scripts have an outcome that needs a stall", needStall, scripts)
	}
}

func TestStallEndsBetweenEachTwoTimers(t *testing.T) {
	run := func(choices []kernel.Choice, found *simgo.Alternatives) (ticks int) {
		build := func(w *world) {
			if found != nil {
				w.rt.ListAlternatives(found)
			}
			w.AddNode("n1", w.rt.Fork(func() { ticks = testprogram.TicksThatOvertake() }))
		}
		simulate(t, kernel.Config{Replay: append([]kernel.Choice{}, choices...)}, build, func(w *world) { w.RunFor(time.Second) })
		return ticks
	}
	search, seen := &simgo.Reduction{Stalls: true}, map[int]bool{}
	for found := (simgo.Alternatives{Reduction: search}); !search.Complete() && !search.GaveUp(); {
		ticks := run(nil, &found)
		seen[ticks] = true
		if again := run(found.Implied, nil); again != ticks {
			t.Errorf("%v lets %d ticks pass, and its replay %d", found.Implied, ticks, again)
		}
	}
	if len(seen) != 17 || !search.Complete() {
		t.Errorf("got %v, want each number of ticks from 0 to 16", seen)
	}
}
