package kernel

import (
	"errors"
	"fmt"
	"slices"
)

// HoldsUntil is returned by an invariant that holds and cannot fail before the given time.
// [Sim.Invariant] skips the check until then. [MaxTime] means never again.
type HoldsUntil Time

// Error describes the value, for code that treats it as an error.
func (h HoldsUntil) Error() string { return "the check holds until " + Time(h).String() }

// invariant is a check that must hold after every event.
type invariant struct {
	name  string
	nodes map[*Node]bool // nil: after every event
	check func(n *Node) error
	from  Time // not called before
	runs  uint64
	cost  int64
	hook  bool // of AfterEvents or Observe
	plain bool // it needs no call of Config.Switch
}

// InvariantStats says how often an invariant was checked and what that cost.
type InvariantStats struct {
	Name string // name of the invariant
	Runs uint64 // how often it was checked
	Cost int64  // in units of Config.Stopwatch, 0 without one
}

// Invariant adds a check that is called after every event, in the order in which invariants were
// added. n is the node that the event ran on, nil for events of the world, so that a check can look
// only at what may have changed. An error other than [HoldsUntil] ends the run; its text is the
// failure's message. If nodes are given, the check runs only after their events. An invalid name
// (see [CheckName]), a duplicate name and a nil check are setup errors.
func (s *Sim) Invariant(name string, check func(n *Node) error, nodes ...*Node) {
	if s.refuse("invariant", nil) {
		return
	}
	err := CheckName(name)
	switch {
	case name == "":
		err = errors.New("kernel: an invariant has an empty name; give each check one")
	case err != nil:
		err = fmt.Errorf("kernel: an invariant cannot be called %q: %w", name, err)
	case check == nil:
		err = fmt.Errorf("kernel: the invariant %q has no check", name)
	case slices.ContainsFunc(s.invariants, func(v *invariant) bool { return v.name == name }):
		err = fmt.Errorf("kernel: two invariants are called %q; names must be unique", name)
	}
	if err != nil {
		s.Misuse(err)
		return
	}
	v := &invariant{name: name, check: check}
	if len(nodes) > 0 {
		v.nodes = make(map[*Node]bool, len(nodes))
		for _, n := range nodes {
			v.nodes[n] = true
		}
	}
	s.invariants = append(s.invariants, v)
}

// AfterEvents calls f after every event, among the invariants, with the node
// that the event ran on or nil. Unlike a check f may act, for example crash a
// node.
func (s *Sim) AfterEvents(f func(n *Node)) {
	if s.refuse("hook", nil) {
		return
	}
	check := func(n *Node) error { f(n); return nil }
	s.invariants = append(s.invariants, &invariant{name: "after an event", check: check, hook: true})
}

// Observe is like [Sim.AfterEvents] for an f that only looks at the simulator. [Config.Switch] is not called before it, so
// f must use no package variable of a program. That is much faster where ordinary programs run.
func (s *Sim) Observe(f func(n *Node)) {
	if s.refuse("hook", nil) {
		return
	}
	s.AfterEvents(f)
	s.invariants[len(s.invariants)-1].plain = true
}

// InvariantStats returns the statistics of all invariants, in their order.
func (s *Sim) InvariantStats() []InvariantStats {
	out := []InvariantStats{}
	for _, v := range s.invariants {
		if !v.hook {
			out = append(out, InvariantStats{v.name, v.runs, v.cost})
		}
	}
	return out
}

// judge checks the invariants after an event on n.
func (s *Sim) judge(n *Node) {
	hasSwitched := false
	for i, v := range s.invariants {
		if s.now < v.from || v.nodes != nil && !v.nodes[n] {
			continue
		}
		if !hasSwitched && !v.plain {
			s.switchTo(nil) // not for checks that are not called: it takes long where programs run
			hasSwitched = true
		}
		v.runs++
		s.judging = i + 1
		var err error
		if s.cfg.Stopwatch == nil {
			err = v.check(n)
		} else {
			began := s.cfg.Stopwatch()
			err = v.check(n)
			v.cost += s.cfg.Stopwatch() - began
		}
		if err == nil {
			continue
		}
		until, holds := errors.AsType[HoldsUntil](err)
		if !holds {
			s.Fail(Failure{Kind: KindInvariant, Check: v.name, Message: err.Error()})
			break
		}
		v.from = Time(until)
	}
	s.judging = 0
}

// Guard calls check outside the run's events. A panic in check fails the run under the given name,
// with its stack.
func (s *Sim) Guard(name string, check func() error) (err error) {
	s.guard = name
	s.guarded(func() { err = check() })
	s.guard = ""
	return err
}

// checking returns the name of the check that is running, or "".
func (s *Sim) checking() string {
	if s.judging > 0 {
		return s.invariants[s.judging-1].name
	}
	return s.guard
}
