package faultline

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/shrinker"
	"github.com/hmdsefi/faultline/internal/runner/wording"
	"github.com/hmdsefi/faultline/internal/tracediff"
	"github.com/hmdsefi/faultline/kernel"
)

// mail is a client that sends a letter in each operation, the twentieth of which
// must not be lost.
func mail(w *World) {
	var s *shopServer
	w.Server("n1", func(n *Node) kernel.Handler { s = &shopServer{n: n}; return s })
	w.Client("c", func(c *Client) {
		for n := range c.Operations() {
			c.Send("n1", n)
			c.Sleep(100 * time.Millisecond)
			if n == 20 && s.last != n {
				w.Fail("mail", "the letter is lost")
			}
		}
	})
	w.Faults(fault.Rules{{Kind: fault.Loss, Every: time.Second, For: fault.Span{Min: time.Second, Max: 2 * time.Second}, Rate: fault.Range{Min: 300_000, Max: 500_000}}})
}

// A lost message is the first on its link when the operations before it are
// gone.
func TestFatesFollowOperations(t *testing.T) {
	for seed := range uint64(50) {
		r := shopRecipe(t, mail, seed)
		x := r.execute(time.Time{})
		if x.Failure == nil {
			continue
		}
		small, note := shrinkOf(r, x)
		if small == nil {
			t.Fatal(note)
		}
		n := wording.Count(small.After)
		lost := slices.IndexFunc(small.After.Choices, func(c kernel.Choice) bool { return c.Point == "net/c>n1/drop" })
		if n != (wording.Counts{Choices: 1, Operations: 1}) || lost < 0 || small.After.Choices[lost].N > 1 {
			t.Errorf("left are %v: %v", n, shrinker.DescribeSchedule(small.After, nil))
		}
		return
	}
	t.Fatal("no letter is lost")
}

// A search that the deadline of the test ends keeps what it has found.
func TestDeadlineEndsShrinking(t *testing.T) {
	boots := 0
	r := runConfig{Config: run.Config{Seed: 1}, setup: func(w *World) {
		boots = 0
		w.Server("n1", func(*Node) kernel.Handler { boots++; return kernel.Idle{} })
		w.Final("never restarted", func() error {
			time.Sleep(20 * time.Millisecond)
			if boots > 1 {
				return errors.New("it was restarted")
			}
			return nil
		})
	}}
	var err error
	if r.opt, err = (Options{Duration: 10 * time.Second, Unrestricted: true}).complete(); err != nil {
		t.Fatal(err)
	}
	before := &fault.Schedule{Seed: 1, Duration: 10 * time.Second, Quiet: 8 * time.Second, Choices: []kernel.Choice{}}
	for i := range 30 {
		before.Faults = append(before.Faults, fault.Fault{ID: fmt.Sprint("kill#", i), Kind: fault.Kill, At: time.Duration(i+1) * 200 * time.Millisecond,
			For: 10 * time.Millisecond, Nodes: []string{"n1"}, Outcome: fault.Fired})
	}
	end := time.Now().Add(500 * time.Millisecond)
	s := shrinker.New(shrinker.Config{Run: r.runner(end), Schedule: before, Deadline: end, Unrestricted: true,
		Failure: &kernel.Failure{Kind: KindFinal, Check: "never restarted", Message: "it was restarted"},
		Budget:  time.Minute})
	small, note := s.Shrink()
	if small == nil || s.Abandoned != "" {
		t.Fatalf("nothing is left of the search: hung is %q, note %q", s.Abandoned, note)
	}
	if small.Complete {
		t.Error("the search claims to have come to its end")
	}
}

// withoutTime returns the result of shrinking a failure, and a second search of the same
// failure that has no time left.
func withoutTime(t *testing.T) (*shrinker.Result, *shrinker.Shrinker) {
	t.Helper()
	r, x := failing(t, shop(sevens))
	first, note := shrinkOf(r, x)
	if first == nil {
		t.Fatal(note)
	}
	c := shrinkConfig(r, x)
	c.Budget, c.Fallback = 0, first.After
	return first, shrinker.New(c)
}

// A search that has no time to find a smaller schedule keeps the one that was found before.
func TestKeepsWhatWasFoundBefore(t *testing.T) {
	first, s := withoutTime(t)
	again, note := s.Shrink()
	if again == nil || wording.Count(again.After) != wording.Count(first.After) {
		t.Errorf("left are %v, before it were %v (%s)", wording.Count(again.After), wording.Count(first.After), note)
	}
}

