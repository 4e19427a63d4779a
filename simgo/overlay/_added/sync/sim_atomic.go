package sync

import (
	"sync/atomic"
	"unsafe"
)

// The types of package sync/atomic ask at each operation whether the goroutine is to stall. It never
// does within this package, so RWMutex, WaitGroup and Once use these types instead.

type simInt32 struct{ v int32 }

func (x *simInt32) Load() int32           { return atomic.LoadInt32(&x.v) }
func (x *simInt32) Add(delta int32) int32 { return atomic.AddInt32(&x.v, delta) }
func (x *simInt32) Swap(new int32) int32  { return atomic.SwapInt32(&x.v, new) }

func (x *simInt32) CompareAndSwap(old, new int32) bool {
	return atomic.CompareAndSwapInt32(&x.v, old, new)
}

// simUint64 is aligned on the systems that can simulate.
type simUint64 struct{ v uint64 }

func (x *simUint64) Load() uint64            { return atomic.LoadUint64(&x.v) }
func (x *simUint64) Store(v uint64)          { atomic.StoreUint64(&x.v, v) }
func (x *simUint64) Add(delta uint64) uint64 { return atomic.AddUint64(&x.v, delta) }
func (x *simUint64) Or(mask uint64) uint64   { return atomic.OrUint64(&x.v, mask) }

func (x *simUint64) CompareAndSwap(old, new uint64) bool {
	return atomic.CompareAndSwapUint64(&x.v, old, new)
}

// simBool says whether a Once is done.
type simBool struct{ v uint32 }

func (x *simBool) Load() bool {
	runtime_simBeforeOnce(unsafe.Pointer(x))
	return atomic.LoadUint32(&x.v) != 0
}

func (x *simBool) Store(b bool) {
	v := uint32(0)
	if b {
		v = 1
	}
	runtime_simOnceIsDone(unsafe.Pointer(x))
	atomic.StoreUint32(&x.v, v)
}
