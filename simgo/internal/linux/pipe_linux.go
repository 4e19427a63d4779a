//go:build amd64 || arm64

package linux

import (
	"encoding/binary"
	"math"
	"slices"
	"syscall"
)

const (
	pipeCapacity = 65536
	atomicWrite  = 4096 // PIPE_BUF: a write up to this size is not split
)

// Pipe is the buffer of a pipe or a FIFO.
type Pipe struct {
	stat     syscall.Stat_t
	bytes    []byte
	capacity int
	ends     []*Description
	readers  int
	writers  int
	written  bool          // it has had a writer
	opened   chan struct{} // closed when another end is opened
}

// NewPipe returns a pipe without ends.
func NewPipe(stat syscall.Stat_t) *Pipe { return &Pipe{stat: stat, capacity: pipeCapacity} }

// pipeEnd is an open end of a pipe.
type pipeEnd struct {
	*Pipe
	desc *Description
}

func (p *Pipe) newEnd(flags int) *Description {
	d := &Description{Flags: flags & (syscall.O_ACCMODE | syscall.O_NONBLOCK)}
	d.File = &pipeEnd{p, d}
	p.ends = append(p.ends, d)
	p.count(d, 1)
	return d
}

func (p *Pipe) count(end *Description, change int) {
	if end.CanRead() {
		p.readers += change
	}
	if end.CanWrite() {
		p.writers, p.written = p.writers+change, true
	}
}

// Open opens an end of a FIFO. Without O_NONBLOCK it waits for the other end.
func (p *Pipe) Open(flags int) (*Description, syscall.Errno) {
	waits := flags&syscall.O_NONBLOCK == 0
	if !waits && flags&syscall.O_ACCMODE == syscall.O_WRONLY && p.readers == 0 {
		return nil, syscall.ENXIO
	}
	d := p.newEnd(flags)
	switch both := p.readers > 0 && p.writers > 0; {
	case both && p.opened != nil:
		close(p.opened)
		p.opened = nil
	case !both && waits:
		if p.opened == nil {
			p.opened = make(chan struct{})
		}
		<-p.opened
	}
	return d, 0
}

func (p *Pipe) notify(e Events) {
	for _, d := range p.ends {
		d.Notify(e)
	}
}

func (e *pipeEnd) Read(c *Call, b []byte) (int, syscall.Errno) {
	c.Pace()
	if len(e.bytes) == 0 && e.writers > 0 && len(b) > 0 {
		return 0, syscall.EAGAIN
	}
	n := copy(b, e.bytes)
	if e.bytes = e.bytes[n:]; n > 0 {
		e.notify(Out)
	}
	return n, 0
}

func (e *pipeEnd) Write(c *Call, b []byte) (int, syscall.Errno) {
	c.Pace()
	room := e.capacity - len(e.bytes)
	switch {
	case len(b) == 0:
		return 0, 0
	case e.readers == 0:
		return 0, syscall.EPIPE
	case room == 0 || room < len(b) && len(b) <= atomicWrite:
		return 0, syscall.EAGAIN
	}
	n := min(room, len(b))
	e.bytes = append(e.bytes, b[:n]...)
	e.notify(In)
	return n, 0
}

func (e *pipeEnd) Ready() Events {
	reader := When(len(e.bytes) > 0, In) | When(e.writers == 0 && e.written, HungUp)
	writer := When(e.capacity-len(e.bytes) >= atomicWrite, Out) | When(e.readers == 0, Failed)
	return When(e.desc.CanRead(), reader) | When(e.desc.CanWrite(), writer)
}

func (e *pipeEnd) Queued() (unread, unsent int) { return len(e.bytes), 0 }
func (e *pipeEnd) Stat() syscall.Stat_t         { return e.stat }

func (e *pipeEnd) Close(*Call) syscall.Errno {
	e.ends = slices.DeleteFunc(e.ends, func(d *Description) bool { return d == e.desc })
	if e.count(e.desc, -1); len(e.ends) == 0 {
		e.bytes, e.written = nil, false
	}
	e.notify(In | Out | HungUp | Failed)
	return 0
}

