//go:build amd64 || arm64

package linux

import (
	"slices"
	"syscall"
	"time"
)

const (
	edgeTriggered Events = 1 << 31
	oneShot       Events = syscall.EPOLLONESHOT
	unmaskable           = Failed | HungUp // are reported whatever the caller asks for
	anyEvent             = In | Out | PeerClosed | unmaskable
)

// epoll is an epoll instance.
type epoll struct {
	Description
	stat  syscall.Stat_t
	items map[epollKey]*epollItem
	ready []*epollItem // whose files may have events, in the order in which they got them
}

// epollKey identifies an item. As on Linux, it outlives its descriptor while the file is open.
type epollKey struct {
	fd   int
	file *Description
}

// epollItem is a file in the interest list.
type epollItem struct {
	epollKey
	owner  *epoll
	event  syscall.EpollEvent
	queued bool
}

func (i *epollItem) notify(e Events) {
	if e&Events(i.event.Events) == 0 {
		return
	}
	if !i.queued {
		i.queued, i.owner.ready = true, append(i.owner.ready, i)
	}
	i.owner.Notify(In)
}

// pending returns the events of the file that the item is interested in.
func (i *epollItem) pending() Events { return i.file.File.(Pollable).Ready() & Events(i.event.Events) }

func (i *epollItem) remove() {
	i.file.unwatch(i)
	delete(i.owner.items, i.epollKey)
	if i.queued {
		i.owner.ready = slices.DeleteFunc(i.owner.ready, func(other *epollItem) bool { return other == i })
	}
}

func (*epoll) Read(*Call, []byte) (int, syscall.Errno)  { return 0, syscall.EINVAL }
func (*epoll) Write(*Call, []byte) (int, syscall.Errno) { return 0, syscall.EINVAL }
func (e *epoll) Stat() syscall.Stat_t                   { return e.stat }

func (e *epoll) Close(*Call) syscall.Errno {
	for _, item := range e.items { //faultline:allow map-range the items are independent
		item.file.unwatch(item)
	}
	return 0
}

func (e *epoll) Ready() Events {
	return When(slices.ContainsFunc(e.ready, func(i *epollItem) bool { return i.pending() != 0 }), In)
}

// reaches reports whether the instance watches a file, directly or through other instances.
func (e *epoll) reaches(file *Description) bool {
	for key := range e.items { //faultline:allow map-range any match gives the same answer
		if inner, ok := key.file.File.(*epoll); key.file == file || ok && inner.reaches(file) {
			return true
		}
	}
	return false
}

// collect moves events to out, and returns how many.
func (e *epoll) collect(out []syscall.EpollEvent) (n int) {
	for left := len(e.ready); left > 0 && n < len(out); left-- {
		item := e.ready[0]
		e.ready, item.queued = e.ready[1:], false
		events := item.pending()
		if events == 0 {
			continue
		}
		out[n] = item.event
		out[n].Events = uint32(events)
		n++
		switch mode := Events(item.event.Events); {
		case mode&oneShot != 0:
			item.event.Events = 0
		case mode&edgeTriggered == 0: // it is looked at again, after the others
			item.queued, e.ready = true, append(e.ready, item)
		}
	}
	return n
}

// epollCreate answers epoll_create and epoll_create1.
func (c *Call) epollCreate() (int, syscall.Errno) {
	flags := c.Int(0)
	if c.Name == "epoll_create" {
		if flags = 0; c.Int(0) <= 0 {
			return 0, syscall.EINVAL
		}
	}
	if flags&^syscall.O_CLOEXEC != 0 {
		return 0, syscall.EINVAL
	}
	if errno := c.Room(1); errno != 0 {
		return 0, errno
	}
	e := &epoll{stat: c.NewStat(0o600), items: map[epollKey]*epollItem{}}
	e.File, e.Flags = e, syscall.O_RDWR
	return c.Install(&e.Description, flags), 0
}

