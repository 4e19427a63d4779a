package sweep

import (
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/choice"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/pins"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/kernel"
)

// These runs near a recorded schedule come from a survey of today's calls. They have the names under
// which the search of call sites makes them, so that search need not repeat them.

// atSameSite returns the runs that have a schedule's fault at the calls of the same functions. It
// returns nil unless the schedule needs only that fault, and the search of a scenario still has it.
func (s *Sweep) atSameSite(t *testing.T, j job) (list []job) {
	t.Helper()
	needsChoice := slices.ContainsFunc(j.replay.Choices, func(c kernel.Choice) bool { return !choice.IsShared(c) })
	if s.opt.Scenario == nil || needsChoice || len(j.replay.Faults) != 1 || j.replay.Faults[0].When.Site == "" {
		return nil
	}
	survey, id := s.surveyFor(t, j), j.replay.Faults[0].ID
	if survey == nil {
		return nil
	}
	own, isThere := survey.Trial(id)
	if !isThere {
		return nil
	}
	list = append(list, j.withFaultOf(own))
	site := strings.TrimSuffix(id, path.Ext(id)) + "." // The number of the call follows.
	for round, hasMore := 0, true; hasMore && round < pins.NearbyCalls; round++ {
		var trials []fault.Trial
		trials, hasMore = survey.Trials(round, nil)
		for _, trial := range trials {
			if strings.HasPrefix(trial.Fault.ID, site) && (round == 0 || j.blames(trial) || !j.blames(own)) {
				list = append(list, j.withFaultOf(trial))
			}
		}
	}
	return list
}

// atTodaysCalls returns a run for each call that a schedule's kinds of fault can strike today. That
// finds a bug whose call has moved to another function. If the failed check names a step, only the
// calls of that step count.
func (s *Sweep) atTodaysCalls(t *testing.T, j job) (list []job) {
	t.Helper()
	if len(j.replay.Faults) == 0 {
		return nil
	}
	survey := s.surveyFor(t, j)
	if survey == nil {
		return nil
	}
	trials, _ := survey.Trials(0, nil)
	namesStep := slices.ContainsFunc(trials, j.blames)
	for _, trial := range trials {
		hasKind := slices.ContainsFunc(j.replay.Faults, func(f fault.Fault) bool { return f.Kind == trial.Fault.Kind })
		if hasKind && (j.blames(trial) || !namesStep) {
			list = append(list, j.withFaultOf(trial))
		}
	}
	return list
}

// surveyFor returns the survey of the phase in which a job's first fault strikes, or nil.
func (s *Sweep) surveyFor(t *testing.T, j job) *fault.Survey {
	t.Helper()
	plain := j.near(pins.Nearby{Schedule: j.replay, Sites: j.phase()})
	if v := s.passedNearby[plain.key()]; v != nil {
		return v.Outcome.Result.System.Survey
	}
	config := run.Config{Seed: j.replay.Seed, Sites: plain.sites, Silent: true, Level: kernel.LevelFull, Contents: true}
	x := s.runner.execute(t, config)
	if x.System == nil || x.System.Survey == nil {
		return nil
	}
	if s.summary.NearPins++; x.Failure == nil && x.SetupErr == nil {
		s.passedNearby.add(plain, x)
	}
	return x.System.Survey
}

// phase returns the phase in which a job's first fault strikes.
func (j job) phase() *run.AtSites {
	if j.expect.Kind == failure.KindStartup || j.replay.Faults[0].At < j.replay.Ready {
		return &run.AtSites{Phase: run.StartUpPhase}
	}
	return &run.AtSites{Phase: run.WorkPhase}
}

// blames reports whether the check that a job expects to fail names the step of a trial.
func (j job) blames(trial fault.Trial) bool { return strings.HasPrefix(j.expect.Check, trial.Step+" ") }

func (j job) withFaultOf(trial fault.Trial) job {
	const how = "with its fault at another call"
	return j.near(pins.Nearby{Schedule: j.replay, Sites: j.phase().With(trial.Fault), How: how})
}
