package kernel

// A proc is unwound by stopping its coroutine: its yield returns false and it
// leaves by runtime.Goexit, which runs its deferred calls and which no recover
// of the user can hold up. A Goexit inside a coroutine travels on to the
// goroutine that resumed it, so that has to be a helper; and a coroutine
// cannot stop itself, so procs are unwound after the event that doomed them.

// doom marks a proc whose time is over.
func (s *Sim) doom(p *Proc) {
	if !p.done {
		s.doomed = append(s.doomed, p)
	}
}

// unwind stops the doomed procs. It is called between events.
func (s *Sim) unwind() {
	for len(s.doomed) > 0 {
		list := s.doomed
		s.doomed = nil
		for _, p := range list {
			p.end()
		}
	}
}

// Unwinding reports whether a dead proc's deferred calls are running. They are not actions of the
// system under test, because the process is gone.
func (s *Sim) Unwinding() bool { return s.unwound != nil }

// refuse reports whether a dead proc's deferred call asks for something, which then is inert.
func (s *Sim) refuse(what string, n *Node) bool {
	if s.unwound == nil {
		return false
	}
	s.inert(what, n)
	return true
}

// refuseEvent is refuse for an event, to be called while a dead proc is unwound. That still wakes
// the procs that wait for a lock that it held.
func (s *Sim) refuseEvent(ev Event, n *Node) bool {
	if _, wakes := ev.(*signalTurn); wakes {
		return false
	}
	return s.refuse("schedule", n)
}

// end runs the deferred calls of a parked proc. One that has never run has
// none.
func (p *Proc) end() {
	if p.done {
		return
	}
	p.doomed = true
	if p.stop != nil {
		before := p.sim.unwound
		p.sim.unwound = p
		defer func() { p.sim.unwound = before }()
		ended := make(chan struct{})
		//faultline:allow goroutine a Goexit in the coroutine would end the goroutine that stops it
		go func() {
			defer close(ended)
			p.stop()
		}()
		<-ended //faultline:allow blocking the coroutine ends at once
	}
	p.done = true
}

// Close ends every proc that still runs. The run's results stay readable. Further calls are inert,
// including the procs' deferred calls. [Sim.Run] calls Close itself. From inside the run, use
// [Sim.Stop] instead.
func (s *Sim) Close() {
	if !s.enter() {
		return
	}
	defer s.leave()
	s.trace.flush()
	s.closed, s.trace.off = true, true
	for _, n := range s.nodes {
		for _, p := range n.procs {
			s.doom(p)
		}
		n.procs = nil
	}
	for _, p := range s.procs {
		s.doom(p)
	}
	s.procs = nil
	s.unwind()
}

// Closed reports whether [Sim.Close] was called.
func (s *Sim) Closed() bool { return s.closed }
