package kernel

import (
	"cmp"
	"fmt"
	"slices"
)

// Change is a change of a node's process.
type Change uint8

const (
	// Killed: the process ended; the machine, its page cache and its clocks go
	// on.
	Killed Change = iota
	// PowerLost: the machine lost power, and with it everything in memory.
	PowerLost
	// Started: a new incarnation is about to start.
	Started
	// Suspended means that the process was paused.
	Suspended
	// Resumed: the process goes on.
	Resumed
)

// Lifecycle is notified when a node's process changes. Modules that keep state for a machine (its
// disk, its network port) implement it.
type Lifecycle interface {
	// NodeChanged is called on the simulator's stack, after the node's State and Boot have changed.
	// For [Started] it is called before the program is created.
	NodeChanged(n *Node, c Change)
}

// Watch adds a listener to the node. Listeners are called in the order in
// which they were added.
func (n *Node) Watch(l Lifecycle) {
	if !n.sim.refuse("watch", n) {
		n.watch = append(n.watch, l)
	}
}

func (n *Node) tell(c Change) {
	for _, l := range n.watch {
		l.NodeChanged(n, c)
	}
}

// Start starts a new incarnation of a node that is down, as an event of its
// own at the current time. On a node that is not down it is inert.
func (n *Node) Start() {
	if n.sim.Unwinding() || n.state != Down || n.starting {
		n.sim.inert("start", n)
		return
	}
	n.starting = true
	n.sim.Schedule(n.sim.now, n, Device, Func(n.startNow))
}

// CancelStart cancels a pending start, such as the start by [Sim.AddNode].
func (n *Node) CancelStart() { n.starting = false }

func (n *Node) startNow() {
	if !n.starting {
		return
	}
	n.starting = false
	s := n.sim
	n.boot++
	n.state = Up
	n.block()
	n.rng = nil
	s.Emit(s.syms.boot).On(n).Done()
	n.tell(Started)
	if n.state == Down { // a listener has crashed it
		return
	}
	h := n.factory(n)
	switch {
	case n.state == Down: // it has crashed itself
	case h == nil:
		s.Misuse(fmt.Errorf("kernel: the factory of node %q returned no handler", n.name))
	default:
		n.handler = h
		h.Start()
	}
}

// Kill ends the node's process; its machine stays on. What the process wrote
// to files is still in the page cache. On a node that is down it is inert.
//
// A node may crash itself: the event then runs to its end, but its further calls for the node are
// inert.
func (n *Node) Kill() { n.crash(Killed, n.sim.syms.kill) }

// PowerLoss cuts the machine's power: the process ends as in [Node.Kill], and all memory is lost.
// It also works while the process is down, and then loses the page cache.
func (n *Node) PowerLoss() { n.crash(PowerLost, n.sim.syms.powerLoss) }

func (n *Node) crash(c Change, kind Sym) {
	s := n.sim
	if s.Unwinding() || n.state == Down && c == Killed {
		s.inert("kill", n)
		return
	}
	s.Emit(kind).On(n).Done()
	if n.state == Down {
		n.tell(c)
		return
	}
	n.state, n.handler = Down, nil
	n.block()
	for _, t := range n.timers {
		t.armed, t.held = false, 0
	}
	clear(n.timers)
	n.timers = n.timers[:0]
	for _, p := range n.procs {
		s.doom(p)
	}
	clear(n.procs)
	n.procs = n.procs[:0]
	n.tell(c)
	n.release(nil)
	if s.entry.Load() == entryFree { // between events
		s.unwind()
	}
}

// Pause stops the node's process without ending it, like a long garbage
// collection or a stopped virtual machine: messages and timers wait. On a node
// that is not up it is inert.
func (n *Node) Pause() {
	s := n.sim
	if s.Unwinding() || n.state != Up {
		s.inert("pause", n)
		return
	}
	n.state = Paused
	n.block()
	s.Emit(s.syms.pause).On(n).Done()
	n.tell(Suspended)
}

// Resume lets a paused process go on: everything that waited runs at the
// current time, in the order in which it was due. On a node that is not paused
// it is inert.
func (n *Node) Resume() { n.resume(func() []uint32 { return nil }) }

// ResumeTimersLast is [Node.Resume], but timers that have expired fire after everything else that
// waited, as in a process that reads its sockets first. The node may then serve a request before
// the timer that ends its lease.
func (n *Node) ResumeTimersLast() {
	n.resume(func() []uint32 {
		n.moveTimersBack()
		return nil
	})
}

