package simdisk

import (
	"bytes"
	"encoding/binary"
	"io"
	"slices"
	"sort"
)

// minHole is the shortest stretch without content that is kept as a hole, in
// bytes. Shorter ones are filled with zeros, so that ordinary files have no holes.
const minHole = 1 << 16

// pageSize is the unit in which copies of a file share memory, in bytes.
const pageSize = 1 << 12

// sparse is the content of a file. What no write has reached is a hole, which
// reads as zeros and takes no memory.
type sparse struct {
	size   int64
	pieces []piece // by offset, at most one in a page; neighbors touch or are at least minHole apart
}

// piece is the bytes that a file has in one page.
type piece struct {
	off    int64
	b      []byte
	shared bool // another file or a pending write may have b too, so a write copies it first
	local  bool // b is from one write of a whole page, and no copy of the file has it; see pages.go
}

func (p *piece) end() int64 { return p.off + int64(len(p.b)) }

// pageEnd returns where the page of an offset ends.
func pageEnd(off int64) int64 { return off&^(pageSize-1) + pageSize }

// find returns the index of the first piece that is in the page of off or in a later page.
func (s *sparse) find(off int64) int {
	start := off &^ (pageSize - 1)
	if i := off / pageSize; i < int64(len(s.pieces)) && s.pieces[i].off == start { // in a file without holes
		return int(i)
	}
	return sort.Search(len(s.pieces), func(i int) bool { return s.pieces[i].off >= start })
}

// read fills p with what is at off, up to the end of the file, and returns how
// much that is.
func (s *sparse) read(p []byte, off int64) int {
	if off >= s.size {
		return 0
	}
	n := int(min(int64(len(p)), s.size-off))
	p = p[:n]
	for i := s.find(off); i < len(s.pieces); i++ {
		q := &s.pieces[i]
		if q.end() <= off {
			continue
		}
		if gap := q.off - off; gap > 0 {
			k := min(gap, int64(len(p)))
			clear(p[:k])
			p, off = p[k:], off+k
		}
		if len(p) == 0 {
			return n
		}
		k := copy(p, q.b[off-q.off:])
		p, off = p[k:], off+int64(k)
	}
	clear(p)
	return n
}

// ReadAt implements [io.ReaderAt].
func (s *sparse) ReadAt(p []byte, off int64) (int, error) {
	n := s.read(p, off)
	if n < len(p) {
		return n, io.EOF
	}
	return n, nil
}

// slice returns a copy of the bytes between two offsets within the file.
func (s *sparse) slice(from, to int64) []byte {
	b := make([]byte, to-from)
	s.read(b, from)
	return b
}

// at returns one byte.
func (s *sparse) at(off int64) byte {
	var b [1]byte
	s.read(b[:], off)
	return b[0]
}

// write puts p at off and makes the file longer as needed.
func (s *sparse) write(off int64, p []byte) { s.writeLike(nil, off, p) }

// share makes a whole page part of the file, without a copy. Nobody may change the page. It returns the piece that was there.
func (s *sparse) share(page piece) (old piece) {
	if s.pageBefore(page.end()) == nil {
		s.writeLike(&sparse{pieces: []piece{page}}, page.off, page.b)
	}
	place := s.pageBefore(page.end())
	old, *place = *place, page
	return old
}

// writeLike is write for bytes that o probably has too. A page that the write completes shares
// its memory with o if both are equal. So a synced file takes memory only once. o may be nil.
func (s *sparse) writeLike(o *sparse, off int64, p []byte) {
	if len(p) == 0 {
		return
	}
	end := off + int64(len(p))
	s.size = max(s.size, end)
	from, to := s.widen(off, end)
	i := s.find(from)
	s.addPieces(i, from, to)
	for ; from < to; i++ {
		q, next := &s.pieces[i], min(pageEnd(from), to)
		at := min(max(from, off), next)
		part := p[min(max(at, off), end)-off : min(max(next, off), end)-off]
		twin := o.pageBefore(next)
		same := twin != nil && bytes.Equal(part, twin.b)
		if !same {
			q.cover(from, next)
			copy(q.b[at-q.off:], part)
			same = twin != nil && bytes.Equal(q.b, twin.b)
		}
		if same {
			twin.shared = true
			*q = piece{off: twin.off, b: twin.b, shared: true}
		}
		from = next
	}
}

