//go:build linux && (amd64 || arm64)

package gonet

import (
	"bytes"
	"net/netip"
	"strconv"
	"strings"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/kernel/fact"
	"github.com/hmdsefi/faultline/simgo/internal/linux"
)

// dialog follows the calls on one end of a TCP connection. A nil dialog announces nothing.
type dialog struct {
	socket   *tcp
	owner    *process
	peer     *kernel.Node // nil if the connection stays within its node, see relay.go
	op       string       // of its writes
	dial     *kernel.Call // nil at the end that has accepted
	last     *kernel.Call // may be nil
	cause    *kernel.Code // of the latest call that a line of the user has made; may be nil
	dialer   *dialog      // the end that has dialed; nil unless the connection has TLS
	protocol string
	asked    kernel.Time // of the first read since the last write
	began    bool        // data has passed
	wasShort bool        // the last write has left bytes
}

// newDialog returns nil if nobody watches calls.
func newDialog(t *tcp, p *process, op string) *dialog {
	if !p.net.sim.WatchesCalls() {
		return nil
	}
	d := &dialog{socket: t, owner: p, op: op}
	if t.conn.Remote() != t.conn.Local() {
		d.peer = p.net.sim.Node(t.conn.Remote())
	}
	return d
}

// isOff reports whether nobody watches the calls, or nobody does so any more.
func (d *dialog) isOff() bool { return d == nil || !d.owner.net.sim.WatchesCalls() }

func (d *dialog) process() *linux.Process { return d.owner.kernel }

func (d *dialog) announce(op string, code *kernel.Code) {
	d.last = &kernel.Call{Code: code, Peer: d.peer, Conn: d.socket.conn, Protocol: d.protocol, Asked: d.asked}
	if code.IsUsers {
		d.cause = code
	} else if d.dialer != nil {
		d.last.Cause = d.dialer.cause
	}
	d.socket.conn.SetCaller(code)
	d.process().Announce(op, "", d.last)
}

// dialed is called when the dial has begun.
func (d *dialog) dialed() {
	if d == nil {
		return
	}
	if d.peer == nil {
		d.handOver(kernel.OpConnect)
		return
	}
	d.announce(kernel.OpConnect, d.process().Program().CallSite(true))
	d.dial = d.last
	d.process().Complete(d.dial)
}

// accepted is called when the program has accepted the connection.
func (d *dialog) accepted() {
	if d != nil && d.peer == nil {
		d.takeOver(kernel.OpConnect)
	}
}

// beforeWrite announces a write, unless it continues a message that a library is sending.
func (d *dialog) beforeWrite(b []byte) {
	if d.isOff() || !d.socket.conn.Writable() {
		return
	}
	author, isWriter := d.socket.socket.authorOf(b)
	if d.peer == nil {
		d.noteInnerAuthor(author)
		d.handOver(d.op)
		return
	}
	d.recognize(b)
	work := d.process().Program().FinishWork()
	code := d.process().Program().CodeOf(work)
	isSending := d.last != nil && d.last.Sent.Bytes > 0 && d.last.Received.Bytes == 0
	continues := isSending && (d.wasShort || !work.IsUsers() && code != d.last.Code)
	if !continues || !isWriter {
		d.socket.conn.SetAuthor(author)
	}
	if !continues {
		d.announce(d.op, code)
	}
}

// wrote is called when a write has taken the first n bytes of b.
func (d *dialog) wrote(b []byte, n int) {
	if d.isOff() || d.peer == nil || n == 0 {
		return
	}
	extend(&d.last.Sent, b[:n])
	if d.wasShort = n < len(b); d.op == kernel.OpAnswer {
		d.process().Complete(d.last)
	}
}

// read is called with the bytes of a read.
func (d *dialog) read(b []byte) {
	if d.isOff() {
		return
	}
	if d.noteSource(b); d.peer == nil {
		d.takeOver(d.otherOp())
		return
	}
	if !d.began || d.last != nil && d.last.Received.Bytes == 0 {
		d.asked = d.peer.Sim().Now()
	}
	d.recognize(b)
	d.process().Program().FinishWork()
	if d.last != nil {
		extend(&d.last.Received, b)
		d.process().Complete(d.last)
	}
}

// readEnd is called when a read meets the end or the failure of the connection.
func (d *dialog) readEnd() {
	if !d.isOff() && d.op == kernel.OpAnswer {
		d.process().Program().NoteBrokenRead()
	}
}

// closed is called when the program closes the connection.
func (d *dialog) closed() {
	if d != nil && d.dial != nil {
		d.dial.Closed = true
	}
}

// recognize finds the protocol in the first bytes of a connection.
func (d *dialog) recognize(b []byte) {
	if d.began {
		return
	}
	d.began = true
	switch {
	case bytes.HasPrefix(b, []byte("*")) && bytes.Contains(b, []byte("\r\n$")):
		d.protocol = "redis"
	case bytes.HasPrefix(b, []byte("220")):
		d.protocol = "smtp"
	case bytes.HasPrefix(b, []byte("PRI * HTTP/2")):
		d.protocol = "grpc"
	case bytes.HasPrefix(b, []byte("\x16\x03")): // a handshake record
		d.joinEnds()
	}
}

// joinEnds finds the dialer of a TLS connection, which always speaks first. Libraries at both ends write handshakes and
// acknowledgments by themselves, and those calls are shown at the dialer's lines.
func (d *dialog) joinEnds() {
	n, id := d.owner.net, d.socket.conn.ID()
	if n.dialers == nil {
		n.dialers = map[fact.Connection]*dialog{}
	}
	if d.op == kernel.OpRequest {
		n.dialers[id] = d
	}
	d.dialer = n.dialers[id]
}

// extend adds the next bytes of a message.
func extend(e *kernel.Extent, b []byte) {
	if e.Bytes == 0 {
		if head, body, ok := bytes.Cut(b, []byte("\r\n\r\n")); ok && bytes.Contains(head, []byte("HTTP/1.")) {
			e.Head, e.Status = len(b)-len(body), statusOf(head)
		}
	}
	e.Bytes += len(b)
}

// statusOf returns the status in the header of an HTTP/1 message, or 0 for a request.
func statusOf(head []byte) int {
	_, rest, _ := bytes.Cut(head, []byte(" "))
	if !bytes.HasPrefix(head, []byte("HTTP/")) || len(rest) < 3 {
		return 0
	}
	status, _ := strconv.Atoi(string(rest[:3]))
	return status
}

// nodeOfHost returns a node that has a name or an address, or nil. Unlike a lookup, it has no effect.
func (n *Net) nodeOfHost(from *kernel.Node, host string) *kernel.Node {
	if ip, err := netip.ParseAddr(host); err == nil {
		return n.nodeAt(from, ip.Unmap())
	}
	for _, e := range n.names.entries {
		if strings.EqualFold(e.name, host) {
			return e.node
		}
	}
	if host == "localhost" {
		return from
	}
	return n.sim.Node(host)
}
