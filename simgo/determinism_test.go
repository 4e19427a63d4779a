package simgo_test

import (
	"crypto/sha256"
	"fmt"
	"runtime"
	"runtime/debug"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo/internal/testprogram"
)

// busy runs a program on two nodes that does what Go leaves to chance, and returns all
// that can be seen of the run.
func busy(t testing.TB, seed uint64) string {
	told := ""
	w := simulate(t, kernel.Config{Seed: seed}, func(w *world) {
		for _, name := range []string{"n1", "n2"} {
			w.AddNode(name, w.rt.Main(func() {
				for range 4 {
					testprogram.Busy(func(s string) { told += name + " " + s + "\n" })
				}
			}))
		}
		w.After(100*time.Millisecond, func() { w.Node("n2").Kill(); w.Node("n2").Start() })
	}, runFor(2*time.Second))
	w.mustPass(t)
	return fmt.Sprintf("%x after %d events\n%s", w.Hash(), w.Event(), told)
}

// TestDeterminism repeats seeds in one process with other numbers of processors and
// other paces of the garbage collector. Each run has to be the same as the first one.
func TestDeterminism(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(0))
	defer debug.SetGCPercent(debug.SetGCPercent(100))
	const seeds = 10
	var first [seeds]string
	differ := map[string]bool{}
	for run := range 10 {
		runtime.GOMAXPROCS(1 + run%4)
		debug.SetGCPercent([]int{400, 5, -1}[run%3])
		for seed := range first {
			got := busy(t, uint64(seed))
			if run == 0 {
				first[seed] = got
				differ[got] = true
			} else if got != first[seed] {
				t.Fatalf("run %d of seed %d is\n%s\nthe first one was\n%s", run+1, seed, got, first[seed])
			}
		}
	}
	t.Logf("all runs together, to compare binaries: %x", sha256.Sum256(fmt.Append(nil, first)))
	if len(differ) != seeds {
		t.Errorf("%d seeds have made only %d different runs", seeds, len(differ))
	}
}

// TestFirstRun demands that what the standard library does only once in a real process
// changes nothing.
func TestFirstRun(t *testing.T) {
	run := func() string {
		told := ""
		w := simulate(t, kernel.Config{Seed: 1}, func(w *world) {
			w.AddNode("n1", w.rt.Main(func() { testprogram.Once(func(s string) { told += s }) }))
		}, runFor(time.Second))
		w.mustPass(t)
		return fmt.Sprintf("%x, another goroutine ran: %s", w.Hash(), told)
	}
	if first, second := run(), run(); first != second {
		t.Errorf("the first run is\n%s\nand the second one\n%s", first, second)
	}
}

// TestTickers demands that the order of tickers that are due at the same time does not depend on
// when the runtime removes timers from its heap that nobody waits for.
func TestTickers(t *testing.T) {
	run := func(others bool) (order []int) {
		w := simulate(t, kernel.Config{Seed: 1}, func(w *world) {
			w.AddNode("n1", w.rt.Main(func() { order = testprogram.Tickers(others) }))
		}, runFor(time.Second))
		w.mustPass(t)
		return order
	}
	alone, among := run(false), run(true)
	if len(alone) < 100 || !slices.Equal(alone, among) {
		t.Errorf("the order is\n%d\nand among other timers\n%d", alone, among)
	}
}

// TestUnheardTimers demands that no node wakes up for a timer that nobody waits for, also if it was
// set again right after somebody had.
func TestUnheardTimers(t *testing.T) {
	run := func(again time.Duration) uint64 {
		w := simulate(t, kernel.Config{Seed: 1}, func(w *world) {
			w.AddNode("n1", w.rt.Main(func() {
				answer := make(chan int)
				timer := time.NewTimer(time.Hour)
				go func() { answer <- 1 }()
				select {
				case <-answer:
				case <-timer.C:
				}
				timer.Reset(again)
				time.Sleep(10 * time.Millisecond)
			}))
		}, runFor(time.Second))
		w.mustPass(t)
		return w.Event()
	}
	if early, late := run(time.Millisecond), run(time.Hour); early != late {
		t.Errorf("%d events if the timer is set to a time within the run, and %d if not", early, late)
	}
}