// So it is from one test run to the next, and for a search that is gone on with.
func TestArtifactKeepsTheSmallestSchedule(t *testing.T) {
	t.Parallel()
	dir := runScenario(t, "crash-and-loss").dir(t)
	root := filepath.Dir(filepath.Dir(filepath.Dir(dir))) // of package, test and seed
	files := func() (all string) {
		for _, name := range []string{artifact.MinimalFile, artifact.TextFile, artifact.MinimalReportFile} {
			data, err := os.ReadFile(filepath.Join(dir, name))
			if err != nil {
				t.Fatal(err)
			}
			all += string(data)
		}
		return all
	}
	before := files()
	small, err := os.ReadFile(filepath.Join(dir, artifact.MinimalFile))
	if err != nil {
		t.Fatal(err)
	}
	o := runScenario(t, "crash-and-loss", "FAULTLINE_SHRINK_DIR="+dir, "FAULTLINE_SHRINK=1ms")
	o.wants(t, "not smaller than before; the artifact is unchanged")
	if files() != before {
		t.Error("a search that has found nothing new has changed the artifact")
	}
	runScenario(t, "crash-and-loss", "FAULTLINE_ARTIFACTS="+root, "FAULTLINE_SHRINK=1ms")
	if now, err := os.ReadFile(filepath.Join(dir, artifact.MinimalFile)); err != nil || leftIn(t, now) != leftIn(t, small) {
		t.Errorf("a short search has left %v in place of %v (%v)", leftIn(t, now), leftIn(t, small), err)
	}
}

func leftIn(t *testing.T, data []byte) string {
	t.Helper()
	s, err := fault.ParseSchedule(data, "schedule")
	if err != nil {
		t.Fatal(err)
	}
	return wording.Count(s).String()
}

// A run that ends in the same failure on another way each time is given up: what is
// left of its schedule would not replay it.
func TestReplaysWhatIsLeft(t *testing.T) {
	runs := 0
	r := shopRecipe(t, func(w *World) {
		w.Server("n1", func(n *Node) kernel.Handler {
			if n.Boot() > 1 {
				n.Log("again", kernel.Int("runs", int64(runs)))
				w.Fail("once", "it has started again")
			}
			return kernel.Idle{}
		})
		runs++
		w.Faults(fault.Rules{{Name: "kill", Kind: fault.Kill, Every: time.Second,
			For: fault.Span{Min: time.Millisecond, Max: 20 * time.Millisecond}, Target: fault.Target{Group: "servers"}}})
	}, 1)
	x := r.execute(time.Time{})
	if small, note := shrinkOf(r, x); small != nil || !strings.Contains(note, "shrinking stopped") {
		t.Errorf("left is %v; %s", small, note)
	}
}

// Without a schedule there is nothing to replay or to shrink.
func TestNoSchedule(t *testing.T) {
	if _, err := Replay(Options{}, nil, shop(sevens)); err == nil {
		t.Error("nothing was replayed")
	}
	if _, err := Shrink(t, Options{}, nil, shop(sevens)); err == nil {
		t.Error("nothing was shrunk")
	}
}

// A search whose time was over does not claim to have come to its end, whatever it
// returns.
func TestKeptEndIsNoEndOfTheSearch(t *testing.T) {
	_, s := withoutTime(t)
	if again, note := s.Shrink(); again == nil || again.Complete {
		t.Errorf("it is said to be complete (%s)", note)
	}
}

// The parts of a small schedule are needed, each, and it is seen when the
// failure became unavoidable.
func TestExplains(t *testing.T) {
	r, x := failing(t, shop(sevens))
	s := shrinker.New(shrinkConfig(r, x))
	small, note := s.Shrink()
	if small == nil {
		t.Fatal(note)
	}
	why := s.Explain(small)
	left := 0
	for _, reason := range why.Reasons {
		if reason.Outcome != "it passes" {
			left++
		}
	}
	if len(why.Reasons) < 2 || left > 1 { // the jitter may be
		t.Errorf("%d of the parts are not needed: %+v", left, why.Reasons)
	}
	end := small.Run.Failure.Time
	first, last := why.Moments[0], why.Moments[len(why.Moments)-1]
	if first.Time != 0 || first.Failed == first.Runs || kernel.Time(last.Time) != end || last.Failed != last.Runs {
		t.Errorf("from the start %d of %d fail, at the end %d of %d", first.Failed, first.Runs, last.Failed, last.Runs)
	}
	if why.Decided <= 0 || kernel.Time(why.Decided) > end {
		t.Errorf("decided by %v of %v", why.Decided, end)
	}
	n := why.Nearest
	if n == nil || n.Fails == n.Passes || kernel.Time(n.Time) > end || n.Record == 0 {
		t.Errorf("the nearest run that passes: %+v", n)
	}
	if len(why.Plot()) == 0 {
		t.Error("there is no plot")
	}
	if why.Untried != 0 {
		t.Errorf("%d parts were not tried in an hour", why.Untried)
	}
}

