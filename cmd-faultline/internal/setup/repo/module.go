// Package repo is the user's repository as faultline init sees it: its Go packages, the files that are private, and the
// changes that init has made.
package repo

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
)

// Module is the user's module, and what has been done to it.
type Module struct {
	Context  context.Context // ends the programs that run for it
	Root     string
	path     string // as in its go.mod
	Top      string // of the repository; the test copies no file from outside
	TestDir  string
	Mains    []*Package
	Disguise *Disguise
	Say      func(string) // gets a line for the user

	packages []*Package
	undo     []func() error
	saying   sync.Mutex // a dry run makes notes from several goroutines
	said     []string   // notes; each is made once
}

// Open returns the module that has a directory. testDir is relative to the root of that module.
func Open(ctx context.Context, dir, testDir string, say func(string)) (*Module, error) {
	m := &Module{Context: ctx, Say: say, Disguise: newDisguise()}
	var err error
	if m.Root, err = m.findModule(dir); err != nil {
		return nil, err
	}
	up, _ := m.Run(m.Root, "git", "rev-parse", "--show-cdup") // empty outside a repository
	m.Top, m.TestDir = filepath.Join(m.Root, up), filepath.Join(m.Root, testDir)
	return m, nil
}

// Undo takes back every change that was made through the module.
func (m *Module) Undo() (err error) {
	for _, undo := range slices.Backward(m.undo) {
		err = errors.Join(err, undo())
	}
	return err
}

// Note says something to the user, once.
func (m *Module) Note(format string, args ...any) {
	m.saying.Lock()
	defer m.saying.Unlock()
	if text := fmt.Sprintf(format, args...); !slices.Contains(m.said, text) {
		m.said = append(m.said, text)
		m.Say(text)
	}
}

// Run runs a program and returns what it prints. In the test's directory the go command uses no workspace.
func (m *Module) Run(dir, program string, args ...string) (string, error) {
	cmd := exec.CommandContext(m.Context, program, args...)
	if cmd.Dir = dir; dir == m.TestDir && dir != "" {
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

// FromRoot returns a path as a user writes it in the root of the module.
func (m *Module) FromRoot(name string) string { return Relative(m.Root, name) }

// FromTest returns a path as the test and its go.mod write it.
func (m *Module) FromTest(name string) string {
	rel := Relative(m.TestDir, name)
	if filepath.IsLocal(rel) {
		return "./" + rel
	}
	return rel
}

// findModule returns the root of the module that has a directory. If there is none, it takes the only module
// below the directory in its repository, such as backend.
func (m *Module) findModule(dir string) (string, error) {
	goMod, err := m.Run(dir, "go", "env", "GOMOD")
	if err != nil || goMod != "" && goMod != os.DevNull {
		return filepath.Dir(goMod), err
	}
	var roots []string // relative to dir
	if dir = Absolute(dir, "."); m.HasGit(dir) {
		for _, name := range FilesBelow(dir, func(path string) bool { return filepath.Base(path) == "go.mod" }) {
			root := Relative(dir, filepath.Dir(name))
			isNested := slices.ContainsFunc(roots, func(outer string) bool { return strings.HasPrefix(root, outer+"/") })
			if !isNested && !NotDeployed.MatchString(root) {
				roots = append(roots, root)
			}
		}
	}
	switch len(roots) {
	case 0:
		return "", errors.New("this directory is in no Go module; go to your module, or run go mod init first")
	case 1:
		m.Note("took the module in %s; the paths below start there", roots[0])
		return filepath.Join(dir, roots[0]), nil
	}
	return "", fmt.Errorf("this directory is in no Go module; go to one of these: %s", strings.Join(roots, ", "))
}

// Quiet returns a copy of the module that makes no notes, and has read no private file.
func (m *Module) Quiet() *Module {
	return &Module{
		Context:  m.Context,
		Root:     m.Root,
		path:     m.path,
		Top:      m.Top,
		TestDir:  m.TestDir,
		Mains:    m.Mains,
		Disguise: newDisguise(),
		Say:      func(string) {},
		packages: m.packages,
	}
}
