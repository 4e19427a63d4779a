package stream

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simnet"
)

// Config says how connections behave. The zero value is usable.
type Config struct {
	// Segment is how many bytes one message carries at most; 0 is 1,400.
	Segment int
	// Buffer is the size in bytes of each end's receive buffer and of its send buffer; 0 is
	// 65,536. A writer waits while its send buffer is full of unacknowledged data.
	Buffer int
	// Retransmit is the retransmission timeout. It doubles with each attempt, up to a factor of 16. 0
	// is 200 ms.
	Retransmit time.Duration
	// Timeout ends a connection or a dial that makes no progress for this long; 0 is one minute, or
	// Linux's times for ordinary Go programs.
	Timeout time.Duration
	// Backlog is how many connections a listener holds that nobody has accepted;
	// more are not answered. 0 is 16, or what an ordinary Go program asks for.
	Backlog int
}

// Error is the reason why a connection or a call failed. errors.Is matches
// it with the corresponding error of package syscall.
type Error uint8

// The errors.
const (
	Refused    Error = iota + 1 // nobody listens there (ECONNREFUSED)
	Reset                       // the other end or the network ended it (ECONNRESET)
	Timeout                     // no answer for too long (ETIMEDOUT)
	Closed                      // this end was closed, or its program has ended (EPIPE, fs.ErrClosed)
	WouldBlock                  // nothing to read, or no room to write, at the moment (EAGAIN)
	InUse                       // the service already has a listener (EADDRINUSE)

	// DeadlineExceeded means that a deadline has passed; the connection stays usable
	// (os.ErrDeadlineExceeded).
	DeadlineExceeded
)

// Streams are the connections of one network.
type Streams struct {
	cfg   Config
	given Config // cfg without the defaults
	hosts []*Host
	of    map[string]*Host

	records  records
	isTraced bool           // the run has a full trace
	tap      func(Transfer) // may be nil
	plain    *plainTexts    // nil until a record is observed
}

// New returns the streams of a network. The error names a field of cfg that is
// negative.
func New(net *simnet.Network, cfg Config) (*Streams, error) {
	if net == nil {
		return nil, errors.New("stream: New needs a network, not nil")
	}
	if cfg.Segment < 0 || cfg.Buffer < 0 || cfg.Retransmit < 0 || cfg.Timeout < 0 || cfg.Backlog < 0 {
		return nil, fmt.Errorf("stream: Config is %+v; no field may be negative", cfg)
	}
	given := cfg
	cfg.Segment = cmp.Or(cfg.Segment, 1400)
	cfg.Buffer = cmp.Or(cfg.Buffer, 65536)
	cfg.Backlog = cmp.Or(cfg.Backlog, 16)
	cfg.Retransmit = cmp.Or(cfg.Retransmit, 200*time.Millisecond)
	cfg.Timeout = cmp.Or(cfg.Timeout, time.Minute)
	return &Streams{cfg: cfg, given: given, of: map[string]*Host{}}, nil
}

// Attach creates a machine's [Host], which lasts for the whole run. It fails
// if the machine's port already has a transport.
func (s *Streams) Attach(port *simnet.Port) (*Host, error) {
	h := newHost(s, port)
	if err := port.SetTransport(h); err != nil {
		return nil, err
	}
	port.Node().Watch(h)
	if len(s.hosts) == 0 {
		s.records.init(port.Node().Sim())
		s.isTraced = port.Node().Sim().Level() == kernel.LevelFull
	}
	s.hosts = append(s.hosts, h)
	s.of[port.Name()] = h
	return h, nil
}

// Host returns the host of the named machine, or nil.
func (s *Streams) Host(name string) *Host { return s.of[name] }

// Listen makes the running incarnation listen for a service. accept is called, in an event of it,
// for each connection; if it is nil, [Listener.Accept] returns them. The error is [InUse], or
// [Closed] when no process runs. A nonempty service name that fails [kernel.CheckName] is a misuse.
func (h *Host) Listen(service string, accept func(c *Conn)) (*Listener, error) {
	switch {
	case !h.alive():
		return nil, Closed
	case h.listener(service) != nil:
		return nil, InUse
	}
	if err := kernel.CheckName(service); service != "" && err != nil {
		h.node.Sim().Misuse(fmt.Errorf("stream: a service cannot be called %q: %w", service, err))
		return nil, Closed
	}
	l := &Listener{host: h, service: service, accept: accept, boot: h.node.Boot(), backlog: h.streams.cfg.Backlog}
	h.listeners = append(h.listeners, l)
	return l, nil
}

// Dial asks for a connection. done is called, in an event of the running incarnation, with the
// connection, or with [Refused], [Timeout] or [Reset]. If there is no such machine, or no process
// runs ([Closed]), Dial returns an error and does not call done.
func (h *Host) Dial(to, service string, done func(c *Conn, err error)) error {
	_, err := h.dial(to, service, "", Options{}, done)
	return err
}

// DialTimeout is Dial that gives up, with [DeadlineExceeded], when d has passed on
// the node's monotonic clock without an answer. A negative d counts as 0.
func (h *Host) DialTimeout(to, service string, d time.Duration, done func(c *Conn, err error)) error {
	c, err := h.dial(to, service, "", Options{}, done)
	if err == nil {
		c.giveUp(d)
	}
	return err
}

// Connect is a nonblocking Dial that returns the connection at once, like a socket. The connection
// reads and writes nothing until [Conn.Connected]. The function given to [Conn.OnReady] is called
// when the dial succeeds or fails; see [Conn.Err]. origin, which may be empty, names this end for
// [Conn.Origin], for example by its port.
func (h *Host) Connect(to, service, origin string) (*Conn, error) {
	return h.dial(to, service, origin, Options{}, nil)
}

