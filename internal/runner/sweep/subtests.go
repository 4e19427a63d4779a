package sweep

import (
	"errors"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/accepted"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/runner/describe"
	"github.com/hmdsefi/faultline/internal/runner/diagnose"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/report"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/search"
	"github.com/hmdsefi/faultline/simgo"
)

// Runs that pass share these subtests, because go test -v prints two lines for each subtest.
const (
	enumerationSubtest = "systematic"
	sitesSubtest       = "call sites"
	racesSubtest       = "pairs of steps"
	seedsSubtest       = "passing seeds"

	laterRounds = "more " // begins the name when a scenario returns to its races or its call sites
)

// runAll makes and reports the runs of the plan, by default up to the first that fails.
func (d *driver) runAll() {
	d.t.Helper()
	d.keepRoundsTogether()
	passed := true
	hasBegun := map[search.Kind]bool{}
	subtestOf := func(r *search.Run, name string) string {
		if hasBegun[r.Kind] && d.opt.Scenario != nil {
			return laterRounds + name
		}
		hasBegun[r.Kind] = true
		return name
	}
	for r := d.next(); r != nil; r = d.next() {
		switch {
		case !d.sweep.checkWorkerHash():
			d.isOver = !d.opt.KeepGoing
		case r.Kind == search.Enumerated:
			d.runShared(enumerationSubtest, r.Kind, d.concludeEnumerated)
		case r.Kind == search.AtSites:
			d.runShared(subtestOf(r, sitesSubtest), r.Kind, d.concludeAtSite)
		case r.Kind == search.Race:
			d.runShared(subtestOf(r, racesSubtest), r.Kind, d.concludeAtSite)
		case (passed || d.sweep.hasRepeats) && d.sharesSubtest(r): // after a failure the next seed may well need a subtest
			passed = d.runSeeds()
		default:
			passed = d.runAlone(r)
		}
	}
	if why := d.runner.reasonToStop(); why != "" && d.opt.KeepGoing && !d.isEndless() {
		if left := d.sweep.jobs.len() - d.summary.Runs; left > 0 {
			d.t.Logf("faultline: %s %s not run, because %s", human.Plural(left, "seed"), describe.WasOrWere(left), why)
		}
	}
}

// keepRoundsTogether drops the races or the call sites of a scenario, if go test selects only the other. All rounds then
// run in the subtest that the pattern names.
func (d *driver) keepRoundsTogether() {
	if d.opt.Scenario == nil {
		return
	}
	selectsAny := func(name string) bool { return d.test.MaySelect(name) || d.test.MaySelect(laterRounds+name) }
	switch races, sites := selectsAny(racesSubtest), selectsAny(sitesSubtest); {
	case races && !sites:
		d.plan.Drop(search.AtSites)
	case sites && !races:
		d.plan.Drop(search.Race)
	}
}

// sharesSubtest reports whether a run needs a subtest of its own only if it fails. The first seed always has
// its own, and so have all seeds if the user names them or selects among them.
func (d *driver) sharesSubtest(r *search.Run) bool {
	return r.Kind == search.Random && r.Index > 0 && d.env.SeedList == nil && !d.env.FullTrace && !d.test.SelectsSubtests()
}

// runAlone makes a run in a subtest of its own, and reports whether it has passed.
func (d *driver) runAlone(r *search.Run) bool {
	d.t.Helper()
	passed := d.t.Run(d.jobOf(r).name, func(t *testing.T) {
		if a := d.attempt(t, r); a != nil {
			d.conclude(t, a)
		}
	})
	d.passOver(r, passed)
	return passed
}

// passOver moves the plan past a run that its subtest has not concluded. Either go test has left the subtest out, or
// the subtest has ended early.
func (d *driver) passOver(r *search.Run, passed bool) {
	switch {
	case d.isOver || d.plan.Next() != r:
	case !passed:
		d.isOver = true
	case r.Kind == search.Given, r.Kind == search.Random && (r.Index == 0 || !d.env.OwnSeeds() || d.test.MaySelectSeeds()):
		d.plan.Learn(&search.Outcome{IsLeftOut: true})
	default:
		d.plan.SkipRow()
	}
}

// runShared makes the next runs of one kind in one subtest, for as long as conclude returns true.
func (d *driver) runShared(name string, kind search.Kind, conclude func(*testing.T, *search.Run, *attempt) bool) {
	d.t.Helper()
	first, hasEnded := d.plan.Next(), false
	passed := d.t.Run(name, func(t *testing.T) {
		for r := first; r != nil && r.Kind == kind; r = d.next() {
			a := d.attempt(t, r)
			if a == nil || !conclude(t, r, a) || d.sweep.workerHashDiffers() {
				break
			}
		}
		hasEnded = true
	})
	if !hasEnded {
		d.passOver(first, passed)
	}
}

