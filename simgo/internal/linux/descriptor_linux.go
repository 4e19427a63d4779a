//go:build amd64 || arm64

package linux

import (
	"fmt"
	"iter"
	"slices"
	"syscall"
	"time"

	"github.com/hmdsefi/faultline/simgo"
)

// File is what a descriptor leads to. Read and Write of a [Pollable] file return EAGAIN instead of
// waiting.
type File interface {
	Read(c *Call, b []byte) (int, syscall.Errno)
	Write(c *Call, b []byte) (int, syscall.Errno)
	Stat() syscall.Stat_t
	// Close is called when the last reference is gone. c is nil if the process has exited.
	Close(c *Call) syscall.Errno
}

// Lockable is a file with the range locks of fcntl.
type Lockable interface {
	// Lock answers a lock command.
	Lock(c *Call) syscall.Errno
	// DescriptorClosed is called for each descriptor of the file that is closed.
	DescriptorClosed()
}

// Queued is a file that buffers bytes, for FIONREAD and SIOCOUTQ.
type Queued interface {
	Queued() (unread, unsent int)
}

// Description is an open file. Several descriptors can share one.
type Description struct {
	File  File
	Flags int // the access mode and the status flags
	// ReadTimeout and WriteTimeout limit how long a blocking call waits; 0 is no limit.
	ReadTimeout, WriteTimeout time.Duration

	refs     int
	watchers []watcher
	closed   func() // see [simgo.Process.NoteDescriptor]; may be nil
}

// Hold adds a reference, for [Description.Release].
func (d *Description) Hold() { d.refs++ }

// Release removes a reference, and closes the file with the last one.
func (d *Description) Release(c *Call) syscall.Errno {
	if d.refs--; d.refs > 0 {
		return 0
	}
	for _, w := range slices.Clone(d.watchers) {
		if item, ok := w.(*epollItem); ok {
			item.remove()
		}
	}
	if d.closed != nil {
		d.closed()
	}
	return d.File.Close(c)
}

// CanRead reports whether the file was opened for reading.
func (d *Description) CanRead() bool { return d.Flags&syscall.O_ACCMODE != syscall.O_WRONLY }

// CanWrite reports whether the file was opened for writing.
func (d *Description) CanWrite() bool { return d.Flags&syscall.O_ACCMODE != syscall.O_RDONLY }

// Descriptors 0 to 2 are followed by firstDescriptor. The numbers between them belong to the real
// process, so a file that the test has opened is never mistaken for a file of the node.
const (
	standardStreams = 3
	firstDescriptor = 10000
)

// descriptors is the descriptor table of a process. RLIMIT_NOFILE bounds the index of a slot.
type descriptors struct {
	slots []slot
	used  int // all slots before this one are in use
}

type slot struct {
	*Description
	closeOnExec bool
}

// slotOf returns the index of a descriptor, or -1 if it cannot be one of a node.
func slotOf(fd int) int {
	switch {
	case fd >= firstDescriptor:
		return fd - firstDescriptor + standardStreams
	case fd >= 0 && fd < standardStreams:
		return fd
	}
	return -1
}

func descriptorOf(slot int) int {
	if slot < standardStreams {
		return slot
	}
	return slot - standardStreams + firstDescriptor
}

// free returns the first free slot from an index on.
func (t *descriptors) free(from int) int {
	for t.used < len(t.slots) && t.slots[t.used].Description != nil {
		t.used++
	}
	i := max(from, t.used)
	for i < len(t.slots) && t.slots[i].Description != nil {
		i++
	}
	return i
}

// put fills a slot and returns its descriptor.
func (t *descriptors) put(i int, d *Description, closeOnExec bool) int {
	if missing := i + 1 - len(t.slots); missing > 0 {
		t.slots = append(t.slots, make([]slot, missing)...)
	}
	d.Hold()
	t.slots[i] = slot{d, closeOnExec}
	return descriptorOf(i)
}

// Lookup returns the open file of a descriptor, or nil.
func (p *Process) Lookup(fd int) *Description {
	if i := slotOf(fd); i >= 0 && i < len(p.table.slots) {
		return p.table.slots[i].Description
	}
	return nil
}

