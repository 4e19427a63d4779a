package deployment

import (
	"bytes"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/internal/runner/world/machines"
	"github.com/hmdsefi/faultline/internal/runner/world/programs"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/simgo"
)

// witness follows the processes of a machine. What it sees does not depend on the level of the trace.
type witness struct {
	machine *machines.Machine
	current judge.Trouble // without an error
	output  []byte        // of the current process, since its last failed statement
	exits   []judge.Trouble
}

// keptOutput is how many bytes a witness searches for the error of a statement.
const keptOutput = 1 << 20

// WatchFirstStart follows the first start of all servers as if it came after an upgrade.
func (d *Deployment) WatchFirstStart() {
	d.stopped = d.startup.Machines.Group(machines.Servers)
	d.watch(d.stopped)
}

// watch gives some machines a witness. A further call only makes the witnesses forget their exits.
func (d *Deployment) watch(all []*machines.Machine) {
	if d.witnesses != nil {
		for _, w := range d.witnesses {
			w.exits = nil
		}
		return
	}
	for _, m := range all {
		w := &witness{machine: m}
		m.Watch(w)
		d.witnesses = append(d.witnesses, w)
	}
	rt := d.startup.Programs.Runtime
	onOutput := rt.OnOutput
	rt.OnOutput = func(n *kernel.Node, stream int, b []byte) []byte {
		d.witnessOf(n.Name()).hear(b)
		return onOutput(n, stream, b)
	}
	rt.OnFailedStatement = d.NoteFailedStatement
}

// witnessOf returns the witness of a node. For a node without one, it returns a witness that nobody asks.
func (d *Deployment) witnessOf(node string) *witness {
	if i := slices.IndexFunc(d.witnesses, func(w *witness) bool { return w.machine.Name() == node }); i >= 0 {
		return d.witnesses[i]
	}
	return new(witness)
}

// NoteFailedStatement says that a database has refused a statement of a node.
func (d *Deployment) NoteFailedStatement(node, statement, refusal string) {
	w := d.witnessOf(node)
	w.current.Statement, w.current.Refusal, w.output = statement, refusal, nil
}

// ExitOnPanics lets a panic end a process that has started again, until undo is called. Many programs panic
// with the error of their migration.
func (d *Deployment) ExitOnPanics() (undo func()) {
	rt := d.startup.Programs.Runtime
	isDeliberate := rt.FailStop
	rt.FailStop = func(n *kernel.Node, message string) bool {
		return d.hearPanic(n, message) || isDeliberate != nil && isDeliberate(n, message)
	}
	return func() { rt.FailStop = isDeliberate }
}

// hearPanic reports whether the node is among the machines that start.
func (d *Deployment) hearPanic(n *kernel.Node, message string) bool {
	defer programs.Leave(d.startup.Programs.Enter())
	w := d.witnessOf(n.Name())
	w.hear([]byte("panic: " + message))
	return slices.Contains(d.stopped, w.machine)
}

func (w *witness) hear(b []byte) {
	if text := bytes.TrimSpace(b); len(text) > 0 {
		w.current.Output = string(text)
	}
	if w.current.Refusal != "" && len(w.output) < keptOutput {
		w.output = append(w.output, b...)
	}
}

// NodeChanged notes the last words of a process.
func (w *witness) NodeChanged(_ *kernel.Node, c kernel.Change) {
	if c == kernel.Killed || c == kernel.PowerLost {
		w.exits = append(w.exits, w.problem())
		w.current, w.output = judge.Trouble{}, nil
	}
}

// problem describes the current process. A failed statement is its error only if the process has printed that
// error, because programs expect some statements to fail.
func (w *witness) problem() judge.Trouble {
	p := w.current
	p.Node = w.machine.Name()
	unescaped := strings.NewReplacer(`\`, "").Replace // structured logs escape quotes
	if p.Refusal != "" && strings.Contains(unescaped(string(w.output)), unescaped(p.Refusal)) {
		p.Error = p.Refusal
	} else {
		p.Error, p.Output = p.Output, ""
	}
	return p
}

// Exits counts the processes that have ended since the start.
func (d *Deployment) Exits() (n int) {
	for _, w := range d.witnesses {
		n += len(w.exits)
	}
	return n
}

// IsUp reports whether all machines of the replaced commands are running.
func (d *Deployment) IsUp() bool {
	return !slices.ContainsFunc(d.machines(), func(m *machines.Machine) bool { return !m.Alive() })
}

// Problem returns why the deployment has not become ready. Without a fault, the first exit has the cause, and
// later exits may only say that a migration has failed before. After a fault, the first exit is its victim.
func (d *Deployment) Problem(hadFault bool) *judge.Trouble {
	m, why := d.startup.Straggler(d.machines())
	switch {
	case d.problem != nil:
		return d.problem
	case m == nil && why == nil && d.Exits() > 0: // it is up between two exits
		m = slices.MaxFunc(d.witnesses, func(a, b *witness) int { return len(a.exits) - len(b.exits) }).machine
	case m == nil && why == nil:
		return &judge.Trouble{Node: "the system", Error: "its nodes are still starting; raise Options.ReadyWithin"}
	case m == nil:
		return &judge.Trouble{Node: "the system", Error: why.Error()}
	}
	w := d.witnessOf(m.Name())
	p := w.problem()
	exits := slices.DeleteFunc(d.startup.Programs.Exits(), func(e simgo.Exit) bool { return e.Node != m.Name() })
	hasEnded := slices.ContainsFunc(exits, func(e simgo.Exit) bool { return e.Code == 0 })
	switch {
	case !hadFault && len(w.exits) > 0:
		p = w.exits[0]
	case len(w.exits) > 1 && !hasEnded:
		p = w.exits[len(w.exits)-1]
	case !hasEnded && why != nil && (p.Error == "" || p.Error != p.Refusal):
		p.Error, p.Output = "it is running, but its readiness check fails: "+why.Error(), p.Error
	}
	if p.Error == "" {
		p.Error = "it exits without any output"
	}
	return &p
}

// FirstExit describes the first process that has ended since the start, or returns nil.
func (d *Deployment) FirstExit() *judge.Trouble {
	for _, w := range d.witnesses {
		if len(w.exits) > 0 {
			return &w.exits[0]
		}
	}
	return nil
}

// LastExitOf describes the last process of a node that has ended since the start, or returns nil.
func (d *Deployment) LastExitOf(node string) *judge.Trouble {
	if exits := d.witnessOf(node).exits; len(exits) > 0 {
		return &exits[len(exits)-1]
	}
	return nil
}

// TakeFailedStatement returns the last statement that has failed since the previous call, or nil.
func (d *Deployment) TakeFailedStatement() (failed *judge.Trouble) {
	for _, w := range d.witnesses {
		if w.current.Refusal != "" {
			failed = new(w.problem())
		}
		w.current.Statement, w.current.Refusal = "", ""
	}
	return failed
}
