package setup

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// deployment is what the first test runs.
type deployment struct {
	Services []*service
	Commands []*command
	Absent   []*absentService
}

// service is a dependency that a module of faultline provides.
type service struct {
	Name    string
	Package string // such as "postgres"
	Options string // fields of its Options, as Go
	Aliases []string

	lacksSchema bool // it is a database, and nothing says how it gets its tables
}

// absentService is a service that the test does not run.
type absentService struct {
	Name    string
	Aliases []string
	Decoy   bool // no compose file has it; the survey finds out what a program expects at that name
	image   string
	place   string
}

// command is a main package with its configuration.
type command struct {
	Name      string // of its node
	Dir       string // of its package, relative to the test; or an import path with a version
	Directive string // the comment with its build flags; may be empty
	Replicas  int
	Args      []string
	Env       []string
	WorkDir   string // empty for the root
	Job       bool   // it runs to completion
	Aliases   []string
	Files     []file
	Forwards  []forward
	After     []*command // start before it

	Port      int      // 0 if it is no server
	LocalPort int      // if not 0, the program listens there on localhost, and Port leads to it
	HTTP      bool     // the port speaks HTTP
	Paths     []string // that answer without an error, the best for a readiness probe first

	main      *pkg // nil if it is from another module
	tags      []string
	image     layers // the files of its container
	published bool   // the compose file publishes a port, so it must listen
	isLocal   bool   // no container of the compose file runs it
	guessed   bool   // nothing says that it is deployed

	unset      []string   // variables that the compose file takes from the user's shell
	startsWith []*command // those of After for which the compose file waits only until they have started
	otherPorts []port     // on which it listens without a client

	unseen          bool    // it has not been seen to work, so its port is a guess
	lacksExperiment *binary // set if the command does not ask for the GOEXPERIMENT of this binary
	hasExample      bool    // it has been given an example of its configuration
	lacksService    bool    // it needs an absent service
}

// forward is a port that the compose file publishes on the developer's machine.
type forward struct {
	Port    int
	Address string
	host    string
}

// file is a call of Copy, File or Dir. survey_test.go.tmpl has the same type.
type file struct {
	To   string
	From string  // relative to the test, for Copy
	Text *string // for File

	edits []substitution // that make Text of the file From
}

// String returns the call as Go.
func (f file) String() string {
	switch {
	case f.edits != nil:
		call := fmt.Sprintf("File(%q, edited(t, %q", f.To, f.From)
		for _, e := range f.edits {
			call += fmt.Sprintf(", %#q, %#q", e.pattern, e.replacement)
		}
		return call + "))"
	case f.From != "":
		return fmt.Sprintf("Copy(%q, %q)", f.From, f.To)
	case f.Text != nil:
		return fmt.Sprintf("File(%q, %q)", f.To, *f.Text)
	}
	return fmt.Sprintf("Dir(%q)", f.To)
}

// addFile adds a file to a command's disk. It reports whether the file is new.
func (c *command) addFile(f file) bool {
	isDir := f.From == "" && f.Text == nil
	_, holdsWorkDir := below(f.To, cmp.Or(c.WorkDir, "/"))
	if isDir && holdsWorkDir || slices.ContainsFunc(c.Files, func(other file) bool { return other.String() == f.String() }) {
		return false
	}
	c.Files = append(c.Files, f)
	return true
}

// copyTo puts a file or directory on the disk of a command. It reports whether the file is new.
func (m *module) copyTo(c *command, from, to string) bool {
	if m.ignored(from) {
		m.note("%s needs %s, which git ignores; give colleagues and CI a copy", c.Name, m.fromRoot(from))
	}
	return c.addFile(file{From: m.fromTest(from), To: inDir(c.WorkDir, to)})
}

