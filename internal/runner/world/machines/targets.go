package machines

import (
	"fmt"
	"slices"

	"github.com/hmdsefi/faultline/artifact"
)

// The groups that every world has.
const (
	Servers = "servers"
	Clients = "clients"
	Spares  = "spares"
)

// Join adds machines to a group.
func (s *Set) Join(group string, members ...*Machine) {
	for _, m := range members {
		s.Injector.Group(group, m.Node)
		s.noteGroup(group, m.Name())
	}
}

// leave takes a machine out of a group.
func (s *Set) leave(group string, m *Machine) {
	s.Injector.Ungroup(group, m.Node)
	for i, g := range s.groups {
		if g.Name == group {
			s.groups[i].Nodes = slices.DeleteFunc(g.Nodes, func(name string) bool { return name == m.Name() })
		}
	}
}

// noteGroup keeps a member of a group for the report.
func (s *Set) noteGroup(name, node string) {
	i := slices.IndexFunc(s.groups, func(g artifact.Group) bool { return g.Name == name })
	if i < 0 {
		i = len(s.groups)
		s.groups = append(s.groups, artifact.Group{Name: name})
	}
	s.groups[i].Nodes = append(s.groups[i].Nodes, node)
}

// Group returns the members of a group.
func (s *Set) Group(name string) (members []*Machine) {
	for _, g := range s.groups {
		if g.Name != name {
			continue
		}
		for _, member := range g.Nodes {
			members = append(members, s.Of(s.Sim.Node(member)))
		}
	}
	return members
}

// Groups returns all groups, for the report.
func (s *Set) Groups() []artifact.Group { return s.groups }

// ReserveRole reserves the name of a role or a side, and reports whether the call of the World is valid.
func (s *Set) ReserveRole(call, name string, hasFunction bool) bool {
	switch {
	case !s.InSetup(call):
	case s.roles[name]:
		s.Sim.Misuse(fmt.Errorf("faultline: two roles are called %q; names must be unique", name))
	case !hasFunction:
		s.Sim.Misuse(fmt.Errorf("faultline: %s(%q) is given no function", call, name))
	default:
		s.roles[name] = true
		return true
	}
	return false
}

// NeverRestart keeps random faults from ending the processes of machines.
func (s *Set) NeverRestart(list []*Machine) {
	for _, m := range list {
		s.Injector.NeverRestart(m.Node)
		m.IsKeptUp = true
	}
}

// NameVersion adds the name of a version to a machine, and reports whether it is new.
func (s *Set) NameVersion(name string, m *Machine) bool {
	if slices.Contains(m.versions, name) {
		s.Sim.Misuse(fmt.Errorf("faultline: two versions of node %s are called %q; names must be unique on a node", m.Name(), name))
		return false
	}
	m.versions = append(m.versions, name)
	return true
}

// CanHaveVersion reports whether a machine can run what a call of the World names as a version of its program.
func (s *Set) CanHaveVersion(call, name string, m *Machine) bool {
	why := ""
	switch {
	case m.Kind == GoClient:
		why = "is a client in ordinary Go and has no versions; give it servers"
	case call == "GoVersion" && m.Kind == Callback:
		why = "does not run ordinary Go; use World.Version for it"
	case call == "Version" && m.Kind != Callback:
		why = "runs ordinary Go; use World.GoVersion for it"
	default:
		return true
	}
	s.Sim.Misuse(fmt.Errorf("faultline: %s(%q) is given node %s, which %s", call, name, m.Name(), why))
	return false
}
