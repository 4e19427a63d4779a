package driver

import (
	"encoding/hex"
	"fmt"
	"os"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/internal/actions"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/logs"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/stops"
	"github.com/hmdsefi/faultline/kernel"
)

// debug makes the one run of faultline debug. It repeats, shrinks and saves nothing.
func (s *Sweep) debug(request protocol.DebugRequest) (unavailable *run.SkipError) {
	s.T.Helper()
	a, err := artifact.Read(s.Env.Replay)
	if err == nil && request.Shrunk {
		a, err = a.Minimal()
	}
	if err != nil {
		s.T.Fatalf("faultline: %v", err)
	}
	j := seedJob(a.Report.Named())
	if !hasPartialSchedule(a) || a.Report.Variant != "" {
		j.replay = a.Schedule
	}
	r := s.recipe(j)
	r.Level, r.Display = kernel.LevelFull, logs.Labeled
	if r.Debugger, err = stops.New(request, a, os.Stderr); err != nil {
		s.T.Fatalf("faultline: %v", err)
	}
	x := s.runner.try(s.T, r)
	if skip := skipErrorOf(x); skip != nil {
		return skip
	}
	if x.SetupErr != nil {
		s.T.Fatalf("faultline: the setup is wrong, nothing was run: %v", x.SetupErr)
	}
	if x.System != nil {
		r.Debugger.End(x.Failure)
		fmt.Fprintln(os.Stderr, "faultline:", r.Debugger.Verdict(hex.EncodeToString(x.End.Hash[:])))
	}
	if x.Failure != nil {
		s.T.Error(actions.Defuse("faultline: " + failure.Headline(x.Failure) + "\n" + x.Failure.Message))
	}
	return nil
}

// hasPartialSchedule reports whether the schedule of an artifact ends before its failure, as the schedule of a hang does.
// Only the seed replays such a run.
func hasPartialSchedule(a *artifact.Artifact) bool {
	if a.Report.Failure == nil || a.Schedule == nil {
		return false
	}
	return a.Schedule.Expect == nil || a.Schedule.Expect.Hash == ""
}
