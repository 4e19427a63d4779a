package isolation

import (
	"cmp"
	"container/heap"
	"slices"

	"github.com/hmdsefi/faultline/history"
)

// replay runs the transactions one after another; of snapshots, it runs their
// starts and commits. A version is overwritten only once everybody who read it has
// started. A replay that reaches the end proves that the level holds.
type replay struct {
	*solver
	before   []int32 // for each node, the edges from nodes that have not run
	ready    urgent
	deadline []history.Point // for each transaction, when it or a reader of it returns first
	keys     []replayed
	readers  []int32 // of each version
	reads    [][]int32
}

// replayed is a key during a replay.
type replayed struct {
	now     int32   // the version, -1 before any write
	unread  int32   // how many have yet to read it
	holder  int32   // the version that a snapshot that has started will write, or -1
	waiting urgent  // nodes that cannot write the key yet
	updates []int32 // the same, of those that read it first
}

// urgent are nodes, the most urgent ones first.
type urgent struct {
	nodes   []int32
	compare func(x, y int32) int
}

func (u *urgent) Len() int           { return len(u.nodes) }
func (u *urgent) Less(i, j int) bool { return u.compare(u.nodes[i], u.nodes[j]) < 0 }
func (u *urgent) Swap(i, j int)      { u.nodes[i], u.nodes[j] = u.nodes[j], u.nodes[i] }
func (u *urgent) Push(x any)         { u.nodes = append(u.nodes, x.(int32)) }
func (u *urgent) Pop() any {
	last := u.nodes[len(u.nodes)-1]
	u.nodes = u.nodes[:len(u.nodes)-1]
	return last
}

// pick returns two versions of a key whose order is not known, and at which a
// replay got stuck; done if it reached the end.
func (s *solver) pick() (v, w int32, done bool) {
	if s.view {
		return s.guess()
	}
	r := s.replayed()
	if r == nil {
		return 0, 0, true
	}
	for k := range r.keys {
		key := &r.keys[k]
		for _, n := range append(key.waiting.nodes, key.updates...) {
			w := s.final(s.txnOf(n), int32(k))
			for _, v := range []int32{key.now, key.holder} {
				if v >= 0 && s.open(v, w) {
					return v, w, false
				}
			}
		}
	}
	return s.anyOpen()
}

// replayed returns nil if a replay reaches the end, and otherwise where it is.
func (s *solver) replayed() *replay {
	r := s.newReplay()
	ran := 0
	for r.ready.Len() > 0 {
		*s.steps -= 8 // about what it costs, compared with a clock
		if r.step(heap.Pop(&r.ready).(int32)) {
			ran++
		}
	}
	if ran == len(r.before) {
		return nil
	}
	return r
}

func (s *solver) newReplay() *replay {
	r := &replay{solver: s, keys: make([]replayed, len(s.keys)), readers: make([]int32, len(s.writes)),
		reads: make([][]int32, len(s.txns)), deadline: make([]history.Point, len(s.txns))}
	for k := range r.keys {
		r.keys[k] = replayed{now: -1, holder: -1, waiting: urgent{compare: r.compare}}
	}
	r.ready.compare = r.compare
	for t := range s.txns {
		r.deadline[t] = returned(s.txns[t].op)
	}
	for i := range s.reads {
		x := &s.reads[i]
		if !s.tells(x) {
			continue
		}
		r.reads[x.txn] = append(r.reads[x.txn], int32(i))
		if x.write < 0 {
			r.keys[x.key].unread++
			continue
		}
		r.readers[x.write]++
		if by := s.writes[x.write].txn; comparePoints(r.deadline[x.txn], r.deadline[by]) < 0 {
			r.deadline[by] = r.deadline[x.txn]
		}
	}
	r.before, r.ready.nodes = s.clocks.graph.incoming()
	heap.Init(&r.ready)
	return r
}

// returned is when an operation returned or was given up, or the end of time.
func returned(op *history.Operation) history.Point {
	if op.Return != (history.Point{}) {
		return op.Return
	}
	return history.Point{Time: 1<<63 - 1, Event: 1<<64 - 1}
}

// compare puts nodes that write nothing first, and then the earliest deadline.
func (r *replay) compare(x, y int32) int {
	t, u := r.writer(x), r.writer(y)
	switch {
	case t >= 0 && u >= 0:
		return cmp.Or(comparePoints(r.deadline[t], r.deadline[u]), cmp.Compare(x, y))
	case t >= 0:
		return 1
	case u >= 0:
		return -1
	}
	return cmp.Compare(x, y)
}

// writer returns the transaction of a node that starts one which writes, or -1.
func (r *replay) writer(n int32) int32 {
	if int(n) < len(r.txns) && len(r.finals[n]) > 0 {
		return n
	}
	return -1
}