// Descriptors returns the open descriptors in order.
func (p *Process) Descriptors() iter.Seq2[int, *Description] {
	return func(yield func(int, *Description) bool) {
		for i, s := range p.table.slots {
			if s.Description != nil && !yield(descriptorOf(i), s.Description) {
				return
			}
		}
	}
}

// Descriptor returns the open file of the descriptor in argument i, or EBADF.
func (c *Call) Descriptor(i int) (*Description, syscall.Errno) {
	fd := c.Int(i)
	if d := c.Lookup(fd); d != nil {
		return d, 0
	}
	c.foreign = fd > 0 && slotOf(fd) < 0
	return nil, syscall.EBADF
}

// FileArg returns the file of the descriptor in argument i. otherwise is the error if that is no F.
func FileArg[F File](c *Call, i int, otherwise syscall.Errno) (f F, errno syscall.Errno) {
	d, errno := c.Descriptor(i)
	if errno != 0 {
		return f, errno
	}
	f, ok := d.File.(F)
	if !ok {
		return f, otherwise
	}
	return f, 0
}

// Room returns EMFILE unless the process can open count more descriptors.
func (p *Process) Room(count int) syscall.Errno {
	i := -1
	for range count {
		i = p.table.free(i + 1)
	}
	if !p.allowsSlot(i) {
		return syscall.EMFILE
	}
	return 0
}

// Install gives an open file the lowest free descriptor. The caller has asked for [Process.Room].
// Of flags, only O_CLOEXEC counts.
func (p *Process) Install(d *Description, flags int) int {
	resource := simgo.OpenFiles
	_, isOnDisk := d.File.(Lockable)
	if _, isQueued := d.File.(Queued); isQueued && !isOnDisk {
		resource = simgo.Connections
	}
	d.closed = p.of.NoteDescriptor(resource)
	return p.table.put(p.table.free(0), d, flags&syscall.O_CLOEXEC != 0)
}

// NewStat describes a new file that has no name, such as a socket.
func (p *Process) NewStat(mode uint32) syscall.Stat_t {
	const device = 3
	p.inodes++
	return syscall.Stat_t{Dev: device, Ino: p.inodes, Mode: mode, Nlink: 1, Blksize: 4096}
}

func (c *Call) close() (int, syscall.Errno) {
	if _, errno := c.Descriptor(0); errno != 0 {
		c.foreign = c.foreign && c.System.Files == nil // daemons close all small numbers
		return 0, errno
	}
	i := slotOf(c.Int(0))
	old := c.table.slots[i]
	c.table.slots[i], c.table.used = slot{}, min(c.table.used, i)
	return 0, old.close(c)
}

func (s slot) close(c *Call) syscall.Errno {
	if f, ok := s.File.(Lockable); ok {
		f.DescriptorClosed()
	}
	return s.Release(c)
}

func (p *Process) closeAll() {
	for _, d := range p.Descriptors() {
		if d.refs > 0 {
			d.refs = 1         // other references are those of calls that will never return
			_ = d.Release(nil) // nobody is left to hear of an error
		}
	}
}

func (c *Call) dup() (int, syscall.Errno) {
	d, errno := c.Descriptor(0)
	if errno != 0 {
		return 0, errno
	}
	return c.duplicate(d, 0, false)
}

// duplicate gives an open file another descriptor, which is at least from.
func (c *Call) duplicate(d *Description, from int, closeOnExec bool) (int, syscall.Errno) {
	if from < 0 {
		return 0, syscall.EINVAL
	}
	first := slotOf(from)
	if first < 0 {
		first = standardStreams
	}
	i := c.table.free(first)
	if !c.allowsSlot(i) {
		return 0, syscall.EMFILE
	}
	return c.table.put(i, d, closeOnExec), 0
}

// dupTo answers dup2 and dup3.
func (c *Call) dupTo() (int, syscall.Errno) {
	d, errno := c.Descriptor(0)
	to, i := c.Int(1), slotOf(c.Int(1))
	switch {
	case errno != 0:
		return 0, errno
	case to == c.Int(0) && c.Name == "dup3":
		return 0, syscall.EINVAL
	case to == c.Int(0):
		return to, 0
	case to < 0 || !c.allowsSlot(i):
		return 0, syscall.EBADF
	case i < 0:
		return 0, c.Refuse(syscall.EBADF, fmt.Sprintf("%s to the descriptor %d", c.Name, to), "use dup, which chooses the number")
	}
	old := slot{Description: c.Lookup(to)}
	c.table.put(i, d, c.Name == "dup3" && c.Int(2)&syscall.O_CLOEXEC != 0)
	if old.Description != nil {
		_ = old.close(c) // dup2 drops the error
	}
	return to, 0
}

