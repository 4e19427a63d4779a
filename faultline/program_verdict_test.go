//go:build linux

package faultline

import (
	"context"
	"fmt"
	"io"
	"net"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
)

// verdict runs seeds until one fails or warns, and returns the kind and the text of that.
func verdict(t *testing.T, opt Options, seeds uint64, setup func(*World)) string {
	t.Helper()
	for seed := range seeds {
		out, err := Once(opt, seed, setup)
		if err != nil {
			t.Fatal(err)
		}
		if f := out.Failure; f != nil {
			return f.Kind + ": " + f.Message
		}
		if remarks := out.system.Tally.Remarks; len(remarks) > 0 {
			return "warning: " + remarks[0].Text
		}
	}
	return ""
}

func asClient(f func()) func(*World) {
	return func(w *World) { w.GoClient("c", func(*Client) { f() }) }
}

// asServer runs f on a server that has a listener and a ticker, and so is never at rest.
func asServer(f func()) func(*World) {
	return func(w *World) {
		w.GoServer("s", func(*Node) {
			l, err := net.Listen("tcp", ":80")
			if err != nil {
				panic(err)
			}
			go func() { _, _ = l.Accept() }()
			go f()
			for range time.Tick(time.Second) {
				runtime.KeepAlive(f)
			}
		})
	}
}

// together runs f on n goroutines and waits for them.
func together(n int, f func()) {
	var wg sync.WaitGroup
	for range n {
		wg.Go(f)
	}
	wg.Wait()
}

func simulatedOnly(t *testing.T) {
	t.Helper()
	if testing.Short() {
		t.Skip("builds a test binary with the simulated runtime")
	}
	ContinueSimulated(t)
}

func TestCorrectProgramsPass(t *testing.T) {
	simulatedOnly(t)
	for name, setup := range map[string]func(*World){
		"a lock whose holder sleeps": asClient(func() {
			var mu sync.Mutex
			together(4, func() { mu.Lock(); defer mu.Unlock(); time.Sleep(4 * time.Second) })
		}),
		"a lock whose holder reads with a deadline": asServer(func() {
			var mu sync.Mutex
			together(2, func() {
				mu.Lock()
				defer mu.Unlock()
				if c, err := net.Dial("tcp", "s:80"); err == nil && c.SetDeadline(time.Now().Add(time.Minute)) == nil {
					_, _ = c.Read(make([]byte, 1))
				}
			})
		}),
		"a lock whose holder waits for a timer": asServer(func() {
			var mu sync.Mutex
			together(2, func() { mu.Lock(); defer mu.Unlock(); <-time.After(time.Minute) })
		}),
		"an idle worker pool": func(w *World) {
			w.GoServer("s", func(*Node) {
				jobs := make(chan int)
				for range 32 {
					go func() { <-jobs }()
				}
				<-context.Background().Done()
			})
		},
		"a client that exits beside its workers": asClient(func() {
			jobs := make(chan int)
			go func() { <-jobs }()
			time.Sleep(time.Second)
		}),
		"a client that waits for another one": func(w *World) {
			done := make(chan int)
			w.GoClient("a", func(*Client) { <-done })
			w.GoClient("b", func(*Client) { time.Sleep(time.Minute); close(done) })
		},
		"goroutines of a process that has exited": asClient(func() {
			exited := false
			go func() {
				time.Sleep(0)
				if exited {
					panic("it runs after main has returned")
				}
			}()
			exited = true
		}),
	} {
		if got := verdict(t, Options{}, 12, setup); got != "" {
			t.Errorf("%s: %s", name, got)
		}
	}
}

func TestBugsAreReported(t *testing.T) {
	simulatedOnly(t)
	const here = "program_verdict_test.go:"
	loser := func() {
		answers := make(chan int)
		for mirror := range 2 {
			go func() { answers <- mirror }()
		}
	}
	for name, c := range map[string]struct {
		opt   Options
		setup func(*World)
		want  []string
	}{
		"a client that sends to nobody": {setup: asClient(func() {
			go func() { time.Sleep(time.Hour) }()
			make(chan int) <- 1
		}), want: []string{"deadlock: c can never continue", "has waited at " + here}},
		"a client that waits for a group": {setup: asClient(func() {
			var wg sync.WaitGroup
			wg.Add(1)
			wg.Wait()
		}), want: []string{"deadlock: c can never continue", "sync.WaitGroup.Wait"}},
		"a lock cycle before an exit": {setup: asClient(func() {
			var a, b sync.Mutex
			go func() { a.Lock(); time.Sleep(time.Second); b.Lock() }()
			go func() { b.Lock(); time.Sleep(time.Second); a.Lock() }()
			time.Sleep(2 * time.Second)
		}), want: []string{"goroutines wait for locks", "has locked it at " + here}},
		"a sender that holds the receiver's lock": {setup: func(w *World) {
			var mu sync.Mutex
			var queue chan int // the listener can reach both
			asServer(func() {
				queue = make(chan int)
				go func() {
					for range queue {
						func() { mu.Lock(); defer mu.Unlock() }()
					}
				}()
				mu.Lock()
				queue <- 1
				queue <- 2
			})(w)
		}, want: []string{"deadlock: ", "goroutines wait for locks"}},
		"a holder that waits for the network": {setup: asServer(func() {
			var mu sync.Mutex
			together(2, func() {
				mu.Lock()
				defer mu.Unlock()
				if c, err := net.Dial("tcp", "s:80"); err == nil {
					_, _ = io.ReadAll(c)
				}
			})
		}), want: []string{"warning: likely deadlock", here}},
		"a leak":                {setup: asServer(loser), want: []string{"warning: goroutine leak: a goroutine started at " + here, "waits at " + here}},
		"a leak that must fail": {Options{Leaks: FailOnLeaks}, asServer(loser), []string{KindLeak + ": ", "started at " + here}},
	} {
		got := verdict(t, c.opt, 5, c.setup)
		for _, want := range c.want {
			if !strings.Contains(got, want) {
				t.Errorf("%s: want %q, got %q", name, want, got)
			}
		}
	}
}

// Go guarantees that a sleep lasts at least its duration, whatever happens to clocks.
func TestDefaultTimersAreNeverEarly(t *testing.T) {
	simulatedOnly(t)
	got := verdict(t, Options{}, 150, func(w *World) {
		w.GoServer("s", func(*Node) {
			for {
				start := time.Now()
				time.Sleep(130 * time.Millisecond)
				if d := time.Since(start); d < 130*time.Millisecond {
					panic(fmt.Sprint("slept for ", d))
				}
			}
		})
		w.Faults(fault.Default().Only(fault.TimerError, fault.ClockTick, fault.ClockFreeze))
	})
	if got != "" {
		t.Error(got)
	}
}

func TestStartSetsEveryClock(t *testing.T) {
	simulatedOnly(t)
	start := time.Date(2031, time.May, 6, 7, 8, 9, 0, time.UTC)
	var seen []time.Time
	got := verdict(t, Options{Start: start, Duration: time.Second}, 1, func(w *World) {
		w.GoClient("c", func(c *Client) { seen = append(seen, time.Now(), c.Node().Now()) })
		w.Final("the test's clock", func() error { seen = append(seen, time.Now()); return nil })
	})
	if got != "" || len(seen) != 3 {
		t.Fatalf("%d readings: %s", len(seen), got)
	}
	for i, now := range seen {
		if d := now.Sub(start); d < 0 || d > time.Second {
			t.Errorf("reading %d is %v", i, now)
		}
	}
}
