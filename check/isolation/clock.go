package isolation

import (
	"cmp"
	"container/heap"
	"slices"
	"sort"
)

// clocks tell which writers come before a node. Writers are arranged in chains,
// in which each one comes before the next. For each node and chain a clock holds
// how much of the chain comes before the node: 2n+1 if the writer at place n has
// started, 2n+2 if it has also committed.
type clocks struct {
	chain, place []int32 // of each transaction; -1 for those that write nothing
	chains       int
	graph        *graph  // the nodes and edges that the clocks run on
	at           []int32 // for each node, its clocks in a row
	topological  []int32
}

// row is the part of a chain that writes a key, as writes.
type row struct {
	chain  int32
	writes []int32
}

// commit returns the node at which a transaction's writes are seen. The node at
// which it reads is the transaction.
func (s *solver) commit(t int32) int32 {
	if s.snapshot {
		return s.nodes + t
	}
	return t
}

// layout turns the arcs into a graph of starts and commits.
func (s *solver) layout() *graph {
	n, arcs := s.nodes, make([]arc, 0, len(s.arcs)+len(s.txns))
	if s.snapshot {
		n += int32(len(s.txns))
		for t := range int32(len(s.txns)) {
			arcs = append(arcs, arc{t, edge{to: s.commit(t), kind: passing}})
		}
	}
	for _, e := range s.arcs {
		switch {
		case e.kind == rw && s.view:
			continue
		case e.kind == rw:
			e.to = s.commit(e.to)
		case int(e.from) < len(s.txns):
			e.from = s.commit(e.from)
		}
		arcs = append(arcs, e)
	}
	return newGraph(int(n), arcs)
}

// sort puts the nodes in an order that the edges allow; false if they are in a
// cycle.
func (c *clocks) sort() bool {
	n := c.graph.nodes()
	before, roots := c.graph.incoming()
	c.topological = append(make([]int32, 0, n), roots...)
	for i := 0; i < len(c.topological); i++ {
		for _, e := range c.graph.out(c.topological[i]) {
			if before[e.to]--; before[e.to] == 0 {
				c.topological = append(c.topological, e.to)
			}
		}
	}
	return len(c.topological) == n
}

// arrange puts the writers in chains. It reports false if there are so many that
// the clocks take too much memory.
func (s *solver) arrange() bool {
	c := &s.clocks
	c.chain, c.place = slices.Repeat([]int32{-1}, len(s.txns)), make([]int32, len(s.txns))
	if s.order == Realtime {
		s.chainByTime()
	} else {
		s.chainByEdges()
	}
	s.writers = make([][]row, len(s.keys))
	byKey := make([][]int32, len(s.keys))
	for _, list := range s.finals {
		for _, w := range list {
			byKey[s.writes[w].key] = append(byKey[s.writes[w].key], w)
		}
	}
	for k, list := range byKey {
		slices.SortFunc(list, func(v, w int32) int {
			x, y := s.writes[v].txn, s.writes[w].txn
			return cmp.Or(cmp.Compare(c.chain[x], c.chain[y]), cmp.Compare(c.place[x], c.place[y]))
		})
		for len(list) > 0 {
			chain, n := c.chain[s.writes[list[0]].txn], 1
			for n < len(list) && c.chain[s.writes[list[n]].txn] == chain {
				n++
			}
			s.writers[k] = append(s.writers[k], row{chain, list[:n]})
			list = list[n:]
		}
	}
	nodes := int(s.commit(s.nodes))
	return c.chains*nodes <= mostClocks
}

// chainByTime makes chains of writers that do not overlap.
func (s *solver) chainByTime() {
	c := &s.clocks
	var called []int32
	for t := range s.finals {
		if s.wrote(int32(t)) {
			called = append(called, int32(t))
		}
	}
	slices.SortStableFunc(called, func(x, y int32) int { return comparePoints(s.txns[x].op.Invoke, s.txns[y].op.Invoke) })
	// open holds the last transactions of the chains, by their return.
	open := &urgent{compare: func(x, y int32) int { return comparePoints(s.txns[x].op.Return, s.txns[y].op.Return) }}
	for _, t := range called {
		if open.Len() > 0 && comparePoints(s.txns[open.nodes[0]].op.Return, s.txns[t].op.Invoke) < 0 {
			last := heap.Pop(open).(int32)
			c.chain[t], c.place[t] = c.chain[last], c.place[last]+1
		} else {
			c.chain[t] = int32(c.chains)
			c.chains++
		}
		if s.txns[t].op.Status == "ok" { // nothing comes after one whose outcome is unknown
			heap.Push(open, t)
		}
	}
}

