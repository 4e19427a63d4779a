package faultline

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/choice"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/shrinker"
	"github.com/hmdsefi/faultline/internal/runner/wording"
	"github.com/hmdsefi/faultline/internal/tracediff"
	"github.com/hmdsefi/faultline/kernel"
)

// shop is a system with operations: between two and five clients put numbers
// into a set on n1, which cannot stand that one of them is divisible by 7
// after a kill.
func shop(wrong func(w *World, killed bool, n int) bool) func(w *World) {
	return func(w *World) {
		var s *shopServer
		node := w.Server("n1", func(n *Node) kernel.Handler { s = &shopServer{n: n}; return s })
		for i := range w.Draw("clients", 2, 5) {
			w.Client(fmt.Sprintf("c%d", i+1), func(c *Client) {
				for n := range c.Operations() {
					c.Sleep(time.Duration(1+c.Rand().Int64N(100)) * time.Millisecond)
					op := c.Invoke("add", n)
					c.Send("n1", c.Rand().IntN(1000))
					op.OK(nil)
				}
			})
		}
		w.Faults(fault.Default())
		w.Invariant("sevens", func(n *Node) error {
			if n != nil && n == node && wrong(w, n.Boot() > 1, s.last) {
				return fmt.Errorf("%d is there", s.last)
			}
			return nil
		})
	}
}

type shopServer struct {
	kernel.Idle
	n    *Node
	last int
}

func (s *shopServer) Receive(_ string, msg any) { s.last = msg.(int) }

func sevens(_ *World, killed bool, n int) bool { return killed && n > 0 && n%7 == 0 }

func shopRecipe(t *testing.T, setup func(*World), seed uint64) runConfig {
	t.Helper()
	opt, err := Options{Duration: 8 * time.Second, Unrestricted: true, NoCryptoSeed: true}.complete()
	if err != nil {
		t.Fatal(err)
	}
	return runConfig{Config: run.Config{Seed: seed, Level: kernel.LevelFull}, opt: opt, setup: setup}
}

// failing returns the first recording that fails.
func failing(t *testing.T, setup func(*World)) (runConfig, *runResult) {
	t.Helper()
	for seed := range uint64(50) {
		r := shopRecipe(t, setup, seed)
		if x := r.execute(time.Time{}); x.Failure != nil && x.Failure.Kind == kernel.KindInvariant {
			return r, x
		}
	}
	t.Fatal("no seed fails")
	return runConfig{}, nil
}

func shrinkOf(r runConfig, x *runResult) (*shrinker.Result, string) {
	return shrinker.New(shrinkConfig(r, x)).Shrink()
}

func shrinkConfig(r runConfig, x *runResult) shrinker.Config {
	return shrinker.Config{Run: r.runner(time.Time{}), Schedule: x.System.Schedule(), Failure: x.Failure,
		Unrestricted: r.opt.Unrestricted, Budget: time.Hour}
}

// A recorded schedule lists the operations, and gives the same trace.
func TestOperationsReplay(t *testing.T) {
	for seed := range uint64(10) {
		r := shopRecipe(t, shop(sevens), seed)
		x := r.execute(time.Time{})
		r.Replay = x.System.Schedule()
		if n := wording.Count(r.Replay).Operations; n < 3 {
			t.Fatalf("%d operations are listed", n)
		}
		again := r.execute(time.Time{})
		if again.End.Hash != x.End.Hash {
			t.Fatalf("seed %d: the replay differs: %s", seed, tracediff.FirstDifference(x.world.Sim(), again.world.Sim()))
		}
		if unmet := again.world.Sim().UnmetChoices(); len(unmet) > 0 {
			t.Errorf("seed %d: met nothing: %v", seed, unmet)
		}
		if again := again.System.Schedule(); !slices.Equal(again.Choices, r.Replay.Choices) {
			t.Errorf("seed %d: recorded again, the choices are others", seed)
		}
	}
}

