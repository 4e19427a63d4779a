package search

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/env"
	"github.com/hmdsefi/faultline/internal/runner/report"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/search/enumerate"
)

// mostSurveySeeds is how many seeds the search of call sites tries for a run that passes without faults.
const mostSurveySeeds = 5

// sites tries one fault at each call site. It runs one seed without faults, then with each trial that the survey
// of that run lists, and then with a second fault at each site that only a first fault has revealed.
type sites struct {
	settings  *Settings
	shownBy   *seeds // show whether the system has call sites
	earlier   *sites // makes this search needless if it applies; may be nil
	everyCall bool   // further rounds strike the other calls of each site
	coverage  *report.SiteCoverage
	work      time.Duration

	passedOver int         // how many seeds were no use for a survey
	phases     []run.Phase // in the order of their surveys
	surveys    []*fault.Survey
	listed     map[run.Phase][]string // the sites that have got trials

	round    int
	isLast   bool      // no further round follows
	queue    []siteRun // in the order in which they run
	revealed []siteRun // follow the queue
}

// siteRun is a run that has a fault.
type siteRun struct {
	trial fault.Trial  // of its last fault
	at    *run.AtSites // all its faults
	known []string     // the sites that were listed when it was queued
	entry *report.SiteRun
	opens bool // see markOpening
	turn  int  // how many runs of its queue strike its site before it
}

func newSites(s *Settings, shownBy *seeds) *sites {
	return &sites{
		settings:  s,
		shownBy:   shownBy,
		everyCall: s.Sites == env.SitesEveryCall,
		coverage:  new(report.SiteCoverage),
		phases:    []run.Phase{run.WorkPhase},
		listed:    map[run.Phase][]string{},
	}
}

// applies reports whether this process has call sites to search.
func (s *sites) applies() bool {
	isNeedless := s.earlier != nil && s.earlier.applies()
	return s.settings.Enumerates && s.shownBy.hasSites && !isNeedless
}

func (s *sites) isSurveyed() bool { return len(s.surveys) == len(s.phases) }

func (s *sites) Next(time.Duration) *Run {
	if !s.applies() || s.passedOver == mostSurveySeeds {
		return nil
	}
	if !s.isSurveyed() {
		r := s.runAt(&run.AtSites{Phase: s.phases[len(s.surveys)]})
		r.required = true // a claim must count the sites of all phases
		return r
	}
	if len(s.queue) == 0 {
		s.enqueue(s.revealed)
		s.revealed = nil
	}
	for len(s.queue) == 0 {
		if s.isLast {
			return nil
		}
		s.beginRound()
	}
	return s.ahead(0)
}

func (s *sites) runAt(at *run.AtSites) *Run {
	seed := s.settings.Seed(s.shownBy.withSites + s.passedOver).Seed
	return &Run{Kind: AtSites, Name: artifact.Run{Seed: seed, Sites: at.Name()}, Sites: at}
}

func (s *sites) waiting() int { return len(s.queue) }

func (s *sites) ahead(n int) *Run {
	r := s.runAt(s.queue[n].at)
	r.KnownSites, r.Round = s.queue[n].known, s.queue[n].round()
	return r
}

func (s *sites) Learn(o *Outcome) {
	s.work += o.Work
	if !s.isSurveyed() {
		s.learnSurvey(o)
		return
	}
	r := s.queue[0]
	s.queue = s.queue[1:]
	if o.Failed {
		r.entry.Fail(s.runAt(r.at).Name, o.Result)
		return
	}
	r.entry.Pass(o.LastFault)
	isListed := func(trial fault.Trial) bool {
		return !trial.FollowsUp && slices.Contains(s.listed[r.at.Phase], trial.Site)
	}
	s.revealed = append(s.revealed, s.list(r, slices.DeleteFunc(o.Revealed, isListed))...)
}

// learnSurvey takes a run without faults. If it has failed or has no sites, the surveys begin again with the next seed.
func (s *sites) learnSurvey(o *Outcome) {
	if o.Failed || o.HasSites {
		s.coverage.AddBase(!o.Failed)
	}
	if o.Failed || !o.HasSites {
		s.passedOver++
		s.phases, s.surveys = s.phases[:1], nil
		return
	}
	if len(s.surveys) == 0 && o.Result.System.HasColdStarts {
		s.phases = append(s.phases, run.StartUpPhase)
	}
	s.surveys = append(s.surveys, o.Result.System.Survey)
}

// beginRound queues the trials that strike one more call of each site.
func (s *sites) beginRound() {
	var runs []siteRun
	hasMore := false
	for i, survey := range s.surveys {
		trials, more := survey.Trials(s.round, nil)
		if s.settings.hasRounds && s.round == 0 {
			trials = survey.Ranked()
		}
		runs = append(runs, s.list(siteRun{at: &run.AtSites{Phase: s.phases[i]}}, trials)...)
		hasMore = hasMore || more
	}
	s.round++
	s.isLast = !hasMore || !s.everyCall
	s.enqueue(runs)
}

