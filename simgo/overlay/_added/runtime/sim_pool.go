package runtime

import "unsafe"

// simPool is what a sync.Pool holds for one process. It is kept here, and not in the
// pool, so that it orders nothing for the race detector.
type simPool struct {
	pool    unsafe.Pointer
	objects []any
}

// simPools is a hash table of the pools that a process has used.
type simPools struct {
	slots  []simPool // a power of two, at most half full
	used   int
	hidden uintptr // slots, during a search for leaks
}

// simPoolOf returns the objects of a pool for the process that runs.
func simPoolOf(pool unsafe.Pointer) *simPool {
	gp := getg()
	gp.sim.hooks++
	t := &gp.bubble.sim.pools
	if p := gp.bubble.simProcess(gp.sim.process); p != nil {
		t = &p.pools
	}
	if 2*t.used >= len(t.slots) {
		t.grow()
	}
	s := t.slot(pool)
	if s.pool == nil {
		s.pool = pool
		t.used++
	}
	return s
}

// slot returns where a pool is, or where it would be.
func (t *simPools) slot(pool unsafe.Pointer) *simPool {
	for i := int(uint32(uintptr(pool)>>3) * 0x9e3779b1 >> 8); ; i++ {
		if s := &t.slots[i&(len(t.slots)-1)]; s.pool == pool || s.pool == nil {
			return s
		}
	}
}

func (t *simPools) grow() {
	old := t.slots
	t.slots = make([]simPool, max(2*len(old), 32))
	for _, s := range old {
		if s.pool != nil {
			*t.slot(s.pool) = s
		}
	}
}

//go:linkname simPoolPut
func simPoolPut(pool unsafe.Pointer, x any) {
	p := simPoolOf(pool)
	p.objects = append(p.objects, x)
}

// simPoolGet returns nil if the pool is empty.
//
//go:linkname simPoolGet
func simPoolGet(pool unsafe.Pointer) any {
	p := simPoolOf(pool)
	n := len(p.objects)
	if n == 0 {
		return nil
	}
	x := p.objects[n-1]
	p.objects[n-1] = nil
	p.objects = p.objects[:n-1]
	return x
}
