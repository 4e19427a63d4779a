//go:build amd64 || arm64

package linux

import (
	"time"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
)

// netpoller has the methods that package internal/poll asks for.
type netpoller = interface {
	Prepare(mode int) int
	Wait(mode int) int
	SetDeadline(d int64, mode int)
	Evict()
	Close()
}

// Socket is a file with a network address.
type Socket interface {
	// LocalAddress returns the address for the trace.
	LocalAddress() string
}

// poller is what package internal/poll waits with, in place of epoll: it learns that
// something has changed since it was last prepared.
type poller struct {
	node        *kernel.Node
	fd          int
	file        *Description
	read, write pollSide
	closing     bool
}

type pollSide struct {
	changed bool
	passed  bool // the deadline
	waiter  Waiter
	timer   *kernel.Timer
	due     time.Duration // the deadline by the monotonic clock; in the past if there is none
}

// openPoller returns the poller for a descriptor of the calling program, or nil if the file is not
// pollable.
func openPoller(fd int) (_ netpoller, simulated bool) {
	caller := Enter()
	defer caller.Leave()
	d := caller.Lookup(fd)
	if d == nil {
		return nil, caller.System.Files != nil
	}
	if _, ok := d.File.(Pollable); !ok {
		return nil, true
	}
	for _, w := range d.watchers {
		if other, ok := w.(*poller); ok && other.fd == fd {
			return nil, true // epoll takes a descriptor only once
		}
	}
	p := &poller{node: caller.Node, fd: fd, file: d}
	d.watchers = append(d.watchers, p)
	return p, true
}

func (p *poller) notify(e Events) {
	if e&In != 0 {
		p.read.notify()
	}
	if e&Out != 0 {
		p.write.notify()
	}
}

func (p *poller) side(mode int) *pollSide {
	if mode == 'w' {
		return &p.write
	}
	return &p.read
}

func (s *pollSide) notify() {
	s.changed = true
	s.waiter.Wake()
}

// What package internal/poll is told.
const (
	pollReady = iota
	pollClosing
	pollTimeout
)

// Prepare comes before a call that may have to wait.
func (p *poller) Prepare(mode int) int {
	s := p.side(mode)
	s.changed = false
	return p.state(s)
}

func (p *poller) state(s *pollSide) int {
	switch {
	case p.closing:
		return pollClosing
	case s.passed:
		return pollTimeout
	}
	return pollReady
}

// Wait waits until something has changed, the deadline has passed or the descriptor is
// being closed.
func (p *poller) Wait(mode int) int {
	caller := simgo.Enter()
	defer caller.Leave()
	s := p.side(mode)
	for {
		if state := p.state(s); state != pollReady {
			return state
		}
		if s.changed {
			s.changed = false
			return pollReady
		}
		s.waiter.Wait()
	}
}

// SetDeadline sets when to stop waiting, in nanoseconds from now: 0 is never, and a
// negative one has passed.
func (p *poller) SetDeadline(d int64, mode int) {
	caller := simgo.Enter()
	defer caller.Leave()
	if mode == 'r' || mode == 'r'+'w' {
		p.limit(&p.read, time.Duration(d))
	}
	if mode == 'w' || mode == 'r'+'w' {
		p.limit(&p.write, time.Duration(d))
	}
}

func (p *poller) limit(s *pollSide, d time.Duration) {
	s.passed, s.due = d < 0, p.node.Monotonic()+d
	noteDeadline(p.idOf(s), int64(max(d, 0)))
	switch {
	case d > 0 && s.timer == nil:
		s.timer = p.node.NewTimerFunc(func() { p.pass(s) })
		s.timer.Reset(d)
	case d > 0:
		s.timer.Reset(d)
	case s.timer != nil:
		s.timer.Stop()
	}
	if s.passed {
		s.notify()
	}
}

// idOf returns a number that no other side of an open descriptor has in the process.
func (p *poller) idOf(s *pollSide) uint64 {
	if s == &p.write {
		return 2*uint64(p.fd) + 1
	}
	return 2 * uint64(p.fd)
}

// pass is called when a deadline has passed. That somebody has waited in vain is part of
// the run's trace.
func (p *poller) pass(s *pollSide) {
	if socket, ok := p.file.File.(Socket); ok && s.waiter.Waiting() {
		what := "read"
		if s == &p.write {
			what = "write"
		}
		sim := p.node.Sim()
		sim.Emit(sim.Sym("socket/deadline")).On(p.node).Str(sim.Sym("what"), what).Str(sim.Sym("at"), socket.LocalAddress()).Done()
	}
	s.passed = true
	s.notify()
}

// Evict ends the calls that wait, because the descriptor is being closed.
func (p *poller) Evict() {
	caller := simgo.Enter()
	defer caller.Leave()
	p.closing = true
	p.read.notify()
	p.write.notify()
}

// Close ends the use of the poller.
func (p *poller) Close() {
	caller := simgo.Enter()
	defer caller.Leave()
	for _, s := range []*pollSide{&p.read, &p.write} {
		if s.timer != nil {
			s.timer.Stop()
			noteDeadline(p.idOf(s), 0)
		}
	}
	p.file.unwatch(p)
}