// pipe answers pipe and pipe2.
func (c *Call) pipe() (int, syscall.Errno) {
	flags := 0
	if c.Name == "pipe2" {
		flags = c.Int(1)
	}
	switch {
	case c.Args[0] == 0:
		return 0, syscall.EFAULT
	case flags&syscall.O_DIRECT != 0:
		return 0, c.Refuse(syscall.EINVAL, "a pipe in packet mode", "use a pair of Unix sockets")
	case flags&^(syscall.O_CLOEXEC|syscall.O_NONBLOCK) != 0:
		return 0, syscall.EINVAL
	}
	if errno := c.Room(2); errno != 0 {
		return 0, errno
	}
	p := NewPipe(c.NewStat(syscall.S_IFIFO | 0o600))
	r, w := c.Install(p.newEnd(flags|syscall.O_RDONLY), flags), c.Install(p.newEnd(flags|syscall.O_WRONLY), flags)
	return 0, Store(c, 0, [2]int32{int32(r), int32(w)})
}

// pipeSize answers F_GETPIPE_SZ and F_SETPIPE_SZ.
func (c *Call) pipeSize(d *Description) (int, syscall.Errno) {
	e, ok := d.File.(*pipeEnd)
	switch {
	case !ok:
		return 0, syscall.EBADF
	case c.Int(1) == syscall.F_GETPIPE_SZ:
		return e.capacity, 0
	case c.Int(2) < 0:
		return 0, syscall.EINVAL
	}
	size := atomicWrite
	for size < c.Int(2) {
		size *= 2
	}
	if size < len(e.bytes) {
		return 0, syscall.EBUSY
	}
	e.capacity = size
	e.notify(Out)
	return size, 0
}

// counter is an eventfd.
type counter struct {
	Description
	stat      syscall.Stat_t
	value     uint64
	semaphore bool
}

const (
	counterSize = 8
	maxCounter  = math.MaxUint64 - 1
)

// eventfd answers eventfd and eventfd2.
func (c *Call) eventfd() (int, syscall.Errno) {
	const semaphore = 1
	flags := 0
	if c.Name == "eventfd2" {
		flags = c.Int(1)
	}
	if flags&^(semaphore|syscall.O_CLOEXEC|syscall.O_NONBLOCK) != 0 {
		return 0, syscall.EINVAL
	}
	if errno := c.Room(1); errno != 0 {
		return 0, errno
	}
	f := &counter{stat: c.NewStat(0o600), value: uint64(uint32(c.Args[0])), semaphore: flags&semaphore != 0}
	f.File, f.Flags = f, syscall.O_RDWR|flags&syscall.O_NONBLOCK
	return c.Install(&f.Description, flags), 0
}

func (f *counter) Read(c *Call, b []byte) (int, syscall.Errno) {
	c.Pace()
	switch {
	case len(b) < counterSize:
		return 0, syscall.EINVAL
	case f.value == 0:
		return 0, syscall.EAGAIN
	}
	taken := f.value
	if f.semaphore {
		taken = 1
	}
	f.value -= taken
	binary.NativeEndian.PutUint64(b, taken)
	f.Notify(Out)
	return counterSize, 0
}

func (f *counter) Write(c *Call, b []byte) (int, syscall.Errno) {
	c.Pace()
	if len(b) < counterSize {
		return 0, syscall.EINVAL
	}
	switch added := binary.NativeEndian.Uint64(b); {
	case added > maxCounter:
		return 0, syscall.EINVAL
	case added > maxCounter-f.value:
		return 0, syscall.EAGAIN
	default:
		f.value += added
	}
	f.Notify(In)
	return counterSize, 0
}

func (f *counter) Ready() Events { return When(f.value > 0, In) | When(f.value < maxCounter, Out) }

func (f *counter) Stat() syscall.Stat_t    { return f.stat }
func (*counter) Close(*Call) syscall.Errno { return 0 }
