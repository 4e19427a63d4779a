package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"
)

// suiteMix says how many tests call each function of testdata/suite.
var suiteMix = []struct {
	function string
	tests    int
}{{"plain", 70}, {"concurrent", 15}, {"timed", 15}}

// prepareSuite writes the module with the tests of a job, builds the command, and fills the caches of the build.
func (b *bench) prepareSuite(j job) error {
	dir := filepath.Join(b.dir, j.name)
	tests := []byte("package suite\n\nimport \"testing\"\n")
	for _, kind := range suiteMix {
		for i := range kind.tests {
			tests = fmt.Appendf(tests, "\nfunc Test_%[1]s%[2]d(t *testing.T) { %[1]s(t) }\n", kind.function, i)
		}
	}
	err := errors.Join(
		os.CopyFS(dir, os.DirFS(filepath.Join(b.w.Root, j.pkg))),
		os.WriteFile(filepath.Join(dir, "mix_test.go"), tests, 0o600))
	if err != nil {
		return err
	}
	if _, _, err := output(b.command(".", nil, "go", "build", "-o", b.binary(j), "./cmd-faultline/faultline")); err != nil {
		return err
	}
	return b.runSuite(j, samples{})
}

// runSuite takes the times of faultline test and of go test, both with the race detector.
func (b *bench) runSuite(j job, results samples) error {
	for _, side := range []struct{ name, command string }{{"ours", b.binary(j)}, {"base", "go"}} {
		began := time.Now()
		_, used, err := output(b.command(filepath.Join(b.dir, j.name), []string{"GOWORK=off"}, side.command, "test", "-race", "-count=1", "."))
		if err != nil {
			return err
		}
		results.add(key{j.name, side.name, cpuTime}, float64(used))
		results.add(key{j.name, side.name, realTime}, float64(time.Since(began)))
	}
	return nil
}
