package interleavings

import (
	"context"
	"errors"
	"expvar"
	"fmt"
	"iter"
	"os"
	"runtime"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/faultline"
)

// beside runs f and g at the same time, and returns the result of g.
func beside(f func(), g func() bool) (result bool) {
	var wg sync.WaitGroup
	wg.Go(f)
	wg.Go(func() { result = g() })
	wg.Wait()
	return result
}

type key struct{}

// racyWindow needs a data race, and the reduced search assumes that there is none.
const racyWindow = "after an object has gone back to its pool"

// windows use operations that the model lacks. Each returns true only with one preemption at a particular place.
var windows = map[string]func() bool{
	"at the start of an iterator": func() bool {
		var x atomic.Int32
		return beside(func() {
			next, stop := iter.Pull(func(func(int) bool) { x.Store(0) })
			defer stop()
			x.Store(1)
			next()
		}, func() bool { return x.Load() == 1 })
	},
	"before the unlock of a writer": func() bool {
		var rw sync.RWMutex
		held := false
		return beside(func() { rw.Lock(); held = true; rw.Unlock() }, func() bool {
			if !rw.TryRLock() {
				return held
			}
			rw.RUnlock()
			return false
		})
	},
	"between two looks at a context with a value": func() bool {
		parent, cancel := context.WithCancel(context.Background())
		ctx := context.WithValue(parent, key{}, 1)
		return beside(func() { cancel() }, func() bool { first := ctx.Err(); return first == nil && ctx.Err() != nil })
	},
	"before the cause of a context": func() bool {
		ctx, cancel := context.WithCancel(context.Background())
		return beside(func() { cancel() }, func() bool { return ctx.Err() == nil && context.Cause(ctx) != nil })
	},
	"after a timer that fires at once": func() bool {
		var x atomic.Int32
		saw := make(chan int32, 1)
		go func() {
			time.AfterFunc(0, func() { saw <- x.Load() })
			x.Store(1)
		}()
		return <-saw == 0
	},
	"between a check and the wait for a condition": func() bool {
		var ready atomic.Bool
		c := sync.NewCond(new(sync.Mutex))
		late := false
		time.AfterFunc(time.Second, func() { late = true; c.Broadcast() })
		return beside(func() { ready.Store(true); c.Broadcast() }, func() bool {
			c.L.Lock()
			defer c.L.Unlock()
			if !ready.Load() {
				c.Wait()
			}
			return late
		})
	},
	"between two system calls": func() bool {
		return beside(func() { _ = os.Mkdir("/tmp/made", 0o700) }, func() bool {
			_, first := os.Stat("/tmp/made")
			_, second := os.Stat("/tmp/made")
			return first != nil && second == nil
		})
	},
	"between two system calls, for several system calls of another goroutine": func() bool {
		return beside(func() { _ = os.MkdirAll("/tmp/a/b/c/d", 0o700) }, func() bool {
			_, first := os.Stat("/tmp/a")
			_, second := os.Stat("/tmp/a/b/c/d")
			return first != nil && second == nil
		})
	},
	"between the file operations of one call": func() bool {
		return beside(func() { _ = os.WriteFile("/tmp/file", []byte("text"), 0o600) }, func() bool {
			info, err := os.Stat("/tmp/file")
			return err == nil && info.Size() == 0
		})
	},
	"between two looks at a setting of the runtime": func() bool {
		return beside(func() { runtime.GOMAXPROCS(1) }, func() bool { first := runtime.GOMAXPROCS(0); return runtime.GOMAXPROCS(0) != first })
	},
	"between atomic operations that have a dot import": losesAnUpdate,
	"between two semaphores of the runtime":            takesOneSemaphoreEach,
	"between two calls from one line into the standard library": func() bool {
		var n expvar.Int
		return beside(func() {
			for range 2 {
				n.Add(1)
			}
		}, func() bool { return n.Value() == 1 })
	},
	"before a ticker is reset": func() bool {
		var stopped atomic.Bool
		ticker := time.NewTicker(time.Hour)
		defer ticker.Stop()
		return beside(func() { stopped.Store(true); ticker.Stop() }, func() bool {
			if !stopped.Load() {
				ticker.Reset(time.Second)
			}
			select {
			case <-ticker.C:
				return true
			case <-time.After(time.Minute):
				return false
			}
		})
	},
	"before the callback of a context is stopped": func() bool {
		ctx, cancel := context.WithCancel(context.Background())
		stop := context.AfterFunc(ctx, func() {})
		return beside(func() { cancel() }, func() bool { return ctx.Err() == nil && !stop() })
	},
	"between Get and Put of a pool": func() bool {
		var pool sync.Pool
		pool.Put(new(int))
		return beside(func() { pool.Put(pool.Get()) }, func() bool { return pool.Get() == nil })
	},
	"between two calls from one line that reach different objects": func() bool {
		var count expvar.Int
		var sum expvar.Float
		return beside(func() { count.Add(1); sum.Add(1) }, func() bool {
			row := ""
			for _, v := range []expvar.Var{&count, &sum} {
				row += fmt.Sprint(v)
			}
			return row == "01"
		})
	},
	"before a goroutine ends": func() bool {
		before := runtime.NumGoroutine()
		var wg sync.WaitGroup
		wg.Go(func() {})
		wg.Wait()
		return runtime.NumGoroutine() > before
	},
	"before a timer without a delay fires": func() bool { return time.AfterFunc(0, func() {}).Stop() },
	racyWindow: func() bool {
		var pool sync.Pool
		taken := false
		return beside(func() { taken = pool.Get() != nil }, func() bool { pool.Put(&taken); return taken })
	},
	"between a load and a store of a map": func() bool {
		var m sync.Map
		var stores atomic.Int32
		once := func() {
			if _, ok := m.Load(1); !ok {
				m.Store(1, stores.Add(1))
			}
		}
		beside(once, func() bool { once(); return true })
		return stores.Load() == 2
	},
}

