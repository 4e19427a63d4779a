package kernel

import (
	"errors"
	"slices"
	"time"
)

// Mutex is a lock for the procs of a process, which wait for it in virtual time and get it in
// the order in which they came. One proc runs at a time, so a lock is only needed around code
// that waits, such as a write to disk. The zero value is unlocked.
type Mutex struct {
	locked bool
	line   waitLine
}

var errUnlocked = errors.New("kernel: Unlock of a Mutex that is not locked")

// Lock waits until no other proc has the lock.
func (m *Mutex) Lock(p *Proc) {
	if m.TryLock() {
		return
	}
	m.line.wait(p) // Unlock hands the lock over
}

// TryLock takes the lock if no proc has it, and reports whether it did.
func (m *Mutex) TryLock() bool {
	free := !m.locked
	m.locked = true
	return free
}

// Unlock gives the lock to the next proc that waits for it.
func (m *Mutex) Unlock() {
	if !m.locked {
		panic(errUnlocked)
	}
	m.locked = m.line.next()
}

// Cond is a condition variable for procs, like [sync.Cond]. L guards the condition.
type Cond struct {
	L    *Mutex
	line waitLine
}

// Wait unlocks L, waits for a call of Signal or Broadcast, and locks L again. Call it in a loop
// that checks the condition.
func (c *Cond) Wait(p *Proc) {
	c.L.Unlock()
	c.line.wait(p)
	c.L.Lock(p)
}

// WaitTimeout is like [Cond.Wait] with a timeout of d on the node's monotonic clock. It reports
// whether the proc was woken in time.
func (c *Cond) WaitTimeout(p *Proc, d time.Duration) bool {
	c.L.Unlock()
	woken := c.line.waitTimeout(p, d)
	c.L.Lock(p)
	return woken
}

// Signal wakes the proc that has waited longest, if any.
func (c *Cond) Signal() { c.line.next() }

// Broadcast wakes all procs that wait.
func (c *Cond) Broadcast() {
	for c.line.next() {
	}
}

// waitLine is procs that wait for their turn.
type waitLine struct{ places []*place }

type place struct {
	proc *Proc
	turn Signal
}

func (l *waitLine) enter(p *Proc) *place {
	at := &place{proc: p}
	l.places = append(l.places, at)
	return at
}

// wait waits for the proc's turn.
func (l *waitLine) wait(p *Proc) { p.Wait(&l.enter(p).turn) }

// waitTimeout is wait that gives up when d has passed, and reports whether it was its turn.
func (l *waitLine) waitTimeout(p *Proc, d time.Duration) bool {
	at := l.enter(p)
	if p.WaitTimeout(&at.turn, d) {
		return true
	}
	l.places = slices.DeleteFunc(l.places, func(other *place) bool { return other == at })
	return false
}

// next gives the first proc that is alive its turn. It reports whether there was one.
func (l *waitLine) next() bool {
	for len(l.places) > 0 {
		first := l.places[0]
		l.places = l.places[1:]
		if !first.proc.over() {
			first.turn.Set()
			return true
		}
	}
	return false
}
