package shrinker

import (
	"slices"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/tracediff"
	"github.com/hmdsefi/faultline/kernel"
)

// explainShare is how much explaining may take after shrinking: one part in that many of the budget.
const explainShare = 4

const (
	maxReasons    = 40 // items that are removed one at a time
	maxMoments    = 16 // times from which the run is continued
	continuations = 10 // runs from each of these times
)

// Explain finds out what the items of the shrunk schedule are for: how the run ends without each
// of them, from when on the failure is almost certain, and where the run diverges from the most
// similar one that passes. It returns nil for a search that ends with its summary, which has the cause.
func (s *Shrinker) Explain(small *Result) *artifact.Why {
	if s.hasSummary() {
		return nil
	}
	longest := s.budget.longest
	s.budget = s.newBudget(s.Budget / explainShare)
	s.budget.longest = longest
	if !s.budget.affords(leastRuns, small.Run.Work()) {
		return nil
	}
	why := &artifact.Why{}
	alike := -1
	all := itemsOf(small.After)
	parts := slices.DeleteFunc(slices.Clone(all), func(e item) bool { return e.shape != nil && !e.shape.noJitter })
	for _, e := range parts {
		if len(why.Reasons) == maxReasons || !s.mayRun() {
			break
		}
		what := e.describe(small.Run.System)
		x := s.execute(scheduleOf(small.After, allBut(all, e)), RunOptions{Full: true})
		r := artifact.Reason{Part: what, Outcome: s.describeOutcome(x)}
		why.Reasons = append(why.Reasons, r)
		if x.Failure == nil && x.System != nil {
			if n := tracediff.CommonPrefix(small.Run.System.Sim, x.System.Sim); n > alike {
				alike = n
				why.Nearest = divergence(small.Run.System.Sim, x.System.Sim, n, what)
			}
		}
	}
	why.Untried = len(parts) - len(why.Reasons)
	if !failure.IsHang(s.Failure) { // nearly all of its moments come after the cause
		why.Moments = s.continueFrom(small)
	}
	why.Decided = pointOfNoReturn(why.Moments)
	if len(why.Reasons)+len(why.Moments) == 0 {
		return nil
	}
	return why
}

// allBut returns the items of a schedule without one of them. For the shape of the run, that puts
// the jitter back.
func allBut(all []item, e item) []item {
	rest := slices.Delete(slices.Clone(all), e.index, e.index+1)
	if e.shape != nil {
		h := *e.shape
		h.noJitter = false
		rest = append(rest, item{shape: &h, index: e.index})
	}
	return rest
}

// describeOutcome says how a run ended, compared with the failure that is explained.
func (s *Shrinker) describeOutcome(x *run.Result) string {
	switch {
	case x.Failure == nil:
		return "it passes"
	case s.same(x.Failure):
		return "it fails in the same way"
	case x.HasGivenUp:
		return "it has not recovered when the run ends"
	}
	return "it fails in another way: " + failure.Headline(x.Failure)
}

// divergence describes record n, the first in which the failing run and a passing one differ.
func divergence(failing, passes *kernel.Sim, n int, without string) *artifact.Nearest {
	fails, failsText := tracediff.RecordAt(failing, n)
	_, passesText := tracediff.RecordAt(passes, n)
	return &artifact.Nearest{Without: without, Time: artifact.Duration(fails.Time), Event: fails.Event, Record: uint64(n),
		Fails: failsText, Passes: passesText}
}

// continueFrom continues the run from several times on, with new seeds. It counts the runs in
// which the same check fails; the message may be about other operations.
func (s *Shrinker) continueFrom(small *Result) []artifact.Moment {
	var out []artifact.Moment
	for _, at := range continuationTimes(small) {
		m := artifact.Moment{Time: artifact.Duration(at)}
		var candidates []Candidate
		for salt := range uint64(continuations) {
			candidates = append(candidates, Candidate{small.After, RunOptions{Reseed: kernel.Redraw{At: kernel.Time(at), Salt: salt + 1}}})
		}
		for _, trial := range s.ahead(slices.Values(candidates), nil) {
			if !s.mayRun() {
				return out
			}
			m.Runs++
			if f := trial().Failure; f != nil && f.Kind == s.Failure.Kind && f.Check == s.Failure.Check {
				m.Failed++
			}
		}
		out = append(out, m)
	}
	return out
}

// continuationTimes returns times at which the failure may become certain: the start, right
// after each item, and some between.
func continuationTimes(small *Result) []time.Duration {
	end := small.Run.Failure.Time.Sub(0)
	var at []time.Duration
	for i := range time.Duration(6) {
		at = append(at, end*i/6)
	}
	for _, e := range itemsOf(small.After) {
		switch {
		case len(at) >= maxMoments-1 || e.shape != nil:
		case e.fault != nil && e.fault.At < end:
			at = append(at, e.fault.At+1)
		case e.choice != nil && e.choice.Time.Sub(0) < end:
			at = append(at, e.choice.Time.Sub(0)+1)
		}
	}
	at = append(at, end)
	slices.Sort(at)
	return slices.Compact(at)
}

// pointOfNoReturn returns the time from which on at least nine of ten continuations fail; 0 if
// there is none.
func pointOfNoReturn(moments []artifact.Moment) (certain artifact.Duration) {
	for _, m := range slices.Backward(moments) {
		if m.Failed*10 < m.Runs*9 {
			return certain
		}
		certain = m.Time
	}
	return 0
}
