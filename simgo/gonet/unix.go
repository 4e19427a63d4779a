//go:build linux && (amd64 || arm64)

package gonet

import (
	"fmt"
	"slices"
	"syscall"

	"github.com/hmdsefi/faultline/simgo/internal/linux"
	"github.com/hmdsefi/faultline/simnet/stream"
)

// unixSocket is a Unix socket. It leads to another one of the same node, and what is sent is
// there at once.
type unixSocket struct {
	socket  *socket // nil until the connection is accepted
	kind    int
	path    string
	name    unixName // that it is found by, if it is
	peer    *unixSocket
	backlog int           // 0 unless it listens
	waiting []*unixSocket // ends of connections that nobody has accepted
	blocked []*unixSocket // that wait for room in the queue or the backlog
	ports   []*tcp        // see Net.PublishSocket
	queue   []datagram
	size    int  // of what is in the queue
	ended   bool // nothing more comes
	muted   bool // it sends no more
	reset   bool // the other end was closed with unread bytes
	closed  bool
	author  *stream.Author // of the latest bytes in the queue; may be nil
}

// unixName is the file of a socket, or its abstract name.
type unixName struct {
	inode    uint64
	abstract string
}

// files returns the file system that a path is in. It is nil for an abstract name, and in a run
// without files.
func files(c *linux.Call, path string) linux.FileSystem {
	if path == "" || path[0] == 0 {
		return nil
	}
	return c.System.Files
}

func (u *unixSocket) attach(s *socket) { u.socket = s }
func (u *unixSocket) listening() bool  { return u.backlog > 0 }

// notify wakes those who wait for the socket, if somebody has accepted it.
func (u *unixSocket) notify(e linux.Events) {
	if u.socket != nil {
		u.socket.Notify(e)
	}
}

func (u *unixSocket) bind(c *linux.Call, to address) (errno syscall.Errno) {
	p := u.socket.process
	if u.path != "" {
		return syscall.EINVAL
	}
	if to.path == "" {
		to.path = fmt.Sprintf("\x00%05x", u.socket.stat.Ino)
	}
	name := unixName{abstract: to.path}
	if fs := files(c, to.path); fs != nil {
		name = unixName{}
		if name.inode, errno = fs.MakeSocket(c, to.path); errno != 0 {
			return errno
		}
	}
	if p.unix[name] != nil {
		return syscall.EADDRINUSE
	}
	u.path, u.name, p.unix[name] = to.path, name, u
	return u.findPorts(c)
}

// find returns the socket at an address.
func (u *unixSocket) find(c *linux.Call, to address) (_ *unixSocket, errno syscall.Errno) {
	name := unixName{abstract: to.path}
	if fs := files(c, to.path); fs != nil {
		name = unixName{}
		if name.inode, errno = fs.FindSocket(c, to.path); errno != 0 {
			return nil, errno
		}
	}
	switch other := u.socket.process.unix[name]; {
	case other == nil && name.abstract != "" && name.abstract[0] != 0:
		return nil, syscall.ENOENT
	case other == nil:
		return nil, syscall.ECONNREFUSED
	case other.kind != u.kind:
		return nil, syscall.EPROTOTYPE
	default:
		return other, 0
	}
}

func (u *unixSocket) listen(backlog int) syscall.Errno {
	switch {
	case u.kind == syscall.SOCK_DGRAM:
		return syscall.EOPNOTSUPP
	case u.path == "" || u.peer != nil:
		return syscall.EINVAL
	}
	u.backlog = backlog
	return u.openPorts()
}

func (u *unixSocket) connect(c *linux.Call, to address) syscall.Errno {
	c.Pace()
	l, errno := u.find(c, to)
	switch {
	case errno != 0:
		return errno
	case u.kind == syscall.SOCK_DGRAM:
		u.peer = l
		return 0
	case u.peer != nil:
		return syscall.EISCONN
	case l.backlog == 0:
		return syscall.ECONNREFUSED
	case len(l.waiting) >= l.backlog:
		return l.block(u)
	}
	u.peer = &unixSocket{kind: u.kind, path: l.path, peer: u}
	l.waiting = append(l.waiting, u.peer)
	l.notify(linux.In)
	return 0
}

// block makes a sender wait for room.
func (u *unixSocket) block(sender *unixSocket) syscall.Errno {
	if !slices.Contains(u.blocked, sender) {
		u.blocked = append(u.blocked, sender)
	}
	return syscall.EAGAIN
}

// unblock wakes the senders that wait for room.
func (u *unixSocket) unblock() {
	for _, sender := range u.blocked {
		sender.notify(linux.Out)
	}
	u.blocked = nil
	if u.peer != nil {
		u.peer.notify(linux.Out)
	}
}

func (u *unixSocket) accept() (protocol, syscall.Errno) {
	switch {
	case u.backlog == 0:
		return nil, syscall.EINVAL
	case len(u.waiting) == 0 && u.waitingPort() != nil:
		accepted, errno := u.waitingPort().accept()
		if errno != 0 {
			return nil, errno
		}
		return publishedConn{accepted.(*tcp), u.path}, 0
	case len(u.waiting) == 0:
		return nil, syscall.EAGAIN
	}
	c := u.waiting[0]
	u.waiting = u.waiting[1:]
	u.unblock()
	return c, 0
}