// plan finds out how the application is deployed.
func (m *module) plan(o Options) (err error) {
	if err := m.loadPackages(); err != nil {
		return err
	}
	switch {
	case o.Compose != "":
		err = m.addCompose(absolute(o.Dir, o.Compose))
	case len(o.Command) == 0:
		if compose := m.chooseCompose(); compose != "" {
			err = m.addCompose(compose)
		}
	case m.defaultCompose() != "":
		m.note("left out %s; to have its services beside the command, name it with --compose", m.fromRoot(m.defaultCompose()))
	}
	inCompose := len(m.Commands)
	switch {
	case err != nil:
	case len(o.Command) > 0:
		err = m.addCommandLine(o.Dir, o.Command)
	case m.ownCommands() == nil:
		err = m.addDockerfiles()
	}
	if err == nil && m.ownCommands() == nil {
		m.addMains()
	}
	m.disguise.report(m)
	m.noteExperiments()
	for _, left := range m.migrations {
		m.note("%s: left out the migrations in %s, because the deployment has no PostgreSQL", left.place, m.fromRoot(left.dir))
	}
	for _, c := range m.Commands[inCompose:] {
		if c.isLocal, c.Forwards = true, m.published; c.Forwards != nil {
			m.note("the compose file does not start %s, so the program finds the published ports on its localhost", c.Name)
		}
	}
	return err
}

// ownCommands returns the commands that come from the user's module.
func (d *deployment) ownCommands() (own []*command) {
	for _, c := range d.Commands {
		if c.main != nil {
			own = append(own, c)
		}
	}
	return own
}

var notInHostName = regexp.MustCompile(`[^a-z0-9]+`)

// freeName reserves a host name that resembles a text.
func (m *module) freeName(text string) string {
	const longest = 40
	base := strings.Trim(notInHostName.ReplaceAllString(strings.ToLower(text), "-"), "-")
	base = cmp.Or(strings.TrimSuffix(base[:min(len(base), longest)], "-"), "server")
	name := base
	for i := 2; name == "localhost" || name == "readiness" || slices.Contains(m.hosts, name); i++ {
		name = fmt.Sprint(base, "-", i)
	}
	m.hosts = append(m.hosts, name)
	return name
}

// newCommand returns the command of a binary. All commands of one package have the build flags of the first.
func (m *module) newCommand(name string, given *binary) *command {
	b := m.forTest(*given)
	b.values = m.concealAssignments(b.values)
	b.tags = m.concealAll("the build tags of "+name, b.tags)
	c := &command{Name: name, Dir: m.fromTest(b.main.Dir), Replicas: 1, main: b.main, tags: b.tags}
	if b.experiment != given.experiment {
		c.lacksExperiment = given
	}
	directive, unwritable := b.directive(c.Dir)
	if lacks := slices.Concat(b.lacks, unwritable); lacks != nil {
		m.note("%s: left out of the build of %s: %s", b.place, name, strings.Join(lacks, ", "))
	}
	switch first, built := m.directives[b.main]; {
	case !built:
		m.directives[b.main], c.Directive = directive, directive
	case first != directive:
		m.note("%s gets the build flags of another command, because a test builds %s only once", name, m.describe(b.main))
	}
	return c
}

// noteExperiments names the experiments that the test lacks. An experiment that one command asks for applies to all.
func (m *module) noteExperiments() {
	for _, c := range m.Commands {
		b := c.lacksExperiment
		if b != nil && !slices.ContainsFunc(m.Commands, func(other *command) bool { return strings.Contains(other.Directive, "-experiment="+b.experiment) }) {
			m.note("%s: left out of the build of %s: GOEXPERIMENT=%s", b.place, c.Name, b.experiment)
		}
	}
}

// addCommandLine adds a main package with variables and arguments. Files that they name are copied to its disk.
func (m *module) addCommandLine(dir string, line []string) error {
	var env []string
	for len(line) > 1 && strings.Contains(line[0], "=") {
		env, line = append(env, line[0]), line[1:]
	}
	i := slices.IndexFunc(m.mains, func(p *pkg) bool { return p.Dir == absolute(dir, line[0]) || p.ImportPath == line[0] })
	if i < 0 {
		return fmt.Errorf("%s is no main package of this module; begin the command line with its directory, such as ./cmd/api", line[0])
	}
	c := m.newCommand(m.freeName(m.mains[i].program()), &binary{main: m.mains[i]})
	c.Env, c.Args = env, line[1:]
	for _, arg := range slices.Concat(c.Env, c.Args) {
		name := arg[strings.IndexByte(arg, '=')+1:]
		if info, err := os.Stat(absolute(dir, name)); err == nil && info.Mode().IsRegular() && !filepath.IsAbs(name) {
			m.copyTo(c, absolute(dir, name), filepath.ToSlash(name))
		}
	}
	m.Commands = append(m.Commands, c)
	return nil
}

