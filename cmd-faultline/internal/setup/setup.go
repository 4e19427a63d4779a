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
	Say      func(text string) // gets a line for each step
	Progress io.Writer         // gets what the go command says while it builds; may be nil
}

// module is the user's module, and what has been done to it.
type module struct {
	deployment
	ctx      context.Context
	root     string
	top      string // of the repository; the test copies no file from outside
	testDir  string
	packages []*pkg
	mains    []*pkg
	say      func(string)
	progress io.Writer
	undo     []func() error

	inWorkspace bool // the test still needs its go.work
}

// Init writes a first test of a module's application, in a module of its own, and runs it once. It
// overwrites no file. After an error other than [ErrTestFails] everything is as it was.
func Init(ctx context.Context, o Options) error {
	if !filepath.IsLocal(o.TestDir) {
		return fmt.Errorf("the directory %q for the test is not in the module; name one such as simtest", o.TestDir)
	}
	m := &module{ctx: ctx, say: o.Say, progress: o.Progress}
	goMod, err := m.run(o.Dir, "go", "env", "GOMOD")
	if err != nil {
		return err
	}
	if goMod == "" || goMod == os.DevNull {
		return errors.New("this directory is in no Go module; go to your module, or run go mod init first")
	}
	m.root = filepath.Dir(goMod)
	m.testDir = filepath.Join(m.root, o.TestDir)
	if err = m.init(o); err != nil && !errors.Is(err, ErrTestFails) {
		for _, undo := range slices.Backward(m.undo) {
			err = errors.Join(err, undo())
		}
	}
	return err
}

func (m *module) init(o Options) error {
	name := filepath.Join(m.testDir, testFile)
	if _, err := os.Lstat(name); err == nil {
		if o.Compose != "" || len(o.Command) > 0 {
			return fmt.Errorf("%s exists; remove %s, or name another directory with --dir", m.fromRoot(name), m.fromRoot(m.testDir))
		}
		m.note("kept %s", m.fromRoot(name))
		return m.update(o.From)
	}
	entries, _ := os.ReadDir(m.testDir) // it need not exist
	if slices.ContainsFunc(entries, func(e os.DirEntry) bool { return strings.HasSuffix(e.Name(), ".go") }) {
		return fmt.Errorf("%s has Go files already; name a new directory for the test with --dir", m.testDir)
	}
	if err := m.plan(o); err != nil {
		return err
	}
	if err := m.create(name, []byte("package simtest\n")); err != nil {
		return err
	}
	if err := m.createTestModule(o.From); err != nil {
		return err
	}
	if _, err := m.finishTest(); err != nil {
		return err
	}
	if err := m.requireInApplication(o.From); err != nil {
		return err
	}
	if len(m.Commands) == 0 {
		m.note("found no server, so the test has a placeholder; to name one, remove %s and run faultline init -- ./cmd/NAME ARGUMENTS", m.fromRoot(m.testDir))
		return nil
	}
	if err := m.survey(); err != nil {
		return err
	}
	source, err := m.finishTest()
	if err != nil {
		return err
	}
	if err := m.noteUpgrades(); err != nil {
		return err
	}
	for _, c := range m.Commands {
		m.note("%s runs %s%s", c.Name, c.main.ImportPath, c.describeClient())
	}
	m.note("wrote %s, in a module of its own; go test ./... does not include it, so add go test -C %s to your CI", m.fromRoot(name), m.fromRoot(m.testDir))
	if err := m.try(source); err != nil {
		return err
	}
	m.note("next: go test -C %s", relative(absolute(o.Dir, "."), m.testDir))
	return nil
}

// finishTest writes the test, and makes its go.mod require what the test needs.
func (m *module) finishTest() (source string, err error) {
	if source, err = m.writeTest("first_test.go.tmpl"); err != nil {
		return "", err
	}
	return source, m.tidy()
}

func (m *module) note(format string, args ...any) { m.say(fmt.Sprintf(format, args...)) }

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
