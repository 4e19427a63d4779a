package driver

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/recheck"
	"github.com/hmdsefi/faultline/internal/runner/accept"
	"github.com/hmdsefi/faultline/internal/runner/env"
	"github.com/hmdsefi/faultline/internal/runner/pins"
	"github.com/hmdsefi/faultline/internal/runner/run"
)

// suspect is a finding that faultline recheck tries again.
type suspect struct {
	recheck.Finding
	jobs   []job // one for each of its runs
	causes []finding.Cause

	passes int    // the runs that have not shown it
	proof  string // says how it has failed again; empty unless it is still there
	doubt  string // says why a pass would mean nothing; may be empty
}

// planRecheck reads the findings to try again.
func (p *planner) planRecheck(path string) (l jobs, _ error) {
	list, err := recheck.Read(path)
	if err != nil {
		return l, fmt.Errorf("faultline: %sRECHECK: %w", env.Prefix, err)
	}
	if list.Test != p.Test.Name {
		p.skipOtherTest(list.Test, fmt.Sprintf("%s has the findings of %s", path, list.Test))
	}
	for i, f := range list.Findings {
		s, err := newSuspect(f, fmt.Sprint("finding=", i+1))
		if err != nil {
			return l, fmt.Errorf("faultline: %s: %w; run the test to write it again", path, err)
		}
		l.suspects, l.first = append(l.suspects, s), append(l.first, s.jobs...)
	}
	return l, nil
}

func newSuspect(f recheck.Finding, name string) (*suspect, error) {
	s := &suspect{Finding: f}
	for _, r := range f.Runs {
		schedule, err := fault.ParseSchedule(r.Schedule, name)
		if err != nil {
			return nil, err
		}
		if err := schedule.Validate(); err != nil {
			return nil, err
		}
		if schedule.Expect == nil {
			return nil, fmt.Errorf("a schedule of %s has no failure", name)
		}
		j := job{name: name, expect: schedule.Expect}
		s.jobs = append(s.jobs, j.near(pins.Nearby{Schedule: schedule, How: "in its recorded run"}))
	}
	for _, signature := range f.Causes {
		if !finding.IsCause(signature) {
			return nil, fmt.Errorf("%q is no cause", signature)
		}
		cause, err := finding.ParseCause(signature)
		if err != nil {
			return nil, err
		}
		s.causes = append(s.causes, cause)
	}
	return s, nil
}

// hasExactly reports whether a failure is one that the finding has had.
func (s *suspect) hasExactly(f *accept.Failed) bool {
	if len(s.causes) == 0 || f.Diagnosis == nil {
		return slices.ContainsFunc(s.jobs, func(j job) bool { return pins.Expects(j.expect, f.Result.Failure) })
	}
	return slices.ContainsFunc(s.causes, func(c finding.Cause) bool { return c.Covers(f.Diagnosis.Cause) })
}

// resembles reports whether a failure breaks a check of the finding with the same harm.
func (s *suspect) resembles(f *accept.Failed) bool {
	for i, j := range s.jobs {
		damage := finding.Damage(s.Runs[i].Damage)
		isAlike := damage == "" || f.Diagnosis == nil || damage.IsLike(f.Diagnosis.Cause.Damage)
		if isAlike && failsCheck(j.expect, f.Result.Failure) {
			return true
		}
	}
	return false
}

// verdict returns one of the verdicts of package recheck, with its reason.
func (s *suspect) verdict() (verdict, reason string) {
	switch {
	case s.proof != "":
		return recheck.StillThere, s.proof
	case s.doubt != "":
		return recheck.Unclear, s.doubt
	case len(s.jobs) == 0:
		return recheck.Unclear, "no schedule leads to it, so only a new search can tell"
	case s.passes == 0:
		return recheck.Unclear, "all its runs end in other findings; fix those first"
	}
	return recheck.Fixed, "it is absent from " + human.Plural(s.passes, "run")
}

// recheck tries each finding again, and reports the verdicts. They come last, because the runs of
// one finding can show that another finding is still there.
func (s *Sweep) recheck() {
	s.T.Helper()
	for i, sus := range s.jobs.suspects {
		isDone := false
		s.T.Run(fmt.Sprint("finding=", i+1), func(t *testing.T) {
			s.retry(t, sus)
			isDone = s.CanRepeat()
		})
		if !isDone {
			sus.doubt = cmp.Or(sus.doubt, "the test has ended before all its runs were made")
		}
	}
	for i, sus := range s.jobs.suspects {
		verdict, reason := sus.verdict()
		line := protocol.Result{Test: s.Test.Name, Package: s.Test.Package, Seed: env.FormatSeed(0), Result: "pass"}
		line.Finding, line.Verdict, line.Message = i+1, verdict, reason
		s.T.Logf("faultline: finding %d: %s: %s", i+1, verdict, reason)
		if verdict != recheck.Fixed {
			line.Result = "fail"
			s.T.Fail()
		}
		s.appendResult(s.T, line)
	}
}

