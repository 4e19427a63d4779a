//go:build amd64 || arm64

package gofs

import (
	"runtime"
	"syscall"
	"time"
	"unsafe"
)

// What a program asks about its process is answered as for one that has just started on a
// machine of its own, since the real answers differ between runs. Code takes no time, so no
// processor was used.

func (c *call) clockResolution() (uintptr, syscall.Errno) {
	if c.p2.pointer() != nil {
		*(*syscall.Timespec)(c.p2.pointer()) = syscall.Timespec{Nsec: 1}
	}
	return 0, 0
}

// times returns the ticks since the machine was started.
func (c *call) times() (uintptr, syscall.Errno) {
	const tick = 10 * time.Millisecond
	if c.p1.pointer() != nil {
		*(*syscall.Tms)(c.p1.pointer()) = syscall.Tms{}
	}
	return uintptr(c.node.Monotonic() / tick), 0
}

func (c *call) usage() (uintptr, syscall.Errno) {
	const maxMemory = 64 << 10 // KiB
	return 0, store(c.p2, syscall.Rusage{Maxrss: maxMemory})
}

// groups says that the user is in no other ones.
func (c *call) groups() (uintptr, syscall.Errno) { return 0, 0 }

// users answers getresuid and getresgid.
func (c *call) users() (uintptr, syscall.Errno) {
	for _, p := range []argument{c.p1, c.p2, c.p3} {
		if errno := store(p, uint32(0)); errno != 0 {
			return 0, errno
		}
	}
	return 0, 0
}

// affinity lets the process run on all processors.
func (c *call) affinity() (uintptr, syscall.Errno) {
	const word = unsafe.Sizeof(uintptr(0))
	if c.a2 < word {
		return 0, syscall.EINVAL
	}
	return word, store(c.p3, uintptr(1)<<runtime.NumCPU()-1)
}

// processor is the first one.
func (c *call) processor() (uintptr, syscall.Errno) {
	for _, p := range []argument{c.p1, c.p2} { // and its node of memory
		if p.pointer() != nil {
			*(*uint32)(p.pointer()) = 0
		}
	}
	return 0, 0
}

// limit answers prlimit64. The limits bind nobody.
func (c *call) limit() (uintptr, syscall.Errno) {
	const kinds, openFiles, unlimited = 16, syscall.RLIMIT_NOFILE, 1<<64 - 1
	if c.a2 >= kinds {
		return 0, syscall.EINVAL
	}
	now, set := c.limits[c.a2]
	switch {
	case set:
	case c.a2 == openFiles:
		now = syscall.Rlimit{Cur: 1 << 20, Max: 1 << 20}
	default:
		now = syscall.Rlimit{Cur: unlimited, Max: unlimited}
	}
	if c.p3.pointer() != nil {
		to := *(*syscall.Rlimit)(c.p3.pointer())
		if to.Cur > to.Max {
			return 0, syscall.EINVAL
		}
		if c.limits == nil {
			c.limits = map[uintptr]syscall.Rlimit{}
		}
		c.limits[c.a2] = to
	}
	if c.p4.pointer() != nil {
		*(*syscall.Rlimit)(c.p4.pointer()) = now
	}
	return 0, 0
}

func (c *call) getLimit() (uintptr, syscall.Errno) {
	c.a2, c.p3, c.p4 = c.a1, argument{}, c.p2
	return c.limit()
}

func (c *call) setLimit() (uintptr, syscall.Errno) {
	c.a2, c.p3, c.p4 = c.a1, c.p2, argument{}
	return c.limit()
}