// chainByEdges makes chains of writers that known edges connect.
func (s *solver) chainByEdges() {
	c := &s.clocks
	c.graph = s.layout()
	c.sort()
	into := make([][]int32, len(s.txns))
	for _, e := range s.arcs {
		if e.kind&(ww|wr|session) != 0 && s.wrote(e.from) && s.wrote(e.to) {
			into[e.to] = append(into[e.to], e.from)
		}
	}
	last := make([]bool, len(s.txns))
	for _, t := range c.topological {
		if int(t) >= len(s.txns) || !s.wrote(t) {
			continue
		}
		for _, from := range into[t] {
			if last[from] {
				last[from] = false
				c.chain[t], c.place[t] = c.chain[from], c.place[from]+1
				break
			}
		}
		if c.chain[t] < 0 {
			c.chain[t] = int32(c.chains)
			c.chains++
		}
		last[t] = true
	}
}

// run sets the clocks; false if the edges are in a cycle.
func (c *clocks) run(s *solver) bool {
	c.graph = s.layout()
	*s.steps -= (c.graph.nodes() + len(c.graph.edges)) * (c.chains + 1)
	if !c.sort() {
		return false
	}
	if c.at == nil {
		c.at = make([]int32, c.graph.nodes()*c.chains)
	}
	clear(c.at)
	for _, v := range c.topological {
		mine := c.of(v)
		if t := v; int(t) < len(s.txns) && c.chain[t] >= 0 {
			mine[c.chain[t]] = 2*c.place[t] + 1
		}
		if t := v - s.commit(0); t >= 0 && int(t) < len(s.txns) && c.chain[t] >= 0 {
			mine[c.chain[t]] = 2*c.place[t] + 2
		}
		for _, e := range c.graph.out(v) {
			next := c.of(e.to)
			for i, n := range mine {
				next[i] = max(next[i], n)
			}
		}
	}
	return true
}

func (c *clocks) of(node int32) []int32 {
	return c.at[int(node)*c.chains : (int(node)+1)*c.chains]
}

// started reports whether a writer starts before another one commits.
func (c *clocks) started(s *solver, x, y int32) bool {
	return c.of(s.commit(y))[c.chain[x]] >= 2*c.place[x]+1
}

// committed reports whether a writer commits before a transaction starts.
func (c *clocks) committed(x, y int32) bool { return c.of(y)[c.chain[x]] >= 2*c.place[x]+2 }

// lastBefore returns the last write of a row that is committed before a
// transaction starts, or -1.
func (c *clocks) lastBefore(s *solver, row row, t int32) int32 {
	now := c.of(t)[row.chain]
	n := sort.Search(len(row.writes), func(i int) bool { return 2*c.place[s.writes[row.writes[i]].txn]+2 > now })
	if n > 0 && s.writes[row.writes[n-1]].txn == t { // its own node
		n--
	}
	if n == 0 {
		return -1
	}
	return row.writes[n-1]
}

// firstStarted returns the place in a row of the first write that is committed
// after the writer of a version has started: of that version at the latest, if it
// is in the row.
func (c *clocks) firstStarted(s *solver, row row, v int32) int {
	from := s.writes[v].txn
	return sort.Search(len(row.writes), func(i int) bool { return c.started(s, from, s.writes[row.writes[i]].txn) })
}

// firstOther returns the first write of a row, from a place on, that is of none of
// two transactions, or -1.
func (s *solver) firstOther(row row, n int, x, y int32) int32 {
	for ; n < len(row.writes); n++ {
		if t := s.writes[row.writes[n]].txn; t != x && t != y {
			return row.writes[n]
		}
	}
	return -1
}
