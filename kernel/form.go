package kernel

import (
	"encoding/binary"
	"fmt"
	"math/bits"
	"slices"
)

// Form is the shape of a record that is written often: its kind, and the key and type of each
// attribute. Its records read like any others, and take about half the time and space. Make forms
// once, at setup, with [Sim.Form].
type Form struct {
	sim    *Sim
	kind   Sym
	fields []Field
	head   uint64
	types  []uint8 // of the fields, in the trace
	room   int     // more than a record needs
}

// Field is an attribute of a [Form].
type Field struct {
	Key  Sym      // its name
	Type AttrType // of its value; AttrString is an interned text
}

// Form makes a form of records of a kind with these attributes, in this order.
// It becomes part of the trace. An attribute type that does not exist is a
// misuse, see [Sim.Misuse], and counts as [AttrUint].
func (s *Sim) Form(kind Sym, fields ...Field) *Form {
	t := &s.trace
	f := &Form{
		sim:    s,
		kind:   kind,
		fields: slices.Clone(fields),
		types:  make([]uint8, 0, len(fields)),
		head:   uint64(len(t.forms))<<2 | headForm,
		room:   attrRoom + binary.MaxVarintLen64*len(fields),
	}
	t.forms = append(t.forms, f)
	for i, a := range f.fields {
		if a.Type > AttrHash {
			s.Misuse(fmt.Errorf("kernel: attribute %d of a form of kind %q has type %d; use one of AttrInt to AttrHash", i+1, t.names[kind], a.Type))
			f.fields[i].Type = AttrUint
		}
	}
	def := binary.AppendUvarint(append(make([]byte, 0, 64), entryForm), uint64(kind))
	def = binary.AppendUvarint(def, uint64(len(fields)))
	for _, a := range f.fields {
		code := a.Type.code()
		f.types = append(f.types, uint8(code))
		def = binary.AppendUvarint(def, uint64(a.Key)*attrKinds+code)
	}
	if !t.off {
		t.insert(def)
	}
	return f
}

// code returns the type's number in the trace; that of a text means an
// interned one.
func (t AttrType) code() uint64 {
	return [...]uint64{AttrInt: attrInt, AttrUint: attrUint, AttrDur: attrDur, AttrBool: attrBool, AttrString: attrSym, AttrHash: attrHash}[t]
}

// Emit writes a record about node on, which may be nil, at the current time and event. There must
// be one value for each of the form's attributes, in their order: signed numbers and durations
// converted to uint64, a bool as 0 or 1, a [Sym] as its number. A wrong number of values is a
// misuse, see [Sim.Misuse], and writes nothing.
func (f *Form) Emit(on *Node, values ...uint64) {
	s, types := f.sim, f.types
	t := &s.trace
	if t.off {
		return
	}
	if len(values) != len(types) {
		f.miscounted(len(values))
		return
	}
	t.reserve(f.room)
	i, b := s.beginRecord(f.head, on), t.buf
	for j, v := range values {
		switch types[j] {
		case attrHash:
			binary.BigEndian.PutUint64(b[i:], v)
			i += 8
			continue
		case attrInt, attrDur:
			v = zigzag(int64(v))
		}
		switch { // put, without a call in this loop
		case v < 0x80:
			b[i] = byte(v)
			i++
		case v < maxShort:
			x, n := short(uint32(v))
			binary.LittleEndian.PutUint32(b[i:], x)
			i += n
		default:
			i += binary.PutUvarint(b[i:], v)
		}
	}
	t.used = i
	t.wrote()
}

func (f *Form) miscounted(n int) {
	s := f.sim
	s.Misuse(fmt.Errorf("kernel: a record of kind %q was given %d values; its form has %d attributes, give one value for each", s.trace.names[f.kind], n, len(f.types)))
}

// bare writes a record of a kind without attributes, about the node that the
// event runs on.
func (s *Sim) bare(kind Sym) {
	t := &s.trace
	if t.off {
		return
	}
	t.reserve(attrRoom)
	i := s.beginRecord(uint64(kind)<<2, s.node)
	t.buf[i] = attrEnd
	t.used = i + 1
	t.wrote()
}

// beginRecord writes what a record about node on begins with, into room that was
// reserved, and returns the place in buf after it. It leaves used as it is.
//
//go:norace
func (s *Sim) beginRecord(head uint64, on *Node) int {
	last, b, i := &s.trace.last, s.trace.buf, s.trace.used
	var node, boot uint64
	if on != nil {
		node, boot = uint64(on.index)+1, uint64(on.boot)
	}
	if s.event == last.event && node == last.node && boot == last.boot && s.cause == last.cause && s.now == last.time {
		return put(b, i, entryRecord+(head|headSame))
	}
	time, event, cause := uint64(s.now-last.time), s.event-last.event, s.event-s.cause
	last.time, last.event, last.cause, last.node, last.boot = s.now, s.event, s.cause, node, boot
	head += entryRecord
	if head >= 0x80 { // the rest of a varint is a varint
		b[i] = byte(head) | 0x80
		i, head = i+1, head>>7
	}
	if head|event|cause|node|boot >= 0x80 || time >= maxShort {
		return putPreamble(b, i, head, time, event, cause, node, boot)
	}
	// Usually all but the time take a byte each.
	x, n := uint32(time), 1
	if x >= 0x80 {
		x, n = short(x)
	}
	b = b[i : i+9]
	b[0] = byte(head)
	binary.LittleEndian.PutUint64(b[1:], uint64(x)|(event|cause<<8|node<<16|boot<<24)<<(uint(8*n)&63))
	if on == nil {
		return i + n + 4
	}
	return i + n + 5
}

// putPreamble writes the head of a record and its preamble at b[i], and returns where they end.
func putPreamble(b []byte, i int, head, time, event, cause, node, boot uint64) int {
	i = put(b, i, head)
	i = put(b, i, time)
	i = put(b, i, event)
	i = put(b, i, cause)
	i = put(b, i, node)
	if node != 0 {
		i = put(b, i, boot)
	}
	return i
}

// put writes a varint, one that is mostly small, at b[i] and returns what i is
// after it.
//
//go:norace
func put(b []byte, i int, v uint64) int {
	if v < 0x80 {
		b[i] = byte(v)
		return i + 1
	}
	return putLarge(b, i, v)
}

// putLarge is put for a number that takes several bytes.
//
//go:norace
func putLarge(b []byte, i int, v uint64) int {
	if v >= maxShort {
		return i + binary.PutUvarint(b[i:], v)
	}
	x, n := short(uint32(v))
	binary.LittleEndian.PutUint32(b[i:], x)
	return i + n
}

// maxShort is the first number whose varint takes more than four bytes.
const maxShort = 1 << 28

// short returns the bytes of a number's varint, the first one lowest, and how many
// there are, up to four. They are worked out side by side: the lengths of the numbers in
// a trace follow no pattern, and a loop over the bytes of one is mispredicted time
// and again.
func short(v uint32) (x uint32, n int) {
	n = (bits.Len32(v)*9 + 64) >> 6 // seven bits in each
	x = v&0x00003fff | v&0x0fffc000<<2
	x = x&0x007f007f | x&0x3f803f80<<1
	return x | 0x808080>>(uint(32-8*n)&31), n // all bytes but the last say that one follows
}