// retry makes the runs of a finding and the runs near them, until the finding shows.
func (s *Sweep) retry(t *testing.T, sus *suspect) {
	t.Helper()
	if why := s.policy.NoRecheck; why != "" {
		sus.doubt = why + ", so search it again: " + s.Test.Command()
		return
	}
	for i, j := range sus.jobs {
		if sus.proof != "" || !s.CanRepeat() {
			return
		}
		own := &attempt{job: j, recipe: s.recipe(j)}
		if own.run = s.runner.try(t, own.recipe, false); own.run.SetupErr != nil {
			sus.doubt = "its run no longer fits the test: " + own.run.SetupErr.Error()
			continue
		}
		sus.passes++
		if own.run.Failure != nil && s.attribute(t, sus, own) || !s.CanRepeat() {
			return
		}
		hasDrifted := s.runner.driftOf(t, own.recipe, own.run) != ""
		if sus.Runs[i].IsRepeat && !hasDrifted {
			continue
		}
		// A schedule can apply in full and still miss its bug, because an edit has changed what the program draws.
		nearby := s.neighborsOf(t, j, hasDrifted || !s.policy.HasExactNeighbors)
		_, tries := s.searchNear(t, nearby, func(a *attempt) bool { return s.attribute(t, sus, a) })
		sus.passes += tries + nearby.shared
	}
}

// attribute decides to which finding the failure of a run belongs, and reports whether the suspect
// is still there. The other findings count as accepted, so replays look behind them.
func (s *Sweep) attribute(t *testing.T, sus *suspect, a *attempt) bool {
	t.Helper()
	try := func(c run.Config) *run.Result {
		if s.runner.leakedGoroutine { // nothing can run after a hang
			return new(run.Result)
		}
		return s.runner.execute(t, c)
	}
	f := &accept.Failed{Config: a.recipe, Result: a.run}
	s.kind.Diagnose(try, f, new(accept.Ledger))
	if !sus.hasExactly(f) {
		others, isOfOther := s.blameOthers(t, sus, a, f)
		v := s.policy.Accepted.Including(others).Sift(s.kind, try, a.recipe, a.run)
		if v.New == nil || isOfOther && v.New.Result == a.run {
			if v.IsCutShort || v.New != nil {
				sus.passes--
			}
			return false
		}
		f = v.New
	}
	switch {
	case sus.hasExactly(f) || sus.resembles(f):
		sus.proof = "it fails " + a.job.how + s.tell(t, a, f)
	case sus.doubt == "":
		message, _, _ := strings.Cut(f.Result.Failure.Message, "\n")
		sus.doubt = "it does not occur, but a run fails in a new way: " + message + s.tell(t, a, f)
	}
	return sus.proof != ""
}

// blameOthers marks the other findings that a failure shows, and reports whether there are any.
// It returns the causes of all other findings that are still there.
func (s *Sweep) blameOthers(t *testing.T, sus *suspect, a *attempt, f *accept.Failed) (causes []finding.Cause, ok bool) {
	t.Helper()
	for _, other := range s.jobs.suspects {
		if other != sus && other.hasExactly(f) {
			if ok = true; other.proof == "" {
				other.proof = "it fails in a run of another finding" + s.tell(t, a, f)
			}
		}
		if other.proof != "" {
			causes = append(causes, other.causes...)
		}
	}
	return causes, ok
}

// tell reports a failure. It returns a further line that names its artifact, or "".
func (s *Sweep) tell(t *testing.T, a *attempt, f *accept.Failed) string {
	t.Helper()
	a.sifted = &accept.Verdict{New: f}
	a = a.behind()
	if f.Diagnosis != nil {
		a.job.heading = f.Diagnosis.Heading(f.Result.Failure)
	}
	s.fail(t, a.job, a.recipe, a.run)
	if s.Reporter.Artifacts == "off" {
		return ""
	}
	return "\nfaultline show " + human.ShellQuote(filepath.Clean(s.Reporter.File(a.job.run.Seed, a.job.variant(), "")))
}
