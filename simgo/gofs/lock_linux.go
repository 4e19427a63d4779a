//go:build amd64 || arm64

package gofs

import (
	"math"
	"syscall"

	"github.com/hmdsefi/faultline/simdisk"
)

// The commands of fcntl for locks that belong to an open file, not to the process.
const (
	getOpenLock     = 36
	setOpenLock     = 37
	setOpenLockWait = 38
)

// flock locks a whole file.
func (c *call) flock() (uintptr, syscall.Errno) {
	f, errno := c.onDisk()
	if errno != 0 {
		return 0, errno
	}
	how := int(c.a2)
	if how&syscall.LOCK_UN != 0 {
		_, errno = c.do(simdisk.Op{Kind: simdisk.Unlock, File: f.disk})
		c.wake()
		return 0, errno
	}
	for {
		_, errno = c.do(simdisk.Op{Kind: simdisk.Lock, File: f.disk, Shared: how&syscall.LOCK_SH != 0})
		if errno != syscall.EWOULDBLOCK || how&syscall.LOCK_NB != 0 {
			return 0, errno
		}
		c.wait()
	}
}

// wait waits until some lock is given up.
func (p *process) wait() {
	if p.freed == nil {
		p.freed = make(chan struct{})
	}
	<-p.freed
}

// wake lets those go on that wait for a lock.
func (p *process) wake() {
	if p.freed != nil {
		close(p.freed)
		p.freed = nil
	}
}

// ranges are the locks of parts of files that fcntl gives. Those of the process never
// meet others, because a machine has one process. Those of open files do.
type ranges []lockedRange

type lockedRange struct {
	f        *file
	inode    uint64
	from, to int64 // to is not part of it
	shared   bool
}

func (r *ranges) closed(f *file) {
	if f.refs > 1 {
		return
	}
	r.unlock(f, 0, math.MaxInt64)
}

// unlock gives up the locks of an open file between two offsets.
func (r *ranges) unlock(f *file, from, to int64) {
	var left ranges
	for _, l := range *r {
		if l.f != f || l.to <= from || to <= l.from {
			left = append(left, l)
			continue
		}
		if before := l; l.from < from {
			before.to = from
			left = append(left, before)
		}
		if after := l; to < l.to {
			after.from = to
			left = append(left, after)
		}
	}
	*r = left
}

// conflict returns a lock that is in the way of another one, or nil.
func (r ranges) conflict(want lockedRange) *lockedRange {
	for i := range r {
		l := &r[i]
		if l.f != want.f && l.inode == want.inode && l.from < want.to && want.from < l.to && (!l.shared || !want.shared) {
			return l
		}
	}
	return nil
}

// lockRange answers the commands of fcntl about locks.
func (c *call) lockRange(f *file) (uintptr, syscall.Errno) {
	switch c.a2 {
	case syscall.F_GETLK, syscall.F_SETLK, syscall.F_SETLKW, getOpenLock, setOpenLock, setOpenLockWait:
	default:
		return 0, syscall.EINVAL
	}
	lock := (*syscall.Flock_t)(c.p3.pointer())
	if lock == nil {
		return 0, syscall.EFAULT
	}
	want := lockedRange{f: f, inode: f.inode(), from: lock.Start, shared: lock.Type == syscall.F_RDLCK}
	switch lock.Whence {
	case 1:
		want.from += f.pos
	case 2:
		want.from += f.info().Size()
	}
	want.to = want.from + lock.Len
	if lock.Len == 0 {
		want.to = math.MaxInt64
	}
	if want.from < 0 || want.to < want.from {
		return 0, syscall.EINVAL
	}
	switch {
	case c.a2 == syscall.F_GETLK || c.a2 == getOpenLock:
		if l := c.ranges.conflict(want); l == nil || c.a2 == syscall.F_GETLK {
			lock.Type = syscall.F_UNLCK
		} else if lock.Type = syscall.F_WRLCK; l.shared {
			lock.Type = syscall.F_RDLCK
		}
		return 0, 0
	case c.a2 == syscall.F_SETLK || c.a2 == syscall.F_SETLKW:
		return 0, 0
	case lock.Type == syscall.F_UNLCK:
		c.ranges.unlock(f, want.from, want.to)
		c.wake()
		return 0, 0
	}
	for c.ranges.conflict(want) != nil {
		if c.a2 == setOpenLock {
			return 0, syscall.EAGAIN
		}
		c.wait()
	}
	c.ranges.unlock(f, want.from, want.to)
	c.ranges = append(c.ranges, want)
	return 0, 0
}
