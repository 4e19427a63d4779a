package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"
)

// prepareEdits copies the package of a job into a module of its own, as a user has it, and fills
// the caches of the build.
func (b *bench) prepareEdits(j job) error {
	dir := filepath.Join(b.dir, j.name)
	// Under this path the copy can import the internal packages of the examples.
	const goMod = "module github.com/hmdsefi/faultline/docs/examples/edited\n\ngo 1.27.0\n"
	err := errors.Join(
		os.CopyFS(dir, os.DirFS(filepath.Join(b.w.Root, j.pkg))),
		os.WriteFile(filepath.Join(dir, "go.mod"), []byte(goMod), 0o600),
		b.joinWorkspace(dir, b.w.Root))
	if err != nil {
		return err
	}
	return b.editLoop(j, samples{})
}

// joinWorkspace gives the module in dir a go.work that has the modules of the repository at root.
func (b *bench) joinWorkspace(dir, root string) error {
	work, err := os.ReadFile(filepath.Join(root, "go.work"))
	if err != nil {
		return err
	}
	path := filepath.Join(dir, "go.work")
	if err := os.WriteFile(path, []byte(strings.ReplaceAll(string(work), "./", filepath.ToSlash(root)+"/")), 0o600); err != nil {
		return err
	}
	// This command also raises the go line of an older commit.
	_, _, err = output(b.command(dir, []string{"GOWORK=" + path}, "go", "work", "use", "."))
	return err
}

// editLoop changes a line of the program and takes the CPU time of go test. Ours runs one seed. Base
// runs no test, so it builds what plain Go builds.
func (b *bench) editLoop(j job, results samples) error {
	dir := filepath.Join(b.dir, j.name)
	for _, side := range []struct{ name, tests string }{{"ours", "^" + j.test + "$"}, {"base", "^$"}} {
		edit := fmt.Appendf(nil, "package %s\n\nvar edit int64\n\nfunc init() { edit = %d }\n", filepath.Base(j.pkg), time.Now().UnixNano()) // no cache has it
		if err := os.WriteFile(filepath.Join(dir, "edit.go"), edit, 0o600); err != nil {
			return err
		}
		env := []string{"GOWORK=" + filepath.Join(dir, "go.work"), "FAULTLINE_SEED=1"}
		out, used, err := output(b.command(dir, env, "go", "test", "-count=1", "-run="+side.tests, "."))
		if err != nil {
			return err
		}
		if side.name == "ours" && strings.Contains(out, "no tests to run") {
			return fmt.Errorf("%s has no test %s", j.pkg, j.test)
		}
		results.add(key{j.name, side.name, cpuTime}, float64(used))
	}
	return nil
}
