package driver

import (
	"bytes"
	"encoding/hex"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/runner/env"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/report"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/textfile"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo/testbinary"
)

// results appends the line of a run to the file that FAULTLINE_RESULTS names,
// and tells Reproduce.
func (s *Sweep) results(t *testing.T, j job, x *run.Result) {
	t.Helper()
	noteReproduced(t, j.source)
	s.mutation.fail(j, x, nil)
	if s.Env.From != nil && s.Summary.NewlyMet { // a campaign may kill this process and still count its seeds
		s.saveCoverage(t)
	}
	if s.Env.Results == "" {
		return
	}
	line := protocol.Result{
		Test: s.Test.Name, Package: s.Test.Package, Seed: env.FormatSeed(j.run.Seed), Guided: j.run.Guided(), Result: "pass",
		TimeNs: int64(x.End.Time), Event: x.Begun, FewerFaults: j.isRetry,
		HasSites: s.Summary.HasSites, HasBatches: s.hasBatches,
	}
	if x.End.Hash != (kernel.Result{}).Hash { // it is not known of a run that was abandoned
		line.Hash = hex.EncodeToString(x.End.Hash[:])
	}
	if f := x.Failure; f != nil {
		key := failure.UnnamedKeyOf(f) // a finding stays known when its step gets a name
		line.Result, line.Kind, line.Check, line.Site, line.Message = "fail", key.Kind, key.Check, key.SiteWithFields(), f.Message
		line.TimeNs, line.Event, line.IsAccepted = int64(f.Time), f.Event, j.isAccepted
		if j.cause != nil && x.IsRepeatable() {
			line.Cause, line.Code = j.cause.Signature(s.Test.Name), j.cause.Evidence()
		}
	} else if x.HasGivenUp {
		line.Result = protocol.Undecided
	}
	s.appendResult(t, line)
}

func (s *Sweep) appendResult(t *testing.T, line protocol.Result) {
	t.Helper()
	if s.Env.Results == "" {
		return
	}
	if err := protocol.AppendLine(s.Env.Results, line); err != nil {
		t.Error(notAppendable("RESULTS", err))
	}
}

// leaveToStarter clears the files that are for the tests of the process that has started this one.
func leaveToStarter(e *env.Settings) {
	for _, path := range []*string{&e.Results, &e.Coverage} {
		if protocol.IsExcluded(*path, testbinary.Starter()) {
			*path = ""
		}
	}
}

// appendable reports files that the environment names and that cannot be
// appended to, before anything is run. It makes those that are not there, and their directories.
func appendable(e *env.Settings) error {
	for _, f := range []struct{ name, path string }{{"RESULTS", e.Results}, {"COVERAGE", e.Coverage}} {
		if f.path == "" {
			continue
		}
		err := os.MkdirAll(filepath.Dir(f.path), 0o777)
		if err == nil {
			err = protocol.Append(f.path, nil)
		}
		if err != nil {
			return notAppendable(f.name, err)
		}
	}
	return nil
}

func notAppendable(name string, err error) error {
	return fmt.Errorf("faultline: %s%s: %w; name a file that can be appended to", env.Prefix, name, err)
}

// saveCoverage appends what the sweep has covered since the last call to the file that
// FAULTLINE_COVERAGE names.
func (s *Sweep) saveCoverage(t *testing.T) {
	t.Helper()
	cover := s.Summary.Unsaved
	s.Summary.Unsaved, s.Summary.NewlyMet = artifact.Coverage{}, false
	if s.Env.Coverage == "" || cover.Runs == 0 {
		return
	}
	cover.Package, cover.Test = s.Test.Package, s.Test.Name
	data, err := cover.Append(nil)
	if err == nil {
		err = protocol.Append(s.Env.Coverage, data)
	}
	if err != nil {
		t.Error(notAppendable("COVERAGE", err))
	}
}

// mergeCoverage judges what several processes have covered of this test, and
// runs nothing.
func (s *Sweep) mergeCoverage(t *testing.T) {
	t.Helper()
	sum := artifact.Coverage{Package: s.Test.Package, Test: s.Test.Name}
	files := coverageFiles(s.Env.CoverageMerge)
	for _, name := range files {
		if err := addCoverage(&sum, name); err != nil {
			t.Fatalf("faultline: %sCOVERAGE_MERGE: %v", env.Prefix, err)
		}
	}
	if sum.Runs == 0 {
		t.Skipf("faultline: %sCOVERAGE_MERGE: none of %s has runs of this test", env.Prefix, human.Plural(len(files), "file"))
	}
	lines := append([]string{human.Plural(int(sum.Runs), "run") + " in " + human.Plural(len(files), "file")}, report.DescribeCoverage(sum)...)
	t.Log("faultline: " + strings.Join(lines, "\n\t"))
	if s.Options.RequireSometimes {
		for _, text := range report.Shortfalls(sum) {
			t.Error(text)
		}
	}
}

// coverageFiles are the files of a list, each once: what is in one does not
// count twice.
func coverageFiles(list string) []string {
	var names []string
	var infos []os.FileInfo
	for name := range strings.SplitSeq(list, ",") {
		if name = strings.TrimSpace(name); name == "" {
			continue
		}
		if info, err := os.Stat(name); err == nil {
			if slices.ContainsFunc(infos, func(other os.FileInfo) bool { return os.SameFile(info, other) }) {
				continue
			}
			infos = append(infos, info)
		}
		names = append(names, name)
	}
	return names
}

// addCoverage adds the lines of a file that are of one test.
func addCoverage(sum *artifact.Coverage, name string) error {
	info, err := os.Stat(name)
	if err != nil {
		return err
	}
	if !info.Mode().IsRegular() {
		return fmt.Errorf("%s is not a regular file; name files that %sCOVERAGE has named", name, env.Prefix)
	}
	data, err := textfile.ReadBytes(name, textfile.MaxData)
	if err != nil {
		return err
	}
	list, err := artifact.ReadCoverage(bytes.NewReader(data), name)
	if err != nil {
		return err
	}
	for _, o := range list {
		if o.Package == sum.Package && o.Test == sum.Test {
			sum.Merge(o)
		}
	}
	return nil
}
