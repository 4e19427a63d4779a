package pins

import (
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/searches/sites"
)

// Recorded is a failing schedule that passes today, maybe only because an edit has moved its calls.
type Recorded struct {
	Schedule *fault.Schedule
	Expect   *fault.Expect // its failure
	IsPin    bool          // the whole search follows it, whereas nothing follows a recheck or a replay

	Whole *fault.Schedule // see [FullLength]

	// Try makes a run.
	Try func(Nearby) *run.Result
	// Survey returns today's calls in the [Recorded.Phase], or nil. It makes a run.
	Survey func() *fault.Survey
}

// AtNearbyCalls returns the runs of [AtNearbyCalls].
func (r Recorded) AtNearbyCalls() (list []Nearby) {
	for schedule, how := range AtNearbyCalls(r.Schedule) {
		list = append(list, Nearby{Schedule: schedule, How: how})
	}
	return list
}

// AtTodaysCalls returns a run for each call that the schedule's kinds of fault can strike today. That
// finds a bug whose call has moved to another function. If the failed check names a step, only the
// calls of that step count. A pin needs no such runs, because the search of call sites follows it.
func (r Recorded) AtTodaysCalls() (list []Nearby) {
	if r.IsPin || len(r.Schedule.Faults) == 0 {
		return nil
	}
	survey := r.Survey()
	if survey == nil {
		return nil
	}
	trials, _ := survey.Trials(0, nil)
	namesStep := slices.ContainsFunc(trials, r.Blames)
	for _, trial := range trials {
		hasKind := slices.ContainsFunc(r.Schedule.Faults, func(f fault.Fault) bool { return f.Kind == trial.Fault.Kind })
		if hasKind && (r.Blames(trial) || !namesStep) {
			list = append(list, r.WithFaultOf(trial))
		}
	}
	return list
}

// Phase returns the run that surveys the phase in which the first fault strikes.
func (r Recorded) Phase() *sites.Run {
	if r.Expect.Kind == failure.KindStartup || r.Schedule.Faults[0].At < r.Schedule.Ready {
		return &sites.Run{Phase: run.StartUpPhase}
	}
	return &sites.Run{Phase: run.WorkPhase}
}

// Blames reports whether the check that has failed names the step of a trial.
func (r Recorded) Blames(trial fault.Trial) bool {
	return strings.HasPrefix(r.Expect.Check, trial.Step+" ")
}

// WithFaultOf returns the run of a trial. It has the name under which the search of call sites makes it, so that
// search need not repeat it.
func (r Recorded) WithFaultOf(trial fault.Trial) Nearby {
	return Nearby{Schedule: r.Schedule, Experiment: r.Phase().With(trial), How: "with its fault at another call"}
}
