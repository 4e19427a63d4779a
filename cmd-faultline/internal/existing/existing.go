// Package existing runs the existing tests of a module in simulations, without changing the module.
//
// An overlay adds one file to each package, which imports package faultline. A temporary workspace
// provides that package. When it finds a [protocol.Suite] in the environment, it takes over
// the test binary.
package existing

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"

	"github.com/hmdsefi/faultline/internal/accepted"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/simgo/testbinary"
)

// Result is how the tests have ended.
type Result struct {
	Packages []string           // their import paths, sorted
	Outcomes []protocol.Outcome // by package, and then in the order in which they have ended
	Failed   bool               // go test has failed, or a test has no outcome
	Missing  []string           // says which tests and packages have no outcome
	Stale    []accepted.Entry   // accepted failures that no longer occur
	Written  []string           // the files of accepted failures that were changed
}

// Options say where the output of a run goes.
type Options struct {
	Version        string // of this command
	Stdout, Stderr io.Writer
	Progress       bool // somebody watches Stderr, and wants to see how far searches and builds are
}

// Run runs the tests of a request in the current directory.
func Run(ctx context.Context, r *Request, o Options) (*Result, error) {
	dir, err := os.MkdirTemp("", "faultline-test-")
	if err != nil {
		return nil, err
	}
	defer func() { _ = os.RemoveAll(dir) }()
	b, err := Prepare(ctx, r, dir, o.Version)
	if err != nil {
		return nil, err
	}
	if err := checkAccepted(b.packages); err != nil {
		return nil, err
	}
	suite, buildLog := r.suite(dir), o.Stderr
	suite.Quiet = !o.Progress || r.JSON
	if r.JSON && !o.Progress { // gotestsum counts each line there as an error
		buildLog = io.Discard
	}
	env := slices.Concat(suite.Environment(), r.Settings, []string{"GOWORK=" + b.Work, "FAULTLINE_PROGRAMS=required", testbinary.RepeatRaces()})
	err = testbinary.Test(ctx, testbinary.Options{
		// Runs have a watchdog of their own, and the go command does not know what simulated tests read.
		Flags:    slices.Concat([]string{"-mod=readonly", "-timeout=" + max(r.Timeout, 0).String(), "-count=1"}, r.Flags, []string{"-overlay=" + b.overlay}),
		Packages: slices.Concat(r.Packages, r.Args),
		Log:      buildLog,
	}, env, o.Stdout, o.Stderr)
	var exit *exec.ExitError
	if err != nil && !errors.As(err, &exit) {
		return nil, err
	}
	reports, _, err := protocol.ReadLines[protocol.Report](suite.Reports, 0)
	if err = cmp.Or(err, ctx.Err()); err != nil {
		return nil, err
	}
	result := &Result{Failed: exit != nil}
	runs := collect(b.packages, reports)
	for _, p := range runs {
		result.Packages = append(result.Packages, p.ImportPath)
		result.Outcomes = append(result.Outcomes, p.outcomes...)
	}
	result.checkComplete(r, runs)
	modules := modulesOf(b.packages)
	for _, dir := range slices.Sorted(maps.Keys(modules)) {
		if err := result.updateAccepted(r, modules[dir], dir, runs); err != nil {
			return nil, err
		}
	}
	return result, nil
}

// suite returns what the test binaries need to know. They report to a file in dir.
func (r *Request) suite(dir string) *protocol.Suite {
	return &protocol.Suite{
		Reports:       filepath.Join(dir, "reports.jsonl"),
		Run:           r.Run,
		Skip:          r.Skip,
		Count:         r.Count,
		Parallel:      r.Parallel,
		Timeout:       r.Timeout,
		Focus:         r.Focus,
		WarnOnLeaks:   r.WarnOnLeaks,
		Accept:        r.Accept,
		SimulatedOnly: r.SimulatedOnly,
		Command:       r.replayCommand(),
		Args:          r.Args,
		Work:          os.Getenv("GOWORK"),
	}
}

// replayCommand returns the command with the flags that change what a run does.
func (r *Request) replayCommand() []string {
	command := append([]string{"faultline", "test"}, r.build()...)
	add := func(applies bool, flag string, value any) {
		if applies {
			command = append(command, fmt.Sprint(flag, value))
		}
	}
	add(r.Mod != "", "-mod=", r.Mod)
	add(r.flagIsOn("short"), "-short", "")
	add(r.Count > 1, "-count=", r.Count)
	add(r.Parallel > 0, "-parallel=", r.Parallel)
	add(r.Timeout > 0, "-timeout=", r.Timeout)
	add(r.WarnOnLeaks, "--leaks=", "warn")
	return command
}
