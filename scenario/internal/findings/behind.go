package findings

import (
	"slices"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/runner/accept"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/variant"
	"github.com/hmdsefi/faultline/kernel"
)

// Diagnose implements [driver.Kind]. Entries name a finding by its cause, and --accept names faults only for a written
// check. An entry with faults does not say how a promise is broken, so it never covers a breach.
func (*Kind) Diagnose(try variant.Try, failed *accept.Failed, ledger *accept.Ledger) (cover accept.Cover) {
	if broken := failed.Result.Failure; failure.KeyOf(broken).Breach == nil {
		cover = ledger.CoverByFaults(try, failed, isWritten(broken))
	}
	if !cover.IsAccepted {
		f := newInquiry(*failed)
		cover.Behind, cover.IsAccepted = f.coverByCause(try, ledger)
		cover.IsPass, failed.Diagnosis = true, f.diagnosis()
	}
	return cover
}

// coverByCause finds the cause of the failure, and tries the entries that name causes.
func (f *inquiry) coverByCause(try variant.Try, ledger *accept.Ledger) (behind []run.Config, ok bool) {
	if !f.Result.IsRepeatable() {
		return nil, false
	}
	if again := f.excusing(alwaysWrong(ledger, f.Cause)); again != nil { // it needs no replay to find the trigger
		return again, true
	}
	if f.knowsTrigger() && f.Cause.Trigger != finding.Race && f.Cause.IsOfFields() && ledger.Covers(f.Cause) {
		return nil, true // a replay would only find its location
	}
	if !f.diagnose(try) || isWritten(f.Result.Failure) {
		return nil, false
	}
	if !ledger.Covers(f.Cause) {
		ledger.NoteTooBroad(f.Cause)
		if key := failure.KeyOf(f.Result.Failure); key.Breach != nil {
			ledger.NoteWithoutCause(key)
		}
		if !ledger.Add(*f.diagnosis(), f.Result.Failure) {
			again := f.excusing(ledger.Fields(f.Cause))
			return again, again != nil
		}
	}
	switch {
	case f.Cause.Trigger <= finding.Race && f.Cause.Outage == "":
		return f.excusing(f.Cause.Fields), true
	case f.behind != nil && !f.isReplayOf(f.behind): // later steps would build on the wrong state, so the faults go
		return []run.Config{f.Replaying(f.behind, kernel.LevelHash)}, true
	}
	return nil, true
}

// isReplayOf reports whether a schedule has nothing that the run has not been given already.
func (f *inquiry) isReplayOf(s *fault.Schedule) bool {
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

// alwaysWrong returns the accepted fields that are wrong even without a fault, if they explain a failure.
func alwaysWrong(ledger *accept.Ledger, c finding.Cause) []string {
	if c.Trigger == finding.Race {
		return nil
	}
	c.Trigger = finding.NoFault
	return ledger.Fields(c)
}

// excusing returns the same run with more fields that are not compared, or nil if it compares none of them already.
func (f *inquiry) excusing(fields []string) []run.Config {
	c := f.Config
	c.Excused, c.Silent = slices.Compact(slices.Sorted(slices.Values(slices.Concat(c.Excused, fields)))), true
	if len(c.Excused) == len(f.Config.Excused) {
		return nil
	}
	return []run.Config{c}
}
