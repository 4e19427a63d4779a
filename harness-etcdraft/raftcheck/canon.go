package raftcheck

import (
	"slices"
	"sort"
)

// canon is the log on which all nodes must agree: the committed entries.
type canon struct {
	shadow
	terms []uint64 // for each entry of list: the term of the node on which it was first seen to be committed
}

// add appends an entry that a node has committed in a term.
func (c *canon) add(d ident, term uint64) {
	c.list, c.terms = append(c.list, d), append(c.terms, term)
}

// before returns the last index that was committed in a term before the given
// one.
func (c *canon) before(term uint64) uint64 {
	n := sort.Search(len(c.terms), func(k int) bool { return c.terms[k] >= term })
	return c.base + uint64(n)
}

// trim forgets the entries up to an index.
func (c *canon) trim(i uint64) {
	c.compact(i)
	c.terms = slices.Delete(c.terms, 0, len(c.terms)-len(c.list))
}

// identities are all entries that any log has ever held, by index: usually one
// per index.
type identities struct {
	base uint64
	list []slot
}

type slot struct {
	first ident
	more  []ident
}

// note records an entry. It returns what has the same index and term already;
// that is another one if the logs do not match.
func (s *identities) note(index uint64, d ident) ident {
	if index <= s.base {
		return d
	}
	for uint64(len(s.list)) < index-s.base {
		s.list = append(s.list, slot{})
	}
	at := &s.list[index-s.base-1]
	if at.first.term == 0 {
		at.first = d
	}
	if at.first.term == d.term {
		return at.first
	}
	for _, x := range at.more {
		if x.term == d.term {
			return x
		}
	}
	at.more = append(at.more, d)
	return d
}

// trim forgets the entries up to an index.
func (s *identities) trim(i uint64) {
	if i <= s.base {
		return
	}
	n := min(i-s.base, uint64(len(s.list)))
	s.base, s.list = i, append([]slot(nil), s.list[n:]...)
}
