package accept

import (
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/report"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/variant"
	"github.com/hmdsefi/faultline/kernel"
)

// Failed is a run that has failed.
type Failed struct {
	Config    run.Config
	Result    *run.Result
	Diagnosis *report.Diagnosis // nil unless a [Diagnoser] has set it

	hasGaps map[string]bool // the signatures whose faults one call of Sift has moved to other calls
}

// Record repeats the run with a full trace. It returns nil unless that run has the same failure.
func (f *Failed) Record(try variant.Try) *run.Result {
	c := f.Config
	c.Level, c.Silent, c.Activities, c.Contents = kernel.LevelFull, true, true, true
	if full := try(c); full.System != nil && failure.Same(full.Failure, f.Result.Failure) {
		return full
	}
	return nil
}

// Replaying returns how to make the run with another schedule.
func (f *Failed) Replaying(s *fault.Schedule, level kernel.Level) run.Config {
	c := variant.ConfigOf(s)
	c.Level, c.Excused = level, f.Config.Excused
	return c
}

// Diagnoser finds the cause and the location of a failure.
type Diagnoser interface {
	// Glance returns what a failed run shows without replays. It returns nil if the failure is to be no finding.
	Glance(*run.Result) *report.Diagnosis
	// Diagnose makes replays until it knows whether the ledger covers a failure. It sets the failure's diagnosis
	// if those replays show more than a glance.
	Diagnose(try variant.Try, f *Failed, ledger *Ledger) Cover
}

// Cover says what the entries make of one failure.
type Cover struct {
	IsAccepted bool
	Behind     []run.Config // can show what the accepted failure hides
	IsPass     bool         // the search may learn from the run as if it had passed
	Needs      string       // see [Verdict.Needs]
}

// Verdict says what is left of a failed run behind its accepted causes.
type Verdict struct {
	// New is the run itself or a replay of it, with a failure that is not accepted. It is nil if there is none.
	New *Failed
	// Needs names the faults of that failure, if an entry has it with other faults.
	Needs string
	// Passed is the run as the search should see it, if all its failures count as a pass.
	Passed *run.Result
	// IsCutShort says that no replay has got past the accepted failures.
	IsCutShort bool
}

// Sift looks for a failure that is not accepted. An accepted cause can hide another, so the run is replayed without it.
func (a *Ledger) Sift(d Diagnoser, try variant.Try, c run.Config, x *run.Result) (v Verdict) {
	var pending []run.Config
	v.IsCutShort = true
	for f := (&Failed{Config: c, Result: x, hasGaps: map[string]bool{}}); ; pending = pending[1:] {
		isPass := true
		if f.Result.Failure != nil {
			cover := d.Diagnose(try, f, a)
			if !cover.IsAccepted {
				return Verdict{New: f, Needs: cover.Needs}
			}
			pending, isPass = append(pending, cover.Behind...), cover.IsPass
		}
		v.IsCutShort = v.IsCutShort && f.Result.Failure != nil
		if isPass && f.Config.Replay == c.Replay {
			v.Passed = new(*f.Result)
			v.Passed.Failure = nil
		}
		if len(pending) == 0 {
			return v
		}
		f = &Failed{Config: pending[0], Result: try(pending[0]), hasGaps: f.hasGaps}
	}
}
