package kernel

import "time"

// Signal lets procs wait for an operation that completes later. The zero value is ready and not
// set. A signal is set once; after that, waits return at once.
type Signal struct {
	set     bool
	waiters []*Proc
	one     [1]*Proc // room for the usual number of them
}

// Set sets the signal, and wakes each waiting proc in an event at the current time. Further calls
// do nothing.
func (g *Signal) Set() {
	if g.set {
		return
	}
	g.set = true
	for _, p := range g.waiters {
		if !p.over() {
			p.sim.Schedule(p.sim.now, p.node, ThisBoot, (*signalTurn)(p))
		}
	}
	g.waiters = nil
}

// IsSet reports whether Set was called.
func (g *Signal) IsSet() bool { return g.set }

// remove takes a proc that has given up off the list.
func (g *Signal) remove(p *Proc) {
	for i, q := range g.waiters {
		if q == p {
			g.waiters = append(g.waiters[:i], g.waiters[i+1:]...)
			return
		}
	}
}

// signalTurn resumes a proc whose signal was set.
type signalTurn Proc

// Fire resumes the proc, unless its timeout came first.
func (t *signalTurn) Fire() {
	if p := (*Proc)(t); p.on != nil && p.on.set {
		p.turn()
	}
}

// Wait waits until the signal is set.
func (p *Proc) Wait(g *Signal) {
	if !g.set && p.mayWait() {
		p.waitFor(g)
	}
}

// WaitTimeout is like [Proc.Wait] with a timeout of d on the node's monotonic clock; it reports
// whether the signal is set.
func (p *Proc) WaitTimeout(g *Signal, d time.Duration) bool {
	if !g.set && p.mayWait() {
		p.timer.Reset(d)
		p.waitFor(g)
	}
	return g.set
}

func (p *Proc) waitFor(g *Signal) {
	if g.waiters == nil {
		g.waiters = g.one[:0]
	}
	g.waiters = append(g.waiters, p)
	p.on = g
	p.park(waitTurn)
	p.on = nil
	g.remove(p)
}
