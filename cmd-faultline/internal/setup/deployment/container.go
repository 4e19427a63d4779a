package deployment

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

	"github.com/hmdsefi/faultline/cmd-faultline/internal/setup/repo"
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
func (r *reader) builtContainer(name string, rec recipe) (*container, error) {
	im, unknown, err := r.buildImage(rec)
	if errors.Is(err, fs.ErrNotExist) {
		r.Note("%s needs %s, which does not exist", name, r.FromRoot(rec.file))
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
func (r *reader) pulledContainer(name, imageRef string) (*container, error) {
	program := imageName(imageRef)
	if program == "golang" {
		return &container{image: *newImage(imageRef), name: name}, nil
	}
	hasOurName := repo.ProgramName(program) == r.Name() || program == strings.ToLower(filepath.Base(r.Top))
	main := r.mainNamed(program)
	if main == nil && (hasOurName || strings.Contains(imageRef, r.Name())) { // such as shop-api for cmd/api
		main = r.mainNamed(name)
	}
	isTool := migrationTool.MatchString(program) && !strings.Contains(imageRef, r.Name())
	if main == nil && !hasOurName || isTool {
		return nil, nil
	}
	for _, file := range r.dockerfiles() {
		if last := r.lastProgram(file); last != nil && (last == main || main == nil) {
			r.Note("took the image %s to be built from %s", imageRef, r.FromRoot(file))
			return r.builtContainer(name, recipe{file: file, context: r.Root})
		}
	}
	if main = cmp.Or(main, r.OnlyMain()); main == nil {
		return nil, nil
	}
	r.Note("took the image %s to start %s; no Dockerfile of this module says more", imageRef, r.Describe(main))
	c := &container{image: *newImage(imageRef), name: name, guessedEntrypoint: true}
	c.entrypoint = []string{"/usr/local/bin/" + program}
	c.files = layers{{path: c.entrypoint[0], kind: goBinary, binary: r.binaryOf(main)}}
	return c, nil
}

// startContainer makes a dry run of a container's command. If that starts none of the module's programs, it
// tries what is likely, and says so.
func (r *reader) startContainer(c *container) (*shell, error) {
	line := slices.Concat(c.entrypoint, c.cmd)
	if c.guessedEntrypoint && len(c.cmd) > 0 && r.isProgram(c.cmd[0]) {
		line = c.cmd
	}
	dryRun := func(line []string, named func(string) *repo.Package) (*shell, error) {
		sh := &shell{r: r, files: c.files, named: named}
		if err := sh.run(call{args: line, env: c.env, dir: c.workDir, user: c.user, place: c.place}); err != nil {
			return nil, fmt.Errorf("%s: %w", c.place, err)
		}
		return sh, nil
	}
	sh, err := dryRun(line, r.mainNamed)
	if err != nil || sh.starts != nil || len(line) == 0 {
		return sh, err
	}
	for i := 1; i < len(line); i++ { // behind a wrapper that init does not know
		file, found := sh.lookPath(call{env: c.env, dir: c.workDir}, line[i])
		if found && file.kind == goBinary || strings.Contains(line[i], "/") && !found && r.mainNamed(path.Base(line[i])) != nil {
			r.Note("%s: left out of %s: %q, and took it to start %s", c.place, c.name, r.Quote(line[:i]...), line[i])
			return dryRun(line[i:], r.mainNamed)
		}
	}
	if b := c.onlyBinary(); b != nil && sh.failed {
		r.Note("%s: took that to start %s without arguments; add them to w.Command(%q, ...)",
			c.place, r.Describe(b.main), c.name)
		sh.start(call{args: []string{b.main.Program()}, env: c.env, dir: c.workDir, place: c.place}, b)
		return sh, nil
	}
	main := r.OnlyMain()
	if main == nil {
		return sh, nil
	}
	for _, unknown := range slices.Backward(sh.unknown) { // made by a step that init does not run
		if c.couldHaveBuilt(sh, unknown) {
			return dryRun(line, func(program string) *repo.Package {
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
func (r *reader) isProgram(word string) bool {
	return !repo.IsFlag(word) && (strings.Contains(word, "/") || slices.Contains(shells, word) || r.mainNamed(word) != nil)
}

// noteNoProgram says why a container that uses Go becomes no command.
func (r *reader) noteNoProgram(c *container) {
	words := slices.Concat(c.entrypoint, c.cmd)
	if len(words) == 0 {
		r.Note("%s: the image has no CMD or ENTRYPOINT, so it does not say which main package to start", c.place)
		return
	}
	r.Note("%s: %q starts no main package of this module, as far as init can see", c.place, r.Quote(words...))
}

// commandsOf returns a command for each program of the module that a container starts. All but the last
// count as jobs until the survey has seen them.
func (r *reader) commandsOf(c *container) (commands []*Command, err error) {
	sh, err := r.startContainer(c)
	if err != nil {
		return nil, err
	}
	if sh.unknown = slices.DeleteFunc(sh.unknown, sh.noteMigrations); sh.starts == nil {
		if c.usesGo {
			r.noteNoProgram(c)
			sh.unknown = slices.Concat(c.unknownSteps, sh.unknown)
			sh.noteUnknown(c.name)
		}
		return nil, nil
	}
	sh.unknown = slices.Concat(c.unknownSteps, sh.unknown)
	sh.noteUnknown(c.name)
	if c.hasUnknownBase {
		r.Note("left out of %s: the variables, files and entry point of the base image %s, which init does not download", c.name, c.base)
	}
	for i, s := range sh.starts {
		cmd := r.newCommand(c.name, s.binary)
		env := maps.Clone(s.env)
		delete(env, "PATH")
		cmd.Args, cmd.Env, cmd.image = s.args[1:], assignments(env), sh.files
		cmd.Unset = slices.DeleteFunc(slices.Clone(c.unset), func(name string) bool { return env[name] != "" })
		if s.dir != "/" {
			cmd.WorkDir = s.dir
		}
		if i > 0 {
			cmd.After = []*Command{commands[i-1]}
		}
		if cmd.Job = i < len(sh.starts)-1; cmd.Job {
			cmd.Name = r.FreeName(c.name + "-" + r.Conceal("the command of "+c.name, stepName(s)))
		} else {
			cmd.Port = c.port
		}
		r.addImageFiles(cmd, c.name, sh)
		r.concealCommand(cmd)
		commands = append(commands, cmd)
	}
	if len(commands) > 1 {
		r.Note("%s: %s starts %d programs in a row; each gets a node, so they share no files", c.place, c.name, len(commands))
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
		if l, ok := sh.find(InDir(c.dir, name)); ok && name != "" && l.kind == realFile && sh.r.HasMigrations(l.host) {
			sh.r.migrations = append(sh.r.migrations, migrations{dir: l.host, place: c.place})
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
func (r *reader) addImageFiles(c *Command, service string, sh *shell) {
	isProgram := func(name string) bool {
		return slices.Contains(sh.scripts, name) || slices.ContainsFunc(sh.starts, func(s start) bool { return path.Base(s.args[0]) == path.Base(name) })
	}
	for i, l := range sh.files {
		isHidden := !l.isDir() && slices.ContainsFunc(sh.files[i+1:], func(later layer) bool { return later.path == l.path })
		isSystem := slices.ContainsFunc(systemFiles, func(dir string) bool { _, ok := repo.Below(dir, l.path); return ok })
		switch {
		case isHidden, l.kind == goBinary, !l.isDir() && isProgram(l.path), l.kind == unknownFile && isSystem:
		case l.kind == emptyDir:
			c.AddFile(File{To: l.path})
		case l.kind == textFile:
			c.AddFile(File{To: l.path, Text: new(applyEdits(l.text, l.edits))})
		case l.edits != nil && !r.HasSource(l.host):
			text, _ := sh.read(l.path) // sed has read it
			c.AddFile(File{To: l.path, Text: &text, From: r.FromTest(l.host), edits: l.edits})
		case l.kind == unknownFile:
			r.Note("%s: left out of %s: %s, which the repository does not have", l.place, service, l.path)
		case l.isDir() && r.IsPrivate(l.host) && !r.HasSource(l.host):
			r.Note("%s: %s gets an empty directory in place of %s, which is not a part of the repository", l.place, service, r.FromRoot(l.host))
			c.AddFile(File{To: l.path})
		case l.edits != nil:
			r.Note("%s: left out of %s: the edits of %s", l.place, service, r.FromRoot(l.host))
		case r.HasSource(l.host):
			if l.isDir() {
				c.AddFile(File{To: l.path})
			}
		case !r.IsConfiguration(l.host):
			r.Note("%s: left out of %s: %s, which is outside the repository", l.place, service, l.path)
		default:
			r.CopyTo(c, l.host, l.path)
		}
	}
}

// concealCommand conceals all that a command has got from its container.
func (r *reader) concealCommand(c *Command) {
	paths := "the paths of " + c.Name
	c.Env = r.ConcealAssignments(c.Env)
	c.Args = r.ConcealArgs(c.Name, c.Args)
	c.WorkDir = r.Conceal(paths, c.WorkDir)
	for i := range c.Files {
		f := &c.Files[i]
		f.To = r.Conceal(paths, f.To)
		if f.Text != nil {
			f.Text = new(r.Conceal(f.To, *f.Text))
		}
		f.edits = slices.Clone(f.edits) // images share them
		for k, edit := range f.edits {
			if r.Conceal(f.To, edit.pattern) != edit.pattern { // a made-up pattern would not match
				f.From, f.edits = "", nil
				break
			}
			f.edits[k].replacement = r.Conceal(f.To, edit.replacement)
		}
	}
}
