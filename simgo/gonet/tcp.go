//go:build linux && (amd64 || arm64)

package gonet

import (
	"errors"
	"strconv"
	"syscall"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo/internal/linux"
	"github.com/hmdsefi/faultline/simnet/stream"
)

// tcp is a TCP socket: idle, listening or connected.
type tcp struct {
	endpoint
	listener  *stream.Listener
	backlog   int
	conn      *stream.Conn
	keepAlive stream.KeepAlive // that conn has
	over      bool             // it has failed, and somebody was told
	noWrites  bool             // after shutdown
	noReads   bool
	dialog    *dialog

	reported      linux.Events // that waiters know of, see newEvents
	reportedBytes int          // unread bytes that they know of
}

func (t *tcp) attach(s *socket) {
	if t.socket = s; t.conn != nil {
		t.conn.OnReady(t.changed)
		t.newEvents() // nobody waits yet
		t.configure()
	}
}

// configure hands the socket's options to the transport.
func (t *tcp) configure() {
	if t.listener != nil {
		t.listener.SetOptions(t.socket.streamOptions(), t.backlog)
	}
	if t.conn == nil {
		return
	}
	t.conn.SetOptions(t.socket.streamOptions())
	t.rearmWrite()
	if k := t.socket.keepAlive(); k != t.keepAlive {
		t.keepAlive = k
		t.conn.SetKeepAlive(k)
	}
}

func (t *tcp) bind(_ *linux.Call, to address) syscall.Errno { return t.bindTo(to.AddrPort) }
func (t *tcp) listening() bool                              { return t.listener != nil }

func (t *tcp) listen(backlog int) syscall.Errno {
	if t.conn != nil {
		return syscall.EINVAL
	}
	if errno := t.autobind(t.socket.unspecified()); errno != 0 {
		return errno
	}
	if p := t.socket.process; t.listener == nil {
		if t.inUse() {
			return syscall.EADDRINUSE
		}
		p.listeners++
		l, err := p.host.Listen("socket "+strconv.Itoa(p.listeners), nil) // found by process.Listener, not by name
		if err != nil {
			return errnoOf(err)
		}
		l.OnReady(func() { t.socket.Notify(linux.In) })
		t.listener = l
	}
	t.backlog = backlog
	t.configure()
	return 0
}

func (t *tcp) unlisten() {
	if t.listener != nil {
		t.listener.Close()
		t.listener = nil
	}
}

func (t *tcp) accept() (protocol, syscall.Errno) {
	if t.listener == nil {
		return nil, syscall.EINVAL
	}
	c, err := t.listener.Accept()
	if err != nil {
		return nil, errnoOf(err)
	}
	n, origin := t.socket.process.net, c.Origin()
	if origin == "" { // a dialer that is no program of package net
		origin = strconv.Itoa(n.choosePort(c.Remote()))
	}
	accepted := &tcp{conn: c}
	accepted.here, accepted.there = n.source(c.Local(), c.Service()), n.source(c.Remote(), origin)
	accepted.dialog = newDialog(accepted, t.socket.process, kernel.OpAnswer)
	accepted.dialog.accepted()
	t.socket.process.noteClient(accepted)
	return accepted, 0
}

func (t *tcp) connect(_ *linux.Call, to address) syscall.Errno {
	switch {
	case t.listener != nil, t.conn != nil && t.conn.Connected():
		return syscall.EISCONN
	case t.conn != nil && t.conn.Err() == nil:
		return syscall.EALREADY
	case t.conn != nil && !t.over:
		return t.failure()
	}
	to.AddrPort = t.socket.process.forwarded(to.AddrPort)
	node, here, there, errno := t.aim(to, true)
	if errno != 0 {
		return errno
	}
	c, err := t.socket.process.host.ConnectWith(node.Name(), service(there.Addr(), there.Port()), service(here.Addr(), here.Port()), t.socket.streamOptions())
	if err != nil {
		return errnoOf(err)
	}
	t.conn, t.here, t.there, t.over, t.keepAlive = c, here, there, false, stream.KeepAlive{}
	t.attach(t.socket)
	t.dialog = newDialog(t, t.socket.process, kernel.OpRequest)
	t.dialog.dialed()
	return syscall.EINPROGRESS
}

// changed is called when the connection has changed. It reports only new events, as Linux does. An
// extra edge would hide the bug of an epoll loop that stops reading too early.
func (t *tcp) changed() { t.socket.Notify(t.newEvents()) }

// newEvents returns the events since its last call. After a shutdown or a failure it returns all current events.
func (t *tcp) newEvents() linux.Events {
	now := t.Ready()
	unread, _ := t.Queued()
	events := now&^t.reported | linux.When(unread > t.reportedBytes, linux.In)
	t.reported, t.reportedBytes = now, unread
	if events&^(linux.In|linux.Out) != 0 {
		return now
	}
	return events
}

// rearmWrite is called when the send buffer may be full. If it is, waiters are woken once it has room.
func (t *tcp) rearmWrite() {
	if !t.conn.Writable() {
		t.reported &^= linux.Out
	}
}

func (t *tcp) Ready() linux.Events {
	switch {
	case t.listener != nil:
		return linux.When(t.listener.Waiting() > 0, linux.In)
	case t.conn == nil:
		return linux.Out | linux.HungUp
	}
	failed := t.conn.Err() != nil
	ended := failed || t.noReads || t.conn.Ended()
	return linux.When(ended || t.conn.Readable(), linux.In) | linux.When(ended, linux.PeerClosed) | linux.When(t.conn.Writable(), linux.Out) |
		linux.When(failed && !t.over, linux.Failed) | linux.When(failed || ended && t.noWrites, linux.HungUp)
}

