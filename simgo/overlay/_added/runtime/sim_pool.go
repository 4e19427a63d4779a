package runtime

import "unsafe"

// simPool is what a sync.Pool holds for one process. It is kept here, and not in the
// pool, so that it orders nothing for the race detector.
type simPool struct {
	pool    unsafe.Pointer
	objects []any

	// Go keeps one object for each processor apart, and returns it first.
	private              int  // the number of that object, from 1, or 0
	chosen, privateFirst bool // see simChoosePoolOrder
}

// simPools is a hash table of the pools that a process has used.
type simPools struct {
	slots  []simPool // a power of two, at most half full
	used   int
	hidden uintptr // slots, during a search for leaks
}

// simPoolOf returns the objects of a pool for the process that runs, or for the simulator.
func simPoolOf(pool unsafe.Pointer) *simPool {
	gp := getg()
	gp.sim.hooks++
	t := &gp.bubble.sim.pools
	if p := gp.bubble.simProcess(gp.simWorksFor()); p != nil {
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
	if p.private == 0 {
		p.private = len(p.objects)
	}
}

// simChoosePoolOrder is called before a test takes an object from a pool. When the order first matters, it chooses between
// the newest object first and the order of Go on one processor.
func simChoosePoolOrder(gp *g, pool unsafe.Pointer) {
	p := simPoolOf(pool)
	if p.chosen || p.private == 0 || p.private == len(p.objects) {
		return
	}
	p.chosen = true
	if _, choice := gp.bubble.sim.chooseCounted(gp, simChooseSelect, simPoolOrders, 2); choice != nil {
		p.privateFirst, choice.ordersPool = true, true
		choice.stack()
	}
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
	taken := n
	if p.private == n || p.private != 0 && p.privateFirst {
		taken, p.private = p.private, 0
	}
	x := p.objects[taken-1]
	for i := taken; i < n; i++ { // the race detector would see a call of copy
		p.objects[i-1] = p.objects[i]
	}
	p.objects[n-1] = nil
	p.objects = p.objects[:n-1]
	return x
}
