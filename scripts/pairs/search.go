package main

import (
	"errors"
	"os"
	"path/filepath"
)

// scenarioBaseline is the commit that the cost of a scenario is compared with.
const scenarioBaseline = "897134ff"

// prepareScenario copies the module of a job for each side. Base uses the library of scenarioBaseline.
func (b *bench) prepareScenario(j job) error {
	old, err := b.w.Checkout(scenarioBaseline, filepath.Join(b.dir, scenarioBaseline))
	if err != nil {
		return err
	}
	for side, root := range map[string]string{"ours": b.w.Root, "base": old.Root} {
		dir := filepath.Join(b.dir, j.name, side)
		if err := errors.Join(os.CopyFS(dir, os.DirFS(filepath.Join(b.w.Root, j.pkg))), joinWorkspace(dir, root)); err != nil {
			return err
		}
	}
	return nil
}

// runScenario runs the test of a job on each side. The test measures itself, so its build does not count.
func (b *bench) runScenario(j job, results samples) error {
	for _, side := range []string{"ours", "base"} {
		dir := filepath.Join(b.dir, j.name, side)
		env := []string{
			"GOWORK=" + filepath.Join(dir, "go.work"),
			"FAULTLINE_PARALLEL=1",
			"BENCHMARK=BenchmarkPair/" + j.name + "/" + side,
		}
		out, _, err := output(b.command(dir, env, "go", "test", "-count=1", "-vet=off", "-v", "-run=/call_sites", "."))
		if err == nil {
			err = results.read(out)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
