package stream

import (
	"bytes"
	"slices"

	"github.com/hmdsefi/faultline/kernel/fact"
	"github.com/hmdsefi/faultline/simnet/internal/exchange"
)

// Observers see a connection with TLS in its plain text. They find a record by its bytes, so it does not matter which wrappers,
// buffers and proxies lie between package crypto/tls and the connection, or what the connection has carried before.

// recordHead is the beginning of a TLS record. It is as long as the shortest record, and no two records share it.
type recordHead [22]byte

// applicationData begins each record that has bytes of the program.
const applicationData = "\x17\x03"

// record is a TLS record with its plain text.
type record struct {
	size uint64 // on the wire
	end  uint64 // the place behind it, once it has been written
	text []byte
}

// plainTexts has the records of a run.
type plainTexts struct {
	recent, older map[recordHead]record
	recentBytes   int
	directions    map[direction]*encrypted
}

// keptBytes is how much later traffic a record outlasts at least, before somebody writes it to a connection.
const keptBytes = 16 << 20

// direction is one direction of a connection.
type direction struct {
	connection fact.Connection
	isResponse bool
}

// encrypted has the records in one direction.
type encrypted struct {
	tail     []byte   // of what was written, because a head can be split between two writes
	known    uint64   // the place behind the latest record
	underWay []record // have not arrived completely
	unread   []record
}

// NoteEncrypted says that a program has made a TLS record from some plain text. A full trace and [Streams.Tap] then show that text in
// place of the record. Without those it does nothing. It keeps neither slice.
func (s *Streams) NoteEncrypted(tlsRecord, text []byte) {
	if s.tap == nil && !s.isTraced || len(tlsRecord) < len(recordHead{}) {
		return
	}
	if s.plain == nil {
		s.plain = &plainTexts{recent: map[recordHead]record{}, directions: map[direction]*encrypted{}}
	}
	p := s.plain
	if p.recentBytes += len(tlsRecord); p.recentBytes > keptBytes {
		p.older, p.recent, p.recentBytes = p.recent, map[recordHead]record{}, 0
	}
	p.recent[recordHead(tlsRecord)] = record{size: uint64(len(tlsRecord)), text: bytes.Clone(text)}
}

func (p *plainTexts) find(head recordHead) (r record, ok bool) {
	if r, ok = p.recent[head]; !ok {
		r, ok = p.older[head]
	}
	return r, ok
}

func (p *plainTexts) of(d direction) *encrypted {
	if p.directions[d] == nil {
		p.directions[d] = new(encrypted)
	}
	return p.directions[d]
}

// write takes the bytes at a place, and returns the records whose heads are complete with them.
func (e *encrypted) write(p *plainTexts, at uint64, b []byte) (found []record) {
	data := slices.Concat(e.tail, b)
	start, end := at-uint64(len(e.tail)), at+uint64(len(b))
	e.tail = bytes.Clone(data[max(len(data)-len(recordHead{})+1, 0):])
	for at = max(start, e.known); at+uint64(len(recordHead{})) <= end; at = max(at+1, e.known) {
		rest := data[at-start:]
		if !bytes.HasPrefix(rest, []byte(applicationData)) {
			continue
		}
		if r, ok := p.find(recordHead(rest)); ok {
			r.end = at + r.size
			found, e.known = append(found, r), r.end
		}
	}
	e.underWay = append(e.underWay, found...)
	return found
}

// splitAt returns the records that are complete at a place, and the others.
func splitAt(records []record, place uint64) (complete, others []record) {
	n := 0
	for n < len(records) && records[n].end <= place {
		n++
	}
	return records[:n], records[n:]
}

// recordsOf returns the TLS records that this end has written, got or read with the next bytes.
func (c *Conn) recordsOf(b []byte, m Movement) (records []record) {
	p := c.host.streams.plain
	if p == nil {
		return nil
	}
	e := p.of(direction{c.ID(), c.accepted == (m == Written)})
	switch m {
	case Written:
		records = e.write(p, c.out.acked+uint64(len(c.out.bytes)), b)
	case Arrived:
		records, e.underWay = splitAt(e.underWay, c.in.next+uint64(len(b)))
		e.unread = append(e.unread, records...)
	case Read:
		records, e.unread = splitAt(e.unread, c.in.next-uint64(len(c.in.bytes)-len(b)))
	}
	return records
}

// observe shows some bytes to the trace and to the tap, before they move. From its first TLS record on, a connection shows only plain text.
func (c *Conn) observe(b []byte, m Movement) {
	if c.reader == nil && c.host.streams.tap == nil {
		return
	}
	records := c.recordsOf(b, m)
	if len(records) > 0 && !c.hasTLS {
		if c.hasTLS = true; c.reader != nil { // it has not understood the handshake
			c.reader.http, c.reader.other = exchange.End{}, exchange.Conversation{}
		}
	}
	if !c.hasTLS {
		c.show(b, m)
	}
	for _, r := range records {
		c.show(r.text, m)
	}
}

func (c *Conn) show(b []byte, m Movement) {
	switch m {
	case Written:
		c.noteSent(b)
	case Arrived:
		c.noteReceived(b)
	case Read:
	}
	c.tap(b, m)
}
