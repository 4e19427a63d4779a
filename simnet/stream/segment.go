package stream

import (
	"github.com/hmdsefi/faultline/kernel/fact"
	"github.com/hmdsefi/faultline/simnet/internal/digest"
	"github.com/hmdsefi/faultline/simnet/internal/exchange"
)

// kind says what a segment is for.
type kind uint8

const (
	kindSyn    kind = iota // asks for a connection
	kindSynAck             // grants it
	kindData               // bytes, an end, an acknowledgement, or all of them
	kindReset              // there is no such connection any more
)

// segment is one message of a connection. The network shares it between copies,
// so it is never changed.
type segment struct {
	Number   uint64 // of the connection, among those of its dialer
	Accepted bool   // it comes from the end that was dialed
	Token    uint64 // drawn by that end; segments of an older one have another
	What     kind
	Service  string // of a syn
	Origin   string `simnet:"-"` // of a syn: what the dialer calls its end
	Seq      uint64 // place of the first byte of Data in its direction
	Data     []byte
	End      bool   // the direction ends behind Data
	Ack      uint64 // place up to which all has come; the end counts as one byte
	Window   uint64 // how many bytes may come from there on
	Probe    bool   // asks for an acknowledgement
	Sent     uint64 `simnet:"-"` // of a reset: place up to which its end had sent

	Carries *fact.Packet `simnet:"-"` // what is in Data; nil unless the run keeps contents
}

// Segment marks it as the transport's.
func (*segment) Segment() {}

// Kind returns what the trace calls it.
func (s *segment) Kind() string {
	switch {
	case s.What == kindSyn:
		return "syn"
	case s.What == kindSynAck:
		return "syn-ack"
	case s.What == kindReset:
		return "reset"
	case s.End:
		return "fin"
	case len(s.Data) > 0:
		return "data"
	case s.Probe:
		return "probe"
	}
	return "ack"
}

// Packet returns what it carries, or nil.
func (s *segment) Packet() *fact.Packet { return s.Carries }

// Note describes its messages for people.
func (s *segment) Note() (key, text string) {
	switch {
	case s.Carries == nil || len(s.Carries.Messages) == 0:
		return "", ""
	case s.Carries.Messages[0].HTTP:
		return "http", exchange.Words(s.Carries.Messages...)
	}
	return "content", exchange.Words(s.Carries.Messages...)
}

// Content returns the beginning of its HTTP body.
func (s *segment) Content() string {
	if s.Carries == nil || len(s.Carries.Messages) == 0 {
		return ""
	}
	return s.Carries.Messages[0].Body
}

// Request returns its data if it comes from the end that has dialed, for the triggers of faults.
func (s *segment) Request() []byte {
	if s.Accepted {
		return nil
	}
	return s.Data
}

// Response returns its data if it comes from the end that has accepted, for the triggers of faults.
func (s *segment) Response() []byte {
	if !s.Accepted {
		return nil
	}
	return s.Data
}

// Size returns its size on the line, with headers.
func (s *segment) Size() int { return 40 + len(s.Service) + len(s.Data) }

// Digest implements [simnet.Digester]. It returns what the network would compute by reflection.
func (s *segment) Digest() uint64 {
	sum := digest.Sum(0).Bool(true).Uint(s.Number).Bool(s.Accepted).Uint(s.Token).Uint(uint64(s.What)).Text(s.Service)
	return uint64(sum.Uint(s.Seq).Bytes(s.Data).Bool(s.End).Uint(s.Ack).Uint(s.Window).Bool(s.Probe))
}
