package deployment

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/hmdsefi/faultline/cmd-faultline/internal/setup/repo"
)

// Source says where the description of a deployment is.
type Source struct {
	Dir     string   // in which the user has run the command
	Compose string   // a compose file; empty to look for one
	Command []string // a main package and its arguments, in place of a compose file
	RunMake bool     // lets the real make read Makefiles, which can start programs and write files
}

// reader fills a deployment from the files of the repository.
type reader struct {
	*Deployment
	mayRunMake bool
	migrations []migrations             // that entry scripts apply, until a database takes them
	published  []Forward                // by the compose file
	directives map[*repo.Package]string // with which the main packages are built
	prebuilt   func() layers            // the binaries that the repository builds outside of its images
}

// Read finds out how the application is deployed. It refuses a deployment whose programs do not build.
func (d *Deployment) Read(from Source) error {
	if err := d.LoadPackages(); err != nil {
		return err
	}
	r := &reader{Deployment: d, mayRunMake: from.RunMake, directives: map[*repo.Package]string{}}
	r.prebuilt = sync.OnceValue(r.buildOutside)
	if err := r.read(from); err != nil {
		return err
	}
	return r.checkSources()
}

// scratch returns a reader with an empty deployment that makes no notes, to try a way of reading.
func (r *reader) scratch() *reader {
	return &reader{
		Deployment: New(r.Quiet()),
		mayRunMake: r.mayRunMake,
		directives: map[*repo.Package]string{},
		prebuilt:   r.prebuilt,
	}
}

// read takes the first of these that starts a program of the module: the compose file, the command line, the
// Dockerfiles, the main packages.
func (r *reader) read(from Source) (err error) {
	switch {
	case from.Compose != "":
		err = r.addCompose(repo.Absolute(from.Dir, from.Compose))
	case len(from.Command) == 0:
		if compose := r.chooseCompose(); compose != "" {
			err = r.addCompose(compose)
		}
	case r.defaultCompose() != "":
		r.Note("left out %s; to have its services beside the command, name it with --compose", r.FromRoot(r.defaultCompose()))
	}
	inCompose := len(r.Commands)
	switch {
	case err != nil:
	case len(from.Command) > 0:
		err = r.addCommandLine(from.Dir, from.Command)
	case r.OwnCommands() == nil:
		err = r.addDockerfiles()
	}
	if err == nil && r.OwnCommands() == nil {
		r.addMains()
	}
	r.NoteMadeUpValues()
	r.noteExperiments()
	for _, left := range r.migrations {
		r.Note("%s: left out the migrations in %s, because the deployment has no PostgreSQL or MySQL", left.place, r.FromRoot(left.dir))
	}
	for _, c := range r.Commands[inCompose:] {
		if c.IsLocal, c.Forwards = true, r.published; c.Forwards != nil {
			r.Note("the compose file does not start %s, so the program finds the published ports on its localhost", c.Name)
		}
	}
	return err
}

// newCommand returns the command of a binary. All commands of one package have the build flags of the first.
func (r *reader) newCommand(name string, given *binary) *Command {
	b := r.forTest(*given)
	b.values = r.ConcealAssignments(b.values)
	b.tags = r.ConcealAll("the build tags of "+name, b.tags)
	c := &Command{Name: name, Dir: r.FromTest(b.main.Dir), Replicas: 1, Main: b.main, tags: b.tags}
	if b.experiment != given.experiment {
		c.lacksExperiment = given
	}
	directive, unwritable := b.directive(c.Dir)
	if lacks := slices.Concat(b.lacks, unwritable); lacks != nil {
		r.Note("%s: left out of the build of %s: %s", b.place, name, strings.Join(lacks, ", "))
	}
	switch first, built := r.directives[b.main]; {
	case !built:
		r.directives[b.main], c.Directive = directive, directive
	case first != directive:
		r.Note("%s gets the build flags of another command, because a test builds %s only once", name, r.Describe(b.main))
	}
	return c
}

