package simgo_test

import (
	"fmt"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
)

// tryLocker locks by trying. What it locks must be free, or held from outside only.
type tryLocker struct {
	sync.Locker
	try func() bool
}

func (l tryLocker) Lock() {
	if !l.try() {
		time.Sleep(time.Hour)
	}
}

// A watchdog reads the clock while a program has its own time zone in place.
func TestZoneOfAProgramStaysInside(t *testing.T) {
	var isSet, hasRead atomic.Bool
	var seen *time.Location
	go func() {
		for !isSet.Load() {
			time.Sleep(time.Millisecond)
		}
		seen = time.Now().Location()
		hasRead.Store(true)
	}()
	east := time.FixedZone("east", 3600)
	simulate(t, kernel.Config{}, func(w *world) {
		w.AddNode("n1", w.rt.Main(func() {
			time.Local = east
			for isSet.Store(true); !hasRead.Load(); {
				continue
			}
		}))
	}, runFor(time.Second)).mustPass(t)
	if seen == east {
		t.Error("a goroutine outside of the simulation has read the program's time.Local")
	}
}

// TestLockHeldOutside lets a program ask for a lock that a goroutine of the test holds. However long
// that takes, no virtual time may pass.
func TestLockHeldOutside(t *testing.T) {
	writer := func(mu *sync.RWMutex) sync.Locker { return mu }
	reader := (*sync.RWMutex).RLocker
	tryWriter := func(mu *sync.RWMutex) sync.Locker { return tryLocker{mu, mu.TryLock} }
	tryReader := func(mu *sync.RWMutex) sync.Locker { return tryLocker{mu.RLocker(), mu.TryRLock} }
	for name, c := range map[string]struct {
		outside, inside func(mu *sync.RWMutex) sync.Locker
	}{
		"writer waits for writer": {writer, writer},
		"reader waits for writer": {writer, reader},
		"writer waits for reader": {reader, writer},
		"writer tries, reader":    {reader, tryWriter},
		"writer tries, writer":    {writer, tryWriter},
		"reader tries, writer":    {writer, tryReader},
		"writer waits, tried":     {tryReader, writer},
	} {
		t.Run(name, func(t *testing.T) {
			var mu sync.RWMutex
			var asked atomic.Bool
			outside := c.outside(&mu)
			outside.Lock()
			go func() {
				for !asked.Load() {
					time.Sleep(time.Millisecond)
				}
				time.Sleep(20 * time.Millisecond)
				outside.Unlock()
			}()
			waited := time.Duration(-1)
			w := simulate(t, kernel.Config{}, func(w *world) {
				w.AddNode("n1", w.rt.Main(func() {
					start := time.Now()
					asked.Store(true)
					c.inside(&mu).Lock()
					waited = time.Since(start)
				}))
			}, runFor(time.Second))
			w.mustPass(t)
			if waited != 0 {
				t.Errorf("the program has the lock after %v of virtual time, want 0s (-1ns means never)", waited)
			}
		})
	}
}

// TestLockNeverFree lets a program ask for a lock that the test never unlocks.
func TestLockNeverFree(t *testing.T) {
	for name, lock := range map[string]func(mu *sync.RWMutex) func(){
		"to write": func(mu *sync.RWMutex) func() { mu.Lock(); return mu.Lock },
		"to read":  func(mu *sync.RWMutex) func() { mu.Lock(); return mu.RLock },
		"readers":  func(mu *sync.RWMutex) func() { mu.RLock(); return mu.Lock },
	} {
		var mu sync.RWMutex
		lock := lock(&mu)
		w := simulate(t, kernel.Config{}, func(w *world) {
			w.rt.StepLimit = 100 * time.Millisecond
			w.AddNode("n1", w.rt.Main(lock))
		}, runFor(time.Second))
		const want = "it waits for a lock that a goroutine outside of the simulation holds"
		if f := w.Failure(); f == nil || f.Kind != simgo.KindLoop || !strings.Contains(f.Message, want) {
			t.Errorf("%s: got %v, want a failure that says %q", name, f, want)
		}
		if name == "readers" && !mu.TryRLock() {
			t.Error("the writer is gone, and still keeps readers out")
		}
	}
}

