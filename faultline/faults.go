package faultline

import (
	"fmt"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/world/machines"
	"github.com/hmdsefi/faultline/internal/runner/world/supervisor"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simdisk"
)

// Faults makes the world draw its faults at random from rules, such as
// [fault.Default]. They happen before the quiet phase. Called again, it adds
// rules. If the world has ordinary Go programs, failing syncs and writes have to
// be asked for by name, see [fault.Rules.ForPrograms].
func (w *World) Faults(rules fault.Rules) {
	if w.before("Faults") {
		w.parts.Plan.AddRules(rules)
	}
}

// Script makes exactly these faults happen, in addition to random faults and outside their budget.
func (w *World) Script(faults ...fault.Fault) {
	if w.before("Script") {
		w.parts.Plan.AddScript(faults)
	}
}

// Active returns the faults in effect, for checks that hold only under some faults, such as "puts
// succeed while only a link is cut". It is the same in a replay. It is slow, so call it sparingly.
func (w *World) Active() []fault.Fault { return w.parts.Machines.Injector.Active() }

// Group adds nodes to the group of that name, for the targets of faults.
func (w *World) Group(name string, nodes ...*Node) {
	w.parts.Machines.Join(name, w.machinesFor("Group", name, nodes)...)
}

// Role names a role, such as "leader", that a server has while has returns true for its program. A
// third of the random faults that hit servers aim at a role. has must have no side effects: it is
// called when a fault fires, and never decides a fault of a replay. Stories say which callback server
// has the role, so a run with a full trace also calls has for those servers after every event.
//
// has cannot send a request. [Command.Role] reads the role of a command from its log. If the log
// does not have it, let a [World.GoClient] ask for it and keep it in a variable.
func (w *World) Role(name string, has func(n *Node) bool) {
	w.role("Role", name, has, func(name string, has func(*kernel.Node) bool) {
		w.parts.Machines.Injector.Role(name, has)
		w.parts.Machines.TraceRole(name, machines.Callback, has)
	})
}

// Side is like [World.Role], but random faults ignore it. Faults of [World.Script] name it in
// Target.Role, for example to hit the majority that a membership change replaces.
func (w *World) Side(name string, has func(n *Node) bool) {
	w.role("Side", name, has, w.parts.Machines.Injector.Side)
}

func (w *World) role(call, name string, has func(n *Node) bool, add func(string, func(*kernel.Node) bool)) {
	if !w.parts.Machines.ReserveRole(call, name, has != nil) {
		return
	}
	add(name, func(k *kernel.Node) bool {
		n := w.node(k)
		return n != nil && w.parts.Programs.Holds(&name, func() bool { return has(n) })
	})
}

// State names a predicate over the cluster, such as "two leaders", at which faults can be
// triggered. While a fault waits for it, it is called after every event, also in replays. It must
// have no side effects.
func (w *World) State(name string, holds func() bool) {
	switch {
	case !w.before("State"):
	case holds == nil:
		w.parts.Machines.Injector.State(name, nil) // which reports the mistake
	default:
		w.parts.Machines.Injector.State(name, func() bool { return w.parts.Programs.Holds(&name, holds) })
	}
}

// Points names points in the nodes' code, see [kernel.Node.Point]: random faults then strike when
// one is reached. Without it points are for scripts only. Once points are named, a trigger at an
// unnamed point is an error.
func (w *World) Points(names ...string) {
	if w.before("Points") {
		w.parts.Machines.Injector.Points(names...)
	}
}

// NeverRestart keeps random faults from ending the processes of these nodes: no kill, power loss,
// signal or upgrade. Use it for a dependency that keeps its data in memory. The nodes still pause,
// lose their connections and have slow disks. Faults that name a node still hit it.
func (w *World) NeverRestart(nodes ...*Node) {
	w.parts.Machines.NeverRestart(w.machinesFor("NeverRestart", "", nodes))
}

// CrashProfile says what a power loss leaves on the disks of nodes that run ordinary Go. The
// default is [simdisk.Ordered], a file system with a journal, on which most released software
// relies. With any other profile a new or renamed file is durable only after a sync of its
// directory, as in POSIX.
func (w *World) CrashProfile(p simdisk.Profile, nodes ...*Node) {
	if !w.before("CrashProfile") || !w.parts.Programs.Enable() {
		return
	}
	for _, n := range nodes {
		if w.made("CrashProfile", p.String(), n) {
			if err := w.parts.Programs.Files.SetCrashProfile(n.Node, p); err != nil {
				w.Sim().Misuse(err)
			}
		}
	}
}

// FailStop says which panics of nodes are deliberate, such as those of a database whose disk
// fails. Their process exits. Ordinary Go programs start again after a second, other nodes if
// [World.Supervise] says so. Every other panic that nothing recovers fails the run.
//
// A panic in an HTTP handler fails the run too, unless its value is [net/http.ErrAbortHandler]. So does a runtime
// error that a middleware recovers and turns into status 500. If such a panic is deliberate, the process goes on.
// So it does for the error of a write to a client that has gone, and under a workload for all but runtime errors.
// A further call adds to the first.
func (w *World) FailStop(deliberate func(n *Node, message string) bool) {
	if !w.before("FailStop") || deliberate == nil {
		return
	}
	w.parts.AddFailStop(func(n *kernel.Node, message string) bool { return deliberate(w.node(n), message) })
}

// Supervise restarts nodes after delay when they exit on their own, through [kernel.Node.Kill] or
// a panic that [World.FailStop] accepts. Without nodes, it applies to all nodes added so far. A
// node that a fault took down comes back when the fault ends.
func (w *World) Supervise(delay time.Duration, nodes ...*Node) {
	if !w.before("Supervise") {
		return
	}
	if delay < 0 {
		w.Sim().Misuse(fmt.Errorf("faultline: Supervise(%v): the delay must not be negative", delay))
		return
	}
	if len(nodes) == 0 {
		for _, k := range w.Sim().Nodes() {
			nodes = append(nodes, w.node(k))
		}
	}
	for _, n := range nodes {
		if w.made("Supervise", delay.String(), n) {
			supervisor.Watch(n.Node, delay, w.parts.Machines.Injector)
		}
	}
}