// runSeeds runs seeds up to the first new failure, which gets a subtest of its own. It reports whether there was none.
func (d *driver) runSeeds() bool {
	d.t.Helper()
	var failed *attempt
	d.runShared(seedsSubtest, search.Random, func(t *testing.T, _ *search.Run, a *attempt) bool {
		t.Helper()
		switch {
		case a.passed(), d.isPostponed(a):
			d.conclude(t, a)
		case d.sweep.isTold(a):
			d.sweep.countRepeat(t, a)
			d.learn(a)
		default:
			failed = a
		}
		return failed == nil
	})
	return failed == nil || d.concludeApart(d.t, failed)
}

// concludeEnumerated reports an enumerated run if it has failed.
func (d *driver) concludeEnumerated(t *testing.T, r *search.Run, a *attempt) bool {
	t.Helper()
	hangs := a.run.TimeoutReason != ""
	if a.passed() || r.Tentative && !hangs {
		d.learn(a)
		return true
	}
	if !hangs && !d.env.OwnSeeds() { // a replay shows what the test prints
		d.runner.try(t, a.recipe, false)
	}
	d.conclude(t, a)
	return true
}

// concludeAtSite reports the first run in which a kind of fault causes a failure. The summary lists the others.
func (d *driver) concludeAtSite(t *testing.T, _ *search.Run, a *attempt) bool {
	t.Helper()
	if a.run == nil {
		d.summary.AddRemarks(a.verdict.Did)
	} else {
		d.summary.AddRemarks(report.TotalsOf(a.run))
	}
	switch {
	case a.passed():
		d.learn(a)
	case d.isPostponed(a):
		d.conclude(t, a)
	case d.sweep.isTold(a):
		d.sweep.countRepeat(t, a)
		d.learn(a)
	default:
		d.concludeApart(t, a)
	}
	return true
}

// concludeApart concludes a run in a subtest of its own, and reports whether that subtest has passed.
func (d *driver) concludeApart(t *testing.T, a *attempt) bool {
	t.Helper()
	hasBegun := false
	passed := t.Run(a.job.name, func(t *testing.T) {
		hasBegun = true
		d.conclude(t, a)
	})
	if !hasBegun { // go test has left the subtest out
		d.learn(a)
	}
	return passed
}

// conclude reports a run, and tells the plan of it. A failure ends the sweep, unless the test keeps going.
func (d *driver) conclude(t *testing.T, a *attempt) {
	t.Helper()
	findings := len(d.sweep.explainer.Findings)
	defer func() { // the report may end the subtest
		d.runner.dataRaces.addReported(a.run)
		d.isOver = (t.Failed() || len(d.sweep.explainer.Findings) > findings) && !d.sweep.goesOnAfter(a)
		if d.isOver && d.opt.Ordinary != nil { // the next sweep knows the failure, and can see what the failure hides
			d.plan.Retry(a.outcome)
			if a.job.search {
				d.opt.Ordinary.lastFailed = a.job.replay
			}
		} else {
			d.learn(a)
		}
		if d.isPostponed(a) {
			d.sweep.findings.update(t, d.plan)
		}
	}()
	d.sweep.finish(t, a)
}

// goesOnAfter reports whether the sweep goes on after a run that has failed. Only a seed can have a setup of its own.
func (s *Sweep) goesOnAfter(a *attempt) bool {
	allAreWrong := a.run != nil && a.run.SetupErr != nil && (a.job.ofSites || s.opt.Scenario != nil)
	return s.opt.KeepGoing && !allAreWrong
}

// isTold reports whether the sweep has reported the failure of a run already.
func (s *Sweep) isTold(a *attempt) bool {
	isRepeatable := a.run != nil && a.run.SetupErr == nil && a.run.Failure != nil && a.run.TimeoutReason == ""
	if !isRepeatable || s.isUsersOwn(a.job) || a.job.heading != nil {
		return false
	}
	return s.findings.toldRace(a.run) != nil ||
		s.summary.Failures.Find(failure.KeyOf(a.run.Failure), string(a.job.faultKind(a.run.Failure))) != nil
}