// TestStoppedAfterRealWait lets the watchdog stop a goroutine that has come back from a wait in real
// time, and has no processor yet. The runtime reuses its g for a later goroutine, which the
// garbage collector must be able to scan.
func TestStoppedAfterRealWait(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	var over atomic.Bool
	defer over.Store(true)
	go func() { // takes the processor during each wait
		for !over.Load() {
			runtime.Gosched()
		}
	}()
	var mu sync.Mutex
	mu.Lock()
	for range 10 {
		w := simulate(t, kernel.Config{}, func(w *world) {
			w.rt.StepLimit = 5 * time.Millisecond
			w.AddNode("n1", w.rt.Fork(mu.Lock))
		}, runFor(time.Second))
		if f := w.Failure(); f == nil || f.Kind != simgo.KindLoop {
			t.Fatalf("got %v, want an endless loop", f)
		}
		runtime.GC()
		var started, ended sync.WaitGroup
		started.Add(1)
		for range 100 {
			ended.Go(started.Wait)
		}
		runtime.GC()
		started.Done()
		ended.Wait()
	}
}

// TestReadLockHandedOver lets a program unlock what the test has locked. Then a writer need not wait.
func TestReadLockHandedOver(t *testing.T) {
	var mu sync.RWMutex
	mu.RLock()
	locked := false
	simulate(t, kernel.Config{}, func(w *world) {
		w.AddNode("n1", w.rt.Main(func() {
			mu.RUnlock()
			mu.Lock()
			locked = true
		}))
	}, runFor(time.Second)).mustPass(t)
	if !locked {
		t.Error("the program did not get the lock")
	}
}

// TestLocksSharedWithOutside lets a goroutine of the test take the locks of programs all the time. That
// must not change which goroutine of a program gets one next.
func TestLocksSharedWithOutside(t *testing.T) {
	var (
		mu   sync.Mutex
		rw   sync.RWMutex
		once *sync.Once
	)
	run := func() string {
		once = new(sync.Once)
		order := ""
		w := simulate(t, kernel.Config{Seed: 3}, func(w *world) {
			for _, node := range []string{"n1", "n2"} {
				w.AddNode(node, w.rt.Main(func() {
					for i := range 3 {
						go func() {
							for k := range 100 {
								rw.RLock()
								rw.RUnlock() //nolint:staticcheck // readers and writers meet
								mu.Lock()
								once.Do(func() { time.Sleep(time.Millisecond) })
								order += fmt.Sprint(node, i, " ")
								if k%8 == i {
									time.Sleep(time.Duration(1+i) * time.Millisecond)
								}
								mu.Unlock()
								rw.Lock()
								time.Sleep(10 * time.Microsecond)
								rw.Unlock()
							}
						}()
					}
					time.Sleep(time.Minute)
				}))
			}
		}, runFor(2*time.Second))
		w.mustPass(t)
		return fmt.Sprintf("%x %s", w.Hash(), order)
	}
	alone := run()
	var stop atomic.Bool
	var outside sync.WaitGroup
	taken := 0
	for _, l := range []sync.Locker{&mu, &rw, rw.RLocker(), rw.RLocker()} {
		outside.Go(func() {
			for !stop.Load() {
				l.Lock()
				if l == &mu {
					taken++
				}
				time.Sleep(100 * time.Microsecond)
				l.Unlock()
				time.Sleep(100 * time.Microsecond)
			}
		})
	}
	for range 5 {
		if got := run(); got != alone {
			t.Errorf("the run is\n%s\nand without others who use the locks\n%s", got, alone)
			break
		}
	}
	stop.Store(true)
	outside.Wait()
	if taken < 10 {
		t.Errorf("the goroutine outside got the lock %d times only", taken)
	}
}
