package programs

import (
	"errors"
	"fmt"
	"reflect"
	"slices"

	"github.com/hmdsefi/faultline/internal/runner/world/image"
	"github.com/hmdsefi/faultline/internal/runner/world/machines"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
	"github.com/hmdsefi/faultline/simgo/testbinary"
)

// Command is a main package that runs on one or more machines.
type Command struct {
	Form
	Former Form // what the test says of the old release; it has no layers

	Name     string
	Env      []string
	Dir      string
	ClearEnv bool // it does not get the variables of [Set.AddEnv]
	Forwards image.Forwards
	Machines []*machines.Machine

	ShardPrefix string // precedes the shard in a line that changes a role; may be empty

	set        *Set
	steps      []Step
	earlySteps []func(*Operator) error
	deployed   map[*machines.Machine]Form // overrides Form for the machines that an upgrade has reached
}

// NewCommand returns a command that has no machines yet.
func (p *Set) NewCommand(name string, args []string) *Command {
	c := &Command{Name: name, Form: Form{Args: args}, set: p, deployed: map[*machines.Machine]Form{}}
	p.commands = append(p.commands, c)
	return c
}

// HasSameCommands reports whether two runs have configured their commands alike.
func (p *Set) HasSameCommands(other *Set) bool {
	return slices.Equal(p.env, other.env) && slices.EqualFunc(p.commands, other.commands, func(a, b *Command) bool {
		return len(a.Machines) == len(b.Machines) && slices.Equal(a.Args, b.Args) && slices.Equal(a.Env, b.Env) &&
			slices.Equal(a.Forwards, b.Forwards) && len(a.steps) == len(b.steps) && reflect.DeepEqual(a.files(), b.files())
	})
}

// AddServer adds a server that runs a main package.
func (c *Command) AddServer(name, pkg string) {
	c.Package = pkg
	m := c.set.machines.Add(name, machines.Command, c.program("Command", pkg, len(c.Machines), c.Args))
	m.Pool = c.Name
	c.set.AddServer(m)
	c.set.machines.Join(machines.Servers, m)
	c.Machines = append(c.Machines, m)
}

// AddVersion names another release of the command. Without arguments, it keeps the command's arguments.
func (c *Command) AddVersion(name, pkg string, args []string) {
	if len(args) == 0 {
		args = c.Args
	}
	for i, m := range c.Machines {
		if c.set.machines.NameVersion(name, m) {
			c.set.machines.Injector.Version(name, m.Node, c.program("Version", pkg, i, args))
		}
	}
}

// program returns what makes the processes of a replica that run a main package.
func (c *Command) program(call, pkg string, replica int, args []string) kernel.Factory {
	if !c.set.Enable() {
		return machines.Idle
	}
	program, err := c.set.Runtime.Command(pkg, func() simgo.Launch { return c.launch(c.Machines[replica], args) })
	if err == nil {
		return program
	}
	c.refuse(call, pkg, err)
	return machines.Idle
}

// refuse makes it a setup error that a main package cannot run.
func (c *Command) refuse(call, pkg string, err error) {
	if errors.Is(err, simgo.ErrNotLinked) {
		err = fmt.Errorf("%w; write it as a constant in the call, or add this comment to the test's package: %s %s",
			err, testbinary.CommandDirective, pkg)
	}
	if !slices.Contains(c.set.unbuilt, pkg) { // once for all servers
		c.set.unbuilt = append(c.set.unbuilt, pkg)
		c.set.sim.Misuse(fmt.Errorf("faultline: %s %q of %s: %w", call, pkg, c.Name, err))
	}
}

// launch says how a process of the command starts.
func (c *Command) launch(m *machines.Machine, args []string) simgo.Launch {
	launch := c.launchBeside(m, args)
	launch.Start = func() error {
		if err := c.takeEarlySteps(m); err != nil {
			return err
		}
		return c.Forwards.Start()
	}
	launch.Prepare = func() error {
		err := c.restoreFiles(m)
		if err == nil {
			c.set.operatorOf(m).begin()
		}
		return err
	}
	for _, forward := range c.Forwards {
		from, to := forward.Ends()
		c.set.Net.NoteRelay(m.Node, from, to)
	}
	return launch
}

// launchBeside says how any process on a machine of the command starts.
func (c *Command) launchBeside(m *machines.Machine, args []string) simgo.Launch {
	env := c.Env
	if !c.ClearEnv {
		env = slices.Concat(c.set.env, c.Env)
	}
	launch := image.Launch(m.Name(), args, env, c.set.results)
	launch.Dir = c.Dir
	return launch
}

// restoreFiles writes the files that a machine misses, and fills in the results of steps.
func (c *Command) restoreFiles(m *machines.Machine) error {
	files := c.formOf(m).files()
	if len(c.set.results) == 0 {
		return files.Restore(m.Disk)
	}
	return files.Replace(m.Disk, files.With(c.set.results))
}

// Install puts files on the disk of each machine, now and whenever a process misses them at its start.
func (c *Command) Install(layer Layer) error {
	c.Layers = append(c.Layers, layer)
	for _, m := range c.Machines {
		if m.Disk == nil {
			continue // a setup error, reported already
		}
		c.set.machines.Injector.KeepIntact(m.Node, layer.Files.Names()...)
		if err := layer.Files.Write(m.Disk); err != nil {
			return err
		}
	}
	return nil
}

// MakeJob declares that the command runs to completion. It returns the probe that waits for that.
func (c *Command) MakeJob() (probe func(node string) error) {
	p := c.set
	p.servers = slices.DeleteFunc(p.servers, func(name string) bool {
		return slices.ContainsFunc(c.Machines, func(m *machines.Machine) bool { return m.Name() == name })
	})
	p.jobs = append(p.jobs, c.Machines...)
	return func(node string) error {
		if !slices.Contains(p.ExitCodes(node), 0) {
			return errors.New("it has not exited with code 0")
		}
		return nil
	}
}