// widen adds to a range the gaps at its ends that are too short for a hole.
func (s *sparse) widen(from, to int64) (int64, int64) {
	i := s.find(from)
	if i < len(s.pieces) && s.pieces[i].off <= from {
		i++
	}
	if i > 0 && s.pieces[i-1].end()+minHole > from {
		from = min(from, s.pieces[i-1].end())
	}
	for i < len(s.pieces) && s.pieces[i].end() < to {
		i++
	}
	inside := i > 0 && s.pieces[i-1].end() >= to
	if !inside && i < len(s.pieces) && s.pieces[i].off < to+minHole {
		to = max(to, s.pieces[i].off)
	}
	return from, to
}

// addPieces adds an empty piece for each page of a range that has none. i is the result of find.
func (s *sparse) addPieces(i int, from, to int64) {
	for from < to {
		next := pageEnd(from)
		if i < len(s.pieces) && s.pieces[i].off < next {
			i, from = i+1, next
			continue
		}
		stop := to
		if i < len(s.pieces) {
			stop = min(to, s.pieces[i].off&^(pageSize-1))
		}
		n, had := int((stop-1)/pageSize-from/pageSize+1), len(s.pieces)
		s.pieces = slices.Grow(s.pieces, n)[:had+n]
		copy(s.pieces[i+n:], s.pieces[i:had])
		for range n {
			s.pieces[i] = piece{off: from}
			i, from = i+1, pageEnd(from)
		}
	}
}

// pageBefore returns the whole page that ends at an offset, or nil. s may be nil.
func (s *sparse) pageBefore(end int64) *piece {
	if s == nil || end%pageSize != 0 {
		return nil
	}
	if i := s.find(end - 1); i < len(s.pieces) && s.pieces[i].off == end-pageSize && len(s.pieces[i].b) == pageSize {
		return &s.pieces[i]
	}
	return nil
}

// cover makes a piece writable between two offsets of its page. New bytes are zeros.
func (p *piece) cover(from, to int64) {
	from = min(from, p.off)
	size := int(max(to, p.end()) - from)
	if p.shared || from < p.off || size > cap(p.b) {
		room := pageSize - int(from%pageSize)
		if from < pageSize { // most files are small
			room = min(room, max(size, 2*len(p.b)))
		}
		b := make([]byte, size, room)
		copy(b[p.off-from:], p.b)
		*p = piece{off: from, b: b}
	} else if had := len(p.b); size > had {
		p.b = p.b[:size]
		clear(p.b[had:])
	}
}

// resize sets the size. What is new is a hole.
func (s *sparse) resize(size int64) {
	i := s.find(size)
	if i < len(s.pieces) {
		if p := &s.pieces[i]; p.off < size || p.off == 0 { // an emptied file keeps its first page
			p.b = p.b[:min(size, p.end())-p.off]
			i++
		}
	}
	clear(s.pieces[i:])
	s.pieces, s.size = s.pieces[:i], size
}

// within calls f for the part of each piece between two offsets.
func (s *sparse) within(from, to int64, f func(p *piece, from, to int64)) {
	for i := s.find(from); i < len(s.pieces) && s.pieces[i].off < to; i++ {
		p := &s.pieces[i]
		if a, b := max(from, p.off), min(to, p.end()); a < b {
			f(p, a, b)
		}
	}
}

// take copies what o has between two offsets, which both files reach.
func (s *sparse) take(o *sparse, from, to int64) {
	s.within(from, to, func(p *piece, from, to int64) {
		p.cover(from, to)
		clear(p.b[from-p.off : to-p.off])
	})
	o.within(from, to, func(p *piece, from, to int64) { s.writeLike(o, from, p.b[from-p.off:to-p.off]) })
}

// clone returns a copy. The two share each page until one of them writes to it.
func (s *sparse) clone() sparse {
	for i := range s.pieces {
		s.pieces[i].shared, s.pieces[i].local = true, false
	}
	return sparse{s.size, slices.Clone(s.pieces)}
}

// key returns a string that two files share if they have the same content,
// wherever their holes are.
func (s *sparse) key() string {
	out := binary.AppendVarint(nil, s.size)
	for i := range s.pieces {
		p := &s.pieces[i]
		b := bytes.TrimLeft(p.b, "\x00")
		off := p.end() - int64(len(b))
		if b = bytes.TrimRight(b, "\x00"); len(b) > 0 {
			out = binary.AppendVarint(out, off)
			out = binary.AppendVarint(out, int64(len(b)))
			out = append(out, b...)
		}
	}
	return string(out)
}