// A select that waits for one channel in three cases can take each of them.
func TestWaitingSelectTakesEachTwin(t *testing.T) {
	faultline.ContinueSimulated(t)
	t.Setenv("FAULTLINE_SEED", "0") // no random schedules
	var taken [3]bool
	faultline.TestWith(t, faultline.Options{Preemptions: 1}, func(*testing.T) {
		c, other := make(chan int), make(chan int)
		time.AfterFunc(time.Second, func() { close(c) })
		//nolint:gocritic // the duplicate cases are the subject
		select {
		case <-c:
			taken[0] = true
		case <-other:
		case <-c:
			taken[1] = true
		case <-other:
		case <-c:
			taken[2] = true
		}
	})
	if taken != [3]bool{true, true, true} {
		t.Errorf("the cases taken are %v", taken)
	}
}

func TestOnePreemptionReachesEachWindow(t *testing.T) {
	skipWithRaceDetector(t, "some windows are observed through plain variables, which add no place to switch")
	faultline.ContinueSimulated(t)
	t.Setenv("FAULTLINE_SEED", "0") // no random schedules
	for name, window := range windows {
		t.Run(name, func(t *testing.T) {
			seen := map[bool]bool{}
			faultline.TestWith(t, faultline.Options{Preemptions: 1}, func(*testing.T) { seen[window()] = true })
			if len(seen) != 2 {
				t.Errorf("the only result is %v", seen)
			}
		})
	}
}

// The bounded search would hide a window that the reduced search loses.
func TestReductionReachesEachWindow(t *testing.T) {
	skipWithRaceDetector(t, "the test collects its results in a plain variable")
	faultline.ContinueSimulated(t)
	t.Setenv("FAULTLINE_SEED", "0") // no random schedules
	t.Setenv("SIMGO_ONLY_REDUCED", "1")
	for name, window := range windows {
		if name == racyWindow {
			continue
		}
		t.Run(name, func(t *testing.T) {
			seen := map[bool]bool{}
			faultline.Test(t, func(*testing.T) { seen[window()] = true })
			if len(seen) != 2 {
				t.Errorf("the only result is %v", seen)
			}
		})
	}
}

// With a long limit on stalls, a goroutine can be held up until the deadline of a read has passed.
func TestStallsAreAimedAtReadDeadlines(t *testing.T) {
	faultline.ContinueSimulated(t)
	t.Setenv("FAULTLINE_SEED", "0") // no random schedules
	var timedOut, received atomic.Bool
	faultline.TestWith(t, faultline.Options{Preemptions: 1, MaxDelay: time.Minute}, func(t *testing.T) {
		r, w, err := os.Pipe()
		if err == nil {
			err = r.SetReadDeadline(time.Now().Add(5 * time.Second))
		}
		if err != nil {
			t.Fatal(err)
		}
		beside(func() { _, _ = w.WriteString("x") }, func() bool { _, err = r.Read(make([]byte, 1)); return true })
		if errors.Is(err, os.ErrDeadlineExceeded) {
			timedOut.Store(true)
		} else {
			received.Store(true)
		}
	})
	if !timedOut.Load() || !received.Load() {
		t.Errorf("a read has timed out: %v; a read has received the byte: %v", timedOut.Load(), received.Load())
	}
}

// A context closes its channel before it starts its callbacks, so whoever has seen that can still stop them.
func TestRandomSchedulesSwitchInsideTheLibrary(t *testing.T) {
	faultline.ContinueSimulated(t)
	seen := map[bool]bool{}
	faultline.TestWith(t, faultline.Options{Seeds: 500}, func(*testing.T) {
		ctx, cancel := context.WithCancel(context.Background())
		stop := context.AfterFunc(ctx, func() {})
		seen[beside(func() { cancel() }, func() bool { <-ctx.Done(); return stop() })] = true
	})
	if len(seen) != 2 {
		t.Errorf("the only result is %v", seen)
	}
}
