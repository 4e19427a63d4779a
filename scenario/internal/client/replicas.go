package client

import (
	"slices"

	"github.com/hmdsefi/faultline/internal/runner/world/machines"
)

// command is a main package with its arguments, and the servers that run it.
type command struct {
	pkg           string
	args, servers []string
}

// ReplicaSets returns the servers that can replace each other. It also returns the other servers that share their main
// package. Call it after the setup.
func (c *Client) ReplicaSets() (sets [][]string, apart []string) {
	s := c.System
	namesOf := func(all []*machines.Machine) (names []string) {
		for _, m := range all {
			if !slices.Contains(s.Programs.Jobs(), m) {
				names = append(names, m.Name())
			}
		}
		return names
	}
	var commands []command
	for _, run := range s.Programs.Commands() {
		commands = append(commands, command{run.Package, run.Args, namesOf(run.Machines)})
	}
	servers := namesOf(s.Machines.Group(machines.Servers))
	var apis [][]string
	for _, step := range c.Steps {
		if step.API != nil {
			apis = append(apis, slices.DeleteFunc(step.API.Hosts(), func(host string) bool { return !slices.Contains(servers, host) }))
		}
	}
	return replicaSets(commands, apis, c.Model.SecondReplicas)
}

// replicaSets joins the servers that run a command with the same arguments, and then the hosts of each API. The remaining
// servers of a main package are replicas if a Go function reaches one of them as its second replica.
func replicaSets(commands []command, apis [][]string, secondReplicas []string) (sets [][]string, apart []string) {
	remaining := func(servers []string) (names []string) {
		for _, name := range servers {
			if !slices.Contains(slices.Concat(slices.Concat(sets...), apart, names), name) {
				names = append(names, name)
			}
		}
		return names
	}
	add := func(servers []string) {
		if names := remaining(servers); len(names) > 1 {
			sets = append(sets, names)
		}
	}
	serversOf := func(isLike func(command) bool) (servers []string) {
		for _, c := range commands {
			if isLike(c) {
				servers = append(servers, c.servers...)
			}
		}
		return servers
	}
	for _, c := range commands {
		add(serversOf(func(other command) bool { return other.pkg == c.pkg && slices.Equal(other.args, c.args) }))
	}
	for _, hosts := range apis {
		add(hosts)
	}
	for _, c := range commands {
		names := remaining(serversOf(func(other command) bool { return other.pkg == c.pkg }))
		if slices.ContainsFunc(names, func(name string) bool { return slices.Contains(secondReplicas, name) }) {
			add(names)
		} else if len(names) > 1 {
			apart = append(apart, names...)
		}
	}
	return sets, apart
}
