package sweep

import (
	"testing"
	"time"

	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/runner/describe"
	"github.com/hmdsefi/faultline/internal/runner/env"
	"github.com/hmdsefi/faultline/internal/runner/run"
)

// runJobs runs the jobs in their order, up to where the sweep ends.
func (s *Sweep) runJobs() {
	s.t.Helper()
	more, passed := s.mayBegin(0), true
	for i := 0; more || s.sitesAreDue(i); {
		if s.sitesAreDue(i) {
			more = s.searchSites() && !s.env.OnlySites() && s.mayBegin(i)
			continue
		}
		if !s.checkWorkerHash() && !s.opt.KeepGoing {
			return
		}
		var begun *attempt
		if passed && s.sharesSubtest(i) { // after a failure the next one may well fail
			if i, begun, more = s.runPassing(i); begun == nil {
				continue
			}
		}
		passed = s.t.Run(s.jobs.at(i).name, func(t *testing.T) {
			switch {
			case s.jobs.at(i).search:
				begun = s.searchInOrder(t)
			case begun == nil:
				begun = s.begin(t, i)
			}
			if begun != nil {
				s.finish(t, begun)
			}
		})
		if why := s.reasonToStop(); !passed && (!s.opt.KeepGoing || why != "") {
			if left := s.jobs.len() - i - 1; left > 0 && !s.endless() && s.opt.KeepGoing {
				s.t.Logf("faultline: %s %s not run, because %s", human.Plural(left, "seed"), describe.WasOrWere(left), why)
			}
			return
		}
		i++
		more = s.mayBegin(i)
	}
}

// mayBegin reports whether there is a job i, and time for it, and nothing that comes before it.
func (s *Sweep) mayBegin(i int) bool {
	s.t.Helper()
	if i == len(s.jobs.first) {
		s.seedsStart = time.Now()
	}
	hasEnded := s.late || s.gaveUp || s.unavailable != nil
	if i == s.jobs.len() || s.timeIsUp(i) || hasEnded || s.sitesAreDue(i) {
		return false
	}
	if s.late = s.outOfTime(); s.late {
		s.t.Error(s.deadlineMessage(i))
		return false
	}
	s.startWorkers(i)
	return true
}

// passingSeeds is the subtest of seeds that pass one after another.
const passingSeeds = "passing seeds"

// sharesSubtest reports whether job i needs a subtest of its own only if it fails: go test -v
// prints two lines for each subtest. The first seed has its own always, and so have all if the
// user names them or selects among them.
func (s *Sweep) sharesSubtest(i int) bool {
	return i > len(s.jobs.first) && s.env.SeedList == nil && !s.env.FullTrace && !s.test.SelectsSubtests()
}

// runPassing runs jobs in one subtest, from job i on and up to the first that needs a subtest
// of its own, which it has begun. It returns the next job, and whether to go on.
func (s *Sweep) runPassing(i int) (next int, begun *attempt, more bool) {
	s.t.Helper()
	skipped := true // by go test -failfast
	passed := s.t.Run(passingSeeds, func(t *testing.T) {
		skipped = false
		for more = true; more && !t.Failed() && !s.workerHashDiffers(); more = s.mayBegin(i) {
			i++ // also if the job ends the subtest
			if a := s.begin(t, i-1); a.passed() {
				s.finish(t, a)
			} else {
				i, begun = i-1, a
				return
			}
		}
	})
	if skipped {
		i++
	}
	if skipped || !passed {
		more = (skipped || s.opt.KeepGoing) && s.mayBegin(i)
	}
	return i, begun, more
}

// attempt is a job that has run.
type attempt struct {
	job     job
	verdict *verdict // of a worker; nil without one
	recipe  run.Config
	run     *run.Result // nil if the worker has seen it pass, or if it is late
	took    time.Duration
	late    string // says that the deadline came before a worker could tell
}

// passed reports whether the job has passed, so that there is nothing to report.
func (a *attempt) passed() bool {
	switch {
	case a.late != "":
		return false
	case a.run == nil: // a worker has seen it pass
		return true
	}
	return a.run.SetupErr == nil && a.run.Failure == nil && !a.disputed()
}

// disputed reports whether it passed here and failed in a worker.
func (a *attempt) disputed() bool {
	return a.verdict != nil && a.verdict.Failure != "" && !a.verdict.Timeout && a.run.Failure == nil
}

// begin runs job i, unless a worker has seen it pass.
func (s *Sweep) begin(t *testing.T, i int) *attempt {
	t.Helper()
	a := &attempt{job: s.jobs.at(i), verdict: s.workers.await(i)}
	if a.verdict != nil && a.verdict.Failure == "" {
		return a
	}
	if s.late = s.workers != nil && s.outOfTime(); s.late { // workers give up before this process does
		a.late = s.deadlineMessage(i)
		return a
	}
	if s.budget != nil && s.budget.heavy && s.env.Rerun == env.RerunFirst { // it cannot afford to run the seed again
		a.job.leadSeed = false
	}
	began := time.Now()
	a.job = s.findFaults(t, a.job)
	a.recipe = s.recipe(a.job)
	a.recipe.Goroutines = s.summary.Runs == 0
	a.run = s.try(t, a.recipe, s.env.Rerun == env.RerunAll || s.env.Rerun == env.RerunFirst && a.job.leadSeed)
	a.took = time.Since(began)
	return a
}

// finish reports a job.
func (s *Sweep) finish(t *testing.T, a *attempt) {
	t.Helper()
	if a.late != "" {
		t.Error(a.late)
		return
	}
	if a.run == nil {
		a.verdict.print(t)
		s.passedInWorker(t, a.job, a.verdict)
		return
	}
	began := time.Now()
	defer func() { s.summary.Longest = max(s.summary.Longest, a.took+time.Since(began)) }()
	j, r, x := a.job, a.recipe, a.run
	if s.isTooSlow(j, x) {
		s.giveUp()
		return
	}
	if s.unavailable = skipErrorOf(x); s.unavailable != nil {
		t.SkipNow()
	}
	s.compareVersions(j, x)
	if x.SetupErr != nil {
		s.skipStalePin(t, j, r, x.SetupErr)
		s.results(t, j, &run.Result{Failure: s.summary.AddWrongSetup(j.name, j.pinned, x.SetupErr)})
		t.Fatalf("faultline: the setup is wrong, nothing was run: %v", x.SetupErr)
	}
	s.compareHosts(t, j, x)
	if a.disputed() {
		s.disagree(t, r, x, a.verdict)
	}
	if x.Failure != nil && !s.opt.KeepGoing {
		s.workers.close() // no other seed runs, and shrinking needs the processors
	}
	switch {
	case x.Failure != nil:
		s.fail(t, j, r, x)
	case j.resume != nil:
		t.Errorf("faultline: there is nothing to shrink: the run passes now; it was recorded with %s", j.resume.signature)
	case j.pinned && j.replay != nil:
		s.pinned(t, j, r, x)
	default:
		s.noteLead(j, x)
		s.pass(t, j, x)
	}
}
