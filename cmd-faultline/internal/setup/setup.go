// Package setup adds faultline to a user's module, for faultline init.
package setup

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
)

// repository begins the paths of faultline's modules.
const repository = "github.com/hmdsefi/faultline/"

// Options say what [Init] does.
type Options struct {
	Dir      string            // in the user's module; empty for the current directory
	From     string            // a version, the directory of a clone, or a git URL with an optional #revision
	TestDir  string            // for the first test, relative to the root of the module
	Compose  string            // a compose file; empty to look for one
	Command  []string          // a main package and its arguments, in place of a compose file
	RunMake  bool              // lets the real make read Makefiles, which can start programs and write files
	Say      func(text string) // gets a line for each step
	Progress io.Writer         // gets what the go command says while it builds; may be nil
}

// module is the user's module, and what has been done to it.
type module struct {
	deployment
	ctx      context.Context
	root     string
	path     string // as in its go.mod
	top      string // of the repository; the test copies no file from outside
	testDir  string
	packages []*pkg
	mains    []*pkg
	say      func(string)
	progress io.Writer
	undo     []func() error

	saying     *sync.Mutex     // a dry run makes notes from several goroutines
	said       []string        // notes; each is made once
	hosts      []string        // names that nodes have
	migrations []migrations    // that entry scripts apply, until a database takes them
	composed   []string        // kinds of services that the compose file starts, such as postgres
	published  []forward       // by the compose file
	directives map[*pkg]string // with which the main packages are built
	problems   []string        // why the test does not run the whole application

	mayRunMake bool
	prebuilt   func() layers // the binaries that the repository builds outside of its images
	disguise   *disguise

	surveySource string // of the last round
	inWorkspace  bool   // the test still needs its go.work
	hasCopied    bool   // this run has made the copy of the library
}

func newModule(ctx context.Context, o Options) *module {
	m := &module{
		ctx:        ctx,
		say:        o.Say,
		progress:   o.Progress,
		mayRunMake: o.RunMake,
		saying:     new(sync.Mutex),
		directives: map[*pkg]string{},
		disguise:   newDisguise(),
	}
	m.prebuilt = sync.OnceValue(m.buildOutside)
	return m
}

// Init writes a first test of a module's application, in a module of its own, and runs it once. It
// overwrites no file. After an error other than [ErrTestFails] everything is as it was, also when ctx has
// been canceled.
func Init(ctx context.Context, o Options) error {
	if !filepath.IsLocal(o.TestDir) {
		return fmt.Errorf("the directory %q for the test is not in the module; name one such as simtest", o.TestDir)
	}
	m := newModule(ctx, o)
	var err error
	if m.root, err = m.findModule(o.Dir); err != nil {
		return err
	}
	m.testDir = filepath.Join(m.root, o.TestDir)
	if err = m.init(o); ctx.Err() != nil || errors.Is(err, context.Canceled) {
		err = errors.New("interrupted; nothing has changed")
	}
	if err != nil && !errors.Is(err, ErrTestFails) {
		for _, undo := range slices.Backward(m.undo) {
			err = errors.Join(err, undo())
		}
	}
	return err
}

func (m *module) init(o Options) error {
	up, _ := m.run(m.root, "git", "rev-parse", "--show-cdup") // empty outside a repository
	m.top = filepath.Join(m.root, up)
	if err := m.renewCopy(o.From); err != nil {
		return err
	}
	name := filepath.Join(m.testDir, testFile)
	if _, err := os.Lstat(name); err == nil {
		if o.Compose != "" || len(o.Command) > 0 {
			return fmt.Errorf("%s exists; remove %s, or name another directory with --dir", m.fromRoot(name), m.fromRoot(m.testDir))
		}
		m.note("kept %s", m.fromRoot(name))
		return m.update(o.From)
	}
	if exists(filepath.Join(m.testDir, surveyFile)) {
		return fmt.Errorf("%s is left from a faultline init that was killed; remove %s", surveyFile, m.fromRoot(m.testDir))
	}
	entries, _ := os.ReadDir(m.testDir) // it need not exist
	if slices.ContainsFunc(entries, func(e os.DirEntry) bool { return strings.HasSuffix(e.Name(), ".go") }) {
		return fmt.Errorf("%s has Go files already; name a new directory for the test with --dir", m.testDir)
	}
	if err := m.plan(o); err != nil {
		return err
	}
	if err := m.checkSources(); err != nil {
		return err
	}
	if err := m.createTestModule(o.From); err != nil {
		return err
	}
	return m.writeFirstTest(o)
}