func (u *unixSocket) send(c *linux.Call, b []byte, to address) (_ int, errno syscall.Errno) {
	c.Pace()
	peer, isStream, limit := u.peer, u.kind == syscall.SOCK_STREAM, u.socket.buffer(sendBuffer)
	if to.isSet() && u.kind == syscall.SOCK_DGRAM {
		if peer, errno = u.find(c, to); errno != 0 {
			return 0, errno
		}
	}
	switch {
	case peer == nil:
		return 0, syscall.ENOTCONN
	case u.reset && !isStream:
		return 0, u.failure()
	case peer.closed && u.kind == syscall.SOCK_DGRAM:
		return 0, syscall.ECONNREFUSED
	case u.muted || peer.closed || peer.ended:
		return 0, syscall.EPIPE
	case !isStream && len(b) > limit:
		return 0, syscall.EMSGSIZE
	case isStream && len(b) == 0:
		return 0, 0
	case peer.size >= limit:
		return 0, peer.block(u)
	case isStream:
		b = b[:min(len(b), limit-peer.size)]
	}
	peer.author, _ = u.socket.authorOf(b)
	peer.queue = append(peer.queue, datagram{address{path: u.path}, append([]byte(nil), b...)})
	peer.size += len(b)
	peer.notify(linux.In)
	return len(b), 0
}

func (u *unixSocket) receive(c *linux.Call, b []byte, peek bool) (n, whole int, from address, errno syscall.Errno) {
	c.Pace()
	switch {
	case len(u.queue) > 0 && (!u.reset || u.kind == syscall.SOCK_STREAM): // only a stream reads its bytes first
	case u.reset || u.ended:
		return 0, 0, from, u.failure()
	case u.peer == nil && u.kind != syscall.SOCK_DGRAM:
		return 0, 0, from, syscall.ENOTCONN
	default:
		return 0, 0, from, syscall.EAGAIN
	}
	from = u.queue[0].from
	if u.kind == syscall.SOCK_STREAM {
		for i := 0; i < len(u.queue) && n < len(b); i++ {
			n += copy(b[n:], u.queue[i].data)
		}
		whole = n
	} else {
		n, whole = copy(b, u.queue[0].data), len(u.queue[0].data)
	}
	if !peek {
		u.discard(whole)
	}
	if u.socket.process.findsAuthors() {
		u.socket.noteRead(b[:n], u.author)
	}
	return n, whole, from, 0
}

// discard takes n bytes off the queue, or an empty message.
func (u *unixSocket) discard(n int) {
	u.size -= n
	for more := true; more; more = n > 0 {
		first := &u.queue[0]
		taken := min(n, len(first.data))
		if first.data, n = first.data[taken:], n-taken; len(first.data) == 0 {
			u.queue = u.queue[1:]
		}
	}
	u.unblock()
}

func (u *unixSocket) shutdown(how int) syscall.Errno {
	u.ended, u.muted = u.ended || how != syscall.SHUT_WR, u.muted || how != syscall.SHUT_RD
	if u.muted && u.peer != nil && u.kind != syscall.SOCK_DGRAM {
		u.peer.ended = true
		u.peer.notify(linux.In | linux.PeerClosed)
	}
	u.notify(u.Ready())
	u.unblock()
	return 0
}

func (u *unixSocket) close() {
	u.closed = true
	if u.name != (unixName{}) {
		delete(u.socket.process.unix, u.name)
	}
	for _, t := range u.ports {
		t.close()
	}
	for _, c := range u.waiting {
		c.peer.reset = true
		c.close()
	}
	if p := u.peer; p != nil && u.kind != syscall.SOCK_DGRAM {
		p.ended, p.muted, p.reset = true, true, p.reset || len(u.queue) > 0
		p.notify(linux.In | linux.PeerClosed | linux.HungUp)
	}
	u.unblock()
}

func (u *unixSocket) Ready() linux.Events {
	if u.listening() {
		return linux.When(len(u.waiting) > 0 || u.waitingPort() != nil, linux.In)
	}
	room := u.peer == nil || u.peer.closed || u.peer.size < u.socket.buffer(sendBuffer)
	if !room {
		_ = u.peer.block(u) // so that epoll hears when there is room
	}
	return linux.When(len(u.queue) > 0 || u.ended, linux.In) | linux.When(u.ended, linux.PeerClosed) | linux.When(room, linux.Out) |
		linux.When(u.reset, linux.Failed) | linux.When(u.ended && u.muted, linux.HungUp)
}

func (u *unixSocket) Queued() (unread, unsent int) {
	if unread = u.size; u.kind == syscall.SOCK_DGRAM && len(u.queue) > 0 {
		unread = len(u.queue[0].data)
	}
	if u.peer != nil {
		unsent = u.peer.size
	}
	return unread, unsent
}

func (u *unixSocket) local() address { return address{path: u.path} }

func (u *unixSocket) remote() (address, bool) {
	if u.peer == nil {
		return address{}, false
	}
	return u.peer.local(), true
}

func (u *unixSocket) failure() syscall.Errno {
	if !u.reset {
		return 0
	}
	u.reset = false
	return syscall.ECONNRESET
}
