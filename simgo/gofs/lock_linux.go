//go:build amd64 || arm64

package gofs

import (
	"io"
	"math"
	"syscall"

	"github.com/hmdsefi/faultline/simdisk"
	"github.com/hmdsefi/faultline/simgo/internal/linux"
)

// flock locks a whole file.
func (c call) flock() (int, syscall.Errno) {
	f, errno := c.onDisk()
	how := c.Int(1) &^ syscall.LOCK_NB
	switch {
	case errno != 0:
		return 0, errno
	case how == syscall.LOCK_UN:
		defer c.wake()
		return c.run(simdisk.Op{Kind: simdisk.Unlock, File: f.disk})
	case how != syscall.LOCK_SH && how != syscall.LOCK_EX:
		return 0, syscall.EINVAL
	}
	for {
		freed := c.nextRelease()
		_, errno = c.do(simdisk.Op{Kind: simdisk.Lock, File: f.disk, Shared: how == syscall.LOCK_SH})
		if errno != syscall.EWOULDBLOCK || c.Int(1)&syscall.LOCK_NB != 0 {
			return 0, errno
		}
		<-freed
	}
}

// nextRelease returns a channel that is closed when some lock is given up.
func (p *process) nextRelease() <-chan struct{} {
	if p.freed == nil {
		p.freed = make(chan struct{})
	}
	return p.freed
}

// wake lets those go on that wait for a lock.
func (p *process) wake() {
	if p.freed != nil {
		close(p.freed)
		p.freed = nil
	}
}

// ranges are the locks of parts of files that fcntl gives.
type ranges []lockedRange

// lockOwner is a process or an open file. One field is nil.
type lockOwner struct {
	process *process
	file    *file
}

type lockedRange struct {
	owner    lockOwner
	inode    uint64
	from, to int64 // to is not part of it
	shared   bool
}

func (l lockedRange) overlaps(other lockedRange) bool {
	return l.inode == other.inode && l.from < other.to && other.from < l.to
}

// release gives up all locks of an owner on a file.
func (r *ranges) release(owner lockOwner, inode uint64) {
	r.unlock(lockedRange{owner: owner, inode: inode, to: math.MaxInt64})
}

// unlock gives up what the owner of a range has locked in it.
func (r *ranges) unlock(gone lockedRange) {
	var left ranges
	for _, l := range *r {
		if l.owner != gone.owner || !l.overlaps(gone) {
			left = append(left, l)
			continue
		}
		if before := l; l.from < gone.from {
			before.to = gone.from
			left = append(left, before)
		}
		if after := l; gone.to < l.to {
			after.from = gone.to
			left = append(left, after)
		}
	}
	*r = left
}

// conflict returns a lock that is in the way of another one, or nil.
func (r ranges) conflict(want lockedRange) *lockedRange {
	for i, l := range r {
		if l.owner != want.owner && l.overlaps(want) && (!l.shared || !want.shared) {
			return &r[i]
		}
	}
	return nil
}

// DescriptorClosed gives up the locks of the process on the file, whichever descriptor took them.
func (f *file) DescriptorClosed() {
	if len(f.process.ranges) > 0 {
		f.process.ranges.release(lockOwner{process: f.process}, f.inode)
		f.process.wake()
	}
}

// rangeOf returns the range that a program names.
func (f *file) rangeOf(lock *syscall.Flock_t) (lockedRange, bool) {
	r := lockedRange{owner: lockOwner{process: f.process}, inode: f.inode, from: lock.Start, shared: lock.Type == syscall.F_RDLCK}
	switch lock.Whence {
	case io.SeekCurrent:
		r.from += f.pos
	case io.SeekEnd:
		r.from += f.info().Size()
	}
	switch r.to = r.from + lock.Len; {
	case lock.Len == 0:
		r.to = math.MaxInt64
	case lock.Len < 0:
		r.from, r.to = r.to, r.from
	}
	return r, r.from >= 0 && r.to >= r.from && uint16(lock.Type) <= syscall.F_UNLCK && uint16(lock.Whence) <= io.SeekEnd
}

// Lock answers the commands of fcntl about locks.
func (f *file) Lock(c *linux.Call) syscall.Errno {
	p, command, lock := f.process, c.Int(1), linux.Arg[syscall.Flock_t](c, 2)
	if lock == nil {
		return syscall.EFAULT
	}
	want, valid := f.rangeOf(lock)
	if command >= linux.GetOpenLock {
		want.owner = lockOwner{file: f}
	}
	switch {
	case !valid:
		return syscall.EINVAL
	case command == syscall.F_GETLK || command == linux.GetOpenLock:
		describeLock(lock, p.ranges.conflict(want))
		return 0
	case lock.Type == syscall.F_RDLCK && !f.CanRead(), lock.Type == syscall.F_WRLCK && !f.CanWrite():
		return syscall.EBADF
	}
	for lock.Type != syscall.F_UNLCK && p.ranges.conflict(want) != nil {
		if command == syscall.F_SETLK || command == linux.SetOpenLock {
			return syscall.EAGAIN
		}
		<-p.nextRelease()
	}
	if p.ranges.unlock(want); lock.Type != syscall.F_UNLCK {
		p.ranges = append(p.ranges, want)
	}
	p.wake()
	return 0
}

// describeLock tells a program of the lock that is in its way, or that there is none.
func describeLock(to *syscall.Flock_t, l *lockedRange) {
	if l == nil {
		to.Type = syscall.F_UNLCK
		return
	}
	*to = syscall.Flock_t{Type: syscall.F_WRLCK, Start: l.from, Pid: -1}
	if l.shared {
		to.Type = syscall.F_RDLCK
	}
	if l.to != math.MaxInt64 {
		to.Len = l.to - l.from
	}
	if p := l.owner.process; p != nil {
		to.Pid = int32(p.of.ID)
	}
}