// TestGarbageCollector demands that collections happen, but not while a program runs, and that
// weak pointers keep their targets. When a collection begins depends on the machine.
func TestGarbageCollector(t *testing.T) {
	defer debug.SetGCPercent(debug.SetGCPercent(10))
	var before, after []uint32
	lost := 0
	w := simulate(t, kernel.Config{Seed: 1}, func(w *world) {
		w.AddNode("n1", w.rt.Main(func() {
			collections := func() uint32 {
				var m runtime.MemStats
				readRealMemStats(&m)
				return m.NumGC
			}
			testprogram.Garbage(collections, func(atBegin, atEnd uint32, found bool) {
				before, after = append(before, atBegin), append(after, atEnd)
				if !found {
					lost++
				}
			})
		}))
	}, runFor(time.Second))
	w.mustPass(t)
	if !slices.Equal(before, after) {
		t.Errorf("collections began within events; before each there had been %d, and after it %d", before, after)
	}
	if n := len(before); n < 20 || before[n-1] < before[0]+10 {
		t.Errorf("too few collections between events, each of which left much garbage: %d", before)
	}
	if lost > 0 {
		t.Errorf("%d of %d weak pointers have lost their target", lost, len(before))
	}
}

// TestMuchGarbage lets one event allocate more than the collector waits for. The collection that
// begins then is still marking at the end of the event. It must be over before the next one, and
// the simulation must go on.
func TestMuchGarbage(t *testing.T) {
	defer debug.SetGCPercent(debug.SetGCPercent(10))
	rounds := 0
	w := simulate(t, kernel.Config{Seed: 1}, func(w *world) {
		w.AddNode("n1", w.rt.Main(func() {
			var live []*[4]*int // takes long to mark
			for range 1_000_000 {
				live = append(live, new([4]*int))
			}
			var m runtime.MemStats
			for range 3 {
				time.Sleep(time.Millisecond)
				readRealMemStats(&m)
				const waits = 512 << 20 // of the collector, see simMaxGarbage
				for end, n := m.NextGC+waits, m.NumGC; m.HeapAlloc < end && m.NumGC == n; readRealMemStats(&m) {
					runtime.KeepAlive(make([]byte, 1<<20))
				}
				rounds++
			}
			runtime.KeepAlive(live)
		}))
	}, runFor(time.Second))
	w.mustPass(t)
	if rounds != 3 {
		t.Errorf("%d of 3 rounds", rounds)
	}
}

// TestUnlockedByOther: which of several readers loses its lock does not depend on the order in which
// the runtime reuses the goroutines of earlier runs.
func TestUnlockedByOther(t *testing.T) {
	hashes := map[string]int{}
	for range 20 {
		w := simulate(t, kernel.Config{Replay: []kernel.Choice{}}, func(w *world) {
			w.AddNode("n1", w.rt.Main(testprogram.UnlockedByOther))
		}, runFor(3*time.Second))
		w.mustPass(t)
		hashes[fmt.Sprintf("%.4x", w.Hash())]++
	}
	if len(hashes) != 1 {
		t.Errorf("one seed has the trace hashes %v", hashes)
	}
}

// TestOrderOfFreedLocks: goroutines that wait for the locks of a killed process wake up in the same
// order in every run.
func TestOrderOfFreedLocks(t *testing.T) {
	orders := map[string]int{}
	for range 20 {
		var locks [8]sync.Mutex
		woken := make(chan int, len(locks))
		simulate(t, kernel.Config{}, func(w *world) {
			holder := w.AddNode("holder", w.rt.Main(func() {
				for i := range locks {
					go func() { locks[i].Lock(); select {} }()
				}
				select {}
			}))
			w.AddNode("waiter", w.rt.Main(func() {
				time.Sleep(time.Second)
				for i := range locks {
					go func() { locks[i].Lock(); woken <- i }()
				}
				select {}
			}))
			w.After(2*time.Second, func() { holder.Kill() })
		}, runFor(3*time.Second))
		if len(woken) != len(locks) {
			t.Fatalf("%d of %d goroutines got their lock", len(woken), len(locks))
		}
		var order []int
		for range len(locks) {
			order = append(order, <-woken)
		}
		orders[fmt.Sprint(order)]++
	}
	if len(orders) != 1 {
		t.Errorf("one seed has the orders %v", orders)
	}
}
