// Package report describes runs to the user: the text of a failure, its artifact directory, and the
// summary of a sweep.
package report

import (
	"path/filepath"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/runner/gotest"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/shrinker"
	"github.com/hmdsefi/faultline/timeline"
)

// Reporter reports the runs of one test.
type Reporter struct {
	Test      gotest.Test
	Artifacts string             // directory for artifacts, or "off"
	HasIndex  bool               // the test writes a page with its findings
	Version   string             // version of faultline
	Options   []artifact.Setting // options that affect a run
	Env       []string           // FAULTLINE_ variables that are set, as NAME=value

	// RecheckEvidence returns what faultline recheck needs beside the schedule of a failed run, or nil. It may be nil.
	RecheckEvidence func(Job, *run.Result) []byte

	panics   []stepPanic // that have not been shown yet
	evidence []evidence  // the latest first
}

// Job says which run a report is about, and how to repeat it.
type Job struct {
	Run           artifact.Run
	Variant       string // distinguishes runs of the same seed
	ReplayCommand string
	PinMismatch   string                  // how the failure differs from the pinned failure; empty if it does not
	PinFile       string                  // where to pin the failure; empty if it is pinned
	ReplacesPin   bool                    // PinFile is the pin that has led to the run
	Passing       *shrinker.Passing       // nearest run that passes, if the run is a shrunk run itself; may be nil
	NoReplay      bool                    // the recorded schedule does not reproduce the failure
	Heading       *Heading                // nil unless the failure is a finding
	Overtime      *run.Overtime           // of a check that has missed its deadline; may be nil
	OmitsViews    bool                    // the run is too long to draw it unasked
	Causes        []finding.WorkloadCause // of a workload's failure: its report tells them, and shrinking keeps the first
}

// File returns the path of a file in the artifact of a seed.
func (rep *Reporter) File(seed uint64, variant, name string) string {
	key := artifact.Key{Package: rep.Test.Package, Test: rep.Test.Name, Seed: seed, Variant: variant}
	return filepath.Join(rep.root(), key.Dir(), name)
}

func (rep *Reporter) root() string {
	if abs, err := filepath.Abs(rep.Artifacts); err == nil {
		return abs
	}
	return rep.Artifacts
}

// storyOptions returns how to tell a run of the job beside a run that passes, which may be nil.
func (j Job) storyOptions(p *shrinker.Passing) (o timeline.StoryOptions) {
	if j.Heading != nil {
		o = j.Heading.Story
	}
	if p != nil {
		o.Passing, o.Without = inMemory(p.Run.System.Sim.Seed(), p.Run), p.Without
	}
	return o
}