// list returns the runs that add these trials to an earlier run.
func (s *sites) list(earlier siteRun, trials []fault.Trial) (runs []siteRun) {
	phase := earlier.at.Phase
	for _, trial := range trials {
		if !slices.Contains(s.listed[phase], trial.Site) {
			s.listed[phase] = append(s.listed[phase], trial.Site)
		}
		entry := s.coverage.List(trial, phase, earlier.trial.Name)
		at := earlier.at.With(trial.Fault)
		if len(at.Faults) == 1 {
			at.Step, at.Suspect = trial.Step, trial.Suspect
		}
		runs = append(runs, siteRun{trial: trial, at: at, entry: entry})
	}
	return runs
}

// enqueue makes runs the queue. What they need to know is fixed now, so workers do not change what the search does.
func (s *sites) enqueue(runs []siteRun) {
	for i := range runs {
		runs[i].known = s.listed[runs[i].at.Phase]
	}
	prioritize(runs, s.settings.BaseSeed)
	s.queue = runs
}

// prioritize sorts runs for a budget that may not afford all of them. The first round of a scenario comes first.
//
// Within a round, every site gets one fault, then every site gets its other basic faults. Then each step of a scenario
// gets every type of fault where it completes, and the rest follows.
// In each of these passes, calls that change something come before reads. A base seed shuffles equal runs.
func prioritize(runs []siteRun, baseSeed uint64) {
	byValue := func(a, b siteRun) int {
		return cmp.Or(byRound(a, b), falseFirst(a.trial.Reads, b.trial.Reads), a.trial.Rank-b.trial.Rank)
	}
	slices.SortStableFunc(runs, byValue)
	turns := map[string]int{}
	hasSteps := slices.ContainsFunc(runs, func(r siteRun) bool { return r.trial.Step != "" })
	for i, r := range runs {
		site := string(r.at.Phase) + r.trial.Site + r.trial.Step
		runs[i].turn = turns[site]
		turns[site]++
		if hasSteps && r.trial.Step == "" { // the steps of a scenario get their basic faults before its start-up
			runs[i].turn += basicFaults
		}
	}
	markOpening(runs)
	enumerate.Shuffle(runs, baseSeed)
	slices.SortStableFunc(runs, func(a, b siteRun) int {
		return cmp.Or(byRound(a, b), a.pass()-b.pass(), falseFirst(a.trial.Reads, b.trial.Reads))
	})
}

// markOpening gives each step of a scenario one run of each mild fault: a failed call, a cut request
// and a crash. It prefers the call at which the step completes.
func markOpening(runs []siteRun) {
	type purpose struct {
		route    string
		kind     fault.Kind
		isClient bool
	}
	chosen := map[purpose]*siteRun{}
	for i, r := range runs {
		t := r.trial
		route, _, _ := strings.Cut(t.Step, " #") // Steps that differ only in their bodies run the same code.
		p := purpose{route, t.Fault.Kind, t.Fault.Kind == fault.CutRequest && t.Suspect == ""}
		isMild := slices.Contains([]fault.Kind{fault.CutRequest, fault.FileError, fault.TryLater, fault.Kill}, p.kind)
		if other := chosen[p]; t.IsLikely && t.Step != "" && isMild && (other == nil || t.CompletesStep && !other.trial.CompletesStep) {
			if other != nil {
				other.opens = false
			}
			chosen[p], runs[i].opens = &runs[i], true
		}
	}
}

func (r siteRun) round() Round {
	switch {
	case r.opens:
		return Opening
	case r.trial.IsLikely:
		return FirstRound
	}
	return LaterRound
}

func byRound(a, b siteRun) int { return cmp.Compare(a.round(), b.round()) }

// basicFaults counts the first faults of a site: a loss, a delay and a crash.
const basicFaults = 3

// pass returns the pass of a run, from 0.
func (r siteRun) pass() int {
	switch {
	case r.turn == 0:
		return 0
	case r.turn < basicFaults:
		return 1
	case r.trial.CompletesStep:
		return 2
	}
	return 3
}

func falseFirst(a, b bool) int {
	switch {
	case a == b:
		return 0
	case b:
		return -1
	}
	return 1
}

func (s *sites) Claim(c *Claim) {
	made := s.coverage.Runs()
	if s.settings.hasRounds && s.applies() && !s.isSurveyed() { // go test has left the surveys out, or they fail
		c.Leave(true, 0)
	}
	if made == 0 {
		return
	}
	if s.isSurveyed() {
		s.coverage.Late = s.surveys[0].Late(s.listed[run.WorkPhase])
	}
	for _, r := range slices.Concat(s.queue, s.revealed) {
		c.Leave(r.trial.IsLikely, s.work/time.Duration(made))
	}
	c.Sites = s.coverage
}