// Where time has ended before all parts were tried, nothing is said of the others.
func TestSaysHowManyPartsWereTried(t *testing.T) {
	r, x := failing(t, shop(sevens))
	s := shrinker.New(shrinkConfig(r, x))
	small, note := s.Shrink()
	if small == nil {
		t.Fatal(note)
	}
	all := len(s.Explain(small).Reasons)
	s.Run = withWork(s.Run, time.Hour) // the budget is enough for one run
	why := s.Explain(small)
	if len(why.Reasons) != 1 || why.Untried != all-1 {
		t.Fatalf("%d of %d parts were tried, and %d not", len(why.Reasons), all, why.Untried)
	}
}

// A continuation is the same run up to its moment.
func TestContinuationsShareThePrefix(t *testing.T) {
	r, x := failing(t, shop(sevens))
	r.Replay = x.System.Schedule()
	at := x.Failure.Time / 2
	seen := map[string]bool{}
	for salt := range uint64(6) {
		r.Reseed = kernel.Redraw{At: at, Salt: salt + 1}
		y := r.execute(time.Time{})
		if y.world == nil || y.SetupErr != nil {
			t.Fatal(y.SetupErr)
		}
		n := tracediff.CommonPrefix(x.world.Sim(), y.world.Sim())
		seen[fmt.Sprint(y.End.Hash)] = true
		i := 0
		for rec := range x.world.Sim().Records() {
			if i == n {
				if rec.Time < at {
					t.Errorf("salt %d: it parts at %v, before %v: %s", salt, rec.Time, at, tracediff.FormatRecord(rec, true))
				}
				break
			}
			i++
		}
	}
	if len(seen) < 6 {
		t.Errorf("6 continuations are %d runs", len(seen))
	}
}

// In a guess the faults are given and their effects drawn: a loss loses messages.
// What is recorded of it replays.
func TestGuessDrawsFates(t *testing.T) {
	run := shopRecipe(t, shop(sevens), 7).runner(time.Time{})
	loss := fault.Fault{ID: "loss#1", Kind: fault.Loss, At: time.Second, For: 4 * time.Second, Rate: 500_000}
	guess := &fault.Schedule{Seed: 7, Duration: 8 * time.Second, Quiet: 6 * time.Second, Faults: []fault.Fault{loss}, Choices: []kernel.Choice{}}
	x := run(guess, shrinker.RunOptions{Full: true, FaultsOnly: true})
	made := x.System.Schedule()
	if !slices.ContainsFunc(made.Choices, func(c kernel.Choice) bool { return strings.HasSuffix(c.Point, "/drop") }) {
		t.Fatalf("no message was lost: %v", made.Choices)
	}
	if again := run(made, shrinker.RunOptions{Full: true}); again.End.Hash != x.End.Hash {
		t.Errorf("the recorded guess ends with hash %x, its replay with %x", x.End.Hash, again.End.Hash)
	}
	if given := run(guess, shrinker.RunOptions{Full: true}); given.System.Schedule().Faults[0].Outcome == fault.Fired {
		t.Error("a replay without choices loses messages")
	}
}

// hoard is a system without faults that fails at its second or at its thirtieth
// operation, as the seed says.
func hoard(w *World) {
	most := []int{2, 30}[w.Rand("patience").IntN(2)]
	had := 0
	w.Client("c", func(c *Client) {
		for range c.Operations() {
			c.Sleep(10 * time.Millisecond)
			if had++; had == most {
				w.Fail("hoard", "that was the last one")
			}
		}
	})
}

// patient returns a seed in which the hoard stands until the thirtieth.
func patient(t *testing.T) (runConfig, *runResult) {
	t.Helper()
	for seed := range uint64(20) {
		r := shopRecipe(t, hoard, seed)
		if x := r.execute(time.Time{}); wording.Count(x.System.Schedule()).Operations > 2 {
			return r, x
		}
	}
	t.Fatal("every seed fails at once")
	return runConfig{}, nil
}

