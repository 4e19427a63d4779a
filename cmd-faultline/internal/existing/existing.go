// Package existing runs the existing tests of a module in simulations, without changing the module.
//
// An overlay adds one file to each package, which imports package faultline. A temporary workspace
// provides that package. When it finds a [protocol.Suite] in the environment, it takes over
// the test binary.
package existing

import (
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
	Stopped  bool               // the run has not come to its end
	Missing  []string           // says which tests and packages have no outcome
	Stale    []accepted.Entry   // accepted failures that no longer occur
	Unmet    []accepted.Entry   // accepted failures that have not occurred, but that a search of the usual size may find
	Added    []accepted.Entry   // the entries that --accept has added
	Written  []string           // the files of accepted failures that were changed

	LeftOut map[string][]string // the files of --schema that are not applied, by what they are
}

// Options say where the output of a run goes.
type Options struct {
	Version        string // of this command
	Stdout, Stderr io.Writer
	Progress       bool // somebody watches Stderr, and wants to see how far searches and builds are
}

// Run runs the tests of a request in the current directory. If the context ends first, Run prints the failures
// that are known, and returns them in a result beside the error.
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
	b.suite.Quiet = !o.Progress || r.JSON
	m := &monitor{request: r, binary: b, options: o, out: newOutput(r, o, b.packages)}
	log := m.out.errors()
	if r.JSON && !o.Progress { // gotestsum counts each line there as an error
		log = io.Discard
	}
	result := &Result{LeftOut: b.leftOut}
	var cache *resultCache
	var cached []protocol.Report
	err = m.watch(ctx, func(ctx context.Context) (err error) {
		var packages []string
		cache = openCache(ctx, r, b, log)
		if cached, packages = cache.reuse(m.out); len(cached) == 0 {
			packages = r.Packages
		}
		if len(packages) > 0 {
			result.Failed, err = b.test(ctx, r, packages, log, m.out, m.out.errors())
		}
		return err
	})
	runs := collect(b.packages, slices.Concat(cached, m.reports))
	for _, p := range runs {
		result.Packages = append(result.Packages, p.ImportPath)
		result.Outcomes = slices.Concat(result.Outcomes, p.withSweeps(), m.lostOutcomes(p.ImportPath))
	}
	if err != nil {
		result.Failed, result.Stopped = true, true
		return result, err
	}
	for _, p := range runs {
		cache.store(p, m.out.of(p.ImportPath))
	}
	return result, errors.Join(result.judge(r, b.packages, runs), b.mergeProfiles(r))
}

// test runs go test for some packages of a request. log gets the progress of the build, and may be nil.
func (b *Binary) test(ctx context.Context, r *Request, packages []string, log, stdout, stderr io.Writer) (failed bool, err error) {
	env := slices.Concat(b.suite.Environment(), r.serverEnvironment(), r.Settings, []string{"GOWORK=" + b.Work, "FAULTLINE_PROGRAMS=required", testbinary.RepeatRaces()})
	if r.dir != "" {
		env = append(env, "PWD="+r.dir)
	}
	// Runs have a watchdog of their own, and results have a cache of their own.
	flags := []string{"-mod=readonly", "-timeout=" + max(r.Timeout, 0).String(), "-count=1"}
	err = testbinary.Test(ctx, testbinary.Options{
		Dir:      r.dir,
		Flags:    slices.Concat(flags, r.Flags, []string{"-overlay=" + b.overlay}),
		Packages: slices.Concat(packages, r.Args),
		Log:      log,
	}, env, stdout, stderr)
	if _, failed = errors.AsType[*exec.ExitError](err); failed {
		return true, nil
	}
	return false, err
}

// judge fills in the result from what the packages have reported.
func (r *Result) judge(request *Request, packages []testPackage, runs []*packageRun) error {
	r.checkComplete(request, runs)
	modules := modulesOf(packages)
	for _, dir := range slices.Sorted(maps.Keys(modules)) {
		if err := r.updateAccepted(request, modules[dir], dir, runs); err != nil {
			return err
		}
	}
	return nil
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
		WarnOnTiming:  r.WarnOnTiming,
		Accept:        r.Accept,
		Findings:      r.Findings,
		SimulatedOnly: r.SimulatedOnly,
		With:          r.With,
		Schema:        r.Schema,
		Since:         r.Since,
		Command:       r.replayCommand(),
		Build:         r.build(),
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
	add(r.Timeout != 0, "-timeout=", max(r.Timeout, 0))
	add(r.WarnOnLeaks, "--leaks=", "warn")
	for _, server := range r.With {
		command = append(command, "--with="+server.String())
	}
	add(r.Schema != "", "--schema=", r.Schema)
	return command
}