// writeFirstTest surveys the application, writes its test, and tries that.
func (m *module) writeFirstTest(o Options) error {
	if !m.IsPlaceholder() {
		if err := m.survey(); err != nil {
			return err
		}
	}
	source, err := m.writeTest(testFile, "first_test.go.tmpl")
	if err != nil {
		return err
	}
	if err := m.tidy(); err != nil {
		return err
	}
	if err := m.requireInApplication(o.From); err != nil {
		return err
	}
	if m.IsPlaceholder() {
		return m.reportPlaceholder()
	}
	if err := m.noteUpgrades(); err != nil {
		return err
	}
	for _, c := range m.Commands {
		program := c.Dir
		if c.main != nil {
			program = c.main.ImportPath
		}
		m.note("%s runs %s%s", c.Name, program, c.describeRole())
		m.noteLongerWaits(c)
		m.noteOtherPorts(c)
	}
	m.note("wrote %s, in a module of its own; go test ./... does not include it, so add go test -C %s to your CI",
		m.fromRoot(filepath.Join(m.testDir, testFile)), m.fromRoot(m.testDir))
	if err := m.try(source); err != nil {
		return err
	}
	m.note("next: go test -C %s", relative(absolute(o.Dir, "."), m.testDir))
	return nil
}

// reportPlaceholder says that the test has no program of the module. That is no failure for a library.
func (m *module) reportPlaceholder() error {
	if m.mains == nil {
		m.note("the module has no main package, so the test has a placeholder for a server that uses it")
		return nil
	}
	m.note("found no server, so the test has a placeholder; to name one, remove %s and run faultline init -- ./cmd/NAME ARGUMENTS", m.fromRoot(m.testDir))
	return ErrTestFails
}

// note says something to the user, once.
func (m *module) note(format string, args ...any) {
	m.saying.Lock()
	defer m.saying.Unlock()
	if text := fmt.Sprintf(format, args...); !slices.Contains(m.said, text) {
		m.said = append(m.said, text)
		m.say(text)
	}
}

// write writes a file, and prepares to undo that.
func (m *module) write(name string, text []byte) error {
	if err := m.keep(name); err != nil {
		return err
	}
	return os.WriteFile(name, text, 0o644)
}

// keep prepares to restore a file that the go command changes.
func (m *module) keep(name string) error {
	text, err := os.ReadFile(name)
	if errors.Is(err, fs.ErrNotExist) {
		m.undo = append(m.undo, func() error { return os.RemoveAll(name) })
		return nil
	}
	if err == nil {
		m.undo = append(m.undo, func() error { return os.WriteFile(name, text, 0o644) })
	}
	return err
}

// create writes a file that does not exist, and makes its directories.
func (m *module) create(name string, text []byte) error {
	if err := m.mkdir(filepath.Dir(name)); err != nil {
		return err
	}
	f, err := os.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o644)
	if err != nil {
		return err
	}
	m.undo = append(m.undo, func() error { return os.RemoveAll(name) }) // it may be gone already
	_, err = f.Write(text)
	return errors.Join(err, f.Close())
}

func (m *module) mkdir(dir string) error {
	if _, err := os.Stat(dir); err == nil {
		return nil
	}
	if err := m.mkdir(filepath.Dir(dir)); err != nil {
		return err
	}
	if err := os.Mkdir(dir, 0o755); err != nil {
		return err
	}
	m.undo = append(m.undo, func() error { return os.Remove(dir) })
	return nil
}

// run runs a program and returns what it prints. In the test's directory the go command uses no workspace.
func (m *module) run(dir, program string, args ...string) (string, error) {
	cmd := exec.CommandContext(m.ctx, program, args...)
	if cmd.Dir = dir; dir == m.testDir && dir != "" {
		cmd.Env = append(cmd.Environ(), "GOWORK=off")
	}
	var problem bytes.Buffer
	cmd.Stderr = &problem
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("%s %s: %w\n%s", program, args[0], err, bytes.TrimSpace(problem.Bytes()))
	}
	return strings.TrimSpace(string(out)), nil
}
