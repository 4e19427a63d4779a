package simnet

import "strings"

// Any in a [Pair] stands for every attached node. It is not a valid name for
// a node.
const Any = "*"

// Pair names the link from one node to another. Either side may be [Any]; such
// a pair does not cover a node's link to itself.
type Pair struct {
	From string // the sender, or [Any]
	To   string // the receiver, or [Any]
}

// String returns "from>to".
func (p Pair) String() string { return p.From + ">" + p.To }

// Both returns the two links between nodes a and b.
func Both(a, b string) []Pair { return []Pair{{a, b}, {b, a}} }

// Outbound returns all links from a node, as one pair.
func Outbound(name string) Pair { return Pair{name, Any} }

// Inbound returns all links to a node, as one pair.
func Inbound(name string) Pair { return Pair{Any, name} }

// pair identifies a link by the indexes of its two ports.
type pair struct{ from, to int32 }

// linkSet is a set of links. A look-up takes the same time whatever its size.
type linkSet struct {
	all    bool    // every link but those to oneself
	from   bitset  // every link from these ports
	to     bitset  // every link to these
	exact  bitsets // the links from a port to these
	groups bitsets // if not nil: links between members of different groups
}

// contains reports whether the link is in the set.
func (s *linkSet) contains(p pair) bool {
	if s.groups != nil {
		a, b := s.groups.of(p.from), s.groups.of(p.to)
		return a != nil && b != nil && !a.intersects(b)
	}
	if s.exact.of(p.from).has(p.to) {
		return true
	}
	return p.from != p.to && (s.all || s.from.has(p.from) || s.to.has(p.to))
}

// anyPort in a pair stands for every port.
const anyPort = -1

// add adds a link, or all links from or to a port.
func (s *linkSet) add(p pair) {
	switch {
	case p.from == anyPort && p.to == anyPort:
		s.all = true
	case p.from == anyPort:
		s.to.add(p.to)
	case p.to == anyPort:
		s.from.add(p.from)
	default:
		s.exact.add(p.from, p.to)
	}
}

// linksBetween returns the links between members of different groups.
func linksBetween(groups [][]int32) linkSet {
	s := linkSet{groups: bitsets{}}
	for i, g := range groups {
		for _, port := range g {
			s.groups.add(port, int32(i))
		}
	}
	return s
}

// bitset is a set of ports or groups, one bit each.
type bitset []uint64

func (b bitset) has(i int32) bool { return int(i/64) < len(b) && b[i/64]&(1<<(i%64)) != 0 }

func (b *bitset) add(i int32) {
	for len(*b) <= int(i/64) {
		*b = append(*b, 0)
	}
	(*b)[i/64] |= 1 << (i % 64)
}

func (b bitset) intersects(o bitset) bool {
	for i := range min(len(b), len(o)) {
		if b[i]&o[i] != 0 {
			return true
		}
	}
	return false
}

// bitsets has a set for each port.
type bitsets []bitset

// of returns nil for a port to whose set nothing was added.
func (s bitsets) of(port int32) bitset {
	if int(port) >= len(s) {
		return nil
	}
	return s[port]
}

func (s *bitsets) add(port, i int32) {
	for len(*s) <= int(port) {
		*s = append(*s, nil)
	}
	(*s)[port].add(i)
}

// maxNames is how many nodes or links the text of an effect names.
const maxNames = 32

func pairText(pairs []Pair) string {
	names := make([]string, len(pairs))
	for i, p := range pairs {
		names[i] = p.String()
	}
	return nameText(names)
}

func groupText(groups [][]string) string {
	texts := make([]string, len(groups))
	for i, g := range groups {
		texts[i] = nameText(g)
	}
	return strings.Join(texts, " | ")
}

func nameText(names []string) string {
	if len(names) > maxNames {
		return strings.Join(names[:maxNames], " ") + " ..."
	}
	return strings.Join(names, " ")
}