// What has no faults is guessed again too, with other draws in a run that is no
// longer.
func TestGuessesWithTheSameFaults(t *testing.T) {
	r, x := patient(t)
	small, note := shrinkOf(r, x)
	if small == nil || wording.Count(small.After) != (wording.Counts{Operations: 2}) {
		t.Errorf("left are %v: %s", wording.Count(small.After), note)
	}
}

// frail is a server that breaks when it starts twice, with random kills of it, or by
// itself, as the seed says.
func frail(alone *bool) func(w *World) {
	return func(w *World) {
		*alone = w.Rand("frailty").IntN(4) == 0
		w.Server("n1", func(n *Node) kernel.Handler {
			if n.Boot() > 1 {
				w.Fail("whole", "it is broken")
			}
			return kernel.Idle{}
		})
		w.Client("c", func(c *Client) {
			for n := range c.Operations() {
				if c.Sleep(100 * time.Millisecond); *alone && n == 2 {
					w.Fail("whole", "it is broken")
				}
			}
		})
		w.Faults(fault.Rules{{Name: "kill", Kind: fault.Kill, Every: 500 * time.Millisecond,
			For: fault.Span{Min: time.Millisecond, Max: 20 * time.Millisecond}, Target: fault.Target{Group: "servers"}}})
	}
}

// One fault is little, and still it is guessed that it takes none.
func TestGuessesThatItTakesNoFault(t *testing.T) {
	alone := false
	for seed := range uint64(20) {
		r := shopRecipe(t, frail(&alone), seed)
		x := r.execute(time.Time{})
		if alone || x.Failure == nil {
			continue
		}
		small, note := shrinkOf(r, x)
		if small == nil || wording.Count(small.After) != (wording.Counts{Operations: 1}) {
			t.Fatalf("left is %v, not the operation at which it breaks by itself (%s)", small.Text(), note)
		}
		return
	}
	t.Fatal("no seed takes a kill")
}

// An end that was cut short is gone on with, in place of ways that would be cut
// short as well.
func TestGoesOnWithWhatWasCutShort(t *testing.T) {
	r := shopRecipe(t, func(w *World) {
		tens := 0
		w.Client("c", func(c *Client) {
			for n := range c.Operations() {
				c.Sleep(50 * time.Millisecond)
				if n%10 == 0 {
					if tens++; tens == 10 {
						w.Fail("tens", "there are ten")
					}
				}
			}
		})
	}, 1)
	x := r.execute(time.Time{})
	c := shrinkConfig(r, x)
	c.Run, c.Budget = withWork(c.Run, time.Hour), 480*time.Hour
	small, note := shrinker.New(c).Shrink()
	if small == nil || wording.Count(small.After) != (wording.Counts{Operations: 10}) {
		t.Errorf("left are %v: %s", wording.Count(small.After), note)
	}
}

// A candidate can end early. Then its checks do not run, which could not judge it.
func TestCandidateEndsEarly(t *testing.T) {
	checked := 0
	r := runConfig{Config: run.Config{Seed: 1}, setup: func(w *World) {
		w.Server("n1", func(*Node) kernel.Handler { return kernel.Idle{} })
		w.Final("is checked", func() error { checked++; return errors.New("it fails") })
	}}
	var err error
	if r.opt, err = (Options{Duration: 10 * time.Second}).complete(); err != nil {
		t.Fatal(err)
	}
	run := r.runner(time.Time{})
	schedule := &fault.Schedule{Seed: 1, Duration: 10 * time.Second, Choices: []kernel.Choice{}}
	for _, c := range []struct {
		until, end kernel.Time
		checked    int
	}{{kernel.Time(2 * time.Second), kernel.Time(2 * time.Second), 0}, {0, kernel.Time(10 * time.Second), 1}, {kernel.Time(time.Minute), kernel.Time(10 * time.Second), 1}} {
		checked = 0
		x := run(schedule, shrinker.RunOptions{Until: c.until})
		if x.End.Time != c.end || checked != c.checked || (x.Failure != nil) != (c.checked > 0) {
			t.Errorf("until %v: it ends at %v with %d checks and %v", c.until, x.End.Time, checked, x.Failure)
		}
	}
}

// withWork returns a runner whose runs count as that much more work.
func withWork(inner shrinker.Runner, work time.Duration) shrinker.Runner {
	return func(s *fault.Schedule, o shrinker.RunOptions) *run.Result {
		x := inner(s, o)
		x.System.ProgramWork += work
		return x
	}
}
