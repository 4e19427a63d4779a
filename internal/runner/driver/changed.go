package driver

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/runner/pins"
	"github.com/hmdsefi/faultline/simgo/testbinary"
)

// passReplay reports a passing run that the user has named. If faultline replay expects a failure,
// the code has changed, so the runs near the recorded schedule are tried too.
func (s *Sweep) passReplay(t *testing.T, a *attempt) {
	t.Helper()
	recorded := s.replayedFailure(a.job)
	if recorded == nil {
		s.pass(t, a.job, a.run)
		switch isInSource := filepath.Base(a.job.source) == ReproFile; {
		case isInSource && a.job.replay.IsOlder():
			s.warnOfAge(t, "the schedule passes, but "+isOlder+", so it may miss its bug. "+
				"To record it again, revert the fix, run the original test, and run faultline repro on its artifact")
		case s.Env.Run != nil || a.job.expect != nil && !isInSource:
			s.sayNoProof(t)
		}
		return
	}
	j := a.job.near(pins.Nearby{Schedule: recorded, How: "with its recorded schedule"})
	j.expect, j.experiment = recorded.Expect, nil
	nearby := s.neighborsOf(t, j, true)
	if a.job.replay == nil { // its seed may mean another run today
		nearby.required = append([]job{j}, nearby.required...)
	}
	near, tries := s.searchNear(t, nearby, func(a *attempt) bool { return failsCheck(j.expect, a.run.Failure) })
	if near == nil {
		s.pass(t, a.job, a.run)
		s.say(t, fmt.Sprintf("the replay passes, and the failure is absent from the runs near it (%d)", tries))
		return
	}
	t.Logf("faultline: the replay passes, but the failure is still there: it fails %s", near.job.how)
	s.failNear(t, near)
}

// replayedFailure returns the failing schedule that faultline replay has asked for, or nil. An
// edited schedule is an experiment, so it gets no search.
func (s *Sweep) replayedFailure(j job) *fault.Schedule {
	dir := os.Getenv(protocol.ReplayedVariable)
	if dir == "" {
		return nil
	}
	a, err := artifact.Read(dir)
	switch {
	case err != nil || a.Report.Test != s.Test.Name || a.Schedule == nil || a.Schedule.Expect == nil:
		return nil
	case j.source == filepath.Join(dir, artifact.MinimalFile) && j.expect != nil:
		return j.replay
	case j.replay == nil || j.source == filepath.Join(dir, artifact.ScheduleFile) || j.variant() == a.Report.Variant:
		return a.Schedule
	}
	return nil
}

// sayNoProof warns against checking a fix with one run.
func (s *Sweep) sayNoProof(t *testing.T) {
	t.Helper()
	advice := "use faultline recheck"
	if s.policy.Recheck.Obstacle != "" {
		advice = "run the whole test"
	}
	s.say(t, "this run passes, which proves no fix, because an edit can change the run; "+advice)
}

// say logs a line that the user must see although the test passes.
func (s *Sweep) say(t *testing.T, text string) {
	t.Helper()
	t.Log("faultline: " + text)
	if !testing.Verbose() { // go test hides the log
		_, _ = fmt.Fprintf(testbinary.Terminal(), "faultline: %s: %s\n", s.Test.Name, text)
	}
}