// DialWait is Dial for a proc, which waits for the outcome.
func (h *Host) DialWait(p *kernel.Proc, to, service string) (*Conn, error) {
	c, err := h.dial(to, service, "", Options{}, nil)
	return c.dialedBy(p, err)
}

// DialWaitTimeout is DialTimeout for a proc, which waits for the outcome.
func (h *Host) DialWaitTimeout(p *kernel.Proc, to, service string, d time.Duration) (*Conn, error) {
	c, err := h.dial(to, service, "", Options{}, nil)
	if err == nil {
		c.giveUp(d)
	}
	return c.dialedBy(p, err)
}

// dialedBy waits for the outcome of a dial.
func (c *Conn) dialedBy(p *kernel.Proc, err error) (*Conn, error) {
	if err != nil {
		return nil, err
	}
	for c.state == dialing {
		if !c.wait(p) {
			c.Reset()
			return nil, Closed
		}
	}
	if c.err != 0 {
		return nil, c.err
	}
	return c, nil
}

// Listener takes connections for a service. It ends with its incarnation.
type Listener struct {
	host    *Host
	service string
	accept  func(c *Conn)
	boot    int
	options Options
	backlog int
	queue   []*Conn
	waiters []*kernel.Signal
	ready   func()
	closed  bool
}

// Accept returns the next connection that nobody has taken, or [WouldBlock], or
// [Closed].
func (l *Listener) Accept() (*Conn, error) {
	switch {
	case l.closed:
		return nil, Closed
	case len(l.queue) == 0:
		return nil, WouldBlock
	}
	c := l.queue[0]
	l.queue = l.queue[1:]
	c.record(l.host.streams.records.accept)
	return c, nil
}

// OnReady sets the function that is called, in an event of its own, when there is a
// connection for [Listener.Accept].
func (l *Listener) OnReady(f func()) { l.ready = f }

// AcceptWait is Accept for a proc, which waits for a connection.
func (l *Listener) AcceptWait(p *kernel.Proc) (*Conn, error) {
	for {
		c, err := l.Accept()
		if err != WouldBlock {
			return c, err
		}
		g := &kernel.Signal{}
		l.waiters = append(l.waiters, g)
		if p.Wait(g); !g.IsSet() {
			return nil, Closed
		}
	}
}

// Close ends the listener. Connections that nobody has taken are reset.
func (l *Listener) Close() {
	h := l.host
	if l.closed || h.node.Sim().Unwinding() {
		return
	}
	l.closed = true
	h.listeners = slices.DeleteFunc(h.listeners, func(o *Listener) bool { return o == l })
	for _, c := range l.queue {
		c.abort(Closed, byListener)
	}
	l.queue = nil
	l.wake()
}

// OnReady sets the function that is called, in an event of its own, whenever
// more can be read or written than before, a deadline has passed, or the connection
// has failed. Call [Conn.Read] and [Conn.Write] from it until they return
// [WouldBlock] or another error.
func (c *Conn) OnReady(f func()) {
	c.ready = f
	c.notify()
}

// ReadWait is like Read, but blocks the proc until there is something to return.
func (c *Conn) ReadWait(p *kernel.Proc, b []byte) (int, error) {
	for {
		n, err := c.Read(b)
		if err != WouldBlock {
			return n, err
		}
		if !c.wait(p) {
			return 0, Closed
		}
	}
}

// WriteWait writes all of b, blocking the proc while the buffer is full. After
// an error, it returns the number of bytes that were accepted.
func (c *Conn) WriteWait(p *kernel.Proc, b []byte) (int, error) {
	done := 0
	for done < len(b) {
		n, err := c.Write(b[done:])
		done += n
		switch {
		case err == WouldBlock && !c.wait(p):
			return done, Closed
		case err != nil && err != WouldBlock:
			return done, err
		}
	}
	return done, nil
}

// Reset ends the connection at once, for both ends.
func (c *Conn) Reset() {
	if c.alive() {
		c.abort(Closed, byProgram)
	}
}

// Local returns the name of the machine at this end.
func (c *Conn) Local() string { return c.host.name }

// Remote returns the name of the machine at the other end.
func (c *Conn) Remote() string { return c.peer }

// Service returns the name of the service that was dialed.
func (c *Conn) Service() string { return c.service }

// Origin returns the name that the dialer gave its end in [Host.Connect]. Both ends return the same name.
func (c *Conn) Origin() string { return c.origin }

// Readable reports whether [Conn.Read] would return bytes, io.EOF or a failure.
func (c *Conn) Readable() bool { return len(c.in.bytes) > 0 || c.in.ended || c.err != 0 }

// Writable reports whether [Conn.Write] has room, or an error to return.
func (c *Conn) Writable() bool {
	return c.err != 0 || c.out.ends || c.state != dialing && !c.isFull()
}

// isFull reports whether the send buffer has no room.
func (c *Conn) isFull() bool { return len(c.out.bytes) >= c.sendBuffer() }

// Ended reports whether the other end has finished writing, and all its data has arrived.
func (c *Conn) Ended() bool { return c.in.ended || c.mishap.ended }

// Connected reports whether the connection was answered and has not failed.
func (c *Conn) Connected() bool { return c.state > dialing && c.err == 0 }

// Err returns the error with which the connection failed, or nil.
func (c *Conn) Err() error {
	if c.err == 0 {
		return nil
	}
	return c.err
}
