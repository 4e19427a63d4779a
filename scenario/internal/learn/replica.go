package learn

import (
	"net/url"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/internal/runner/world/machines"
	"github.com/hmdsefi/faultline/scenario/internal/client"
	"github.com/hmdsefi/faultline/scenario/internal/model"
	"github.com/hmdsefi/faultline/scenario/internal/script"
	"github.com/hmdsefi/faultline/scenario/internal/system"
)

// findSecondReplicas returns the server that each Go function reaches only with script.Call.Replica 1, or "".
func findSecondReplicas(c *client.Client) []string {
	nodes := make([]string, len(c.Reads))
	for i, read := range c.Reads {
		if read.API != nil || read.Fake != nil {
			continue
		}
		if first := c.ServerOf(read, 0); first != "" {
			if second := c.ServerOf(read, 1); second != first {
				nodes[i] = second
			}
		}
	}
	return nodes
}

// Starts returns what the setup of a run says about the start of its replicas.
func Starts(c *client.Client) model.Starts {
	startup := c.System.Startup
	return model.Starts{
		Replicas: replicaSets(c),
		Length:   startup.First.Took().Truncate(time.Second) + time.Second,
		HasPhase: startup.Exists(),
	}
}

// replicaSets returns the servers that run the same command with the same arguments, or that
// serve the same API. It leaves out a replica that waits for another replica.
func replicaSets(c *client.Client) (sets [][]string) {
	s := c.System
	add := func(set []*machines.Machine) {
		var names []string
		for _, m := range set {
			waits := slices.ContainsFunc(s.Startup.Needs(m), func(other *machines.Machine) bool { return slices.Contains(set, other) })
			isKnown := slices.Contains(slices.Concat(sets...), m.Name()) || slices.Contains(names, m.Name())
			if !waits && !isKnown && !m.IsKeptUp && !slices.Contains(s.Programs.Jobs(), m) {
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
	for _, step := range c.Steps {
		if step.API != nil {
			add(serversOf(s, step.API))
		}
	}
	return sets
}

// serversOf returns the servers whose names are in the addresses of an API.
func serversOf(s *system.System, api *script.API) (servers []*machines.Machine) {
	for _, address := range api.Replicas {
		base, _ := url.Parse(address) // script.Scenario.HTTP has checked it.
		for _, m := range s.Machines.Group(machines.Servers) {
			if m.Name() == base.Hostname() {
				servers = append(servers, m)
			}
		}
	}
	return servers
}