// addDockerfiles adds what the Dockerfile in the root of the module starts. If that is nothing, it adds what the
// other Dockerfiles start, each program once.
func (m *module) addDockerfiles() error {
	usual := filepath.Join(m.root, "Dockerfile")
	if exists(usual) {
		if err := m.addDockerfile(usual, m.name()); err != nil || m.ownCommands() != nil {
			return err
		}
		m.note("left out Dockerfile, because it does not seem to start a main package of this module")
	}
	for _, file := range m.dockerfiles() {
		main := m.lastProgram(file)
		if main == nil || slices.ContainsFunc(m.Commands, func(c *command) bool { return c.main == main }) {
			continue
		}
		if err := m.addDockerfile(file, main.program()); err != nil {
			return err
		}
		m.Commands[len(m.Commands)-1].guessed = len(m.Commands[len(m.Commands)-1].After) == 0
	}
	return nil
}

func (m *module) addDockerfile(file, name string) error {
	m.note("reading %s", m.fromRoot(file))
	name = m.freeName(name)
	c, err := m.builtContainer(name, recipe{file: file, context: m.root})
	if err != nil || c == nil {
		return err
	}
	commands, err := m.commandsOf(c)
	if m.Commands = append(m.Commands, commands...); commands == nil {
		m.hosts = slices.DeleteFunc(m.hosts, func(host string) bool { return host == name })
	}
	return err
}

// addMains adds the main packages, so that the survey can see which of them are servers.
func (m *module) addMains() {
	for _, p := range m.mains {
		if notDeployed.MatchString(m.fromRoot(p.Dir)) {
			m.note("skipped %s: its name suggests an example or a tool", m.describe(p))
			continue
		}
		c := m.newCommand(m.freeName(p.program()), m.binaryOf(p))
		c.guessed = true
		m.Commands = append(m.Commands, c)
	}
}

// absolute returns a path that is relative to dir as an absolute path.
func absolute(dir, name string) string {
	if !filepath.IsAbs(name) {
		name, _ = filepath.Abs(filepath.Join(dir, name)) // the working directory exists
	}
	return filepath.Clean(name)
}

func (m *module) fromRoot(name string) string { return relative(m.root, name) }

// fromTest returns a path as the test and its go.mod write it.
func (m *module) fromTest(name string) string {
	rel := relative(m.testDir, name)
	if filepath.IsLocal(rel) {
		return "./" + rel
	}
	return rel
}

func relative(dir, name string) string {
	if rel, err := filepath.Rel(dir, name); err == nil {
		name = rel
	}
	return filepath.ToSlash(name)
}

// Hosts returns the names of a command's nodes.
func (c *command) Hosts() (names []string) {
	if c.Replicas == 1 {
		return []string{c.Name}
	}
	for i := range c.Replicas {
		names = append(names, fmt.Sprint(c.Name, "-", i))
	}
	return names
}

// HasClient reports whether the test sends requests to a command.
func (c *command) HasClient() bool { return c.main != nil && c.Port != 0 && !c.Job }

func (c *command) describeArgs() string {
	if len(c.Args) == 0 {
		return "without arguments"
	}
	return fmt.Sprintf("with %q", summary(c.Args))
}

// describeRole says what a command is, and what the test's client does with it.
func (c *command) describeRole() string {
	switch {
	case c.Job:
		return " as a job"
	case c.unseen:
		return "; it has not been seen to listen"
	case !c.HasClient():
		return ", without a client"
	case !c.HTTP:
		return fmt.Sprintf("; its client connects to port %d", c.Port)
	case c.Paths == nil:
		return fmt.Sprintf("; no known path on port %d succeeds over plain HTTP, so give its client a request that does", c.Port)
	}
	return fmt.Sprintf("; its client gets %s on port %d", strings.Join(c.Paths, ", "), c.Port)
}
