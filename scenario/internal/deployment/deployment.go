// Package deployment lets a run begin with an old release of the commands and the schemas, and replaces that release by
// the working tree. It also says why a process does not start.
package deployment

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"

	"github.com/hmdsefi/faultline/internal/previous"
	"github.com/hmdsefi/faultline/internal/runner/world/image"
	"github.com/hmdsefi/faultline/internal/runner/world/machines"
	"github.com/hmdsefi/faultline/internal/runner/world/programs"
	"github.com/hmdsefi/faultline/internal/runner/world/services"
	"github.com/hmdsefi/faultline/internal/runner/world/startup"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
)

// Deployment is the part of a system that changes from release to release. It implements [services.Upgrade].
type Deployment struct {
	From      *previous.Release // nil if the run begins with the working tree
	Replaced  []string          // the names of the commands that the upgrade stops and starts
	Notes     []string          // say where the old form is not what was released
	Conflicts []string          // describe the migration files that a tool would skip or refuse

	startup    *startup.Phase
	next       map[*programs.Command]programs.Form
	migrations []func() *services.Refusal
	commands   []*programs.Command // are being replaced
	stopped    []*machines.Machine // belong to those commands; the other machines keep running
	witnesses  []*witness          // follow all machines of those commands
	problem    *judge.Trouble      // of a migration
}

// New returns the deployment of a run. from may be nil.
func New(from *previous.Release, phase *startup.Phase) *Deployment {
	return &Deployment{From: from, startup: phase, next: map[*programs.Command]programs.Form{}}
}

// note adds to the notes.
func (d *Deployment) note(format string, args ...any) {
	if text := fmt.Sprintf(format, args...); !slices.Contains(d.Notes, text) {
		d.Notes = append(d.Notes, text)
	}
}

// oldPath returns where the old release has a file or a directory that the test names. What the release lacks may
// belong to the test, so it comes from the working tree.
func (d *Deployment) oldPath(path string) (string, error) {
	old, err := d.From.Locate(path)
	if _, isOwn := d.From.Within(path); old == "" && isOwn {
		d.note("%s lacks %s, and gets it from the working tree", d.From.Name, path)
	}
	return cmp.Or(old, path), err
}

// AddMigration implements [services.Upgrade].
func (d *Deployment) AddMigration(migrate func() *services.Refusal) {
	d.migrations = append(d.migrations, migrate)
}

// EndSetup gives the commands their old forms, if the run begins with an old release.
func (d *Deployment) EndSetup() error {
	if d.From == nil {
		return nil
	}
	hasOldCommand := false
	for _, c := range d.startup.Programs.Commands() {
		old, err := d.oldForm(c)
		isSame := reflect.DeepEqual(old, c.Form)
		switch {
		case err != nil:
			return err
		case isSame && !slices.Contains(d.startup.Programs.Jobs(), c.Machines[0]):
			continue
		case c.Machines[0].IsKeptUp:
			d.note("%s never restarts, so it always runs the working tree", c.Name)
			continue
		case old.Package == "":
			d.note("%s lacks the command %s, which starts only at the upgrade", d.From.Name, c.Name)
		default:
			hasOldCommand = hasOldCommand || !isSame
		}
		d.Replaced, d.next[c] = append(d.Replaced, c.Name), c.Form
		if err := c.Become(old); err != nil {
			return fmt.Errorf("the command %s does not build in %s; "+
				"name a revision that builds from a clean checkout, with all its generated code\n%w", c.Name, d.From.Name, err)
		}
	}
	if !hasOldCommand {
		return fmt.Errorf("%s has none of the test's commands; run the service with World.Command and without "+
			"NeverRestart, and use Command.Formerly if its main package has moved", d.From.Name)
	}
	return nil
}

func (d *Deployment) oldForm(c *programs.Command) (programs.Form, error) {
	old := programs.Form{Package: cmp.Or(c.Former.Package, c.Package), Args: c.Args, Layers: slices.Clone(c.Layers)}
	if linked, isOwn := d.From.Commands[old.Package]; isOwn {
		old.Package = linked
	}
	if c.Former.Package != "" {
		old.Args = c.Former.Args
		if old.Package == "" {
			return old, fmt.Errorf("%s has no main package in %s; correct or remove Formerly of %s",
				d.From.Name, c.Former.Package, c.Name)
		}
	}
	for i, layer := range old.Layers {
		if layer.From == "" {
			continue
		}
		from, err := d.oldPath(layer.From)
		if err != nil {
			return old, err
		}
		if old.Layers[i].Files, err = image.Copy(from, layer.To); err != nil {
			return old, err
		}
	}
	return old, nil
}

// Stop sends SIGTERM to the commands with some names, and calls done when all are down.
// The spared nodes keep running.
func (d *Deployment) Stop(names, spared []string, done func()) {
	d.commands = slices.DeleteFunc(slices.Clone(d.startup.Programs.Commands()), func(c *programs.Command) bool {
		return !slices.Contains(names, c.Name)
	})
	d.stopped = slices.DeleteFunc(d.machines(), func(m *machines.Machine) bool { return slices.Contains(spared, m.Name()) })
	d.startup.Machines.Injector.StopCleanly(machines.Nodes(d.stopped), done)
}

func (d *Deployment) machines() (all []*machines.Machine) {
	for _, c := range d.commands {
		all = append(all, c.Machines...)
	}
	return all
}

// Servers returns how many of the stopped machines run no job.
func (d *Deployment) Servers() int {
	isJob := func(m *machines.Machine) bool { return slices.Contains(d.startup.Programs.Jobs(), m) }
	return len(slices.DeleteFunc(slices.Clone(d.stopped), isJob))
}

// Start lets [startup.Phase.Advance] start the stopped machines. Unless it upgrades, they keep their release.
// It reports false if the migration of a service has failed. Each service migrates only once.
func (d *Deployment) Start(upgrades bool) bool {
	for _, c := range d.commands {
		d.deploy(c, upgrades)
	}
	if upgrades {
		for _, migrate := range d.migrations {
			if r := migrate(); r != nil {
				d.problem = &judge.Trouble{Node: r.Node, Error: r.Error, Statement: r.Statement, Refusal: r.Error}
				return false
			}
		}
		d.migrations = nil
	}
	d.watch(d.machines())
	d.startup.StartAgain(d.stopped)
	return true
}

// deploy gives the stopped machines of a command their release.
func (d *Deployment) deploy(c *programs.Command, upgrades bool) {
	sim, form := d.startup.Machines.Sim, c.Form
	stopped := slices.DeleteFunc(slices.Clone(c.Machines), func(m *machines.Machine) bool { return !slices.Contains(d.stopped, m) })
	if upgrades {
		form = d.next[c]
		for _, m := range stopped {
			sim.Emit(sim.Sym("go/upgrade")).On(m.Node).Done()
		}
	}
	for _, m := range stopped {
		if err := c.Deploy(m, form); err != nil {
			sim.Misuse(fmt.Errorf("faultline: cannot deploy %s: %w", c.Name, err))
		}
	}
}
