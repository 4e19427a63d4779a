package upgrade

import (
	"fmt"
	"slices"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/kernel"
)

// CheckPlanned makes a planned run. A run that fails stands for the run with the fewest steps that fails alike.
// A rolling upgrade is left to the shrinker, because each variant needs references of its own.
func (r *Runner) CheckPlanned(c run.Config) *run.Result {
	u, _ := r.UpgradeIn(c.Replay)                  // the model has planned it
	if u.rolls && u.From.sampled[u.key()] == nil { // This saves a run that would only ask for them.
		r.AddReferencesOf(u)
	}
	_, isKnown := u.From.failures[keyOfRun(c.Replay, c.Excused)]
	if isWhole := c.Limit == 0 && c.Until == 0 && c.Debugger == nil; isWhole && !isKnown {
		x := r.checker.Check(c)
		if u.From.remember(c, x); x.Failure == nil || x.System == nil {
			return x
		}
		c.Silent = true
	}
	if f := r.failureOfUpgrade(u, c.Replay, c.Excused); f != nil && !u.rolls {
		c.Replay = r.fewestSteps(u, c, f)
	}
	return r.checker.Check(c)
}

// fewestSteps returns the schedule of a failed upgrade without the requests that its failure does not need.
func (r *Runner) fewestSteps(u *Upgrade, c run.Config, f *kernel.Failure) *fault.Schedule {
	best := c.Replay
	try := func(before []int, isRead bool) bool {
		smaller := &Upgrade{From: u.From, before: before, isRead: isRead}
		s := r.withFaultOf(best, smaller)
		if s == nil || !failure.Same(r.failureOfUpgrade(smaller, s, c.Excused), f) {
			return false
		}
		u, best = smaller, s
		return true
	}
	if len(best.Faults) > 0 && try(nil, false) { // a tool that refuses to start fails so at every call
		return best
	}
	for n := range u.before {
		if try(u.before[:n], u.isRead) {
			break
		}
	}
	for i := range slices.Backward(u.before) {
		try(slices.Delete(slices.Clone(u.before), i, i+1), u.isRead)
	}
	if u.isRead {
		try(u.before, false)
	}
	return best
}

// withFaultOf returns the schedule of an upgrade with the fault of another schedule, if that has one. It returns nil
// if the upgrade does not make the call that the fault strikes.
func (r *Runner) withFaultOf(other *fault.Schedule, u *Upgrade) *fault.Schedule {
	if len(other.Faults) == 0 {
		return u.schedule(r.model.Scenario)
	}
	for _, planned := range r.interruptionsOf(u) {
		if f, wanted := planned.Schedule.Faults[0], other.Faults[0]; f.ID == wanted.ID && f.When.After == wanted.When.After {
			return planned.Schedule
		}
	}
	return nil
}

// failureOfUpgrade makes a run unless its result is known. It returns nil if the run passes.
func (r *Runner) failureOfUpgrade(u *Upgrade, s *fault.Schedule, excused []string) *kernel.Failure {
	key := keyOfRun(s, excused)
	if _, isKnown := u.From.failures[key]; !isKnown {
		c := run.Config{Seed: s.Seed, Replay: s, Silent: true, Excused: excused}
		u.From.remember(c, r.checker.Check(c))
	}
	return u.From.failures[key]
}

func keyOfRun(s *fault.Schedule, excused []string) string {
	return fmt.Sprintf("%s %q", s.Encode(), excused)
}

// remember keeps a copy of a run's failure, because reports add to the original.
func (o *OldRelease) remember(c run.Config, x *run.Result) {
	key := keyOfRun(c.Replay, c.Excused)
	o.failures[key] = nil
	if x.Failure != nil {
		o.failures[key] = new(*x.Failure)
	}
}
