package machines

import (
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/kernel/fact"
)

// roleTracer tells stories who has which role. It only adds facts to a full trace, so a run is the same without it.
type roleTracer struct {
	set     *Set
	roles   []*tracedRole
	records uint64 // that the trace had when the last fact was added
}

// tracedRole is a role of the servers of one kind.
type tracedRole struct {
	name    string
	kind    Kind
	has     func(*kernel.Node) bool
	holders map[string]bool // as the trace has them
}

// TraceRole notes in a full trace when a server of some kind gains or loses a role. has is then called after
// every event, so it must not wait for a lock of an ordinary program.
func (s *Set) TraceRole(name string, kind Kind, has func(*kernel.Node) bool) {
	if s.Sim.Level() != kernel.LevelFull {
		return
	}
	if s.tracer == nil {
		s.tracer = &roleTracer{set: s}
		s.Sim.AfterEvents(s.tracer.afterEvent)
	}
	s.tracer.roles = append(s.tracer.roles, &tracedRole{name: name, kind: kind, has: has, holders: map[string]bool{}})
}

func (t *roleTracer) afterEvent(*kernel.Node) {
	sim := t.set.Sim
	if sim.RecordCount() == t.records { // a record has room for only one such fact
		return
	}
	var changes []fact.RoleChange
	for _, m := range t.set.Group(Servers) {
		for _, r := range t.roles {
			if m.Kind != r.kind {
				continue
			}
			if has := r.isHeldBy(m.Node); has != r.holders[m.Name()] {
				r.holders[m.Name()] = has
				changes = append(changes, fact.RoleChange{Node: m.Name(), Role: r.name, Has: has})
			}
		}
	}
	if len(changes) > 0 {
		fact.Roles.Add(sim, changes)
		t.records = sim.RecordCount()
	}
}

// isHeldBy reports whether a node has the role. A paused node keeps what it had. A panic counts as no, because a
// run with a full trace must not fail where the same run without that trace passes.
func (r *tracedRole) isHeldBy(n *kernel.Node) (has bool) {
	if n.State() != kernel.Up {
		return n.Alive() && r.holders[n.Name()]
	}
	defer func() { _ = recover() }()
	return r.has(n)
}
