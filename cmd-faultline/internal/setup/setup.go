// Package setup adds faultline to a user's module, for faultline init. Each of its steps is a package:
//
//   - deployment reads how the application is deployed;
//   - survey starts the application in a simulation, and adds what it observes;
//   - firsttest writes the test and its module.
//
// They reach the user's files through package repo, which decides what is private and can undo every change.
package setup

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/cmd-faultline/internal/setup/deployment"
	"github.com/hmdsefi/faultline/cmd-faultline/internal/setup/firsttest"
	"github.com/hmdsefi/faultline/cmd-faultline/internal/setup/repo"
	"github.com/hmdsefi/faultline/cmd-faultline/internal/setup/survey"
)

// Options say what [Init] does.
type Options struct {
	Dir      string            // in the user's module; empty for the current directory
	From     string            // a version, the directory of a clone, or a git URL with an optional #revision
	FromOwn  bool              // From is the source of this command
	TestDir  string            // for the first test, relative to the root of the module
	Compose  string            // a compose file; empty to look for one
	Command  []string          // a main package and its arguments, in place of a compose file
	RunMake  bool              // lets the real make read Makefiles, which can start programs and write files
	Say      func(text string) // gets a line for each step
	Progress io.Writer         // gets what the go command says while it builds; may be nil
}

// ErrTestFails says that the test is written and needs an edit.
var ErrTestFails = firsttest.ErrTestFails

// Init writes a first test of a module's application, in a module of its own, and runs it once. It
// overwrites no file. After an error other than [ErrTestFails] everything is as it was, also when ctx has
// been canceled.
func Init(ctx context.Context, o Options) error {
	if !filepath.IsLocal(o.TestDir) {
		return fmt.Errorf("the directory %q for the test is not in the module; name one such as simtest", o.TestDir)
	}
	m, err := repo.Open(ctx, o.Dir, o.TestDir, o.Say)
	if err != nil {
		return err
	}
	if err = setUp(m, o); ctx.Err() != nil || errors.Is(err, context.Canceled) {
		err = errors.New("interrupted; nothing has changed")
	}
	if err != nil && !errors.Is(err, ErrTestFails) {
		err = errors.Join(err, m.Undo())
	}
	return err
}

// setUp upgrades the test that a module has. If it has none, setUp reads the deployment, observes it, and writes a test.
func setUp(m *repo.Module, o Options) error {
	d := deployment.New(m)
	w := firsttest.NewWriter(d, o.From, o.Progress)
	if err := w.RenewCopy(); err != nil {
		return err
	}
	name := filepath.Join(m.TestDir, firsttest.TestFile)
	if _, err := os.Lstat(name); err == nil {
		if o.Compose != "" || len(o.Command) > 0 {
			return fmt.Errorf("%s exists; remove %s, or name another directory with --dir", m.FromRoot(name), m.FromRoot(m.TestDir))
		}
		m.Note("kept %s", m.FromRoot(name))
		if err := w.Update(); err != nil {
			return err
		}
		return w.KeepInGit()
	}
	if err := checkTestDir(m); err != nil {
		return err
	}
	if err := d.Read(deployment.Source{Dir: o.Dir, Compose: o.Compose, Command: o.Command, RunMake: o.RunMake}); err != nil {
		return err
	}
	if err := w.CreateModule(); err != nil {
		return err
	}
	if o.FromOwn {
		w.BuildDir, _ = os.MkdirTemp(os.Getenv("GOTMPDIR"), "faultline-init-") // without it the build is only slower
		defer func() { _ = os.RemoveAll(w.BuildDir) }()
	}
	if !d.IsPlaceholder() {
		if err := survey.Run(w); err != nil {
			return err
		}
	}
	if err := w.Finish(); err != nil || d.IsPlaceholder() {
		return err
	}
	m.Note("next: go test -C %s", repo.Relative(repo.Absolute(o.Dir, "."), m.TestDir))
	return nil
}

// checkTestDir refuses a directory for the test that has Go files.
func checkTestDir(m *repo.Module) error {
	if repo.Exists(filepath.Join(m.TestDir, survey.File)) {
		return fmt.Errorf("%s is left from a faultline init that was killed; remove %s", survey.File, m.FromRoot(m.TestDir))
	}
	entries, _ := os.ReadDir(m.TestDir) // it need not exist
	if slices.ContainsFunc(entries, func(e os.DirEntry) bool { return strings.HasSuffix(e.Name(), ".go") }) {
		return fmt.Errorf("%s has Go files already; name a new directory for the test with --dir", m.TestDir)
	}
	return nil
}
