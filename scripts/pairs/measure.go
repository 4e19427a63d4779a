package main

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/scripts/internal/workspace"
)

// bench builds and runs the jobs of a workspace.
type bench struct {
	w   *workspace.Workspace
	dir string // for binaries, profiles and copies

	compared *comparison // measures the baseline; may be nil
}

// command returns a command that no FAULTLINE_ variable of the caller changes. dir may be relative
// to the workspace.
func (b *bench) command(dir string, env []string, args ...string) *exec.Cmd {
	cmd := exec.Command(args[0], args[1:]...)
	if cmd.Dir = dir; !filepath.IsAbs(dir) {
		cmd.Dir = filepath.Join(b.w.Root, dir)
	}
	inherited := slices.DeleteFunc(b.w.Env(), func(pair string) bool {
		return strings.HasPrefix(pair, "FAULTLINE_") && !strings.HasPrefix(pair, "FAULTLINE_CACHE=")
	})
	cmd.Env = slices.Concat(inherited, []string{"FAULTLINE_PROGRAMS=required"}, env)
	return cmd
}

// output runs a command, and returns what it prints and the CPU time of it and its children.
func output(cmd *exec.Cmd) (string, time.Duration, error) {
	out, err := cmd.CombinedOutput()
	if err != nil {
		return "", 0, fmt.Errorf("%s: %w\n%s", strings.Join(cmd.Args, " "), err, out)
	}
	return string(out), cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime(), nil
}

// binary returns the path of a job's test binary. A package without tests has no such file.
func (b *bench) binary(j job) string {
	return filepath.Join(b.dir, strings.ReplaceAll(j.pkg, "/", "_")+".test")
}

// build builds all that the jobs need, so that no measurement includes it.
func (b *bench) build(jobs []job) error {
	var built []string
	for _, j := range jobs {
		var err error
		switch binary := b.binary(j); {
		case j.method == edited:
			err = b.prepareEdits(j)
		case j.method == gated:
			err = b.prepareSuite(j)
		case j.method == searched:
			err = b.prepareSearch(j)
		case slices.Contains(built, binary):
		case j.simulated:
			built = append(built, binary)
			_, _, err = output(b.command(".", nil, "go", "run", "./cmd-faultline/faultline", "warm", "-o", binary, "./"+j.pkg))
		default:
			built = append(built, binary)
			_, _, err = output(b.command(".", nil, "go", "test", "-c", "-vet=off", "-o", binary, "./"+j.pkg))
		}
		if err != nil {
			return fmt.Errorf("build %s: %w", j.name, err)
		}
	}
	return nil
}

// measure replaces the results of the jobs. They take turns, so that a slow minute of the machine
// touches only one round of each. count is the number of rounds, or 0 for that of each job.
func (b *bench) measure(jobs []job, count int, results samples) error {
	for _, j := range jobs {
		results.forget(j.name)
		if b.compared != nil {
			b.compared.results.forget(j.name)
		}
	}
	for round, more := 0, true; more; round++ {
		more = false
		for _, j := range jobs {
			if round >= cmp.Or(count, j.rounds) {
				continue
			}
			more = true
			if err := b.runBesideBaseline(j, results); err != nil {
				return err
			}
		}
	}
	return nil
}

// runBesideBaseline runs a job once. If one of its rows is compared with the baseline, the baseline runs at
// the same time. The speed of a shared machine changes by more than the margin from one second to the next.
func (b *bench) runBesideBaseline(j job, results samples) error {
	if b.compared == nil || !slices.Contains(jobsOf(b.compared.rows), j) {
		return b.runOnce(j, results)
	}
	baselineDone := make(chan error)
	go func() { baselineDone <- b.compared.bench.runOnce(j, b.compared.results) }()
	err := b.runOnce(j, results)
	return errors.Join(err, <-baselineDone)
}

func (b *bench) runOnce(j job, results samples) error {
	if j.method == edited {
		return b.editLoop(j, results)
	}
	if j.method == gated {
		return b.runSuite(j, results)
	}
	if j.method == searched {
		return b.runSearch(j, results)
	}
	if _, err := os.Stat(b.binary(j)); err != nil {
		return nil // the table names the rows without a benchmark
	}
	if j.method == profiled {
		return b.simulatorShare(j, results)
	}
	sides := []string{""}
	if j.method == apart {
		sides = []string{"/^ours$", "/^base$"}
	}
	for _, side := range sides {
		out, _, err := output(b.command(j.pkg, nil, b.binary(j), "-test.run=^$", "-test.timeout=10m", "-test.benchmem",
			"-test.bench=^BenchmarkPair$/^"+regexp.QuoteMeta(j.name)+"$"+side, "-test.benchtime="+j.work))
		if err == nil {
			err = results.read(out)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
