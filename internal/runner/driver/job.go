package driver

import (
	"crypto/sha256"
	"encoding/hex"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/recheck"
	"github.com/hmdsefi/faultline/internal/runner/env"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/gotest"
	"github.com/hmdsefi/faultline/internal/runner/pins"
	"github.com/hmdsefi/faultline/internal/runner/postmortem"
	"github.com/hmdsefi/faultline/internal/runner/report"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/search"
	"github.com/hmdsefi/faultline/kernel"
)

// job is a seed, or a schedule with its seed.
type job struct {
	name     string // of its subtest
	run      artifact.Run
	replay   *fault.Schedule
	sites    *run.AtSites // the faults that run.Sites names
	source   string       // file that the schedule comes from
	pinned   bool
	expect   *fault.Expect       // the failure that was recorded, if any
	recorded []artifact.Setting  // options of the artifact that is replayed
	resume   *postmortem.Resumed // shrinking goes on from an artifact
	nearPin  bool                // its schedule is not that of its file, but one near it
	how      string              // such a schedule differs from the pin
	heading  *report.Heading     // nil unless its failure is a finding
	cause    *finding.Cause      // of its failure, if that has a diagnosis; may be nil
	leadSeed bool                // the first of the seeds that the test's name decides

	search  bool // it is an enumerated schedule
	ofSites bool // a search of call sites or of failovers has made it, and counts it
	isRetry bool // it repeats a seed without the faults of a finding
}

// countsAsSeed reports whether the summary counts the job among the seeds and the pins.
func (j job) countsAsSeed() bool { return !j.ofSites && !j.isRetry }

// variant distinguishes runs of the same seed, so that the replay of a schedule does not replace
// the artifact of the seed.
func (j job) variant() string {
	switch {
	case j.resume != nil:
		return j.resume.Variant
	case j.replay == nil:
		return j.run.Variant()
	}
	sum := sha256.Sum256(j.replay.Encode())
	return hex.EncodeToString(sum[:4])
}

// jobs is the list of jobs: pinned failures, then seeds, which are computed one at a time
// because there can be very many.
type jobs struct {
	first []job
	seeds int
	run   func(i int) artifact.Run
	whole bool // the list is the whole one, from its first seed on

	enumerates bool   // this process makes the systematic runs
	baseSeed   uint64 // 0 if the test's name decides the seeds

	suspects []*suspect       // the findings that faultline recheck tries
	program  *recheck.Program // that has had them; may be nil
	orphans  []string         // pinned failures that belong to no test of the package
}

func (l jobs) len() int { return len(l.first) + l.seeds }

// seedJob makes the job of a run that is replayed from its name.
func seedJob(r artifact.Run) job { return job{name: "seed=" + r.String(), run: r} }

// enumeratedJob makes the job of an enumerated schedule.
func enumeratedJob(s *fault.Schedule) job {
	return job{name: enumerationSubtest, run: artifact.Run{Seed: search.EnumerationSeed}, replay: s, search: true}
}

// siteJob makes the job of a run in the search of call sites.
func siteJob(name artifact.Run, at *run.AtSites) job {
	j := seedJob(name)
	j.sites, j.ofSites = at, true
	return j
}

// faultKind returns the kind of the job's last fault at a call site, which tells its failure from equal failures.
// It returns "" if there is no such fault. It does so for a data race too, whose two lines are its cause.
func (j job) faultKind(f *kernel.Failure) fault.Kind {
	if j.sites == nil || len(j.sites.Faults) == 0 || failure.IsDataRace(f) {
		return ""
	}
	return j.sites.Faults[len(j.sites.Faults)-1].Kind
}

// findFaults gives a job the faults at call sites that its name has. Each takes a survey of the run before it.
func (rn *runner) findFaults(t *testing.T, j job) job {
	t.Helper()
	if j.run.Sites == "" || j.sites != nil || j.replay != nil {
		return j
	}
	parts := strings.Split(j.run.Sites, ":")
	j.sites = &run.AtSites{Phase: run.Phase(parts[0])}
	for _, id := range parts[1:] {
		x := rn.execute(t, run.Config{Seed: j.run.Seed, Sites: j.sites, Silent: true})
		if x.System == nil || x.SetupErr != nil {
			break // the job's own run reports it
		}
		trial, ok := x.System.Survey.Trial(id)
		if !ok {
			rn.Summary.Remarks = run.AddRemark(rn.Summary.Remarks, run.Remark{Runs: 1, Text: "the fault " + id +
				" was left out, because its call is gone; " + env.Prefix + "SITES=all tries today's calls"})
			break
		}
		j.sites = j.sites.With(trial.Fault)
	}
	return j
}

// scheduleJob makes the job that replays a schedule from a file.
func scheduleJob(kind string, s *fault.Schedule, source string) job {
	return job{name: kind + "=" + env.FormatSeed(s.Seed), run: artifact.RunOf(s), replay: s, source: source, expect: s.Expect}
}

// Seeds returns the list of seeds that belongs to a test, the same on
// every machine, or to a base seed if that is not 0.
func Seeds(test string, base uint64) kernel.Stream {
	from := kernel.NewStream(base, "seeds")
	if base == 0 {
		from = from.Derive(test)
	}
	return from
}

// pinJobs makes the jobs of a test's pinned failures.
func pinJobs(test gotest.Test) ([]job, error) {
	all, err := pins.Load(test)
	var list []job
	for _, p := range all {
		j := job{name: p.Name, run: p.Run, replay: p.Schedule, source: p.File, pinned: true}
		if p.Schedule != nil {
			j.expect = p.Schedule.Expect
		}
		list = append(list, j)
	}
	return list, err
}