// countRepeat counts a run whose failure is told, and returns the subtest that has told it.
func (s *Sweep) countRepeat(t *testing.T, a *attempt) (first string) {
	t.Helper()
	s.countFailed(t, a.job, a.run)
	if told := s.findings.toldRace(a.run); told != nil {
		s.findings.add(a, 1, true)
		return told.job.name
	}
	return s.count(a.job, a.run.Failure)
}

// countFailed counts a failed run that gets no report of its own.
func (s *Sweep) countFailed(t *testing.T, j job, x *run.Result) {
	t.Helper()
	if !j.ofSites {
		s.summary.Add(false, false, report.TotalsOf(x))
	}
	s.hasRepeats = true
	s.results(t, j, x)
}

// isUsersOwn reports whether the user has asked for a run. Such a run always gets a report.
func (c *config) isUsersOwn(j job) bool { return j.pinned || !c.env.OwnSeeds() || c.env.FullTrace }

// isPostponed reports whether the failure of a run is told with the findings of its scenario, unless it is accepted.
func (c *config) isPostponed(a *attempt) bool {
	return c.opt.Scenario != nil && c.opt.KeepGoing && a.run != nil && diagnose.IsRepeatable(a.run) && !c.isUsersOwn(a.job)
}

// postpone counts such a run, unless an entry may yet come to cover it.
func (s *Sweep) postpone(t *testing.T, a *attempt) {
	t.Helper()
	if s.findings.add(a, 1, false).isPending {
		return
	}
	s.countFailed(t, a.job, a.run)
	if s.accepted.IsEmpty() && (a.job.ofSites || a.job.leadSeed) { // an entry may yet come to cover it
		t.Fail()
	}
}

// finish reports a job.
func (s *Sweep) finish(t *testing.T, a *attempt) {
	t.Helper()
	if a.run == nil {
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
	if s.opt.Scenario != nil && x.TimeoutReason != "" && !s.deadline.IsZero() && time.Now().After(s.deadline) {
		s.late = true // that is no finding
		t.Fatalf("faultline: the search is unfinished: %s; raise go test -timeout\nreplay:   %s",
			x.TimeoutReason, s.replayCommand(j))
	}
	if s.unavailable = skipErrorOf(x); s.unavailable != nil {
		t.SkipNow()
	}
	s.compareVersions(j, x)
	if x.SetupErr != nil {
		if errors.Is(x.SetupErr, simgo.ErrNotLinked) {
			protocol.AskForCommands(s.test.Name)
		}
		s.skipStalePin(t, j, r, x.SetupErr)
		s.results(t, j, &run.Result{Failure: s.summary.AddWrongSetup(j.name, j.pinned, x.SetupErr)})
		t.Fatalf("faultline: the setup is wrong, nothing was run: %v", x.SetupErr)
	}
	s.compareHosts(t, j, x)
	if a.disputed() {
		s.runner.disagree(t, r, x, a.verdict)
	}
	s.reportRun(t, a)
}

// reportRun reports a job that has run in this process, with a valid setup. A replay shows an accepted failure too.
func (s *Sweep) reportRun(t *testing.T, a *attempt) {
	t.Helper()
	if a.run.Failure != nil && (a.job.resume == nil || a.sifted != nil) {
		v := s.sift(t, a, a.recipe)
		if v.Needs != "" {
			t.Logf("faultline: %s has this failure only for other causes; here it needs %s", accepted.FileName, v.Needs)
		}
		switch {
		case v.New != nil:
			a = a.behind()
		case s.env.OwnSeeds():
			s.passAccepted(t, a)
			return
		}
	}
	if s.isPostponed(a) {
		s.postpone(t, a)
		return
	}
	isFinding := diagnose.IsRepeatable(a.run) || failure.IsDataRace(a.run.Failure) && !s.isTold(a)
	if s.opt.Scenario != nil && isFinding && a.job.resume == nil {
		a.job.heading = s.findings.add(a, 1, true).heading()
	}
	j, r, x := a.job, a.recipe, a.run
	if x.Failure != nil && !s.opt.KeepGoing {
		s.workers.close() // no other seed runs, and shrinking needs the processors
	}
	switch {
	case s.isTold(a):
		t.Error("faultline: it is the same failure as in " + s.countRepeat(t, a))
	case x.Failure != nil:
		s.fail(t, j, r, x)
	case j.resume != nil:
		t.Errorf("faultline: there is nothing to shrink: the run passes now; it was recorded with %s", j.resume.Key.Signature())
	case j.pinned && j.replay != nil:
		s.pinned(t, j, r, x)
	case !s.env.OwnSeeds():
		s.passReplay(t, a)
	default:
		s.noteLead(j, x)
		s.pass(t, j, x)
	}
}