// An operation that stays when others are left out begins at the same time and
// draws the same.
func TestOperationsStandAlone(t *testing.T) {
	type did struct {
		at kernel.Time
		n  int
		v  uint64
	}
	run := func(replay *fault.Schedule) (out []did, s *fault.Schedule) {
		r := shopRecipe(t, func(w *World) {
			w.Client("c", func(c *Client) {
				for n := range c.Operations() {
					out = append(out, did{c.Sim().Now(), n, c.Rand().Uint64()})
					c.Sleep(time.Duration(c.Rand().Int64N(int64(time.Second))))
				}
			})
		}, 5)
		r.Replay = replay
		return out, r.execute(time.Time{}).System.Schedule()
	}
	whole, s := run(nil)
	if len(whole) < 10 {
		t.Fatalf("only %d operations", len(whole))
	}
	s.Choices = slices.DeleteFunc(s.Choices, func(c kernel.Choice) bool {
		return c.Point == "work/c/op" && c.N%3 != 0 && c.Time < kernel.Time(s.Quiet)
	})
	some, _ := run(s)
	for _, d := range some {
		if d.at < kernel.Time(s.Quiet) && d.n%3 != 0 {
			t.Errorf("operation %d was left out, and took place", d.n)
		}
		if !slices.Contains(whole, d) {
			t.Errorf("operation %d is another: %v", d.n, d)
		}
	}
	if len(some) < len(whole)/4 || len(some) >= len(whole) {
		t.Errorf("%d of %d operations are left", len(some), len(whole))
	}
}

// A shrunk run has the operation and the fault that it takes, the fewest
// clients, and ends where it has failed.
func TestShrinksOperationsAndDraws(t *testing.T) {
	r, x := failing(t, shop(sevens))
	small, note := shrinkOf(r, x)
	if small == nil {
		t.Fatal(note)
	}
	n := wording.Count(small.After)
	if n.Faults != 1 || n.Operations != 1 || n.Choices > 1 || !small.Complete {
		t.Errorf("left are %v:\n%s", n, small.Text())
	}
	for _, c := range small.After.Choices { // 0 more than the least is not listed
		if c.Point == "setup/clients" && fmt.Sprintf("work/c%d/op", c.Value+2) != "work/c3/op" && c.Value > 3 {
			t.Errorf("there are %d more clients than it takes", c.Value)
		}
	}
	if d := small.After.Duration; d >= x.world.parts.Plan.End {
		t.Errorf("the run still lasts %v", d)
	}
	if !strings.Contains(small.Text(), ": add ") {
		t.Errorf("the operation is not named:\n%s", small.Text())
	}
	if again := small.Run; failure.Signature(again.Failure) != failure.Signature(x.Failure) {
		t.Errorf("it fails with %v, before with %v", again.Failure, x.Failure)
	}
}

// Of a plain operation every draw is at the low end, and loops that draw until
// they like it come to an end.
func TestPlainDraws(t *testing.T) {
	r := shopRecipe(t, func(w *World) {
		w.Client("c", func(c *Client) {
			for range c.Operations() {
				rng := c.Rand()
				if a, b, d, f := rng.IntN(2), rng.IntN(10), rng.Int64N(int64(time.Second)), rng.Float64(); a != 0 || b != 0 || d > int64(time.Millisecond) || f > 0.01 {
					w.Fail("plain", "drew %d %d %d %g", a, b, d, f)
				}
				for rng.IntN(6) != 3 {
				}
				for rng.Uint64N(1<<63+1) == 0 { // rejects half of what is drawn
				}
				c.Sleep(time.Second)
			}
		})
	}, 1)
	r.Replay = &fault.Schedule{Seed: 1, Duration: r.opt.Duration, Choices: []kernel.Choice{
		{Point: choice.Clients, Value: int64(choice.LoadListed)}, {Point: "work/c/op", N: 4, Value: 1}, {Point: "work/c/plain", N: 4, Value: 1}}}
	if x := r.execute(time.Time{}); x.Failure != nil || x.SetupErr != nil || len(x.world.Sim().UnmetChoices()) > 0 {
		t.Error(x.Failure, x.SetupErr)
	}
}

// What must happen in the quiet phase is not asked of a run whose operations
// are left out, and a liveness failure keeps the operations of that phase.
func TestLivenessKeepsItsLoad(t *testing.T) {
	setup := func(broken bool) func(w *World) {
		return func(w *World) {
			last := time.Duration(0)
			w.Client("c", func(c *Client) {
				for range c.Operations() {
					c.Sleep(100 * time.Millisecond)
					if !broken {
						last = c.Sim().Now().Sub(0)
					}
				}
			})
			quiet, _ := w.QuietAt()
			w.Eventually("progress", time.Second, func() error {
				if last <= quiet {
					return fmt.Errorf("the last was at %v", last)
				}
				return nil
			})
		}
	}
	r := shopRecipe(t, setup(true), 1)
	x := r.execute(time.Time{})
	if x.Failure == nil || x.Failure.Kind != KindLiveness {
		t.Fatal(x.Failure)
	}
	small, note := shrinkOf(r, x)
	if small == nil || choice.LoadModeOf(small.After) != choice.LoadListedThenQuiet || wording.Count(small.After).Operations != 0 {
		t.Fatalf("%v: %s", small, note)
	}
	if text := small.Text(); !strings.Contains(text, " from here on, in the quiet phase, clients run operations that are not listed\n") {
		t.Errorf("what clients do in the quiet phase is not said:\n%s", text)
	}
	r.setup, r.Replay = setup(false), small.After
	if x := r.execute(time.Time{}); x.Failure != nil {
		t.Errorf("mended, the small schedule fails: %v", x.Failure)
	}
	closed := *small.After
	closed.Choices = []kernel.Choice{{Point: choice.Clients, Value: int64(choice.LoadListed)}}
	r.setup, r.Replay = setup(true), &closed
	if x := r.execute(time.Time{}); x.Failure != nil {
		t.Errorf("liveness was judged without any load: %v", x.Failure)
	}
}

