package verdicts

import (
	"runtime"
	"sync/atomic"
	"testing"
	"time"
	"weak"
)

var kept []byte

func allocations(f func()) uint64 {
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	f()
	runtime.ReadMemStats(&after)
	return after.Mallocs - before.Mallocs
}

func TestNeedsStatistics(t *testing.T) {
	if n := allocations(func() { kept = make([]byte, 100) }); n == 0 {
		t.Fatal("no allocation was counted")
	}
}

func TestFailsBesideStatistics(t *testing.T) {
	if n := allocations(func() { kept = make([]byte, 100) }); n == 0 {
		t.Error("no allocation was counted")
	} else {
		t.Log(n)
	}
	if n := len(kept); n != 99 {
		t.Errorf("a real bug, with %d allocations", allocations(func() {}))
	}
}

// finalized returns a channel that a cleanup closes, after a collection.
func finalized() chan int {
	done := make(chan int)
	runtime.AddCleanup(new([4]int), func(int) { close(done) }, 0)
	runtime.GC()
	return done
}

func TestNeedsFinalizer(*testing.T) { <-finalized() }

// The default schedule fails, and the test uses a finalizer. But other schedules pass, so the order is the cause.
func TestFailsByOrderBesideFinalizer(t *testing.T) {
	finalized()
	var ran atomic.Bool
	go ran.Store(true)
	if !ran.Load() {
		t.Fatal("a real bug")
	}
}

func TestFailsBesideFinalizer(t *testing.T) {
	finalized()
	t.Fatal("a real bug")
}

func TestNeedsPolledFinalizer(t *testing.T) {
	var ran atomic.Bool
	runtime.SetFinalizer(new([4]int), func(*[4]int) { ran.Store(true) })
	for range 10 {
		if runtime.GC(); ran.Load() {
			return
		}
		time.Sleep(time.Millisecond)
	}
	t.Fatal("the finalizer has not run")
}

func TestNeedsWeakPointer(t *testing.T) {
	p := weak.Make(new([4]int))
	if runtime.GC(); p.Value() != nil {
		t.Fatal("the object is still there")
	}
}
