//go:build amd64 || arm64

package gofs

import (
	"encoding/binary"
	"slices"
	"syscall"

	"github.com/hmdsefi/faultline/simdisk"
	"github.com/hmdsefi/faultline/simgo"
	"github.com/hmdsefi/faultline/simgo/internal/linux"
)

// inotify is an inotify instance. It also sees what the test does to the node's disk.
type inotify struct {
	linux.Description
	process *process
	stat    syscall.Stat_t
	watches map[uint64]*watch // by inode number
	last    int32             // watch descriptor
	cookie  uint32            // of the last rename
	queue   []event
}

type watch struct {
	descriptor int32
	mask       uint32
}

type event struct {
	watch        int32
	mask, cookie uint32
	name         string
}

// size returns the size of the event for read. The name is padded with at least one zero.
func (e event) size() int {
	if e.name == "" {
		return syscall.SizeofInotifyEvent
	}
	return (2 + len(e.name)/syscall.SizeofInotifyEvent) * syscall.SizeofInotifyEvent
}

// masks returns the events of a change for a watch on the directory, and for one on the file.
func masks(kind simdisk.ChangeKind, isDir bool) (ofDir, ofFile uint32) {
	switch kind {
	case simdisk.Created:
		return syscall.IN_CREATE, syscall.IN_ATTRIB
	case simdisk.Removed, simdisk.Replaced:
		if isDir {
			return syscall.IN_DELETE, 0
		}
		return syscall.IN_DELETE, syscall.IN_ATTRIB
	case simdisk.MovedFrom:
		return syscall.IN_MOVED_FROM, 0
	case simdisk.MovedTo:
		return syscall.IN_MOVED_TO, syscall.IN_MOVE_SELF
	case simdisk.Modified:
		ofFile = syscall.IN_MODIFY
	case simdisk.InfoChanged:
		ofFile = syscall.IN_ATTRIB
	case simdisk.Opened:
		ofFile = syscall.IN_OPEN
	case simdisk.Accessed:
		ofFile = syscall.IN_ACCESS
	case simdisk.ClosedWritten:
		ofFile = syscall.IN_CLOSE_WRITE
	case simdisk.ClosedRead:
		ofFile = syscall.IN_CLOSE_NOWRITE
	}
	return ofFile, ofFile
}

func (n *inotify) changed(c simdisk.Change) {
	ofDir, ofFile := masks(c.Kind, c.IsDir)
	named := event{mask: ofDir, name: c.Name}
	if c.Kind == simdisk.MovedFrom {
		n.cookie++
	}
	if ofDir&syscall.IN_MOVE != 0 {
		named.cookie = n.cookie
	}
	if c.IsDir {
		named.mask |= syscall.IN_ISDIR
		if ofFile != syscall.IN_MOVE_SELF {
			ofFile |= syscall.IN_ISDIR
		}
	}
	n.report(c.Dir, named)
	n.report(c.Inode, event{mask: ofFile})
	if c.Gone {
		n.report(c.Inode, event{mask: syscall.IN_DELETE_SELF})
		n.remove(c.Inode)
	}
}

// report queues an event if the watch on an inode asks for it.
func (n *inotify) report(inode uint64, e event) {
	w := n.watches[inode]
	if w == nil || w.mask&e.mask&syscall.IN_ALL_EVENTS == 0 {
		return
	}
	e.watch = w.descriptor
	if n.push(e); w.mask&syscall.IN_ONESHOT != 0 {
		n.remove(inode)
	}
}

func (n *inotify) remove(inode uint64) {
	if w := n.watches[inode]; w != nil {
		delete(n.watches, inode)
		n.push(event{watch: w.descriptor, mask: syscall.IN_IGNORED})
	}
}

