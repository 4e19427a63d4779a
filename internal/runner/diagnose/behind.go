package diagnose

import (
	"slices"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/triage"
	"github.com/hmdsefi/faultline/kernel"
)

// siftByCause finds the cause of a scenario's failure, and tries the entries that name causes.
func (a *Accepted) siftByCause(try triage.Try, f *Failed) (behind []run.Config, ok bool) {
	f.Diagnosis = Glance(f.Result)
	if !IsRepeatable(f.Result) {
		return nil, false
	}
	if again := f.excusing(a.alwaysWrong(f.Cause)); again != nil { // it needs no replay to find the trigger
		return again, true
	}
	if f.knowsTrigger() && f.Cause.Trigger != finding.Race && f.Cause.IsOfFields() && a.Covers(f.Cause) {
		return nil, true // a replay would only find its location
	}
	if !f.diagnose(try) || isWritten(f.Result.Failure) {
		return nil, false
	}
	switch {
	case a.Covers(f.Cause), a.Covers(f.storedCause()):
	case a.accepting:
		a.noteNew(f)
	default:
		again := f.excusing(a.acceptedFields(f.Cause))
		return again, again != nil
	}
	switch {
	case f.Cause.Trigger <= finding.Race && f.Cause.Outage == "":
		return f.excusing(f.Cause.Fields), true
	case f.behind != nil && !f.isReplayOf(f.behind): // later steps would build on the wrong state, so the faults go
		return []run.Config{f.replaying(f.behind, kernel.LevelHash)}, true
	}
	return nil, true
}

// isReplayOf reports whether a schedule has nothing that the run has not been given already.
func (f *Failed) isReplayOf(s *fault.Schedule) bool {
	given := f.Config.Replay
	if given == nil || len(s.Faults) < len(given.Faults) {
		return false
	}
	values := map[kernel.Choice]int64{}
	for _, c := range given.Choices {
		values[c.Identity()] = c.Value
	}
	return !slices.ContainsFunc(s.Choices, func(c kernel.Choice) bool { return values[c.Identity()] != c.Value })
}

// Covers reports whether an entry covers a failure of a scenario. That entry then also covers the same fields in other
// steps that fail in the same code.
func (a *Accepted) Covers(c finding.Cause) bool {
	for _, e := range a.entries {
		if e.cause != nil && e.cause.Covers(c) {
			e.isBroad = e.isBroad || e.cause.IsBroadFor(c)
			*e.cause, e.isMet = e.cause.With(c), true
			return true
		}
	}
	return false
}

// Learn lets the entries meet some failures in any order, because one can teach the step or the code of another.
func (a *Accepted) Learn(causes []finding.Cause) {
	if left := slices.DeleteFunc(slices.Clone(causes), a.Covers); len(left) < len(causes) {
		a.Learn(left)
	}
}

// MayCover reports whether an entry would cover a failure after it has met the same code in one of its own steps.
func (a *Accepted) MayCover(c finding.Cause) bool {
	return slices.ContainsFunc(a.entries, func(e *entry) bool {
		if e.cause == nil {
			return false
		}
		informed := *e.cause
		informed.Code, informed.Steps = c.Code, c.Steps
		return informed.Covers(c)
	})
}

// alwaysWrong returns the accepted fields that are wrong even without a fault, if they explain a failure.
func (a *Accepted) alwaysWrong(c finding.Cause) []string {
	if c.Trigger == finding.Race {
		return nil
	}
	c.Trigger = finding.NoFault
	return a.acceptedFields(c)
}

// acceptedFields returns the fields of the accepted causes that explain a part of a failure.
func (a *Accepted) acceptedFields(c finding.Cause) (fields []string) {
	for _, e := range a.entries {
		if known := e.cause; known != nil && known.IsOfFields() && known.Explains(c) {
			fields, e.isMet = append(fields, known.Allowed(c)...), true
			e.isBroad = e.isBroad || known.IsBroadFor(c)
		}
	}
	for _, e := range a.examples {
		if known := e.Cause; known.IsOfFields() && known.Explains(c) {
			fields = append(fields, known.Allowed(c)...)
		}
	}
	return fields
}

// excusing returns the same run with more fields that are not compared, or nil if it compares none of them already.
func (f *Failed) excusing(fields []string) []run.Config {
	c := f.Config
	c.Excused, c.Silent = slices.Compact(slices.Sorted(slices.Values(slices.Concat(c.Excused, fields)))), true
	if len(c.Excused) == len(f.Config.Excused) {
		return nil
	}
	return []run.Config{c}
}
