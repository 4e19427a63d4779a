package faultline

import (
	"fmt"
	"slices"

	"github.com/hmdsefi/faultline/fault"
)

// GoSpare adds a server whose program is ordinary Go, see [World.GoServer], to the group
// "spares". It is not started: a fault of kind [fault.Join] starts it at run time.
func (w *World) GoSpare(name string, main func(n *Node)) *Node {
	w.before("GoSpare")
	n := w.goNode(goServerNode, name, main, w.sim.AddMachine)
	w.programs.servers = append(w.programs.servers, name)
	w.spares = append(w.spares, n)
	w.Group("spares", n)
	return n
}

// GoVersion names another version of the program of servers that run ordinary Go, such as "v2" or
// "small batches", for faults of kind [fault.Upgrade]. main is the main function of that version.
// It starts with the previous version's files and fresh package variables. Use it for nodes of
// [World.GoServer], [World.GoServers] and [World.GoSpare], and [World.Version] for callback nodes.
func (w *World) GoVersion(name string, main func(n *Node), nodes ...*Node) {
	if !w.before("GoVersion") {
		return
	}
	switch {
	case main == nil:
		w.sim.Misuse(fmt.Errorf("faultline: GoVersion(%q) is given no function; give it the main function of that version", name))
		return
	case len(nodes) == 0:
		w.sim.Misuse(fmt.Errorf("faultline: GoVersion(%q) is given no nodes; name the servers that can run that version", name))
		return
	}
	for _, n := range nodes {
		if !w.made("GoVersion", name, n) || !w.canHaveVersion("GoVersion", name, n) || !w.nameVersion(name, n) {
			continue
		}
		if w.programs.runtime != nil { // otherwise adding the node was an error
			w.injector.Version(name, n.Node, w.program(n, main))
		}
	}
}

// nameVersion adds the name of a version to a node, and reports whether it is new.
func (w *World) nameVersion(name string, n *Node) bool {
	if slices.Contains(n.versions, name) {
		w.sim.Misuse(fmt.Errorf("faultline: two versions of node %s are called %q; names must be unique on a node", n.Name(), name))
		return false
	}
	n.versions = append(n.versions, name)
	return true
}

// graceful returns a script whose upgrades stop ordinary Go programs with SIGTERM. Schedules say
// so themselves: an upgrade without a grace period kills at once.
func (w *World) graceful(script []fault.Fault) []fault.Fault {
	script = slices.Clone(script)
	for i, f := range script {
		if f.Kind == fault.Upgrade && f.Grace == 0 && w.programs.files != nil {
			script[i].Grace = fault.DefaultGrace
		}
	}
	return script
}

// canHaveVersion reports whether a node can run what a call names as a version of its
// program.
func (w *World) canHaveVersion(call, name string, n *Node) bool {
	why := ""
	switch {
	case n.kind == goClientNode:
		why = "is a client in ordinary Go and has no versions; give it servers"
	case call == "GoVersion" && n.kind == callbackNode:
		why = "does not run ordinary Go; use World.Version for it"
	case call == "Version" && n.kind != callbackNode:
		why = "runs ordinary Go; use World.GoVersion for it"
	default:
		return true
	}
	w.sim.Misuse(fmt.Errorf("faultline: %s(%q) is given node %s, which %s", call, name, n.Name(), why))
	return false
}
