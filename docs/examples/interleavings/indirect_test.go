package interleavings

import (
	. "sync/atomic" // the dot import is the subject
	"time"
	_ "unsafe" // for go:linkname
)

// These windows reach their operations in ways that the source code of most programs does not.

// tally has a field and a method that are named like functions of sync/atomic.
type tally struct{ AddInt32 int32 }

func (t *tally) LoadInt32() int32 { return LoadInt32(&t.AddInt32) }

func losesAnUpdate() bool {
	t := &tally{AddInt32: 0}
	add := func() { StoreInt32(&t.AddInt32, t.LoadInt32()+1) }
	beside(add, func() bool { add(); return true })
	return t.LoadInt32() == 1
}

//go:linkname acquire sync.runtime_Semacquire
func acquire(semaphore *uint32)

//go:linkname release sync.runtime_Semrelease
func release(semaphore *uint32, handoff bool, skipFrames int)

// takesOneSemaphoreEach reports whether two goroutines have come to wait for each other.
func takesOneSemaphoreEach() bool {
	a, b := uint32(1), uint32(1)
	takeBoth := func(first, second *uint32) {
		acquire(first)
		acquire(second)
		release(second, false, 0)
		release(first, false, 0)
	}
	rescue := time.AfterFunc(time.Second, func() { release(&a, false, 0) })
	beside(func() { takeBoth(&a, &b) }, func() bool { takeBoth(&b, &a); return true })
	return !rescue.Stop()
}