func (c *Call) fstat() (int, syscall.Errno) {
	d, errno := c.Descriptor(0)
	if errno != 0 {
		return 0, errno
	}
	return 0, Store(c, 1, d.File.Stat())
}

// Commands of fcntl that package syscall does not name.
const (
	GetOpenLock     = 36
	SetOpenLock     = 37
	SetOpenLockWait = 38
)

func (c *Call) fcntl() (int, syscall.Errno) {
	const changeable = syscall.O_APPEND | syscall.O_NONBLOCK | syscall.O_DIRECT | syscall.O_NOATIME
	d, errno := c.Descriptor(0)
	if errno != 0 {
		return 0, errno
	}
	s, command := &c.table.slots[slotOf(c.Int(0))], c.Int(1)
	switch command {
	case syscall.F_GETFL:
		return d.Flags, 0
	case syscall.F_SETFL:
		d.Flags = d.Flags&^changeable | c.Int(2)&changeable
		return 0, 0
	case syscall.F_GETFD:
		if s.closeOnExec {
			return syscall.FD_CLOEXEC, 0
		}
		return 0, 0
	case syscall.F_SETFD:
		s.closeOnExec = c.Int(2)&syscall.FD_CLOEXEC != 0
		return 0, 0
	case syscall.F_DUPFD, syscall.F_DUPFD_CLOEXEC:
		return c.duplicate(d, c.Int(2), command == syscall.F_DUPFD_CLOEXEC)
	case syscall.F_GETPIPE_SZ, syscall.F_SETPIPE_SZ:
		return c.pipeSize(d)
	case syscall.F_GETLK, syscall.F_SETLK, syscall.F_SETLKW, GetOpenLock, SetOpenLock, SetOpenLockWait:
		if f, ok := d.File.(Lockable); ok {
			return 0, f.Lock(c)
		}
		if lock := Arg[syscall.Flock_t](c, 2); lock != nil && (command == syscall.F_GETLK || command == GetOpenLock) {
			lock.Type = syscall.F_UNLCK // programs ask this of their standard input to learn what the kernel can do
			return 0, 0
		}
	}
	return 0, c.Refuse(syscall.EINVAL, fmt.Sprintf("the fcntl command %d", command), "leave it out in the test")
}

func (c *Call) ioctl() (int, syscall.Errno) {
	const nonblocking = 0x5421
	d, errno := c.Descriptor(0)
	if errno != 0 {
		return 0, errno
	}
	request := uint32(c.Args[1])
	f, queued := d.File.(Queued)
	switch {
	case request == syscall.TIOCINQ && queued:
		unread, _ := f.Queued()
		return 0, Store(c, 2, int32(unread))
	case request == syscall.TIOCOUTQ && queued:
		_, unsent := f.Queued()
		return 0, Store(c, 2, int32(unsent))
	case request == nonblocking && c.Args[2] == 0:
		return 0, syscall.EFAULT
	case request == nonblocking:
		if d.Flags &^= syscall.O_NONBLOCK; *Arg[int32](c, 2) != 0 {
			d.Flags |= syscall.O_NONBLOCK
		}
		return 0, 0
	case isForeign(request):
		return 0, syscall.ENOTTY
	}
	return 0, c.Refuse(syscall.ENOTTY, fmt.Sprintf("the ioctl request %#x", request), "leave it out in the test")
}

// isForeign reports whether an ioctl request is meant for a kind of file that no node has. Libraries use such requests
// to find out what a file is. Linux answers ENOTTY too, so that is no refusal.
func isForeign(request uint32) bool {
	const terminal, blockDevice, f2fs = 'T', 0x12, 0xf5
	driver := request >> 8 & 0xff
	return driver == terminal || driver == blockDevice || driver == f2fs
}
