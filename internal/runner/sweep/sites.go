package sweep

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/env"
	"github.com/hmdsefi/faultline/internal/runner/report"
	"github.com/hmdsefi/faultline/internal/runner/run"
)

const (
	// sitesWork is the estimated CPU time after which the search of call sites begins no more runs, by default.
	sitesWork = defaultWork
	// mostBaseSeeds is how many seeds the search tries for a run that passes without faults.
	mostBaseSeeds = 5
)

// siteSearch tries one fault at each call site. It runs one seed without faults, then with each trial that the survey
// of that run lists, and then with a second fault at each site that only a first fault has revealed.
type siteSearch struct {
	*Sweep
	// failed gets each run that has not passed, and reports whether to go on.
	failed  func(t *testing.T, a *attempt) bool
	helpers *siteWorkers // nil if all runs stay in this process

	seed     uint64
	surveys  map[run.Phase]*fault.Survey // of the runs without faults
	listed   map[run.Phase][]string      // the sites that have got trials
	coverage *report.SiteCoverage
	work     time.Duration
	ended    bool
}

// siteRun is a run of the search that has a fault.
type siteRun struct {
	trial fault.Trial  // of its last fault
	at    *run.AtSites // all its faults
	entry *report.SiteRun
}

// sitesAreDue reports whether the search of call sites comes before job i. It follows the seeds that always run,
// because they find common failures sooner. If it is to run alone, one seed shows whether the test has call sites.
func (s *Sweep) sitesAreDue(i int) bool {
	ownsSearch := s.jobs.whole && s.env.From == nil && s.env.Sites != env.SitesOff
	mayGoOn := !s.late && (s.summary.Failed == 0 || s.opt.KeepGoing)
	if !ownsSearch || !mayGoOn || !s.summary.HasSites || s.summary.Sites != nil {
		return false
	}
	seeds := i - len(s.jobs.first)
	if s.env.OnlySites() {
		return seeds == 1
	}
	return s.seeds() >= defaultLeast && seeds == min(defaultLeast, s.jobs.seeds)
}

// searchSites runs the search in a subtest, and reports whether the sweep may go on.
func (s *Sweep) searchSites() bool {
	s.t.Helper()
	began := time.Now()
	search := s.newSiteSearch(s.reportAtSite)
	if s.opt.InProcessSeeds == 0 || s.env.OnlySites() {
		search.helpers = &siteWorkers{t: s.t, width: s.width()}
	}
	passed := s.t.Run("call sites", search.run)
	s.seedsStart = s.seedsStart.Add(time.Since(began))
	return passed || s.opt.KeepGoing && s.reasonToStop() == ""
}

// reportAtSite reports the first run in which a kind of fault causes a failure. The summary lists the others.
func (s *Sweep) reportAtSite(t *testing.T, a *attempt) (goOn bool) {
	t.Helper()
	if f := a.run.Failure; f != nil && a.run.TimeoutReason == "" && s.summary.Knows(f, a.job.faultKind()) {
		s.results(t, a.job, a.run)
		return true
	}
	t.Run(a.job.name, func(t *testing.T) { s.finish(t, a) })
	return s.opt.KeepGoing && s.reasonToStop() == "" && a.run.SetupErr == nil
}

func (s *Sweep) newSiteSearch(failed func(*testing.T, *attempt) bool) *siteSearch {
	s.summary.Sites = &report.SiteCoverage{Unlimited: s.env.OnlySites()}
	return &siteSearch{
		Sweep:    s,
		failed:   failed,
		surveys:  map[run.Phase]*fault.Survey{},
		listed:   map[run.Phase][]string{},
		coverage: s.summary.Sites,
	}
}

func (s *siteSearch) run(t *testing.T) {
	t.Helper()
	defer s.helpers.close()
	if !s.survey(t) {
		return
	}
	for round, more := 0, true; more && !s.ended; round++ {
		var runs []siteRun
		more = false
		for _, phase := range []run.Phase{run.WorkPhase, run.StartUpPhase} {
			if survey := s.surveys[phase]; survey != nil {
				trials, hasMore := survey.Trials(round, nil)
				runs = append(runs, s.list(siteRun{at: &run.AtSites{Phase: phase}}, trials)...)
				more = more || hasMore && s.env.Sites == env.SitesEveryCall
			}
		}
		revealed := s.runAll(t, runs)
		s.runAll(t, revealed)
	}
	s.coverage.Late = s.surveys[run.WorkPhase].Late(s.listed[run.WorkPhase])
}

// survey makes the runs without faults, and reports whether a seed has passed them.
func (s *siteSearch) survey(t *testing.T) bool {
	t.Helper()
	for i := 0; i < mostBaseSeeds && !s.ended; i++ {
		s.seed = s.jobs.run(i).Seed
		x := s.surveyPhase(t, run.WorkPhase)
		if x != nil && (!x.HasColdStarts || s.surveyPhase(t, run.StartUpPhase) != nil) {
			return true
		}
	}
	return false
}

// surveyPhase returns what a run without faults has left, or nil if it has failed.
func (s *siteSearch) surveyPhase(t *testing.T, phase run.Phase) *run.System {
	t.Helper()
	a := s.runHere(t, &run.AtSites{Phase: phase})
	s.count(report.TotalsOf(a.run))
	if s.coverage.AddBase(a.passed()); !a.passed() {
		s.ended = !s.failed(t, a)
		return nil
	}
	s.surveys[phase] = a.run.System.Survey
	return a.run.System
}

