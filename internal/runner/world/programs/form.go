package programs

import (
	"slices"

	"github.com/hmdsefi/faultline/internal/runner/world/image"
	"github.com/hmdsefi/faultline/internal/runner/world/machines"
	"github.com/hmdsefi/faultline/simgo"
)

// Form is a command as one release has it.
type Form struct {
	Package string // the name under which it is linked; empty if the release lacks the command
	Args    []string
	Layers  []Layer
}

// Layer is the files that one call of the setup gives a command.
type Layer struct {
	Files    image.Files
	From, To string // of a copy; otherwise empty
}

// files returns the files of all layers. A later layer comes first, because it replaces the earlier layers.
func (f Form) files() (all image.Files) {
	for _, layer := range slices.Backward(f.Layers) {
		all = append(all, layer.Files...)
	}
	return all
}

// Commands returns the commands of the run.
func (p *Set) Commands() []*Command { return p.commands }

// Become gives the command another form. Its machines must be down.
func (c *Command) Become(form Form) error {
	for _, m := range c.Machines {
		if err := c.Deploy(m, form); err != nil {
			return err
		}
	}
	c.Form = form
	return nil
}

// Deploy gives one machine of the command another form. The machine must be down.
func (c *Command) Deploy(m *machines.Machine, form Form) error {
	program, err := c.set.Runtime.Command(form.Package, func() simgo.Launch { return c.launch(m, form.Args) })
	if m.IsVacant = form.Package == ""; m.IsVacant {
		program = machines.Idle
	} else if err != nil {
		return err
	}
	m.SetFactory(program)
	former := c.formOf(m)
	m.Deployed, c.deployed[m] = c.set.sim.Now(), form
	return former.files().Replace(m.Disk, form.files())
}

func (c *Command) formOf(m *machines.Machine) Form {
	if form, ok := c.deployed[m]; ok {
		return form
	}
	return c.Form
}

// Exits returns how programs have ended by themselves, except for the programs that an upgrade has replaced.
func (p *Set) Exits() []simgo.Exit {
	return slices.DeleteFunc(slices.Clone(p.Runtime.Exits()), func(e simgo.Exit) bool {
		m := p.machines.Of(p.sim.Node(e.Node))
		return m != nil && e.Started < m.Deployed
	})
}
