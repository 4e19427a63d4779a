//go:build amd64 || arm64

package linux

import (
	"slices"
	"strings"
	"syscall"
	"time"
)

// Events are the conditions of poll and epoll.
type Events uint32

// The events.
const (
	In         Events = syscall.EPOLLIN
	Out        Events = syscall.EPOLLOUT
	Failed     Events = syscall.EPOLLERR
	HungUp     Events = syscall.EPOLLHUP
	PeerClosed Events = syscall.EPOLLRDHUP
)

// When returns events if they hold, and otherwise none.
func When(holds bool, events Events) Events {
	if holds {
		return events
	}
	return 0
}

// Pollable is a file that a program can wait for. It calls [Description.Notify] when it changes.
type Pollable interface {
	// Ready returns the events that hold now.
	Ready() Events
}

// watcher waits for events of an open file.
type watcher interface{ notify(Events) }

// Notify tells all who wait for the file that these events may hold now.
func (d *Description) Notify(e Events) {
	for _, w := range d.watchers {
		w.notify(e)
	}
}

func (d *Description) unwatch(w watcher) {
	d.watchers = slices.DeleteFunc(d.watchers, func(other watcher) bool { return other == w })
}

// sleeper is a system call that blocks.
type sleeper struct {
	events  Events
	wake    chan struct{}
	expired bool
}

func (s *sleeper) notify(e Events) {
	if e&s.events == 0 {
		return
	}
	select {
	case s.wake <- struct{}{}:
	default:
	}
}

// forever is the timeout of a call that has none.
const forever time.Duration = -1

// await calls done after each of the events of the files, until it reports true or the timeout has
// passed.
func (c *Call) await(files []*Description, events Events, timeout time.Duration, done func() bool) {
	s := &sleeper{events: events, wake: make(chan struct{}, 1)}
	for _, d := range files {
		d.Hold() // as on Linux, a close does not end the call
		d.watchers = append(d.watchers, s)
	}
	if timeout != forever {
		timer := c.Node.AfterFunc(timeout, func() {
			s.expired = true
			s.notify(events)
		})
		defer timer.Stop()
	}
	for over := false; !over; over = done() || s.expired {
		<-s.wake
	}
	for _, d := range files {
		d.unwatch(s)
		_ = d.Release(c) // the error belongs to a close that has returned
	}
}

// Block calls try until it returns something else than EAGAIN, and waits for In or Out of the file
// in between. It calls try only once if the file is nonblocking.
func (c *Call) Block(d *Description, event Events, try func() syscall.Errno) syscall.Errno {
	errno := try()
	if errno != syscall.EAGAIN || d.Flags&syscall.O_NONBLOCK != 0 {
		return errno
	}
	timeout := d.ReadTimeout
	if event == Out {
		timeout = d.WriteTimeout
	}
	if timeout == 0 {
		timeout = forever
	}
	c.await([]*Description{d}, event, timeout, func() bool {
		errno = try()
		return errno != syscall.EAGAIN
	})
	return errno
}

// Send writes b with a function that may take only a part. If the file is blocking, Send waits
// until all of b is written.
func (c *Call) Send(d *Description, b []byte, write func([]byte) (int, syscall.Errno)) (int, syscall.Errno) {
	done := 0
	for {
		errno := c.Block(d, Out, func() syscall.Errno {
			n, errno := write(b[done:])
			done += n
			return errno
		})
		switch {
		case errno != 0 && done == 0:
			return 0, errno
		case errno != 0 || done == len(b) || d.Flags&syscall.O_NONBLOCK != 0:
			return done, 0
		}
	}
}

// Buffer returns what a read or a write of a file is given as one buffer. If the call takes a list of
// buffers, such as readv, it also returns that list.
func (c *Call) Buffer(d *Description) (Vector, []byte) {
	if !c.takesVector() {
		return nil, c.Bytes(1)
	}
	v := Vector(Slice[syscall.Iovec](c, 1, 2))
	return v, v.Join(d)
}

// takesVector reports whether a read or a write is readv, writev, preadv or pwritev.
func (c *Call) takesVector() bool { return strings.HasSuffix(c.Name, "v") }

// Transfer returns the file of a read or a write. It checks the access mode, and the limit IOV_MAX for buffers.
func (c *Call) Transfer(allowed func(*Description) bool) (*Description, syscall.Errno) {
	const maxVector = 1024
	d, errno := c.Descriptor(0)
	switch {
	case errno != 0 || !allowed(d):
		return nil, syscall.EBADF
	case c.takesVector() && c.Args[2] > maxVector:
		return nil, syscall.EINVAL
	}
	return d, 0
}

// read answers read and readv.
func (c *Call) read() (n int, errno syscall.Errno) {
	d, errno := c.Transfer((*Description).CanRead)
	if errno != 0 {
		return 0, errno
	}
	v, b := c.Buffer(d)
	errno = c.Block(d, In, func() (errno syscall.Errno) {
		n, errno = d.File.Read(c, b)
		return errno
	})
	v.Split(b[:n])
	return n, errno
}

// write answers write and writev.
func (c *Call) write() (int, syscall.Errno) {
	d, errno := c.Transfer((*Description).CanWrite)
	if errno != 0 {
		return 0, errno
	}
	_, b := c.Buffer(d)
	if _, waits := d.File.(Pollable); !waits {
		return d.File.Write(c, b)
	}
	return c.Send(d, b, func(rest []byte) (int, syscall.Errno) { return d.File.Write(c, rest) })
}