func (t *tcp) Queued() (unread, unsent int) {
	if t.conn == nil {
		return 0, 0
	}
	return t.conn.Buffered()
}

// failure tells of a failure once, as Linux does. From then on the connection is one that has ended.
func (t *tcp) failure() syscall.Errno {
	if t.conn == nil || t.conn.Err() == nil || t.over {
		return 0
	}
	t.over = true
	if errors.Is(t.conn.Err(), stream.Reset) && t.conn.Ended() { // the peer had said that it is done
		return syscall.EPIPE
	}
	errno := errnoOf(t.conn.Err())
	if errno == syscall.ECONNREFUSED {
		t.socket.process.noteRefused(t.there)
	}
	if errno == syscall.ECONNREFUSED && t.there.Addr().IsLoopback() {
		t.socket.process.noteRealServer(t.there)
	}
	return errno
}

// receive returns the bytes that have arrived, then the peer's end, and only then a failure.
func (t *tcp) receive(_ *linux.Call, b []byte, peek bool) (n, whole int, from address, errno syscall.Errno) {
	unread, _ := t.Queued()
	switch {
	case t.conn == nil:
		errno = syscall.ENOTCONN
	case unread > 0 && peek:
		n = t.conn.Peek(b)
	case unread > 0:
		var err error
		if n, err = t.conn.Read(b); n < min(unread, len(b)) {
			t.socket.Notify(linux.In) // a fault has cut the read short, and epoll needs another edge
		}
		t.reportedBytes, errno = max(t.reportedBytes-n, 0), errnoOf(err)
		t.dialog.read(b[:n])
	case t.conn.Ended():
		t.dialog.readEnd()
	case t.conn.Err() != nil:
		errno = t.failure()
		t.dialog.readEnd()
	case !t.noReads:
		errno = syscall.EAGAIN
	}
	return n, n, from, errno
}

func (t *tcp) send(c *linux.Call, b []byte, _ address) (int, syscall.Errno) {
	if errno := t.failure(); errno != 0 {
		return 0, errno
	}
	switch {
	case t.conn == nil || t.over || t.noWrites:
		return 0, syscall.EPIPE
	case len(b) == 0 && t.conn.Connected():
		return 0, 0
	}
	t.dialog.beforeWrite(b)
	t.conn.SetWriter(c.Program().Actor())
	t.conn.SetTask(c.Program().Task())
	c.Program().NoteSend()
	n, err := t.conn.Write(b)
	t.socket.process.net.countSent(n)
	t.rearmWrite()
	if n < len(b) && t.conn.Writable() {
		t.socket.Notify(linux.Out) // as for a short read
	}
	t.dialog.wrote(b, n)
	return n, errnoOf(err)
}

func (t *tcp) shutdown(how int) syscall.Errno {
	switch {
	case t.listener != nil && how != syscall.SHUT_WR:
		t.unlisten()
		t.socket.Notify(linux.In | linux.HungUp)
		return 0
	case t.conn == nil || !t.conn.Connected() || t.noWrites && t.conn.Ended():
		return syscall.ENOTCONN
	}
	t.reported = 0 // Linux wakes all waiters
	defer t.changed()
	t.noReads = t.noReads || how != syscall.SHUT_WR
	if how != syscall.SHUT_RD && !t.noWrites {
		t.noWrites = true
		return errnoOf(t.conn.CloseWrite())
	}
	return 0
}

func (t *tcp) close() {
	t.unlisten()
	t.unbind()
	t.dialog.closed()
	switch {
	case t.conn == nil:
	case t.socket.resets():
		t.conn.Reset()
	default:
		t.conn.Close()
	}
}

func (t *tcp) remote() (address, bool) {
	return address{AddrPort: t.there}, t.conn != nil && t.conn.Connected()
}

// info answers TCP_INFO. Only the state and the queues are measured.
func (t *tcp) info() syscall.TCPInfo {
	const established, synSent, finWait2, closed, closeWait, segment = 1, 2, 5, 7, 8, 1400
	info := syscall.TCPInfo{State: established, Rto: 200_000, Rtt: 1000, Snd_mss: segment, Rcv_mss: segment, Advmss: segment, Pmtu: 1500, Snd_cwnd: 10}
	_, unsent := t.Queued()
	info.Unacked = uint32((unsent + segment - 1) / segment)
	switch {
	case t.listener != nil:
		info.State, info.Unacked, info.Sacked = tcpListen, uint32(t.listener.Waiting()), uint32(t.backlog-1)
	case t.conn == nil || t.conn.Err() != nil || t.conn.Ended() && t.noWrites:
		info.State = closed
	case !t.conn.Connected():
		info.State = synSent
	case t.conn.Ended():
		info.State = closeWait
	case t.noWrites:
		info.State = finWait2
	}
	return info
}

// errnoOf returns the error number that stands for an error of package stream.
func errnoOf(err error) syscall.Errno {
	if err == nil {
		return 0
	}
	e, ok := errors.AsType[stream.Error](err)
	if !ok {
		return syscall.EHOSTUNREACH
	}
	switch e {
	case stream.WouldBlock:
		return syscall.EAGAIN
	case stream.Refused:
		return syscall.ECONNREFUSED
	case stream.Reset:
		return syscall.ECONNRESET
	case stream.Timeout:
		return syscall.ETIMEDOUT
	case stream.InUse:
		return syscall.EADDRINUSE
	}
	return syscall.EPIPE
}
