package programs

import (
	"fmt"
	"os"

	"github.com/hmdsefi/faultline/internal/runner/world/machines"
	"github.com/hmdsefi/faultline/simgo"
)

// AddEarlyStep adds a step that an operator takes before each process of the command begins.
func (c *Command) AddEarlyStep(do func(*Operator) error) { c.earlySteps = append(c.earlySteps, do) }

// takeEarlySteps takes those steps in a process of their own. The server's process calls it, and waits.
func (c *Command) takeEarlySteps(m *machines.Machine) (err error) {
	if len(c.earlySteps) == 0 {
		return nil
	}
	operator := &Operator{Machine: m, command: c}
	main := func() {
		if c.Dir != "" {
			_ = os.Chdir(c.Dir) // the server exits with the same error
		}
		for i, do := range c.earlySteps {
			if failure := do(operator); failure != nil {
				c.set.Call(func() { err = fmt.Errorf("step %d before the start fails: %w", i+1, failure) })
				return
			}
		}
	}
	c.set.Call(func() {
		exited := make(chan struct{})
		guest := simgo.Guest{Main: main, Launch: c.launchBeside(m, nil), Exited: func(int) { close(exited) }}
		_ = c.set.Runtime.StartGuest(m.Node, guest) // only a command can be missing
		<-exited
	})
	return err
}