// step runs a node, or lets it wait for a key and returns false.
func (r *replay) step(n int32) bool {
	t := r.txnOf(n)
	if t >= 0 {
		if k := r.blocked(n, t); k >= 0 {
			if key := &r.keys[k]; n == r.commit(t) && r.reading(t, k) > 0 {
				key.updates = append(key.updates, n)
			} else {
				heap.Push(&key.waiting, n)
			}
			for _, w := range r.finals[t] { // another one may use what this one cannot
				if r.writes[w].key != k {
					r.wake(r.writes[w].key)
				}
			}
			return false
		}
		if n == t {
			r.start(t)
		}
		if n == r.commit(t) {
			for _, w := range r.finals[t] {
				key := &r.keys[r.writes[w].key]
				key.now, key.unread, key.holder = w, r.readers[w], -1
				r.wake(r.writes[w].key)
			}
		}
	}
	for _, e := range r.clocks.graph.out(n) {
		if r.before[e.to]--; r.before[e.to] == 0 {
			heap.Push(&r.ready, e.to)
		}
	}
	return true
}

// start lets a transaction read.
func (r *replay) start(t int32) {
	for _, i := range r.reads[t] {
		k := r.parsed.reads[i].key
		r.keys[k].unread--
		r.wake(k)
	}
	if r.snapshot {
		for _, w := range r.finals[t] {
			r.keys[r.writes[w].key].holder = w
		}
	}
}

// wake lets a node that waits for a key try again, if one can write the key now.
func (r *replay) wake(k int32) {
	key := &r.keys[k]
	for i, n := range key.updates {
		if !r.mustWait(n, k) {
			key.updates = slices.Delete(key.updates, i, i+1)
			heap.Push(&r.ready, n)
			return
		}
	}
	if key.waiting.Len() > 0 && !r.mustWait(key.waiting.nodes[0], k) {
		heap.Push(&r.ready, heap.Pop(&key.waiting))
	}
}

// blocked returns a key that a node cannot write yet, or -1.
func (r *replay) blocked(n, t int32) int32 {
	for _, w := range r.finals[t] {
		if k := r.writes[w].key; r.mustWait(n, k) {
			return k
		}
	}
	return -1
}

// mustWait reports that a key cannot be written yet: that others have to read it
// before, or that another snapshot is going to write it.
func (r *replay) mustWait(n, k int32) bool {
	t, key := r.txnOf(n), &r.keys[k]
	switch {
	case n != r.commit(t):
		return key.holder >= 0
	case r.snapshot: // what it read itself it has read
		return key.unread > 0
	}
	return key.unread > r.reading(t, k)
}

// reading returns how many reads of a key a transaction has.
func (r *replay) reading(t, k int32) (n int32) {
	for _, i := range r.reads[t] {
		if r.parsed.reads[i].key == k {
			n++
		}
	}
	return n
}

// txnOf returns the transaction of a node, or -1.
func (s *solver) txnOf(n int32) int32 {
	if n >= s.nodes {
		n -= s.nodes
	}
	if int(n) < len(s.txns) {
		return n
	}
	return -1
}

// open reports whether two versions may be in either order.
func (s *solver) open(v, w int32) bool {
	x, y := s.writes[v].txn, s.writes[w].txn
	return x != y && !s.clocks.committed(x, y) && !s.clocks.committed(y, x)
}

// anyOpen returns two versions of a key that may be in either order; done if
// there are none.
func (s *solver) anyOpen() (v, w int32, done bool) {
	last := slices.Repeat([]int32{-1}, len(s.keys))
	for _, n := range s.clocks.topological {
		t := s.txnOf(n)
		if t < 0 || n != s.commit(t) {
			continue
		}
		for _, w := range s.finals[t] {
			k := s.writes[w].key
			if last[k] >= 0 && s.open(last[k], w) {
				return last[k], w, false
			}
			last[k] = w
		}
	}
	return 0, 0, true
}

// guess tries the order of versions in which the transactions returned, as far as
// the edges allow it. It returns what pick does.
func (s *solver) guess() (v, w int32, done bool) {
	if v, w, done = s.anyOpen(); done {
		return v, w, true
	}
	mark, last := len(s.arcs), map[int32]int32{}
	for _, n := range s.byReturn() {
		if t := s.txnOf(n); t >= 0 {
			for _, x := range s.finals[t] {
				k := s.writes[x].key
				if before, ok := last[k]; ok {
					s.write(before, x, reason{read: -1})
				}
				last[k] = x
			}
		}
	}
	done = s.settle() == possible
	s.undo(mark)
	return v, w, done
}

// byReturn sorts the nodes by their return, as far as the edges allow it.
func (s *solver) byReturn() []int32 {
	g := s.clocks.graph
	before, roots := g.incoming()
	ready := urgent{compare: func(x, y int32) int {
		t, u := s.txnOf(x), s.txnOf(y)
		if t < 0 || u < 0 {
			return cmp.Compare(t, u)
		}
		return cmp.Or(comparePoints(returned(s.txns[t].op), returned(s.txns[u].op)), cmp.Compare(x, y))
	}}
	for _, n := range roots {
		heap.Push(&ready, n)
	}
	out := make([]int32, 0, g.nodes())
	for ready.Len() > 0 {
		n := heap.Pop(&ready).(int32)
		out = append(out, n)
		for _, e := range g.out(n) {
			if before[e.to]--; before[e.to] == 0 {
				heap.Push(&ready, e.to)
			}
		}
	}
	return out
}
