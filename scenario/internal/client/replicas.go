package client

import (
	"slices"

	"github.com/hmdsefi/faultline/internal/runner/world/machines"
)

// ReplicaSets returns the servers that run the same command with the same arguments, or that serve the same API.
// Call it after the setup.
func (c *Client) ReplicaSets() (sets [][]string) {
	s := c.System
	add := func(set []*machines.Machine) {
		var names []string
		for _, m := range set {
			isKnown := slices.Contains(slices.Concat(sets...), m.Name()) || slices.Contains(names, m.Name())
			if !isKnown && !slices.Contains(s.Programs.Jobs(), m) {
				names = append(names, m.Name())
			}
		}
		if len(names) > 1 {
			sets = append(sets, names)
		}
	}
	for _, command := range s.Programs.Commands() {
		var set []*machines.Machine
		for _, other := range s.Programs.Commands() {
			if other.Package == command.Package && slices.Equal(other.Args, command.Args) {
				set = append(set, other.Machines...)
			}
		}
		add(set)
	}
	servers := s.Machines.Group(machines.Servers)
	for _, step := range c.Steps {
		if step.API == nil {
			continue
		}
		var set []*machines.Machine
		for _, host := range step.API.Hosts() {
			if i := slices.IndexFunc(servers, func(m *machines.Machine) bool { return m.Name() == host }); i >= 0 {
				set = append(set, servers[i])
			}
		}
		add(set)
	}
	return sets
}
