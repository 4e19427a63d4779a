package existing

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/internal/accepted"
	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/testpattern"
	"github.com/hmdsefi/faultline/simgo/testbinary"
)

// earlierRounds multiplies the budget of a test at the revision of --since. A flaw that has come up by chance today must
// be likely to come up there too.
const earlierRounds = 10

// answer says whether a failure of the package in dir also occurs at the revision of --since.
func (r *Request) answer(ctx context.Context, dir string, f protocol.Failure, version string) protocol.Answer {
	old, err := r.occursEarlier(ctx, dir, f, version)
	if err != nil {
		return protocol.Answer{Why: fmt.Sprintf("--since %s cannot tell whether this failure is old, so it counts: %v", r.Since, err)}
	}
	const isNew = "this failure (%s) is new: it was not found at %s, or only in another class or in rarer schedules"
	return protocol.Answer{Old: old, Why: fmt.Sprintf(isNew, f.Class, r.Since)}
}

func (r *Request) occursEarlier(ctx context.Context, dir string, f protocol.Failure, version string) (bool, error) {
	earlierDir, err := testbinary.CheckOut(ctx, dir, r.Since)
	if err != nil {
		return false, err
	}
	schema := r.Schema
	if schema != "" {
		if earlier, err := testbinary.CheckOut(ctx, filepath.Dir(schema), r.Since); err == nil { // it may be outside of the repository
			schema = filepath.Join(earlier, filepath.Base(schema))
		}
	}
	function := testpattern.Top(f.Test)
	names, err := earlierNames(function, dir, earlierDir)
	if err != nil {
		return false, err
	}
	spellings := []protocol.Failure{f}
	if renamed := findRenames(dir, earlierDir).undo(f); renamed.Test != f.Test || renamed.Signature != f.Signature {
		spellings = []protocol.Failure{renamed, f}
	}
	for _, f := range spellings {
		for _, name := range names {
			request := r.earlier(earlierDir, name+strings.TrimPrefix(f.Test, function), f)
			request.Schema = schema
			if found, err := request.finds(ctx, f, dir, r.Since, version); found || err != nil {
				return found, err
			}
		}
	}
	return false, nil
}

// earlierNames returns the names that a test function can have had at the earlier revision. If its own name is not there,
// these are the most similar functions among those that have gone since. Each costs a whole search, and a change may rename all tests.
func earlierNames(function, dir, earlierDir string) ([]string, error) {
	earlier, err := accepted.DeclaredTests(earlierDir)
	switch {
	case errors.Is(err, fs.ErrNotExist): // the package is new
		return nil, nil
	case err != nil:
		return nil, err
	case earlier[function]:
		return []string{function}, nil
	}
	current, err := accepted.DeclaredTests(dir)
	maps.DeleteFunc(earlier, func(name string, _ bool) bool { return current[name] })
	return mostSimilar(function, dir, slices.Sorted(maps.Keys(earlier)), earlierDir), err
}

// earlier returns the request that searches one test of the package in dir for a failure.
func (r *Request) earlier(dir, test string, f protocol.Failure) *Request {
	e := &Request{
		dir:           dir,
		Packages:      []string{"."},
		Args:          r.Args,
		Settings:      append(slices.Clip(r.Settings), "FAULTLINE_ARTIFACTS=off", "FAULTLINE_RESULTS=", "FAULTLINE_COVERAGE="),
		Run:           testpattern.Within(test, r.Run),
		Skip:          r.Skip,
		Count:         earlierRounds * max(r.Count, 1),
		Parallel:      r.Parallel,
		Timeout:       r.Timeout,
		With:          r.With,
		Mod:           r.Mod,
		WarnOnLeaks:   r.WarnOnLeaks,
		Accept:        true, // the search goes on after the same check has failed in another class
		SimulatedOnly: f.Class != finding.Native,
	}
	switch function := testpattern.Within(testpattern.Top(test), r.Run); {
	case f.Class == finding.Native:
		e.Run, e.Settings = function, append(e.Settings, "FAULTLINE_SEEDS=1")
		e.Count = max(r.Count, 1) // a failure in some further round must not excuse a failure in the first round
	case f.WithSiblings:
		e.Run, e.Focus = function, test
	}
	e.Flags = append(r.build(), "-run="+e.Run, "-skip="+e.Skip, fmt.Sprint("-short=", r.flagIsOn("short")), "-json=false")
	return e
}

// finds runs such a request, and reports whether the failure occurs. today is the package in the working tree.
func (r *Request) finds(ctx context.Context, f protocol.Failure, today, revision, version string) (bool, error) {
	dir, err := os.MkdirTemp("", "faultline-since-")
	if err != nil {
		return false, err
	}
	defer func() { _ = os.RemoveAll(dir) }()
	b, err := Prepare(ctx, r, dir, version)
	if err != nil {
		return false, fmt.Errorf("that revision does not build: %w", err)
	}
	if err := protocol.AppendLine(filepath.Join(dir, protocol.WantedFile), f); err != nil {
		return false, err
	}
	b.suite.Earlier, b.suite.Quiet = true, true
	var output bytes.Buffer
	failed, err := b.test(ctx, r, r.Packages, nil, &output, &output)
	if err != nil {
		return false, err
	}
	reports, _, err := protocol.ReadLines[protocol.Report](b.suite.Reports, 0)
	if failed && len(reports) == 0 {
		return false, fmt.Errorf("that revision does not build:\n%s", bytes.TrimSpace(output.Bytes()))
	}
	i := slices.IndexFunc(reports, func(r protocol.Report) bool { return r.Outcome != nil && r.Outcome.HasWanted })
	if i < 0 || err != nil {
		return false, err
	}
	if err := b.checkIsolation(ctx, reports, r.dir, today, revision); err != nil {
		return false, err
	}
	neverPasses := func(f finding.Finding) bool { return f.Always || f.Class == finding.Native }
	if slices.ContainsFunc(reports[i].Outcome.Findings, neverPasses) {
		err = b.checkFixtures(ctx, reports, r.dir, today)
	}
	return err == nil, err
}

// checkFixtures returns an error if the tests of a revision have missed a file that is in the working tree, and that no
// revision has. They may have failed only for that reason. earlier and today are the two directories of their package.
func (b *Binary) checkFixtures(ctx context.Context, reports []protocol.Report, earlier, today string) error {
	for _, report := range reports {
		if report.Inputs == "" {
			continue
		}
		inputs, err := testbinary.ReadInputs(b.file(report.Inputs))
		if err != nil {
			return err
		}
		for _, in := range inputs {
			for _, name := range missedFiles(in, earlier, today) {
				if !testbinary.IsTracked(ctx, today, name) {
					return fmt.Errorf("the test fails there too, but without %s, which git does not track in this repository", name)
				}
			}
		}
	}
	return nil
}

// missedFiles returns what an input of the earlier revision would have shown only today, relative to the package.
func missedFiles(in testbinary.Input, earlier, today string) []string {
	relative, err := filepath.Rel(earlier, in.Name)
	if err != nil || in.Op != testbinary.OpenFile && in.Op != testbinary.StatFile {
		return nil
	}
	names := []string{relative}
	if in.Op == testbinary.OpenFile {
		entries, _ := os.ReadDir(filepath.Join(today, relative)) // most inputs are files
		for _, e := range entries {
			names = append(names, filepath.Join(relative, e.Name()))
		}
	}
	return slices.DeleteFunc(names, func(name string) bool {
		return isReadByFaultline(filepath.Join(today, name)) || exists(filepath.Join(earlier, name)) || !exists(filepath.Join(today, name))
	})
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}
