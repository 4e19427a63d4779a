package faultline

import (
	"fmt"

	"github.com/hmdsefi/faultline/internal/runner/world/programs"
)

// Step is what an operator does on the machine of a server, such as an init, a join or an unseal. It is ordinary Go, and
// runs in a process beside the server, as with docker exec. So it has the server's files, Unix sockets, localhost, environment
// and working directory.
//
// A step begins when the server's process starts. If it returns an error, it is tried again within a second. The steps of a
// command run in the order of their calls, and a server is not ready until they have succeeded, see [World.Ready].
type Step func(op *Operator) error

// ErrResultLost says that an earlier try of a step has taken effect, and that its result cannot be had again. An example is an init
// that returns its key only once. Return it, or an error that wraps it, where an operator would begin again with empty disks.
//
// If a crash has interrupted a step of [Command.AfterFirstStart], and this stays its error, the run ends with a note and without
// a verdict. In any other run it is an error like any other.
var ErrResultLost = programs.ErrResultLost

// Operator is what a [Step] can use.
type Operator struct {
	// Node is the name of the server.
	Node string

	world    *World
	operator *programs.Operator
}

// AfterFirstStart takes a step on each server of the command until it has succeeded once. Seeds that reuse the disks of an
// earlier start skip it, and get its results. It is not repeated for a server that has lost its disk.
//
// A crash during the first start can interrupt the step. If it never succeeds afterward, that run fails, unless the step returns
// [ErrResultLost].
func (c *Command) AfterFirstStart(step Step) *Command {
	return c.addStep("AfterFirstStart", step, true)
}

// AfterEachStart takes a step on each server of the command whenever its process starts, also during the faults.
func (c *Command) AfterEachStart(step Step) *Command { return c.addStep("AfterEachStart", step, false) }

// BeforeEachStart takes a step on each server of the command before its program begins, as an init container does. If that step
// returns an error, the process exits with code 1.
func (c *Command) BeforeEachStart(step Step) *Command {
	switch w := c.world; {
	case !w.before("Command.BeforeEachStart"):
	case step == nil:
		w.Sim().Misuse(fmt.Errorf("faultline: BeforeEachStart of %s is given no function; give it what the operator does", c.command.Name))
	default:
		c.command.AddEarlyStep(func(o *programs.Operator) error {
			return step(&Operator{Node: o.Machine.Name(), world: w, operator: o})
		})
	}
	return c
}

func (c *Command) addStep(call string, step Step, isOnce bool) *Command {
	w := c.world
	if !w.before("Command."+call) || !w.parts.Programs.Enable() {
		return c
	}
	if step == nil {
		w.Sim().Misuse(fmt.Errorf("faultline: %s of %s is given no function; give it what the operator does", call, c.command.Name))
		return c
	}
	do := func(o *programs.Operator) error {
		return step(&Operator{Node: o.Machine.Name(), world: w, operator: o})
	}
	for _, o := range c.command.AddStep(programs.Step{Do: do, IsOnce: isOnce}) {
		w.parts.Startup.AddProbe(o.Machine, o.Probe)
	}
	return c
}

// RunTool runs a main package on the server's machine, such as the system's command-line tool, and waits until it exits.
// pkg and args are as for [World.Command]. It returns the standard output without its last line break. An exit code other
// than 0 is an error, which quotes the standard error.
func (op *Operator) RunTool(pkg string, args ...string) (output string, err error) {
	return op.operator.RunTool(pkg, args)
}

// SetResult keeps a value under a name, such as a token or a certificate. It does so at once, even if the step then fails.
//
// Steps and probes get the value from [World.Result], and clients from [Client.Result]. For each process that starts later, $(NAME)
// stands for it in arguments, variables and files. So let such a command wait with [Command.StartAfter]. A file is filled in only
// once, and keeps its content if a result changes.
func (op *Operator) SetResult(name, value string) { op.world.parts.Programs.SetResult(name, value) }

// Result returns the value that a step has given to [Operator.SetResult], or "" if none has yet. Call it while the run goes on,
// because no step has run during the setup.
func (w *World) Result(name string) string { return w.parts.Programs.Result(name) }

// Result is [World.Result] for a client.
func (c *Client) Result(name string) string { return c.node.world.Result(name) }
