// Package setup adds faultline to a user's module, for faultline init.
package setup

import (
	"bytes"
	"context"
	"errors"
	"fmt"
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
	Dir     string            // in the user's module; empty for the current directory
	From    string            // a version, the directory of a clone, or a git URL with an optional #revision
	TestDir string            // for the first test, relative to the root of the module
	Say     func(text string) // gets a line for each thing that was done
}

// module is the user's module, and what has been done to it.
type module struct {
	ctx  context.Context
	root string
	undo []func() error
	done []string
}

// Init adds the dependency on faultline to a module, and writes a first test of its main packages.
// It changes go.mod and go.sum, and overwrites no other file. After an error the module is as it was.
func Init(ctx context.Context, o Options) (err error) {
	if !filepath.IsLocal(o.TestDir) {
		return fmt.Errorf("the directory %q for the test is not in the module; name one such as simtest", o.TestDir)
	}
	goMod, err := run(ctx, o.Dir, "go", "env", "GOMOD")
	if err != nil {
		return err
	}
	if goMod == "" || goMod == os.DevNull {
		return errors.New("this directory is in no Go module; go to your module, or run go mod init first")
	}
	m := &module{ctx: ctx, root: filepath.Dir(goMod)}
	if err = m.init(o); err != nil {
		for _, undo := range slices.Backward(m.undo) {
			err = errors.Join(err, undo())
		}
		return err
	}
	for _, line := range m.done {
		o.Say(line)
	}
	return nil
}

func (m *module) init(o Options) error {
	test, err := m.firstTest(o.TestDir)
	if err != nil {
		return err
	}
	if err := errors.Join(m.keep("go.mod"), m.keep("go.sum")); err != nil {
		return err
	}
	if err := m.require(o.From); err != nil {
		return err
	}
	if _, err := os.Stat(filepath.Join(m.root, "vendor", "modules.txt")); err == nil {
		m.note("this module has a vendor directory: run go mod vendor")
	}
	return m.write(test)
}

func (m *module) note(format string, args ...any) {
	m.done = append(m.done, fmt.Sprintf(format, args...))
}

// keep prepares to restore a file that the go command changes.
func (m *module) keep(name string) error {
	name = filepath.Join(m.root, name)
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
	m.undo = append(m.undo, func() error { return os.Remove(name) })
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

// run runs a program and returns what it prints.
func run(ctx context.Context, dir, program string, args ...string) (string, error) {
	cmd := exec.CommandContext(ctx, program, args...)
	cmd.Dir = dir
	var problem bytes.Buffer
	cmd.Stderr = &problem
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("%s %s: %w\n%s", program, args[0], err, bytes.TrimSpace(problem.Bytes()))
	}
	return strings.TrimSpace(string(out)), nil
}