// push queues an event, unless it repeats the last one.
func (n *inotify) push(e event) {
	const maxQueued = 16384
	if len(n.queue) >= maxQueued {
		e = event{watch: -1, mask: syscall.IN_Q_OVERFLOW}
	}
	if len(n.queue) > 0 && n.queue[len(n.queue)-1] == e {
		return
	}
	n.queue = append(n.queue, e)
	// The watcher can run before the next operation of the goroutine that has made the change.
	if n.process.of.Program() == simgo.Current() {
		n.Notify(linux.In)
		return
	}
	n.process.of.Later(func() { n.Notify(linux.In) })
}

func (n *inotify) Read(_ *linux.Call, b []byte) (done int, _ syscall.Errno) {
	if len(n.queue) == 0 {
		return 0, syscall.EAGAIN
	}
	for ; len(n.queue) > 0 && done+n.queue[0].size() <= len(b); n.queue = n.queue[1:] {
		e := n.queue[0]
		out := b[done : done+e.size()]
		clear(out)
		for i, field := range [...]uint32{uint32(e.watch), e.mask, e.cookie, uint32(len(out) - syscall.SizeofInotifyEvent)} {
			binary.NativeEndian.PutUint32(out[4*i:], field)
		}
		copy(out[syscall.SizeofInotifyEvent:], e.name)
		done += len(out)
	}
	if done == 0 {
		return 0, syscall.EINVAL
	}
	return done, 0
}

func (n *inotify) Ready() linux.Events { return linux.When(len(n.queue) > 0, linux.In) }

func (n *inotify) Queued() (unread, unsent int) {
	for _, e := range n.queue {
		unread += e.size()
	}
	return unread, 0
}

func (*inotify) Write(*linux.Call, []byte) (int, syscall.Errno) { return 0, syscall.EBADF }
func (n *inotify) Stat() syscall.Stat_t                         { return n.stat }

func (n *inotify) Close(*linux.Call) syscall.Errno {
	n.process.watchers = slices.DeleteFunc(n.process.watchers, func(other *inotify) bool { return other == n })
	return 0
}

func (c call) inotifyInit() (int, syscall.Errno) {
	flags := c.Int(0)
	if flags&^(syscall.IN_CLOEXEC|syscall.IN_NONBLOCK) != 0 {
		return 0, syscall.EINVAL
	}
	if errno := c.Room(1); errno != 0 {
		return 0, errno
	}
	n := &inotify{process: c.process, stat: c.NewStat(0o600), watches: map[uint64]*watch{}}
	n.File, n.Flags = n, flags&syscall.IN_NONBLOCK
	c.watchers = append(c.watchers, n)
	return c.Install(&n.Description, flags), 0
}

func (c call) addWatch() (int, syscall.Errno) {
	const createOnly = 0x10000000
	n, errno := linux.FileArg[*inotify](c.Call, 0, syscall.EINVAL)
	if errno != 0 {
		return 0, errno
	}
	mask := uint32(c.Args[2])
	x, errno := c.existing(atWorkingDir, c.String(1), mask&syscall.IN_DONT_FOLLOW == 0)
	switch {
	case mask == 0:
		return 0, syscall.EINVAL
	case errno != 0:
		return 0, errno
	case mask&syscall.IN_ONLYDIR != 0 && !x.info.IsDir():
		return 0, syscall.ENOTDIR
	}
	w := n.watches[inodeOf(x.info)]
	switch {
	case w == nil:
		n.last++
		w = &watch{descriptor: n.last}
		n.watches[inodeOf(x.info)] = w
	case mask&createOnly != 0:
		return 0, syscall.EEXIST
	case mask&syscall.IN_MASK_ADD != 0:
		mask |= w.mask
	}
	w.mask = mask
	return int(w.descriptor), 0
}

func (c call) removeWatch() (int, syscall.Errno) {
	n, errno := linux.FileArg[*inotify](c.Call, 0, syscall.EINVAL)
	if errno != 0 {
		return 0, errno
	}
	for inode, w := range n.watches {
		if int(w.descriptor) == c.Int(1) {
			n.remove(inode)
			return 0, 0
		}
	}
	return 0, syscall.EINVAL
}