// noteExperiments names the experiments that the test lacks. An experiment that one command asks for applies to all.
func (r *reader) noteExperiments() {
	for _, c := range r.Commands {
		b := c.lacksExperiment
		if b != nil && !slices.ContainsFunc(r.Commands, func(other *Command) bool { return strings.Contains(other.Directive, "-experiment="+b.experiment) }) {
			r.Note("%s: left out of the build of %s: GOEXPERIMENT=%s", b.place, c.Name, b.experiment)
		}
	}
}

// addCommandLine adds a main package with variables and arguments. Files that they name are copied to its disk.
func (r *reader) addCommandLine(dir string, line []string) error {
	var env []string
	for len(line) > 1 && strings.Contains(line[0], "=") {
		env, line = append(env, line[0]), line[1:]
	}
	i := slices.IndexFunc(r.Mains, func(p *repo.Package) bool { return p.Dir == repo.Absolute(dir, line[0]) || p.ImportPath == line[0] })
	if i < 0 {
		return fmt.Errorf("%s is no main package of this module; begin the command line with its directory, such as ./cmd/api", line[0])
	}
	c := r.newCommand(r.FreeName(r.Mains[i].Program()), &binary{main: r.Mains[i]})
	c.Env, c.Args = env, line[1:]
	for _, arg := range slices.Concat(c.Env, c.Args) {
		name := arg[strings.IndexByte(arg, '=')+1:]
		if info, err := os.Stat(repo.Absolute(dir, name)); err == nil && info.Mode().IsRegular() && !filepath.IsAbs(name) {
			r.CopyTo(c, repo.Absolute(dir, name), filepath.ToSlash(name))
		}
	}
	r.Commands = append(r.Commands, c)
	return nil
}

// addDockerfiles adds what the Dockerfile in the root of the module starts. If that is nothing, it adds what the
// other Dockerfiles start, each program once.
func (r *reader) addDockerfiles() error {
	usual := filepath.Join(r.Root, "Dockerfile")
	if repo.Exists(usual) {
		if err := r.addDockerfile(usual, r.Name()); err != nil || r.OwnCommands() != nil {
			return err
		}
		r.noteIdleDockerfile(usual)
	}
	for _, file := range r.dockerfiles() {
		main := r.lastProgram(file)
		if main == nil && file != usual {
			r.noteIdleDockerfile(file)
		}
		if main == nil || slices.ContainsFunc(r.Commands, func(c *Command) bool { return c.Main == main }) {
			continue
		}
		if err := r.addDockerfile(file, main.Program()); err != nil {
			return err
		}
		r.Commands[len(r.Commands)-1].Guessed = len(r.Commands[len(r.Commands)-1].After) == 0
	}
	return nil
}

func (r *reader) noteIdleDockerfile(file string) {
	r.Note("left out %s, because it does not seem to start a main package of this module", r.FromRoot(file))
}

func (r *reader) addDockerfile(file, name string) error {
	r.Note("reading %s", r.FromRoot(file))
	name = r.FreeName(name)
	c, err := r.builtContainer(name, recipe{file: file, context: r.Root})
	if err != nil || c == nil {
		return err
	}
	commands, err := r.commandsOf(c)
	if r.Commands = append(r.Commands, commands...); commands == nil {
		r.hosts = slices.DeleteFunc(r.hosts, func(host string) bool { return host == name })
	}
	return err
}

// addMains adds the main packages, so that the survey can see which of them are servers.
func (r *reader) addMains() {
	for _, p := range r.Mains {
		if repo.NotDeployed.MatchString(r.FromRoot(p.Dir)) {
			r.Note("skipped %s: its name suggests an example or a tool", r.Describe(p))
			continue
		}
		c := r.newCommand(r.FreeName(p.Program()), r.binaryOf(p))
		c.Guessed = true
		r.Commands = append(r.Commands, c)
	}
}

// checkSources refuses commands that cannot be built. It drops such a command instead if it is only one of
// several that may be servers.
func (r *reader) checkSources() error {
	for _, c := range r.OwnCommands() {
		switch err := r.CheckSource(c.Main, c.tags); {
		case err == nil:
		case c.Guessed && len(r.OwnCommands()) > 1:
			r.Note("skipped a main package, because %v", err)
			r.Commands = slices.DeleteFunc(r.Commands, func(other *Command) bool { return other == c })
		default:
			return err
		}
	}
	return nil
}