// list returns the runs that add these trials to an earlier run.
func (s *siteSearch) list(earlier siteRun, trials []fault.Trial) (runs []siteRun) {
	phase := earlier.at.Phase
	for _, trial := range trials {
		if !slices.Contains(s.listed[phase], trial.Site) {
			s.listed[phase] = append(s.listed[phase], trial.Site)
		}
		entry := s.coverage.List(trial, phase, earlier.trial.Name)
		runs = append(runs, siteRun{trial, earlier.at.With(trial.Fault), entry})
	}
	return runs
}

// runAll makes runs in the order of their ranks, and returns the runs for the sites that they reveal. It takes the
// results in that order too, so the workers do not change what the search does.
func (s *siteSearch) runAll(t *testing.T, runs []siteRun) (revealed []siteRun) {
	t.Helper()
	slices.SortStableFunc(runs, func(a, b siteRun) int { return a.trial.Rank - b.trial.Rank })
	requests := make([]*siteRequest, len(runs))
	for i, r := range runs {
		requests[i] = &siteRequest{Seed: s.seed, At: r.at, Known: s.listed[r.at.Phase]}
	}
	for i, r := range runs {
		if s.ended = s.ended || s.budgetIsSpent(); s.ended {
			break
		}
		v := s.judgeRun(t, r, requests[i:])
		if v == nil {
			continue
		}
		r.entry.Pass(v.Outcome)
		isListed := func(trial fault.Trial) bool { return slices.Contains(s.listed[r.at.Phase], trial.Site) }
		revealed = append(revealed, s.list(r, slices.DeleteFunc(v.Revealed, isListed))...)
	}
	return revealed
}

// judgeRun makes the run of the first request, unless a worker has seen it pass. It returns nil if the run fails.
func (s *siteSearch) judgeRun(t *testing.T, r siteRun, requests []*siteRequest) *verdict {
	t.Helper()
	v := s.helpers.await(requests)
	if v != nil && v.Failure == "" {
		v.print(t)
		s.count(v.Did)
		return v
	}
	a := s.runHere(t, r.at)
	s.count(report.TotalsOf(a.run))
	if a.verdict = v; a.passed() {
		v = &verdict{}
		v.addSites(requests[0], a.run)
		return v
	}
	if !s.opt.KeepGoing {
		s.helpers.close() // shrinking needs the processors
	}
	s.ended = !s.failed(t, a)
	r.entry.Fail(a.job.run, a.run)
	return nil
}

func (s *siteSearch) runHere(t *testing.T, at *run.AtSites) *attempt {
	t.Helper()
	began := time.Now()
	a := &attempt{job: siteJob(s.seed, at)}
	a.recipe = s.recipe(a.job)
	a.run = s.try(t, a.recipe, s.env.Rerun == env.RerunAll)
	a.took = time.Since(began)
	s.summary.Longest = max(s.summary.Longest, a.took)
	return a
}

func (s *siteSearch) count(did report.Totals) {
	s.work += did.Work
	s.summary.AddRemarks(did)
}

// budgetIsSpent reports whether no more runs may begin. A test that asks for more seeds gets at least as many runs.
func (s *siteSearch) budgetIsSpent() bool {
	switch {
	case s.outOfTime():
		return true
	case s.timed() && s.env.OnlySites():
		return time.Since(s.start) >= s.env.SweepTime
	case s.timed():
		return time.Since(s.start) >= s.env.SweepTime/2
	case s.env.OnlySites():
		return false
	}
	return s.work >= sitesWork && (s.byDefault || s.coverage.Runs() >= s.opt.Seeds)
}

func siteJob(seed uint64, at *run.AtSites) job {
	j := seedJob(artifact.Run{Seed: seed, Sites: at.Name()})
	j.sites, j.ofSites = at, true
	return j
}

// faultKind returns the kind of the job's last fault at a call site, or "".
func (j job) faultKind() fault.Kind {
	if j.sites == nil || len(j.sites.Faults) == 0 {
		return ""
	}
	return j.sites.Faults[len(j.sites.Faults)-1].Kind
}

// findFaults gives a job the faults at call sites that its name has. Each takes a survey of the run before it.
func (s *Sweep) findFaults(t *testing.T, j job) job {
	t.Helper()
	if j.run.Sites == "" || j.replay != nil {
		return j
	}
	parts := strings.Split(j.run.Sites, ":")
	j.sites = &run.AtSites{Phase: run.Phase(parts[0])}
	for _, id := range parts[1:] {
		x := s.execute(t, run.Config{Seed: j.run.Seed, Sites: j.sites, Silent: true})
		if x.System == nil || x.SetupErr != nil {
			break // the job's own run reports it
		}
		trial, ok := x.System.Survey.Trial(id)
		if !ok {
			s.summary.Remarks = run.AddRemark(s.summary.Remarks, run.Remark{Runs: 1, Text: "the fault " + id +
				" was left out, because its call is gone; " + env.Prefix + "SITES=all tries today's calls"})
			break
		}
		j.sites = j.sites.With(trial.Fault)
	}
	return j
}