// ResumeAnyOrder is [Node.Resume], but messages that waited arrive in any order,
// before, between and after the timers that have expired, as in a process that
// reads its sockets in parallel. Timers fire in the order in which they were due, and
// [Ordered] messages keep theirs.
func (n *Node) ResumeAnyOrder() { n.resume(n.mix) }

// resume lets a paused process go on. arrange may reorder the backlog, and returns the
// ties for release.
func (n *Node) resume(arrange func() (ties []uint32)) {
	s := n.sim
	if s.Unwinding() || n.state != Paused {
		s.inert("resume", n)
		return
	}
	n.state = Up
	n.block()
	s.Emit(s.syms.resume).On(n).Done()
	n.tell(Resumed)
	ties := arrange()
	if n.slow.cost > 0 {
		n.serveLater()
		return
	}
	n.release(ties)
}

// hold keeps an event that has come up while the node is paused or busy.
func (n *Node) hold(i uint32) {
	b := &n.sim.slab
	n.backlog = append(n.backlog, b.slots[i])
	if t := b.slots[i].timer; t != nil {
		t.held = len(n.backlog)
		t.unqueue()
		t.settle()
	} else {
		b.release(i)
	}
	if n.state == Up {
		n.serveLater()
	}
}

// moveTimersBack puts the timers of the backlog behind everything else.
func (n *Node) moveTimersBack() {
	var others, timers []slot
	for _, sl := range n.waiting() {
		if sl.timer == nil {
			others = append(others, sl)
		} else {
			timers = append(timers, sl)
		}
	}
	n.putBack(slices.Concat(others, timers))
}

// mix puts the messages of the backlog in a random order. Everything else keeps its order. It
// returns ties, with which timers that are armed now and expire at once also come in between.
func (n *Node) mix() (ties []uint32) {
	slots := n.waiting()
	places := make([]int, len(slots)) // by tie
	drawn := make([]uint32, len(slots))
	for i := range slots {
		places[i], drawn[i] = i, n.sim.tie(n)
	}
	slices.SortStableFunc(places, func(a, b int) int { return cmp.Compare(drawn[a], drawn[b]) })
	slices.Sort(drawn)

	var ordered []slot
	for _, sl := range slots {
		if !sl.mobile() {
			ordered = append(ordered, sl)
		}
	}
	mixed := make([]slot, len(slots))
	for i, from := range places {
		mixed[i] = slots[from]
		if !mixed[i].mobile() {
			mixed[i], ordered = ordered[0], ordered[1:]
		}
	}
	n.putBack(mixed)
	return drawn
}

// mobile reports whether the slot may overtake others: it is a message that need not stay in
// order, and not something that the process itself has begun.
func (sl *slot) mobile() bool {
	if sl.timer != nil || sl.scope != AnyBoot {
		return false
	}
	o, is := sl.ev.(Ordered)
	return !is || !o.InOrder()
}

// waiting returns the backlog without timers that were stopped or armed anew since.
func (n *Node) waiting() (slots []slot) {
	for i, sl := range n.backlog[n.slow.head:] {
		if sl.timer == nil || sl.timer.held == n.slow.head+i+1 {
			slots = append(slots, sl)
		}
	}
	return slots
}

// putBack makes the slots the backlog.
func (n *Node) putBack(slots []slot) {
	n.backlog, n.slow.head = slots, 0
	for i, sl := range slots {
		if sl.timer != nil {
			sl.timer.held = i + 1
		}
	}
}

// release queues again what waited for the node, with these ties. Without ties, small ones
// keep its order, before everything else of this instant.
func (n *Node) release(ties []uint32) {
	s := n.sim
	for i, sl := range n.backlog {
		if i < n.slow.head {
			continue
		}
		tie := uint32(i)
		if ties != nil {
			tie = ties[i]
		}
		t := sl.timer
		switch {
		case t == nil:
			seat := s.slab.alloc()
			s.slab.slots[seat] = sl
			s.queue.push(makeKey(s.now, tie, seat))
		case t.held == i+1: // neither stopped nor armed anew since
			t.held = 0
			t.due = makeKey(s.now, tie, 0)
			t.aim()
		}
	}
	clear(n.backlog)
	n.backlog, n.slow.head = n.backlog[:0], 0
}

// inert records that something was asked of a node in a state in which it has
// no effect. Before the run that is a mistake of the setup.
func (s *Sim) inert(what string, n *Node) {
	if s.event == 0 && n != nil {
		s.Misuse(fmt.Errorf("kernel: %q was asked of node %s before the run, when it has not started; do it in the program's Start or in an event", what, n.name))
		return
	}
	s.Emit(s.syms.inert).On(n).Sym(s.syms.what, s.Sym(what)).Done()
}
