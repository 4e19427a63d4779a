//go:build amd64 || arm64

package linux

import (
	"math"
	"syscall"
	"time"
)

// clock returns what a clock of the node shows, in nanoseconds.
func (c *Call) clock(id int) int64 {
	const realtime, processTime, threadTime, realtimeCoarse, atomicTime = 0, 2, 3, 5, 11
	switch id {
	case realtime, realtimeCoarse, atomicTime:
		return c.Node.Now().UnixNano()
	case processTime, threadTime:
		return 0 // code takes no time
	}
	return int64(c.Node.Monotonic())
}

func (c *Call) clockTime() (int, syscall.Errno) {
	return 0, Store(c, 1, syscall.NsecToTimespec(c.clock(c.Int(0))))
}

// storeOptional is [Store] for a result that the caller can do without.
func storeOptional[T any](c *Call, i int, result T) {
	_ = Store(c, i, result) // fails only for a nil pointer
}

func (c *Call) clockResolution() (int, syscall.Errno) {
	storeOptional(c, 1, syscall.Timespec{Nsec: 1})
	return 0, 0
}

func (c *Call) timeOfDay() (int, syscall.Errno) {
	storeOptional(c, 0, syscall.NsecToTimeval(c.Node.Now().UnixNano()))
	return 0, 0
}

func (c *Call) seconds() (int, syscall.Errno) {
	now := c.Node.Now().Unix()
	storeOptional(c, 0, now)
	return int(now), 0
}

// times returns the ticks since the machine was started.
func (c *Call) times() (int, syscall.Errno) {
	storeOptional(c, 0, syscall.Tms{})
	return int(c.Node.Monotonic() / Tick), 0
}

// sleep is nanosleep, which nothing interrupts.
func (c *Call) sleep() (int, syscall.Errno) {
	d, errno := duration(Arg[syscall.Timespec](c, 0))
	time.Sleep(d)
	return 0, errno
}

// sleepByClock is clock_nanosleep.
func (c *Call) sleepByClock() (int, syscall.Errno) {
	const absolute = 1
	d, errno := duration(Arg[syscall.Timespec](c, 2))
	if c.Int(1)&absolute != 0 && errno == 0 {
		d -= time.Duration(c.clock(c.Int(0)))
	}
	time.Sleep(d)
	return 0, errno
}

func duration(t *syscall.Timespec) (time.Duration, syscall.Errno) {
	switch {
	case t == nil:
		return 0, syscall.EFAULT
	case t.Sec < 0 || t.Nsec < 0 || t.Nsec >= int64(time.Second):
		return 0, syscall.EINVAL
	case t.Sec >= math.MaxInt64/int64(time.Second):
		return math.MaxInt64, 0 // 292 years
	}
	return time.Duration(t.Nano()), 0
}