// A schedule of before there were operations, or written by hand, leaves the
// clients alone.
func TestUnlistedClientsGoOn(t *testing.T) {
	r := shopRecipe(t, shop(func(*World, bool, int) bool { return false }), 3)
	r.Replay = &fault.Schedule{Seed: 3, Duration: r.opt.Duration, Choices: []kernel.Choice{}}
	x := r.execute(time.Time{})
	if n := len(x.world.History().Operations()); n < 20 {
		t.Errorf("%d operations", n)
	}
	if n := wording.Count(x.System.Schedule()).Operations; n < 20 {
		t.Errorf("%d operations are recorded", n)
	}
}

// A test whose outcome depends on what earlier runs have left behind cannot be
// shrunk, and it is said why.
func TestFlakyOracleIsNamed(t *testing.T) {
	t.Parallel()
	runs := 0
	r, x := failing(t, shop(func(_ *World, killed bool, n int) bool { return killed && n > 0 && n%7 == 0 && runs < 3 }))
	setup := r.setup
	r.setup = func(w *World) { runs++; setup(w) }
	small, note := shrinkOf(r, x)
	if small != nil || !strings.Contains(note, "the same schedule first failed and then passed") || !strings.Contains(note, "replayed three more times, it passes") {
		t.Errorf("shrunk to %v: %s", small, note)
	}
}

// An operation that a client waits for when it is killed is still to come for its
// next incarnation.
func TestListedOperationOutlivesClient(t *testing.T) {
	var began []int
	r := runConfig{Config: run.Config{Seed: 1, Level: kernel.LevelFull}, setup: func(w *World) {
		began = nil
		w.Client("c1", func(c *Client) {
			for n := range c.Operations() {
				began = append(began, n)
				c.Sleep(time.Millisecond)
			}
		})
	}}
	var err error
	if r.opt, err = (Options{Duration: 4 * time.Second}).complete(); err != nil {
		t.Fatal(err)
	}
	r.Replay = &fault.Schedule{Seed: 1, Duration: 4 * time.Second, Quiet: 3 * time.Second,
		Faults: []fault.Fault{{ID: "kill#1", Kind: fault.Kill, At: time.Second, For: time.Millisecond, Nodes: []string{"c1"}, Outcome: fault.Fired}},
		Choices: []kernel.Choice{{Point: choice.Clients, Value: int64(choice.LoadListed)},
			{Point: choice.OperationPrefix + "c1" + choice.OperationSuffix, N: 5, Value: int64(2 * time.Second)}}}
	if x := r.execute(time.Time{}); x.Failure != nil || x.SetupErr != nil {
		t.Fatal(x.Failure, x.SetupErr)
	}
	if len(began) != 1 || began[0] != 5 {
		t.Errorf("operations %v began, want number 5", began)
	}
}

// A client that never waits is told so at once: an error that comes without delay is enough.
func TestHurryingClient(t *testing.T) {
	out, err := Once(Options{Duration: time.Second}, 1, func(w *World) {
		w.Client("c1", func(c *Client) {
			for n := range c.Operations() {
				if n == 1 {
					c.Sleep(time.Millisecond)
				}
			}
		})
	})
	if err != nil {
		t.Fatal(err)
	}
	want := "client c1 began 10000 operations at 0.001s, because it does not wait; sleep in each round"
	if f := out.Failure; f == nil || f.Kind != kernel.KindMisuse || !strings.Contains(f.Message, want) {
		t.Errorf("got %v, want %q", f, want)
	}
}

// runner returns what the shrinker runs variations of r with.
func (r runConfig) runner(deadline time.Time) shrinker.Runner {
	return shrinker.NewRunner(executor(r.opt, r.setup), r.Config, func(uint64) {}, deadline)
}
