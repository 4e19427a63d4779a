//go:build amd64 || arm64

package gofs

import (
	"math"
	"syscall"
	"time"
)

// clockShows returns what a clock of the machine shows, in nanoseconds.
func (c *call) clockShows(clock uintptr) int64 {
	const realtime, realtimeCoarse = 0, 5
	if clock == realtime || clock == realtimeCoarse {
		return c.node.Now().UnixNano()
	}
	return int64(c.node.Monotonic())
}

func (c *call) clock() (uintptr, syscall.Errno) {
	return 0, store(c.p2, syscall.NsecToTimespec(c.clockShows(c.a1)))
}

func (c *call) timeOfDay() (uintptr, syscall.Errno) {
	if c.p1.pointer() != nil {
		*(*syscall.Timeval)(c.p1.pointer()) = syscall.NsecToTimeval(c.node.Now().UnixNano())
	}
	return 0, 0
}

// sleep is nanosleep, which nothing interrupts.
func (c *call) sleep() (uintptr, syscall.Errno) {
	return 0, sleepFor((*syscall.Timespec)(c.p1.pointer()), 0)
}

// sleepByClock is clock_nanosleep.
func (c *call) sleepByClock() (uintptr, syscall.Errno) {
	const absolute = 1
	now := int64(0)
	if c.a2&absolute != 0 {
		now = c.clockShows(c.a1)
	}
	return 0, sleepFor((*syscall.Timespec)(c.p3.pointer()), now)
}

// sleepFor sleeps until a clock that shows now shows t.
func sleepFor(t *syscall.Timespec, now int64) syscall.Errno {
	switch {
	case t == nil:
		return syscall.EFAULT
	case t.Sec < 0 || t.Nsec < 0 || t.Nsec >= int64(time.Second):
		return syscall.EINVAL
	}
	left := time.Duration(math.MaxInt64) // 292 years, which are for ever
	if t.Sec < math.MaxInt64/int64(time.Second) {
		left = time.Duration(t.Nano() - now)
	}
	time.Sleep(left)
	return 0
}
