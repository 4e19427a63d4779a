package setup

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"path/filepath"
	"slices"
	"strings"
)

// container is an image with the settings of a service.
type container struct {
	image
	name         string
	unknownSteps []call   // of its build
	unset        []string // variables that the compose file takes from the user's shell

	hasUnknownBase    bool // its Dockerfile starts from an image that has more than an operating system or Go
	guessedEntrypoint bool // the image has no Dockerfile, so the entry point is taken to be the program
}

// builtContainer returns the container of a recipe.
func (m *module) builtContainer(name string, r recipe) (*container, error) {
	im, unknown, err := m.buildImage(r)
	if errors.Is(err, fs.ErrNotExist) {
		m.note("%s needs %s, which does not exist", name, m.fromRoot(r.file))
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	hasUnknownBase := !im.isBare && imageName(im.base) != "golang"
	return &container{image: *im, name: name, unknownSteps: unknown, hasUnknownBase: hasUnknownBase}, nil
}

// pulledContainer returns the container of an image from a registry, or nil if the image does not seem to
// come from this module. Only its name can tell.
func (m *module) pulledContainer(name, imageRef string) (*container, error) {
	program := imageName(imageRef)
	if program == "golang" {
		return &container{image: *newImage(imageRef), name: name}, nil
	}
	hasOurName := programName(program) == m.name() || program == strings.ToLower(filepath.Base(m.top))
	main := m.mainNamed(program)
	if main == nil && (hasOurName || strings.Contains(imageRef, m.name())) { // such as shop-api for cmd/api
		main = m.mainNamed(name)
	}
	isTool := migrationTool.MatchString(program) && !strings.Contains(imageRef, m.name())
	if main == nil && !hasOurName || isTool {
		return nil, nil
	}
	for _, file := range m.dockerfiles() {
		if last := m.lastProgram(file); last != nil && (last == main || main == nil) {
			m.note("took the image %s to be built from %s", imageRef, m.fromRoot(file))
			return m.builtContainer(name, recipe{file: file, context: m.root})
		}
	}
	if main = cmp.Or(main, m.onlyMain()); main == nil {
		return nil, nil
	}
	m.note("took the image %s to start %s; no Dockerfile of this module says more", imageRef, m.describe(main))
	c := &container{image: *newImage(imageRef), name: name, guessedEntrypoint: true}
	c.entrypoint = []string{"/usr/local/bin/" + program}
	c.files = layers{{path: c.entrypoint[0], kind: goBinary, binary: m.binaryOf(main)}}
	return c, nil
}

// startContainer makes a dry run of a container's command. If that starts none of the module's programs, it
// tries what is likely, and says so.
func (m *module) startContainer(c *container) (*shell, error) {
	line := slices.Concat(c.entrypoint, c.cmd)
	if c.guessedEntrypoint && len(c.cmd) > 0 && m.isProgram(c.cmd[0]) {
		line = c.cmd
	}
	dryRun := func(line []string, named func(string) *pkg) (*shell, error) {
		sh := &shell{m: m, files: c.files, named: named}
		if err := sh.run(call{args: line, env: c.env, dir: c.workDir, user: c.user, place: c.place}); err != nil {
			return nil, fmt.Errorf("%s: %w", c.place, err)
		}
		return sh, nil
	}
	sh, err := dryRun(line, m.mainNamed)
	if err != nil || sh.starts != nil || len(line) == 0 {
		return sh, err
	}
	for i := 1; i < len(line); i++ { // behind a wrapper that init does not know
		file, found := sh.lookPath(call{env: c.env, dir: c.workDir}, line[i])
		if found && file.kind == goBinary || strings.Contains(line[i], "/") && !found && m.mainNamed(path.Base(line[i])) != nil {
			m.note("%s: left out of %s: %q, and took it to start %s", c.place, c.name, m.quote(line[:i]...), line[i])
			return dryRun(line[i:], m.mainNamed)
		}
	}
	if b := c.onlyBinary(); b != nil && sh.failed {
		m.note("%s: took that to start %s without arguments; add them to w.Command(%q, ...)",
			c.place, m.describe(b.main), c.name)
		sh.start(call{args: []string{b.main.program()}, env: c.env, dir: c.workDir, place: c.place}, b)
		return sh, nil
	}
	main := m.onlyMain()
	if main == nil {
		return sh, nil
	}
	for _, unknown := range slices.Backward(sh.unknown) { // made by a step that init does not run
		if c.couldHaveBuilt(sh, unknown) {
			return dryRun(line, func(program string) *pkg {
				if program == path.Base(unknown.args[0]) {
					return main
				}
				return nil
			})
		}
	}
	return sh, nil
}

// onlyBinary returns the module's binary in a container, or nil if there are several or none.
func (c *container) onlyBinary() (only *binary) {
	for _, l := range c.files {
		if l.kind != goBinary || l.binary.main == nil {
			continue
		}
		if only != nil && only != l.binary {
			return nil
		}
		only = l.binary
	}
	return only
}

// couldHaveBuilt reports whether an unknown program may be a binary of the module.
func (c *container) couldHaveBuilt(sh *shell, unknown call) bool {
	program := unknown.args[0]
	if path.Ext(program) == ".sh" || migrationTool.MatchString(path.Base(program)) {
		return false
	}
	if file, found := sh.lookPath(unknown, program); found {
		return file.kind == unknownFile
	}
	isInstalled := slices.Contains([]string{"/bin", "/sbin", "/usr/bin", "/usr/sbin"}, path.Dir(program))
	return (c.usesGo || c.isBare) && strings.Contains(program, "/") && !isInstalled
}

// isProgram reports whether the first word of a command is a program, and not an argument for the entry point.
func (m *module) isProgram(word string) bool {
	return !isFlag(word) && (strings.Contains(word, "/") || slices.Contains(shells, word) || m.mainNamed(word) != nil)
}

// commandsOf returns a command for each program of the module that a container starts. All but the last
// count as jobs until the survey has seen them.
func (m *module) commandsOf(c *container) (commands []*command, err error) {
	sh, err := m.startContainer(c)
	if err != nil {
		return nil, err
	}
	if sh.unknown = slices.DeleteFunc(sh.unknown, sh.noteMigrations); sh.starts == nil {
		if c.usesGo {
			m.note("%s: %q starts no main package of this module, as far as init can see",
				c.place, m.quote(slices.Concat(c.entrypoint, c.cmd)...))
			sh.unknown = slices.Concat(c.unknownSteps, sh.unknown)
			sh.noteUnknown(c.name)
		}
		return nil, nil
	}
	sh.unknown = slices.Concat(c.unknownSteps, sh.unknown)
	sh.noteUnknown(c.name)
	if c.hasUnknownBase {
		m.note("left out of %s: the variables, files and entry point of the base image %s, which init does not download", c.name, c.base)
	}
	for i, s := range sh.starts {
		cmd := m.newCommand(c.name, s.binary)
		env := maps.Clone(s.env)
		delete(env, "PATH")
		cmd.Args, cmd.Env, cmd.image = s.args[1:], assignments(env), sh.files
		cmd.unset = slices.DeleteFunc(slices.Clone(c.unset), func(name string) bool { return env[name] != "" })
		if s.dir != "/" {
			cmd.WorkDir = s.dir
		}
		if i > 0 {
			cmd.After = []*command{commands[i-1]}
		}
		if cmd.Job = i < len(sh.starts)-1; cmd.Job {
			cmd.Name = m.freeName(c.name + "-" + m.conceal("the command of "+c.name, stepName(s)))
		} else {
			cmd.Port = c.port
		}
		m.addImageFiles(cmd, c.name, sh)
		m.concealCommand(cmd)
		commands = append(commands, cmd)
	}
	if len(commands) > 1 {
		m.note("%s: %s starts %d programs in a row; each gets a node, so they share no files", c.place, c.name, len(commands))
	}
	return commands, nil
}

// noteMigrations reports whether a call runs a migration tool on a directory of the repository. If so, it
// notes the directory for the database.
func (sh *shell) noteMigrations(c call) bool {
	applies := slices.ContainsFunc(c.args[1:], func(arg string) bool { return arg == "up" || arg == "migrate" })
	if !migrationTool.MatchString(path.Base(c.args[0])) || !applies {
		return false
	}
	for _, arg := range c.args[1:] {
		name := strings.TrimPrefix(arg[strings.IndexByte(arg, '=')+1:], "file://")
		if l, ok := sh.find(inDir(c.dir, name)); ok && name != "" && l.kind == realFile && sh.m.hasMigrations(l.host) {
			sh.m.migrations = append(sh.m.migrations, migrations{dir: l.host, place: c.place})
			return true
		}
	}
	return false
}

// stepName returns a word for one of several programs of a container, such as "migrate".
func stepName(s start) string {
	if len(s.args) > 1 {
		name, _, _ := strings.Cut(s.args[1], "=")
		return name
	}
	return path.Base(s.args[0])
}

// systemFiles are what images copy from their build stages, and what a node has already.
var systemFiles = []string{"/etc/group", "/etc/passwd", "/etc/ssl", "/usr/local/go", "/usr/share/zoneinfo"}

// addImageFiles gives a command the files of its container. The survey adds those from directories with
// source code, if the program asks for them.
func (m *module) addImageFiles(c *command, service string, sh *shell) {
	isProgram := func(name string) bool {
		return slices.Contains(sh.scripts, name) || slices.ContainsFunc(sh.starts, func(s start) bool { return path.Base(s.args[0]) == path.Base(name) })
	}
	for i, l := range sh.files {
		isHidden := !l.isDir() && slices.ContainsFunc(sh.files[i+1:], func(later layer) bool { return later.path == l.path })
		isSystem := slices.ContainsFunc(systemFiles, func(dir string) bool { _, ok := below(dir, l.path); return ok })
		switch {
		case isHidden, l.kind == goBinary, !l.isDir() && isProgram(l.path), l.kind == unknownFile && isSystem:
		case l.kind == emptyDir:
			c.addFile(file{To: l.path})
		case l.kind == textFile:
			c.addFile(file{To: l.path, Text: new(applyEdits(l.text, l.edits))})
		case l.edits != nil && !m.hasSource(l.host):
			text, _ := sh.read(l.path) // sed has read it
			c.addFile(file{To: l.path, Text: &text, From: m.fromTest(l.host), edits: l.edits})
		case l.kind == unknownFile:
			m.note("%s: left out of %s: %s, which the repository does not have", l.place, service, l.path)
		case l.isDir() && m.isPrivate(l.host) && !m.hasSource(l.host):
			m.note("%s: %s gets an empty directory in place of %s, which is not a part of the repository", l.place, service, m.fromRoot(l.host))
			c.addFile(file{To: l.path})
		case l.edits != nil:
			m.note("%s: left out of %s: the edits of %s", l.place, service, m.fromRoot(l.host))
		case m.hasSource(l.host):
			if l.isDir() {
				c.addFile(file{To: l.path})
			}
		case !m.isConfiguration(l.host):
			m.note("%s: left out of %s: %s, which is outside the repository", l.place, service, l.path)
		default:
			m.copyTo(c, l.host, l.path)
		}
	}
}
