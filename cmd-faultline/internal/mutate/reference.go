package mutate

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/cmd-faultline/internal/findings"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/testpattern"
)

// reference is what one test function does without a mutant.
type reference struct {
	name    string
	pattern string // for -test.run
	file    string // has the records of its runs
	runs    []protocol.RecordedRun
	*outcome

	known    []findings.Signature // failures that catch nothing
	coverage []artifact.Coverage
}

// testsOf returns the test functions that a pattern of go test -run selects.
func (b *binary) testsOf(ctx context.Context, run string) ([]string, error) {
	out, err := output(ctx, b.dir, b.path, "-test.list=^Test")
	isLeftOut := func(name string) bool { return !strings.HasPrefix(name, "Test") || !testpattern.Runs(name, run, "") }
	return slices.DeleteFunc(strings.Fields(string(out)), isLeftOut), err
}

// record runs a test without a mutant. It returns nil for a test that has no servers to mutate.
func (b *binary) record(ctx context.Context, o *Options, pkg, name string) (*reference, error) {
	r := &reference{name: name, pattern: testpattern.Within(name, o.Run), file: filepath.Join(b.temp, name+".runs")}
	coverage := filepath.Join(b.temp, name+".coverage")
	begins, stop := o.showRuns(name)
	p := process{RecordTo: r.file, pattern: r.pattern, env: []string{"FAULTLINE_COVERAGE=" + coverage}, begins: begins}
	var err error
	r.outcome, err = b.run(ctx, p)
	if stop(); err != nil {
		return nil, err
	}
	hasNoServers := func(s protocol.RunsSummary) bool { return s.Enumerates }
	if r.latest.Test == "" && !r.hasCrashed || slices.ContainsFunc(r.summaries, hasNoServers) {
		return nil, nil
	}
	if err := r.problem(); err != nil {
		return nil, err
	}
	for _, f := range r.failures {
		r.known = append(r.known, signatureOf(pkg, f))
	}
	if r.runs, _, err = protocol.ReadLines[protocol.RecordedRun](r.file, 0); err != nil || len(r.runs) == 0 {
		return nil, err
	}
	text, err := os.ReadFile(coverage)
	if err != nil {
		return nil, err
	}
	r.coverage, err = artifact.ReadCoverage(bytes.NewReader(text), coverage)
	return r, err
}

// problem says why the test can judge no mutant. A failure that replays can repeat is no such reason.
func (r *reference) problem() error {
	const text = "%s fails without a mutant, so it can judge none; fix that first:\n%s"
	for _, f := range r.failures {
		if !f.IsRepeatable {
			return fmt.Errorf(text, r.name, f.Headline)
		}
	}
	if r.hasCrashed || r.hasFailed && len(r.failures) == 0 {
		return fmt.Errorf(text, r.name, strings.Join(r.output, "\n"))
	}
	return nil
}

func signatureOf(pkg string, f protocol.RunFailure) findings.Signature {
	return findings.Signature{Package: pkg, Test: f.Test, Kind: f.Kind, Check: f.Check, Site: f.Site}
}

// visits reports whether the test gets to a switch.
func (r *reference) visits(n int) bool {
	return slices.ContainsFunc(r.runs, func(run protocol.RecordedRun) bool { return run.Visited.Has(n) }) ||
		slices.ContainsFunc(r.summaries, func(s protocol.RunsSummary) bool { return s.Shared.Visited.Has(n) })
}

// mattersToAll reports whether a switch matters in code on whose results all runs build.
func (r *reference) mattersToAll(n int) bool {
	return slices.ContainsFunc(r.summaries, func(s protocol.RunsSummary) bool { return s.Shared.Mattered.Has(n) })
}

// runsWith returns in how many runs a switch matters. What all runs build on counts as one, if there is no other.
func (r *reference) runsWith(n int) (runs int) {
	for _, run := range r.runs {
		if run.Mattered.Has(n) {
			runs++
		}
	}
	if runs == 0 && r.mattersToAll(n) {
		return 1
	}
	return runs
}

// A mutant may make a run this many times as expensive as the most expensive run without a mutant.
const overrunFactor = 10

// The lowest limits. They keep noise from ending the runs of a small test.
const (
	leastTime     = 2 * time.Second
	leastMemory   = 1 << 30
	leastPatience = 30 * time.Second
)

// process returns how to run the test with some mutants.
func (r *reference) process(mutants ...*Mutant) process {
	p := process{
		CompareTo: r.file,
		MaySkip:   !slices.ContainsFunc(mutants, func(m *Mutant) bool { return r.mattersToAll(m.number) }),
		Limit:     protocol.Usage{Time: leastTime, Memory: leastMemory},
		pattern:   r.pattern,
		mutants:   mutants,
		env:       []string{"FAULTLINE_CHECK_DETERMINISM=0"}, // the reference has checked that
		patience:  leastPatience + overrunFactor*r.real,
	}
	for _, s := range r.summaries {
		p.MaySkip = p.MaySkip && !s.SharesRuns
		p.Limit.Time, p.Limit.Memory = max(p.Limit.Time, overrunFactor*s.Most.Time), max(p.Limit.Memory, overrunFactor*s.Most.Memory)
	}
	return p
}