func (c *Call) epollControl() (int, syscall.Errno) {
	e, errno := FileArg[*epoll](c, 0, syscall.EINVAL)
	if errno != 0 {
		return 0, errno
	}
	file, errno := c.Descriptor(2)
	if errno != 0 {
		return 0, errno
	}
	op, key := c.Int(1), epollKey{c.Int(2), file}
	_, pollable := file.File.(Pollable)
	inner, nested := file.File.(*epoll)
	item := e.items[key]
	switch {
	case !pollable:
		return 0, syscall.EPERM
	case inner == e || op < syscall.EPOLL_CTL_ADD || op > syscall.EPOLL_CTL_MOD:
		return 0, syscall.EINVAL
	case op != syscall.EPOLL_CTL_DEL && c.Args[3] == 0:
		return 0, syscall.EFAULT
	case op == syscall.EPOLL_CTL_ADD && item != nil:
		return 0, syscall.EEXIST
	case op == syscall.EPOLL_CTL_ADD && nested && inner.reaches(&e.Description):
		return 0, syscall.ELOOP
	case op == syscall.EPOLL_CTL_ADD:
		item = &epollItem{epollKey: key, owner: e}
		e.items[key], file.watchers = item, append(file.watchers, item)
	case item == nil:
		return 0, syscall.ENOENT
	case op == syscall.EPOLL_CTL_DEL:
		item.remove()
		return 0, 0
	}
	item.event = *Arg[syscall.EpollEvent](c, 3)
	item.event.Events |= uint32(unmaskable)
	item.notify(item.pending())
	return 0, 0
}

// epollWait answers epoll_wait, epoll_pwait and epoll_pwait2. No signal interrupts them.
func (c *Call) epollWait() (n int, errno syscall.Errno) {
	e, errno := FileArg[*epoll](c, 0, syscall.EINVAL)
	if errno != 0 {
		return 0, errno
	}
	timeout, errno := c.timeout(3, c.Name == "epoll_pwait2")
	if errno != 0 || c.Int(2) <= 0 {
		return 0, syscall.EINVAL
	}
	c.Pace()
	collect := func() bool {
		n = e.collect(Slice[syscall.EpollEvent](c, 1, 2))
		return n > 0
	}
	if !collect() && timeout != 0 {
		c.await([]*Description{&e.Description}, In, timeout, collect)
	}
	return n, 0
}

// timeout returns the timeout in argument i, which is a timespec or a number of milliseconds.
func (c *Call) timeout(i int, timespec bool) (time.Duration, syscall.Errno) {
	switch {
	case timespec && c.Args[i] != 0:
		return duration(Arg[syscall.Timespec](c, i))
	case timespec || c.Int(i) < 0:
		return forever, 0
	}
	return time.Duration(c.Int(i)) * time.Millisecond, 0
}

// pollRequest is struct pollfd.
type pollRequest struct {
	fd             int32
	events, result int16
}

// poll answers poll and ppoll.
func (c *Call) poll() (n int, errno syscall.Errno) {
	timeout, errno := c.timeout(2, c.Name == "ppoll")
	if errno != 0 {
		return 0, errno
	}
	c.Pace()
	requests := Slice[pollRequest](c, 0, 1)
	scan := func() bool {
		n = 0
		for i := range requests {
			r := &requests[i]
			if r.result = int16(c.pollOne(int(r.fd), Events(uint16(r.events)))); r.result != 0 {
				n++
			}
		}
		return n > 0
	}
	if scan() || timeout == 0 {
		return n, 0
	}
	var files []*Description
	for _, r := range requests {
		if r.fd >= 0 {
			files = append(files, c.Lookup(int(r.fd)))
		}
	}
	c.await(files, anyEvent, timeout, scan)
	return n, 0
}

func (p *Process) pollOne(fd int, wanted Events) Events {
	const invalid = 0x20
	d := p.Lookup(fd)
	switch {
	case fd < 0:
		return 0
	case d == nil:
		return invalid
	}
	if f, ok := d.File.(Pollable); ok {
		return f.Ready() & (wanted | unmaskable)
	}
	return wanted & (In | Out) // a regular file is always ready
}

// selectSleep answers select and pselect6. The descriptors of a node do not fit into an fd_set.
func (c *Call) selectSleep() (int, syscall.Errno) {
	if c.Int(0) != 0 {
		return 0, c.Refuse(syscall.ENOSYS, "select with descriptors", "use poll or epoll")
	}
	timeout := forever
	if c.Args[4] != 0 {
		t := *Arg[syscall.Timespec](c, 4)
		if c.Name == "select" {
			t.Nsec *= int64(time.Microsecond)
		}
		var errno syscall.Errno
		if timeout, errno = duration(&t); errno != 0 {
			return 0, errno
		}
	}
	c.await(nil, In, timeout, func() bool { return false })
	return 0, 0
}
