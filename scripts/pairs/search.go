package main

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
)

// sides returns the sides of a search by their names.
func (j job) sides() map[string]side { return map[string]side{"ours": j.ours, "base": j.base} }

// prepareSearch copies the module of a job for each side, and joins it to the library of that side.
func (b *bench) prepareSearch(j job) error {
	for name, s := range j.sides() {
		library := b.w
		if s.commit != "" {
			var err error
			if library, err = b.w.Checkout(s.commit, filepath.Join(b.dir, s.commit)); err != nil {
				return err
			}
		}
		dir := filepath.Join(b.dir, j.name, name)
		if err := errors.Join(os.CopyFS(dir, os.DirFS(filepath.Join(b.w.Root, j.pkg))), b.joinWorkspace(dir, library.Root)); err != nil {
			return err
		}
	}
	return nil
}

// runSearch runs the test of a job on each side. The test measures itself, so its build does not count.
func (b *bench) runSearch(j job, results samples) error {
	for name, s := range j.sides() {
		dir := filepath.Join(b.dir, j.name, name)
		env := append(strings.Fields(s.env),
			"GOWORK="+filepath.Join(dir, "go.work"),
			"FAULTLINE_PARALLEL=1",
			"BENCHMARK=BenchmarkPair/"+j.name+"/"+name,
		)
		out, _, err := output(b.command(dir, env, "go", "test", "-count=1", "-vet=off", "-v", "-run="+j.test, "."))
		if err == nil {
			err = results.read(out)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
