package sites

import (
	"cmp"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/env"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/search"
)

// Search is the search of call sites.
var Search = newSearch(false)

// InRounds is that search for a test whose searches take turns round by round. Its first round has the faults that are
// most likely to find a bug.
var InRounds = newSearch(true)

const name = "call sites"

func newSearch(hasRounds bool) *search.Search {
	return &search.Search{
		Name:    name,
		Parse:   parse,
		Example: "calls:kill.3fa2c1.7",
		Fits:    func(_ int, s *run.System) bool { return s.HasSites() },
		New: func(settings search.Settings, first int) search.Foreseeing {
			return &strategy{
				settings:  settings,
				firstSeed: first,
				hasRounds: hasRounds,
				phases:    []run.Phase{run.WorkPhase},
				listed:    map[run.Phase][]string{},
			}
		},
	}
}

// mostSurveySeeds is how many seeds the search tries for a run that passes without faults.
const mostSurveySeeds = 5

// strategy proposes the runs of one test.
type strategy struct {
	settings  search.Settings
	firstSeed int  // the index of the first seed that has call sites
	hasRounds bool // see [InRounds]
	coverage  coverage
	work      time.Duration

	passedOver int         // how many seeds were no use for a survey
	phases     []run.Phase // in the order of their surveys
	surveys    []*fault.Survey
	listed     map[run.Phase][]string // the sites that have got trials

	call     int       // which call of each site the next trials strike
	isLast   bool      // no further call follows
	queue    []siteRun // in the order in which they run
	revealed []siteRun // follow the queue
}

// siteRun is a run that has a fault.
type siteRun struct {
	trial fault.Trial // of its last fault
	at    *Run        // all its faults
	entry *entry
	opens bool // see markOpening
	turn  int  // how many runs of its queue strike its site before it
}

func (s *strategy) isSurveyed() bool { return len(s.surveys) == len(s.phases) }

func (s *strategy) Next(time.Duration) *search.Run {
	if s.passedOver == mostSurveySeeds {
		return nil
	}
	if !s.isSurveyed() {
		r := s.runAt(&Run{Phase: s.phases[len(s.surveys)]})
		r.IsRequired = s.hasRounds || len(s.surveys) > 0 // a claim must count the sites of all phases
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
		s.queueNextCalls()
	}
	return s.Ahead(0)
}

func (s *strategy) runAt(at *Run) *search.Run {
	return search.RunOf(s.settings.Seed(s.firstSeed+s.passedOver).Seed, at)
}

func (s *strategy) Waiting() int { return len(s.queue) }

func (s *strategy) Ahead(n int) *search.Run {
	r := s.runAt(s.queue[n].at)
	r.Round = s.queue[n].round()
	return r
}

func (s *strategy) Learn(o *search.Outcome) {
	s.work += o.Work
	if !s.isSurveyed() {
		s.learnSurvey(o)
		return
	}
	r := s.queue[0]
	s.queue = s.queue[1:]
	if o.IsAccepted { // its fault has fired, because the run passes without that fault
		s.coverage.pass(r.entry, fault.Fired)
		return
	}
	if o.Failed {
		s.coverage.fail(r.entry, s.runAt(r.at).Name, o.Result)
		return
	}
	seen := observed(o)
	s.coverage.pass(r.entry, seen.LastFault)
	isListed := func(trial fault.Trial) bool {
		return !trial.FollowsUp && slices.Contains(s.listed[r.at.Phase], trial.Site)
	}
	s.revealed = append(s.revealed, s.list(r, slices.DeleteFunc(seen.Revealed, isListed))...)
}

// observed returns what a run has shown. A run that has hung shows nothing, even if that failure is accepted.
func observed(o *search.Outcome) *observation {
	return cmp.Or(search.Observed[observation](o), new(observation))
}

// learnSurvey takes a run without faults. If it has failed or has no sites, the surveys begin again with the next seed.
func (s *strategy) learnSurvey(o *search.Outcome) {
	isUseful := !o.Failed && observed(o).HasSites
	if o.Failed || isUseful {
		s.coverage.count(o.Failed && !o.IsAccepted)
		s.coverage.isBlocked = o.IsAccepted
	}
	if !isUseful {
		s.passedOver++
		s.phases, s.surveys = s.phases[:1], nil
		return
	}
	if len(s.surveys) == 0 && o.Result.System.HasColdStarts {
		s.phases = append(s.phases, run.StartUpPhase)
	}
	s.surveys, s.coverage.nodeNames = append(s.surveys, o.Result.System.Survey), o.Result.System.Words.NodeNames
}

// queueNextCalls queues the trials that strike one more call of each site.
func (s *strategy) queueNextCalls() {
	var runs []siteRun
	hasMore := false
	for i, survey := range s.surveys {
		trials, more := survey.Trials(s.call, nil)
		if s.hasRounds && s.call == 0 {
			trials = survey.Ranked()
		}
		runs = append(runs, s.list(siteRun{at: &Run{Phase: s.phases[i]}}, trials)...)
		hasMore = hasMore || more
	}
	s.call++
	s.isLast = !hasMore || s.settings.Sites != env.SitesEveryCall
	s.enqueue(runs)
}

// list returns the runs that add these trials to an earlier run.
func (s *strategy) list(earlier siteRun, trials []fault.Trial) (runs []siteRun) {
	phase := earlier.at.Phase
	for _, trial := range trials {
		if !slices.Contains(s.listed[phase], trial.Site) {
			s.listed[phase] = append(s.listed[phase], trial.Site)
		}
		listed := s.coverage.list(trial, phase, earlier.trial.Name)
		at := earlier.at.With(trial)
		if len(at.Faults) == 1 {
			at.Step, at.Suspect = trial.Step, trial.Suspect
		}
		runs = append(runs, siteRun{trial: trial, at: at, entry: listed})
	}
	return runs
}

// enqueue makes runs the queue. What they need to know is fixed now, so workers do not change what the search does.
func (s *strategy) enqueue(runs []siteRun) {
	for i := range runs {
		runs[i].at.Known = s.listed[runs[i].at.Phase]
	}
	prioritize(runs, s.settings.BaseSeed)
	s.queue = runs
}

func (s *strategy) Claim(c *search.Claim) {
	if s.hasRounds && s.settings.Enumerates && !s.isSurveyed() { // go test has left the surveys out, or they fail
		c.Leave(true, 0)
	}
	made := s.coverage.made
	if made == 0 {
		return
	}
	if s.isSurveyed() {
		s.coverage.late = s.surveys[0].Late(s.listed[run.WorkPhase])
	}
	for _, r := range slices.Concat(s.queue, s.revealed) {
		c.Leave(r.trial.IsLikely, s.work/time.Duration(made))
	}
	c.Accounts = append(c.Accounts, s.coverage.account(s.hasRounds))
}
