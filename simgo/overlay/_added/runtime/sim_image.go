package runtime

import (
	"internal/goarch"
	"unsafe"
)

// simImage holds the package variables of a process that does not run. It has the
// layout of the data segments, so that the garbage collector finds the pointers in it
// by the bitmaps of the segments.
type simImage struct {
	base     uintptr // stands for simVars.low
	slot     int     // in simVars.images
	epoch    uint32  // of the race detector, see simShadow
	hasTests bool    // the process has its own variables of the test, for now

	inMain  bool // the process has initialized its packages
	settled bool // and the image has been saved since
}

// forTests returns the image that has the variables of the test for a process.
func (m *simImage) forTests() *simImage {
	if m.hasTests {
		return m
	}
	return simVars.world
}

// dropTests forgets the variables of the test that a process had for itself. The collector can
// look at them together with others, so nothing may be left.
func (m *simImage) dropTests() {
	for _, r := range simVars.tests {
		memclrNoHeapPointers(unsafe.Pointer(m.base+r.at-simVars.low), r.size)
	}
	m.hasTests = false
}

// newProcess returns the variables of a process that has not begun, or nil if processes
// share theirs.
func (v *simVariables) newProcess() *simImage {
	if !v.on {
		return nil
	}
	m := v.newImage()
	m.hasTests = true
	return m
}

// simCopyVariables makes the variables of a process that has not begun a copy of those of the test.
// What they point at on the heap is not copied.
func simCopyVariables(process uint32) {
	v, m := &simVars, getg().bubble.simProcess(process).variables
	systemstack(func() {
		v.load(nil)
		v.ownWrittenPages()
		for _, r := range v.own {
			memmove(unsafe.Pointer(m.base+r.at-v.low), unsafe.Pointer(r.at), r.size)
		}
		m.dropTests()
	})
}

// newImage returns variables as the linker made them.
func (v *simVariables) newImage() *simImage {
	var m *simImage
	if n := len(v.free); n > 0 {
		m = v.free[n-1]
		v.free = v.free[:n-1]
	} else {
		m = &simImage{base: uintptr(sysAlloc(simImageSize(v.high-v.low), &memstats.other_sys, "simulated variables"))}
	}
	for _, list := range [...][]simVariable{v.own, v.tests} {
		for _, r := range list {
			to := unsafe.Pointer(m.base + r.at - v.low)
			if r.at < v.endOfInitial {
				memmove(to, unsafe.Pointer(v.initial+r.at-v.low), r.size)
			} else {
				memclrNoHeapPointers(to, r.size)
			}
		}
	}
	for m.slot = 0; v.images[m.slot] != nil; m.slot++ {
	}
	v.images[m.slot] = m
	m.epoch, m.inMain, m.settled = 0, false, false
	v.used = max(v.used, m.slot+1)
	return m
}

// drop forgets the variables of a process that has ended.
func (v *simVariables) drop(m *simImage) {
	if m == nil {
		return
	}
	if v.current == m {
		systemstack(func() { v.load(nil) })
	}
	v.images[m.slot] = nil
	v.free = append(v.free, m)
}

// mark marks from all images what the collector marks from a data segment.
//
//go:nowritebarrier
func (v *simVariables) mark(start, end uintptr, pointers *uint8, gcw *gcWork, shard int) (done int64) {
	from := start + uintptr(shard)*rootBlockBytes
	if !v.on || from >= end {
		return 0
	}
	to := min(from+rootBlockBytes, end)
	for i := range v.used {
		m := v.images[i]
		if m == nil {
			continue
		}
		for k := range v.own {
			done += m.mark(&v.own[k], from, to, start, pointers, gcw)
		}
		if m.hasTests || m == v.world { // which has them while a process has its own
			for k := range v.tests {
				done += m.mark(&v.tests[k], from, to, start, pointers, gcw)
			}
		}
	}
	return done
}

// mark marks what a variable points at, as far as it is within from and to. pointers says which
// words from start on are pointers, a byte for eight of them; so it begins at such a byte, and
// sees up to seven words before the variable.
//
//go:nowritebarrier
func (m *simImage) mark(r *simVariable, from, to, start uintptr, pointers *uint8, gcw *gcWork) (done int64) {
	const eight = 8 * goarch.PtrSize
	first, last := max(r.at, from), min(r.at+r.size, to)
	if first >= last {
		return 0
	}
	skip := (first - start) / eight
	first = start + skip*eight
	scanblock(m.base+first-simVars.low, last-first, addb(pointers, skip), gcw, nil)
	return int64(last - first)
}
