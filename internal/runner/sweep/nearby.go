package sweep

import (
	"iter"
	"slices"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/choice"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/pins"
	"github.com/hmdsefi/faultline/internal/runner/report"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/search"
	"github.com/hmdsefi/faultline/kernel"
)

// An edit moves calls and changes their timing, so a recorded schedule can pass although its bug
// is still there. Pins, faultline recheck and faultline replay therefore try the runs near it.

// neighbors are the runs near a recorded schedule.
type neighbors struct {
	required []job
	similar  []job // run for as long as their budget lasts
	shared   int   // further required runs have passed already, for another schedule
}

// neighborsOf lists the runs near a job's schedule. hasDrifted says that the schedule has not
// applied as it was recorded.
func (s *Sweep) neighborsOf(t *testing.T, j job, hasDrifted bool) (n neighbors) {
	t.Helper()
	jobsOf := func(schedules iter.Seq2[*fault.Schedule, string]) (list []job) {
		for schedule, how := range schedules {
			list = append(list, j.near(pins.Nearby{Schedule: schedule, How: how}))
		}
		return list
	}
	isOfTrial := slices.ContainsFunc(j.replay.Choices, choice.IsTrial) || slices.ContainsFunc(j.replay.Choices, choice.OfUpgrade)
	all := jobsOf(pins.AtNearbyCalls(j.replay))
	if s.opt.Scenario != nil {
		for _, nearby := range s.opt.Scenario.Near(j.replay) {
			all = append(all, j.near(nearby))
		}
	}
	// The search of call sites follows a pin, but nothing follows a recheck or a replay.
	if !j.pinned && !isOfTrial && s.opt.Ordinary == nil {
		all = append(all, s.atTodaysCalls(t, j)...)
	}
	n.required = slices.DeleteFunc(slices.Clone(all), func(near job) bool { return s.passedNearby[near.key()] != nil })
	n.shared = len(all) - len(n.required)
	if hasDrifted {
		n.similar = jobsOf(pins.Similar(j.replay, s.opt.Duration, s.opt.Quiet))
	}
	return n
}

// near returns the job of a run near the job's schedule.
func (j job) near(n pins.Nearby) job {
	j.replay, j.run, j.nearPin, j.how = n.Schedule, artifact.RunOf(n.Schedule), true, n.How
	if n.Sites != nil {
		j.replay, j.sites, j.run = nil, n.Sites, artifact.Run{Seed: n.Schedule.Seed, Sites: n.Sites.Name()}
	}
	return j
}

// key identifies the run of a job within its test.
func (j job) key() string {
	if j.replay == nil {
		return j.run.String()
	}
	return string(j.replay.Encode())
}

// atTodaysCalls returns a run for each call that a schedule's kinds of fault can strike today. That
// finds a bug whose call has moved to another function. If the failed check names a step, only the
// calls of that step count.
func (s *Sweep) atTodaysCalls(t *testing.T, j job) (list []job) {
	t.Helper()
	if len(j.replay.Faults) == 0 {
		return nil
	}
	at := &run.AtSites{Phase: run.WorkPhase}
	if j.expect.Kind == failure.KindStartup || j.replay.Faults[0].At < j.replay.Ready {
		at.Phase = run.StartUpPhase
	}
	x := s.runner.execute(t, run.Config{Seed: j.replay.Seed, Sites: at, Silent: true, Level: kernel.LevelFull, Contents: true})
	if x.System == nil || x.System.Survey == nil {
		return nil
	}
	trials, _ := x.System.Survey.Trials(0, nil)
	isOfStep := func(trial fault.Trial) bool { return strings.HasPrefix(j.expect.Check, trial.Step+" ") }
	namesStep := slices.ContainsFunc(trials, isOfStep)
	for _, trial := range trials {
		hasKind := slices.ContainsFunc(j.replay.Faults, func(f fault.Fault) bool { return f.Kind == trial.Fault.Kind })
		if hasKind && (isOfStep(trial) || !namesStep) {
			const how = "with its fault at another call"
			list = append(list, j.near(pins.Nearby{Schedule: j.replay, Sites: at.With(trial.Fault), How: how}))
		}
	}
	return list
}

// searchNear makes the runs up to the first wanted failure, and counts them. isWanted sees only runs
// that have failed.
func (s *Sweep) searchNear(t *testing.T, n neighbors, isWanted func(*attempt) bool) (found *attempt, tries int) {
	t.Helper()
	all := slices.Concat(n.required, n.similar)
	d := s.driverOf(search.NearPin(len(all), len(n.required)+1, max(len(s.jobs.first), 1)), all)
	found = d.find(t, func(_ *search.Run, a *attempt) bool {
		tries++
		switch {
		case s.runner.reasonToStop() != "": // nothing can run after such a failure, so it must not pass in silence
			return true
		case a.passed():
			s.rememberPass(a)
		}
		return a.run.Failure != nil && !spoilsReliableCall(a.run.System) && isWanted(a)
	})
	s.summary.NearPins += tries
	return found, tries
}

// rememberPass saves other pins and the search from repeating a run. The search still pays for the
// run from its budget, so it covers the same runs with and without pins.
func (s *Sweep) rememberPass(a *attempt) {
	outcome := *a.outcome
	outcome.Result, outcome.Scenario.StartCPU = nil, 0
	s.passedNearby[a.job.key()] = &verdict{Outcome: &outcome, Did: report.TotalsOf(a.run)}
}
