package driver

import (
	"testing"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/postmortem"
	"github.com/hmdsefi/faultline/internal/runner/report"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/shrinker"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo/debugger"
)

// newExplainer returns the explainer of the test's failures.
func (c *State) newExplainer() *postmortem.Explainer {
	return &postmortem.Explainer{
		Reporter:     &c.Reporter,
		Env:          c.Env,
		Budget:       c.Options.ShrinkBudget,
		Deadline:     c.deadline,
		Unrestricted: c.Options.Unrestricted,
	}
}

// describe returns what a report needs to know of a job.
func (c *State) describe(j job) report.Job {
	return report.Job{Run: j.run, Variant: j.variant(), ReplayCommand: c.replayCommand(j), Heading: j.heading}
}

// caseOf returns what the explainer needs to know of a job.
func (rn *runner) caseOf(t *testing.T, j job, r run.Config) postmortem.Case {
	return postmortem.Case{
		Job:          rn.describe(j),
		Config:       r,
		Runner:       rn.in(t),
		Subtest:      t.Name(),
		Source:       j.source,
		Expect:       j.expect,
		IsPin:        j.pinned,
		IsNearPin:    j.nearPin,
		IsEnumerated: j.search,
	}
}

// subtestRunner is the [postmortem.Runner] of one subtest.
type subtestRunner struct {
	*runner
	subtest *testing.T
}

func (rn *runner) in(t *testing.T) subtestRunner { return subtestRunner{rn, t} }

func (r subtestRunner) Execute(c run.Config) *run.Result { return r.execute(r.subtest, c) }
func (r subtestRunner) IsStuck() bool                    { return r.leakedGoroutine }
func (r subtestRunner) IsLate() bool                     { return r.outOfTime() }

func (r subtestRunner) ForShrinker(base run.Config) shrinker.Runner {
	return r.forShrinker(r.subtest, base)
}

func (r subtestRunner) FreshTrace(of artifact.Run) ([]kernel.Record, error) {
	return r.freshTrace(r.subtest, of)
}

func (r subtestRunner) ShrinkWorkers(x *run.Result, failing *fault.Schedule) (_ shrinker.Workers, stop func()) {
	count := r.width() - 1
	if count <= 0 || !r.mayRepeatTest(x) {
		return nil, func() {}
	}
	workers := &shrinkWorkers{t: r.T, count: count, failing: failing, hash: x.End.Hash, began: time.Now()}
	return workers, workers.close
}

// mayRepeatTest reports whether other processes may run the test function for shrinking. Options.Seeds
// keeps a test in one process, but a test with programs runs in a second process anyway.
func (c *State) mayRepeatTest(x *run.Result) bool {
	return (c.Options.InProcessSeeds == 0 || c.Env.Parallel > 0 || x.System.HasPrograms) && !debugger.Attached()
}
