package setup

import (
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// deployment is what the first test runs.
type deployment struct {
	Services []*service
	Commands []*command
}

// service is a dependency that a module of faultline provides.
type service struct {
	Name    string
	Package string // such as "postgres"
	Options string // fields of its Options, as Go
	Aliases []string
}

// command is a main package with its configuration.
type command struct {
	Name     string // of its node
	Dir      string // of its package, relative to the test
	Replicas int
	Args     []string
	Env      []string
	WorkDir  string // empty for the root
	Job      bool   // it runs to completion
	Aliases  []string
	Files    []string   // calls of Copy, File and Dir, as Go
	After    []*command // start before it
	Var      string     // holds it in the test, if other commands wait for it

	Port  int      // 0 if it is no server
	HTTP  bool     // the port speaks HTTP
	Paths []string // that answer without an error, the best for a readiness probe first

	main    *pkg
	guessed bool // only its source suggests that it is a server
}

// pkg is a package of the user's module.
type pkg struct {
	Name, ImportPath, Dir string
	GoFiles, Deps         []string
}

var majorVersion = regexp.MustCompile(`/v\d+$`)

// program returns the name of a main package's binary, without a domain such as .io.
func (p *pkg) program() string {
	name, _, _ := strings.Cut(path.Base(majorVersion.ReplaceAllString(p.ImportPath, "")), ".")
	return name
}

// loadPackages lists the packages of the module.
func (m *module) loadPackages() error {
	text, err := m.run(m.root, "go", "list", "-e", "-json=Name,ImportPath,Dir,GoFiles,Deps", "./...")
	for d := json.NewDecoder(strings.NewReader(text)); err == nil && d.More(); {
		p := &pkg{}
		err = d.Decode(p)
		if m.packages = append(m.packages, p); p.Name == "main" && len(p.GoFiles) > 0 {
			m.mains = append(m.mains, p)
		}
	}
	return err
}

// search returns the matches of a pattern's last group in a main package and what it imports of the module.
func (m *module) search(main *pkg, pattern *regexp.Regexp) (found []string) {
	for _, p := range m.packages {
		if p != main && !slices.Contains(main.Deps, p.ImportPath) {
			continue
		}
		for _, name := range p.GoFiles {
			text, _ := os.ReadFile(filepath.Join(p.Dir, name)) // a match is only a hint
			for _, match := range pattern.FindAllSubmatch(text, -1) {
				found = append(found, string(match[len(match)-1]))
			}
		}
	}
	return found
}

// plan finds out how the application is deployed.
func (m *module) plan(o Options) (err error) {
	if err := m.loadPackages(); err != nil {
		return err
	}
	up, _ := m.run(m.root, "git", "rev-parse", "--show-cdup") // empty outside a repository
	m.top = filepath.Join(m.root, up)
	if len(o.Command) > 0 {
		return m.addCommandLine(o.Dir, o.Command)
	}
	if o.Compose != "" {
		err = m.addCompose(absolute(o.Dir, o.Compose))
	} else if file := m.findCompose(); file != "" {
		err = m.addCompose(file)
	}
	if err == nil && len(m.Commands) == 0 {
		m.addServers()
	}
	return err
}

var notInHostName = regexp.MustCompile(`[^a-z0-9]+`)

// addCommand adds a main package. An empty name means one that is derived from the package.
func (m *module) addCommand(name string, main *pkg) *command {
	base := cmp.Or(name, strings.Trim(notInHostName.ReplaceAllString(strings.ToLower(main.program()), "-"), "-"), "server")
	taken := func(name string) bool {
		return name == "localhost" || name == "readiness" || slices.ContainsFunc(m.Commands, func(c *command) bool { return c.Name == name }) ||
			slices.ContainsFunc(m.Services, func(s *service) bool { return s.Name == name })
	}
	c := &command{Name: base, Dir: m.fromTest(main.Dir), Replicas: 1, main: main}
	for i := 2; taken(c.Name); i++ {
		c.Name = fmt.Sprint(base, "-", i)
	}
	m.Commands = append(m.Commands, c)
	return c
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
	c := m.addCommand("", m.mains[i])
	c.Env, c.Args, c.Port = env, line[1:], defaultPort
	for _, arg := range slices.Concat(c.Env, c.Args) {
		name := arg[strings.IndexByte(arg, '=')+1:]
		if info, err := os.Stat(absolute(dir, name)); err == nil && info.Mode().IsRegular() && !filepath.IsAbs(name) {
			m.copyTo(c, absolute(dir, name), filepath.ToSlash(name))
		}
	}
	return nil
}

// copyTo puts a file or directory on the disk of a command.
func (m *module) copyTo(c *command, from, to string) {
	if m.ignored(from) {
		m.note("%s needs %s, which git ignores; give colleagues and CI a copy", c.Name, m.fromRoot(from))
	}
	c.Files = append(c.Files, fmt.Sprintf("Copy(%q, %q)", m.fromTest(from), inDir(c.WorkDir, to)))
}

var (
	literal = regexp.MustCompile(`"([\w./*:-]+)"`)
	// fileName finds the path in a flag, a variable, a URL or a pattern.
	fileName = regexp.MustCompile(`^(?:.*=)?(?:file://)?([\w./-]+?)(?:/[^/]*\*.*)?$`)
)

// addNamedFiles copies the files and directories of the module that a command's arguments, variables or
// source code name. It reports whether there are any.
func (m *module) addNamedFiles(c *command) bool {
	had := len(c.Files)
	for _, text := range slices.Concat(c.Args, c.Env, m.search(c.main, literal)) {
		match := fileName.FindStringSubmatch(text)
		if match == nil {
			continue
		}
		for _, extension := range []string{"", ".yaml", ".yml", ".toml", ".json", ".env"} { // libraries such as viper add one
			to := inDir(c.WorkDir, match[1]+extension)
			from := filepath.Join(m.root, strings.TrimPrefix(to, c.WorkDir+"/"))
			has := slices.ContainsFunc(c.Files, func(call string) bool { return strings.Contains(call, strconv.Quote(to)) })
			if !has && from != m.testDir && filepath.Base(from) != ".git" && m.isConfiguration(from) {
				m.copyTo(c, from, to)
			}
		}
	}
	return len(c.Files) > had
}

// defaultPort stands for the port of a server that has not been seen to listen.
const defaultPort = 8080

var (
	notDeployed = regexp.MustCompile(`(^|[/_-])(examples?|samples?|demos?|tools?|hack|scripts?|contrib|docs?|tests?|e2e|bench\w*|gen|\w*generat\w+|codegen|cli|\w*ctl)($|[/_-])`)
	listens     = regexp.MustCompile(`\.(ListenAndServe\w*|Listen(TCP|TLS)?|Serve(TLS)?)\(|\.(Run|Start)\(([\w.]*([aA]ddr|[pP]ort)|"[\d.]*:)`)
)

// addServers adds the main packages that look like servers.
func (m *module) addServers() {
	for _, p := range m.mains {
		switch dir := m.fromRoot(p.Dir); {
		case notDeployed.MatchString(dir):
			m.note("skipped ./%s: its name suggests an example or a tool", dir)
		case m.search(p, listens) == nil:
			m.note("skipped ./%s: its code does not listen for connections", dir)
		default:
			c := m.addCommand("", p)
			c.Port, c.guessed = defaultPort, true
		}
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

// describeClient says what the test's client does with a command.
func (c *command) describeClient() string {
	switch {
	case c.HTTP && c.Paths == nil:
		return fmt.Sprintf("; no known path on port %d succeeds over plain HTTP, so give its client a request that does", c.Port)
	case c.HTTP:
		return fmt.Sprintf("; its client gets %s on port %d", strings.Join(c.Paths, ", "), c.Port)
	case c.Port != 0:
		return fmt.Sprintf("; its client connects to port %d", c.Port)
	}
	return ", without a client"
}
