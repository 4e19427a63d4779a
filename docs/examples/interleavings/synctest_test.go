//go:build linux

package interleavings

import (
	"context"
	"fmt"
	"iter"
	"os"
	"path/filepath"
	"regexp"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hmdsefi/faultline/faultline"
)

// inBubble returns a test body that runs f in a synctest bubble.
func inBubble(f func(*testing.T)) func(*testing.T) {
	return func(t *testing.T) { synctest.Test(t, f) }
}

// wantClock fails the test unless the clock of its bubble has advanced by exactly d.
func wantClock(t *testing.T, d time.Duration) {
	t.Helper()
	if got := time.Since(time.Date(2000, time.January, 1, 0, 0, 0, 0, time.UTC)); got != d {
		t.Errorf("the clock has advanced by %v, want %v", got, d)
	}
}

// bubbleRules pass under every schedule if a bubble behaves as package synctest documents.
var bubbleRules = map[string]func(*testing.T){
	"stalls and readings leave the clock alone": inBubble(func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), 400*24*time.Hour)
		defer cancel()
		var n atomic.Int32
		go n.Add(1)
		n.Add(1)
		wantClock(t, 0)
		<-ctx.Done()
		wantClock(t, 400*24*time.Hour)
	}),
	"Wait outlasts due timers and files": inBubble(func(t *testing.T) {
		name, written := filepath.Join(t.TempDir(), "f"), false
		time.AfterFunc(time.Second, func() { written = os.WriteFile(name, []byte("x"), 0o600) == nil })
		time.Sleep(time.Second)
		if synctest.Wait(); !written {
			t.Error("Wait has returned before the file was written")
		}
		wantClock(t, time.Second)
	}),
	"a channel from outside stops the clock": func(t *testing.T) {
		outside := make(chan bool)
		time.AfterFunc(time.Minute, func() { close(outside) })
		synctest.Test(t, func(t *testing.T) {
			select {
			case <-outside:
			case <-time.After(time.Nanosecond):
			}
			wantClock(t, 0)
		})
	},
	"an idle WaitGroup moves between bubbles": func(t *testing.T) {
		wg := new(sync.WaitGroup)
		use := func(*testing.T) {
			wg.Go(func() { time.Sleep(time.Second) })
			wg.Wait()
		}
		use(t)
		synctest.Test(t, use)
		synctest.Test(t, use)
		use(t)
	},
	"an iterator blocks durably": inBubble(func(t *testing.T) {
		next, stop := iter.Pull(func(yield func(int) bool) {
			time.Sleep(time.Hour)
			yield(1)
		})
		defer stop()
		next()
		synctest.Wait()
		wantClock(t, time.Hour)
	}),
	"a recovered deadlock is no leak": func(t *testing.T) {
		defer func() {
			if got := fmt.Sprint(recover()); got != "deadlock: all goroutines in bubble are blocked" {
				t.Errorf("the panic is %s", got)
			}
		}()
		synctest.Test(t, func(*testing.T) { <-make(chan int) })
	},
}

func TestBubblesKeepTheirRules(t *testing.T) {
	faultline.ContinueSimulated(t)
	t.Setenv("FAULTLINE_BUDGET", "50ms")
	for name, body := range bubbleRules {
		t.Run(name, func(t *testing.T) { faultline.Test(t, body) })
	}
}

// bubbleBugs fail with a report that matches the pattern.
var bubbleBugs = map[string]struct {
	body func(*testing.T)
	want string
}{
	"bubble with a race": {inBubble(func(t *testing.T) {
		time.Sleep(time.Hour)
		sellOut((*Stock).TakeRacy)(t)
	}), `(?s)items are left.*this happened at 1h0m0s on the bubble's clock.*stock.go:\d+ \(1h0m0s on the\s+bubble's clock\)`},
	"bubble stops a due timer": {inBubble(func(t *testing.T) {
		timer := time.AfterFunc(time.Second, func() {})
		if time.Sleep(time.Second); timer.Stop() {
			t.Error("the timer has not fired")
		}
	}), `(?s)the timer has not fired.*is preempted before it fires the next timer that is due`},
	"bubble in a deadlock": {inBubble(func(*testing.T) {
		time.Sleep(time.Minute)
		<-make(chan int)
	}), `deadlock: all goroutines in bubble are blocked\s+the test function has waited at synctest_test.go:\d+ since 1m0s on the bubble's clock \(chan receive\)\n\s*\n`},
	"bubble with a leak": {inBubble(func(*testing.T) {
		go func() { time.Sleep(time.Second) }()
	}), `main bubble goroutine has exited but blocked goroutines remain\s+the goroutine of test started at synctest_test.go:\d+`},
	"bubble sleeps with a lock": {inBubble(func(*testing.T) {
		var mu sync.Mutex
		nap := func() {
			mu.Lock()
			defer mu.Unlock()
			time.Sleep(time.Second)
		}
		go nap()
		nap()
	}), `the bubble's clock never reaches the timer at synctest_test.go:\d+, because the wait at synctest_test.go:\d+ is not durable`},
	"bubble loses its channel": {func(t *testing.T) {
		var c chan int
		synctest.Test(t, func(*testing.T) { c = make(chan int) })
		close(c)
	}, `fatal error: close of synctest channel from outside bubble`},
	"bubble loses its timer": {func(t *testing.T) {
		var timer *time.Timer
		synctest.Test(t, func(*testing.T) { timer = time.NewTimer(time.Second) })
		timer.Stop()
	}, `fatal error: stop of synctest timer from outside bubble`},
	"bubble loses its Cond": {func(t *testing.T) {
		c := sync.NewCond(new(sync.Mutex))
		waits, hold := make(chan bool), make(chan bool)
		go func() {
			<-waits
			c.Signal()
			close(hold)
		}()
		synctest.Test(t, func(*testing.T) {
			go func() { c.L.Lock(); c.Wait() }()
			synctest.Wait()
			close(waits)
			<-hold
		})
	}, `fatal error: semaphore wake of synctest goroutine from outside bubble`},
	"bubble shares a WaitGroup": {func(t *testing.T) {
		wg := new(sync.WaitGroup)
		wg.Add(1)
		synctest.Test(t, func(*testing.T) { wg.Add(1) })
	}, `fatal error: sync: WaitGroup.Add called from inside and outside synctest bubble`},
	"bubbles share a WaitGroup": {func(t *testing.T) {
		wg := new(sync.WaitGroup)
		for range 2 {
			synctest.Test(t, func(*testing.T) { wg.Add(1) })
		}
	}, `fatal error: sync: WaitGroup.Add called from multiple synctest bubbles`},
}

func init() {
	for name, bug := range bubbleBugs {
		bodies[name] = bug.body
	}
}

func TestBugsInBubbles(t *testing.T) {
	faultline.ContinueSimulated(t)
	for name, bug := range bubbleBugs {
		if out := inner(t, name); !regexp.MustCompile(bug.want).MatchString(out) {
			t.Errorf("%s: the output does not match %s:\n%s", name, bug.want, out)
		}
	}
}
