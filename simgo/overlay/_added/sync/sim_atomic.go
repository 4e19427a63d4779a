package sync

import "sync/atomic"

// The types of package sync/atomic ask at each operation whether the goroutine is to stall. It never
// does within this package, so RWMutex and Once use these types instead.

type simInt32 struct{ v int32 }

func (x *simInt32) Load() int32           { return atomic.LoadInt32(&x.v) }
func (x *simInt32) Add(delta int32) int32 { return atomic.AddInt32(&x.v, delta) }
func (x *simInt32) Swap(new int32) int32  { return atomic.SwapInt32(&x.v, new) }

func (x *simInt32) CompareAndSwap(old, new int32) bool {
	return atomic.CompareAndSwapInt32(&x.v, old, new)
}

type simBool struct{ v uint32 }

func (x *simBool) Load() bool { return atomic.LoadUint32(&x.v) != 0 }

func (x *simBool) Store(b bool) {
	v := uint32(0)
	if b {
		v = 1
	}
	atomic.StoreUint32(&x.v, v)
}
