//go:build linux && (amd64 || arm64)

package gonet

import (
	"bytes"
	"unsafe"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
	"github.com/hmdsefi/faultline/simnet/stream"
)

// The line that writes some bytes need not have made them. It may only copy them from another connection, or it may have
// started the library that makes them. A run whose streams are tapped finds the author. That changes no call site.

// authors is what a process knows of that.
type authors struct {
	reads map[uint32]lastRead          // by goroutine
	inner map[innerCall]*stream.Author // of the latest writes to TCP connections within the node
}

// lastRead is the latest read of a goroutine from a connection.
type lastRead struct {
	socket *socket
	line   uintptr // see simgo.Position
	data   []byte
	end    uintptr // the address behind the bytes
	author stream.Author
}

func endOf(b []byte) uintptr { return uintptr(unsafe.Pointer(unsafe.SliceData(b))) + uintptr(len(b)) }

func (p *process) findsAuthors() bool { return p.host != nil && p.net.streams.IsTapped() }

// nobody returns the author of bytes that no line of the user has made.
func nobody() *stream.Author { return &stream.Author{Code: new(kernel.Code)} }

// noteRead takes the bytes that the running goroutine has read from a socket. from may be nil.
func (s *socket) noteRead(b []byte, from *stream.Author) {
	p := s.process
	if p.authors.reads == nil {
		p.authors.reads = map[uint32]lastRead{}
	}
	if from == nil {
		from = nobody()
	}
	at := p.kernel.Program().Position()
	p.authors.reads[at.Goroutine] = lastRead{socket: s, line: at.Line, data: bytes.Clone(b), end: endOf(b), author: *from}
}

// authorOf returns the author of the bytes that the running goroutine is about to write to a socket. isWriter says that this
// goroutine has made them, for the lines that it works for. The author is nil in a run that finds none.
func (s *socket) authorOf(b []byte) (_ *stream.Author, isWriter bool) {
	if !s.process.findsAuthors() {
		return nil, true
	}
	program := s.process.kernel.Program()
	at := program.Position()
	switch read, hasRead := s.process.authors.reads[at.Goroutine]; {
	case hasRead && read.socket != s && read.isCopiedBy(b, at, program):
		return &read.author, false
	case at.IsStart:
		return nobody(), false
	case read.socket == s && s.isAccepted && at.Line != 0 && at.Line == read.line: // one call of a library serves the connection
		return nobody(), false
	}
	return &stream.Author{Code: program.CodeAt(at)}, true
}

// isCopiedBy reports whether a write passes on what was read. Equal bytes do not show that, because an acknowledgment can look
// like another one. So they must also be in the same memory. With TLS they differ, and then io.Copy must have read them.
func (r *lastRead) isCopiedBy(b []byte, at simgo.Position, program *simgo.Process) bool {
	return endOf(b) == r.end && bytes.HasSuffix(r.data, b) || at.Line != 0 && at.Line == r.line && program.IsCopying()
}

// noteInnerAuthor is called before a write to a connection within the node.
func (d *dialog) noteInnerAuthor(author *stream.Author) {
	all := &d.owner.authors
	if author == nil {
		return
	}
	if all.inner == nil {
		all.inner = map[innerCall]*stream.Author{}
	}
	all.inner[innerCall{d.socket.conn.Origin(), d.op}] = author
}

// noteSource is called with the bytes of a read.
func (d *dialog) noteSource(b []byte) {
	if !d.owner.findsAuthors() {
		return
	}
	from := d.owner.authors.inner[innerCall{d.socket.conn.Origin(), d.otherOp()}]
	if d.peer != nil {
		from = nobody()
		from.CopyOf = d.socket.conn.ID()
	}
	d.socket.socket.noteRead(b, from)
}
