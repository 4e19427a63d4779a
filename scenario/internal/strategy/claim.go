package strategy

import (
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/internal/runner/report"
	"github.com/hmdsefi/faultline/internal/runner/search"
	"github.com/hmdsefi/faultline/scenario/internal/trial"
)

// Claim says what the search has tried, and what the comparison leaves out.
func (s *strategy) Claim(c *search.Claim) {
	if s.catalog.Trials == nil {
		return
	}
	s.begin()
	account := report.Account{Search: Name, Notes: append(s.model.Limits(s.impossible), s.limits()...)}
	for _, ofPairs := range []bool{true, false} {
		for _, k := range s.catalog.Kinds {
			if k.IsPair == ofPairs {
				s.countKind(&account, k)
			}
		}
	}
	c.Accounts = append(c.Accounts, account)
	for _, r := range s.queue {
		s.leave(c, r)
	}
}

// tally counts what the search has done for one kind of run.
type tally struct {
	trials, runs   int
	likely, others int // the runs that those trials have listed, without their first runs

	firstWork time.Duration // of the first runs, with their references
	laterWork time.Duration
	laterRuns int
}

// countKind adds the trials and the runs of a kind to an account. A trial that has not begun counts as one run that is left.
func (s *strategy) countKind(sum *report.Account, k *trial.Kind) {
	count := s.tallies[k]
	sum.Runs += count.runs
	trials := artifact.Tried{Kind: k.Plural, All: count.trials, Begun: count.trials}
	for _, r := range s.queue {
		if r.trial.Kind != k {
			continue
		}
		if sum.Left++; r.index == 0 {
			trials.All++
		}
	}
	if trials.All == 1 {
		trials.Kind = k.Singular
	}
	if k.IsPair || trials.Kind != "" && trials.All > 0 {
		sum.Tried = append(sum.Tried, trials)
	}
}

// leave adds a run that is left to a claim. A trial that has not begun is expected to be like those that have.
func (s *strategy) leave(c *search.Claim, r queuedRun) {
	like := s.sampleFor(r.trial.Kind)
	perRun := s.model.WorkOfRun
	if like.laterRuns > 0 {
		perRun = like.laterWork / time.Duration(like.laterRuns)
	}
	if r.index > 0 {
		c.Leave(r.round <= firstRound, perRun)
		if r.OpensList { // The second side has about as many runs as the first side.
			c.Leave(r.round <= firstRound, perRun*time.Duration(like.likely/like.trials+1))
			c.Leave(false, perRun*time.Duration(like.others/like.trials))
		}
		return
	}
	trials := time.Duration(like.trials)
	c.Leave(r.round <= firstRound, max(like.firstWork/trials, r.trial.Kind.MostWork))
	c.Leave(!r.trial.IsUnlikely, perRun*time.Duration(like.likely)/trials)
	c.Leave(false, perRun*time.Duration(like.others)/trials)
}

// sampleFor returns the tally of a kind, or of a typical race if no trial of that kind has begun.
func (s *strategy) sampleFor(k *trial.Kind) *tally {
	if count := s.tallies[k]; count.trials > 0 {
		return count
	}
	const firstRuns = 3 // a reference, a survey and the run itself
	return &tally{trials: 1, likely: 5, others: 30, firstWork: firstRuns * s.model.WorkOfRun}
}
