package patch

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

// raft is the module that is made wrong.
const raft = "go.etcd.io/raft/v3"

// Bench is a copy of the library and what the go command needs to use it in
// place of the library, in the module or workspace of the current directory.
// One patch is on it at a time.
type Bench struct {
	library string   // the copy
	env     []string // of the go command
	flags   []string
}

// Open copies the library that the current module uses into a folder, which
// must be empty, and gets the go command to use the copy.
func Open(dir string) (*Bench, error) {
	from, err := goCommand(nil, "list", "-m", "-f", "{{.Dir}}", raft)
	if err != nil {
		return nil, err
	}
	b := &Bench{library: filepath.Join(dir, "raft")}
	if err := os.CopyFS(b.library, os.DirFS(from)); err != nil {
		return nil, err
	}
	work, err := goCommand(nil, "env", "GOWORK")
	if err != nil {
		return nil, err
	}
	if work != "" && work != "off" {
		to := filepath.Join(dir, "go.work")
		b.env = append(os.Environ(), "GOWORK="+to)
		return b, b.copyReplacing("work", work, to)
	}
	mod, err := goCommand(nil, "env", "GOMOD")
	if err != nil {
		return nil, err
	}
	if filepath.Base(mod) != "go.mod" {
		return nil, errors.New("there is no go.mod here: run this in a module that requires the harness")
	}
	to := filepath.Join(dir, "go.mod")
	b.env, b.flags = os.Environ(), []string{"-modfile=" + to, "-mod=mod"}
	return b, b.copyReplacing("mod", mod, to)
}

func copyFile(from, to string) error {
	data, err := os.ReadFile(from)
	if err != nil {
		return err
	}
	return os.WriteFile(to, data, 0o644)
}

// places are the parts of a go.mod or go.work that may name a folder relative
// to the file.
type places struct {
	Use     []struct{ DiskPath string }
	Replace []struct {
		Old, New struct{ Path, Version string }
	}
}

// edits returns the flags of "go mod edit" and "go work edit" that turn
// relative folders into absolute ones and replace the library.
func (b *Bench) edits(kind, file string) ([]string, error) {
	text, err := goCommand(nil, kind, "edit", "-json", file)
	if err != nil {
		return nil, err
	}
	var p places
	if err := json.Unmarshal([]byte(text), &p); err != nil {
		return nil, fmt.Errorf("%s: %w", file, err)
	}
	dir := filepath.Dir(file)
	var flags []string
	for _, u := range p.Use {
		if !filepath.IsAbs(u.DiskPath) {
			flags = append(flags, "-dropuse="+u.DiskPath, "-use="+filepath.Join(dir, u.DiskPath))
		}
	}
	for _, r := range p.Replace {
		old := r.Old.Path
		if r.Old.Version != "" {
			old += "@" + r.Old.Version
		}
		switch {
		case r.Old.Path == raft:
			flags = append(flags, "-dropreplace="+old)
		case r.New.Version == "" && !filepath.IsAbs(r.New.Path):
			flags = append(flags, "-replace="+old+"="+filepath.Join(dir, r.New.Path))
		}
	}
	return append(flags, "-replace="+raft+"="+b.library), nil
}

// copyReplacing copies a go.work or go.mod with its checksums, if it has any, and replaces the
// library in the copy. kind is "work" or "mod".
func (b *Bench) copyReplacing(kind, from, to string) error {
	flags, err := b.edits(kind, from)
	if err != nil {
		return err
	}
	if err := copyFile(from, to); err != nil {
		return err
	}
	if _, err := goCommand(nil, slices.Concat([]string{kind, "edit"}, flags, []string{to})...); err != nil {
		return err
	}
	sums := func(file string) string { return strings.TrimSuffix(file, ".mod") + ".sum" }
	if err := copyFile(sums(from), sums(to)); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

// Build builds the test binary of a package with a patch in the library, or
// without one if p is nil. Paths are left out of what is compiled, so that the
// build cache serves all benches.
func (b *Bench) Build(p *Patch, pkg, binary string) error {
	if p != nil {
		was, err := p.apply(b.library)
		defer func() {
			for name, data := range was {
				_ = os.WriteFile(name, data, 0o644)
			}
		}()
		if err != nil {
			return err
		}
	}
	args := append([]string{"test", "-c", "-trimpath", "-ldflags=-s -w", "-o", binary}, b.flags...)
	_, err := goCommand(b.env, append(args, pkg)...)
	return err
}

// Dir returns the folder of a package, in which its tests run.
func (b *Bench) Dir(pkg string) (string, error) {
	args := append([]string{"list", "-f", "{{.Dir}}"}, b.flags...)
	return goCommand(b.env, append(args, pkg)...)
}

func goCommand(env []string, args ...string) (string, error) {
	cmd := exec.Command("go", args...)
	cmd.Env = env
	var errs strings.Builder
	cmd.Stderr = &errs
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("go %s: %w\n%s%s", strings.Join(args, " "), err, out, errs.String())
	}
	return strings.TrimSpace(string(out)), nil
}
