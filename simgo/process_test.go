package simgo_test

import (
	"errors"
	"fmt"
	"log"
	"math/big"
	"os"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
)

// TestClocks reads the clocks of a node with drift, a step and a pause through package
// time.
func TestClocks(t *testing.T) {
	var told []string
	tell := func(what string, start time.Time) {
		told = append(told, fmt.Sprintf("%s: %v, wall %v", what, time.Since(start).Round(time.Millisecond), time.Now().Round(0).Sub(start.Round(0)).Round(time.Millisecond)))
	}
	w := simulate(t, kernel.Config{}, func(w *world) {
		n := w.AddNode("n1", w.rt.Main(func() {
			start := time.Now()
			time.Sleep(time.Second)
			tell("slept", start)
			tick := time.NewTicker(time.Second)
			<-tick.C
			tell("ticked", start)
			time.Sleep(3 * time.Second)
			tell("paused", start)
		}))
		w.After(1500*time.Millisecond, func() { n.StepClock(time.Minute) })
		w.After(3*time.Second, n.Pause)
		w.After(8*time.Second, n.Resume)
	}, runFor(10*time.Second))
	w.mustPass(t)
	want := "slept: 1s, wall 1s\nticked: 2s, wall 1m2s\npaused: 8s, wall 1m8s"
	if got := strings.Join(told, "\n"); got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

// TestDrift lets a clock run fast: what takes ten seconds there is over sooner.
func TestDrift(t *testing.T) {
	var woken kernel.Time
	w := simulate(t, kernel.Config{}, func(w *world) {
		n := w.AddNode("n1", w.rt.Main(func() {
			time.Sleep(10 * time.Second)
			p := simgo.Enter()
			woken = p.Node().Sim().Now()
			p.Leave()
		}))
		if err := n.SetDrift(100_000); err != nil {
			t.Error(err)
		}
	}, runFor(20*time.Second))
	w.mustPass(t)
	if d := time.Duration(woken); d < 9*time.Second || d > 9200*time.Millisecond {
		t.Errorf("woken at %v; the clock is a tenth fast", woken)
	}
}

// TestExit ends programs in every way, and looks what becomes of the node.
func TestExit(t *testing.T) {
	for _, c := range []struct {
		name   string
		main   func()
		starts int // within 3.5 s
		fails  string
	}{
		{"returns", func() {}, 1, ""},
		{"exits with 0", func() { os.Exit(0) }, 1, ""},
		{"exits with 1", func() { os.Exit(1) }, 4, ""},
		{"logs a fatal error", func() { log.SetOutput(new(strings.Builder)); log.Fatal("x") }, 4, ""},
		{"stops as it should", func() { panic("disk is broken") }, 4, ""},
		{"panics", func() { panic(errors.New("boom")) }, 1, "panic: boom"},
		{"panics elsewhere", func() { go func() { panic(new(big.Int).Div(big.NewInt(1), new(big.Int))) }(); select {} }, 1, "panic: division by zero"},
		{"unlocks twice", func() { defer func() { _ = recover() }(); new(sync.Mutex).Unlock() }, 1, "panic: fatal error: sync: unlock of unlocked mutex"},
		{"calls FailNow", func() { (&testing.T{}).FailNow() }, 1, "fatal: the main function called t.FailNow, t.Fatal or runtime.Goexit"},
	} {
		t.Run(c.name, func(t *testing.T) {
			deferred := false
			w := simulate(t, kernel.Config{}, func(w *world) {
				w.rt.FailStop = func(_ *kernel.Node, message string) bool { return message == "disk is broken" }
				w.AddNode("n1", w.rt.Main(func() {
					go func() { defer func() { deferred = true }(); select {} }()
					c.main()
				}))
			}, runFor(3500*time.Millisecond))
			got := ""
			if f := w.Failure(); f != nil {
				got = f.Kind + ": " + f.Message
				if !strings.Contains(f.Stack, "TestExit") || f.Node != "n1" {
					t.Errorf("the failure is on node %q, with the stack\n%s", f.Node, f.Stack)
				}
			}
			if got != c.fails || w.Node("n1").Boot() != c.starts {
				t.Errorf("started %d times and failed with %q, want %d and %q", w.Node("n1").Boot(), got, c.starts, c.fails)
			}
			if deferred {
				t.Error("a deferred call of another goroutine has run")
			}
		})
	}
}

// TestExitsAreCounted tells where programs have ended by themselves, and how often.
func TestExitsAreCounted(t *testing.T) {
	w := simulate(t, kernel.Config{Replay: []kernel.Choice{}}, func(w *world) { // without stalls
		w.AddNode("n1", w.rt.Main(func() { os.Exit(7) }))
		w.AddNode("n2", w.rt.Main(func() { time.Sleep(time.Second) }))
		crashing := w.AddNode("n3", w.rt.Main(func() { select {} }))
		w.After(time.Second, crashing.Kill)
	}, runFor(2500*time.Millisecond))
	w.mustPass(t)
	exits := w.rt.Exits()
	if len(exits) != 2 {
		t.Fatalf("got %+v", exits)
	}
	if at := exits[0].At; !strings.HasPrefix(at, "process_test.go:") {
		t.Errorf("n1 has exited at %q", at)
	}
	exits[0].At = ""
	if want := (simgo.Exit{Node: "n1", Code: 7, Times: 3, Last: kernel.Time(2 * time.Second), Started: kernel.Time(2 * time.Second)}); exits[0] != want {
		t.Errorf("got %+v, want %+v", exits[0], want)
	}
	if e := exits[1]; e.Node != "n2" || e.Code != 0 || e.At != "" || e.Times != 1 || e.First < kernel.Time(time.Second) {
		t.Errorf("got %+v", e)
	}
}

// TestRestartDelay exits with an error under supervisors of different patience. One that
// has lost its power stays down.
func TestRestartDelay(t *testing.T) {
	for delay, starts := range map[time.Duration]int{0: 3, 100 * time.Millisecond: 25, -1: 1} {
		w := simulate(t, kernel.Config{}, func(w *world) {
			w.rt.RestartDelay = delay
			w.AddNode("n1", w.rt.Main(func() { os.Exit(1) }))
		}, runFor(2450*time.Millisecond))
		w.mustPass(t)
		if got := w.Node("n1").Boot(); got != starts {
			t.Errorf("delay %v: started %d times, want %d", delay, got, starts)
		}
	}
	w := simulate(t, kernel.Config{}, func(w *world) {
		n := w.AddNode("n1", w.rt.Main(func() { os.Exit(1) }))
		w.After(500*time.Millisecond, n.PowerLoss)
	}, runFor(5*time.Second))
	w.mustPass(t)
	if got := w.Node("n1").Boot(); got != 1 {
		t.Errorf("a machine without power has started again: %d times", got)
	}
}

// TestSupervise keeps a program down that has exited, when the supervisor says so.
func TestSupervise(t *testing.T) {
	for _, may := range []bool{true, false} {
		w := simulate(t, kernel.Config{}, func(w *world) {
			w.rt.Supervise = func(n *kernel.Node) func() bool {
				return func() bool { return may || n.Boot() < 2 }
			}
			w.AddNode("n1", w.rt.Main(func() { os.Exit(1) }))
		}, runFor(3500*time.Millisecond))
		w.mustPass(t)
		want := 2
		if may {
			want = 4
		}
		if got := w.Node("n1").Boot(); got != want {
			t.Errorf("may start again: %v: started %d times, want %d", may, got, want)
		}
	}
}

// TestOnEnd learns of the end of a process when nothing of it runs any more, in whatever
// way it ends.
func TestOnEnd(t *testing.T) {
	for name, end := range map[string]func(n *kernel.Node){
		"killed from outside": nil,
		"returns":             func(*kernel.Node) {},
		"kills itself":        func(n *kernel.Node) { p := simgo.Enter(); n.Kill(); p.Leave() },
	} {
		ended, after := 0, 0
		simulate(t, kernel.Config{}, func(w *world) {
			n := w.AddNode("n1", w.rt.Main(func() {
				p := simgo.Enter()
				p.OnEnd(func() { ended++ })
				p.Leave()
				go func() {
					for range time.Tick(time.Millisecond) {
						after += ended
					}
				}()
				time.Sleep(time.Second)
				if end != nil {
					end(p.Node())
					return
				}
				select {}
			}))
			if end == nil {
				w.After(time.Second, n.Kill)
			}
		}, runFor(3*time.Second)).mustPass(t)
		if ended != 1 || after != 0 {
			t.Errorf("%s: ended %d times, %d steps after that", name, ended, after)
		}
	}
}

// TestEndsWithinCall ends goroutines that have not ended their calls into the simulator. With
// -race they must not take its thread of the detector with them.
func TestEndsWithinCall(t *testing.T) {
	simulate(t, kernel.Config{}, func(w *world) {
		w.AddNode("n1", w.rt.Main(func() {
			for range 10 {
				go simgo.Enter()
				go func() { simgo.Enter().Enter(); runtime.Goexit() }()
				time.Sleep(time.Millisecond)
			}
		}))
	}, runFor(time.Second)).mustPass(t)
}

func TestTooManyNodes(t *testing.T) {
	if os.Getenv("THOROUGH") == "" {
		t.Skip("starts thousands of processes; set THOROUGH=1")
	}
	w := simulate(t, kernel.Config{}, func(w *world) {
		for i := range 4097 {
			w.AddNode(fmt.Sprint("n", i), w.rt.Fork(func() { select {} }))
		}
	}, runFor(time.Second))
	if f := w.Failure(); f == nil || !strings.Contains(f.Message, "at most 4096 nodes of a run can run programs") {
		t.Errorf("the run ends with %v", f)
	}
}
