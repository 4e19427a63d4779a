package findings

import (
	"cmp"
	"slices"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/history"
	"github.com/hmdsefi/faultline/internal/runner/env"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/search"
	"github.com/hmdsefi/faultline/internal/runner/searches/sites"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/scenario/internal/system"
)

// addExamples gives each warning of a run its step and its line. Nobody can act on a warning without a line, so it
// becomes a note. So does a missing file, because the reference runs have shown that the steps work without it.
func addExamples(x *run.Result) {
	for i := range x.System.Tally.Remarks {
		r := &x.System.Tally.Remarks[i]
		if !r.IsNote && !r.IsMissingFile {
			r.Example = exampleOf(r, x)
		}
		r.IsNote = r.Example.Place == ""
	}
}

// exampleOf returns the step and the line of a warning in a run. Its best line is the line that it names itself. Then
// comes the call that a fault has struck, if that fault is its reason. The line that its producer has given it comes last.
func exampleOf(warning *run.Remark, x *run.Result) (e run.Example) {
	var struckLine string
	if struck, ok := lastStrike(x); ok && warning.IsOfFault && firedFaults(x) == 1 { // Any of several faults can be the reason.
		struckLine = cmp.Or(struck.stack...)
		if op, ok := operationBefore(struck.at, x); ok && isOpenAt(struck.at, op) {
			e.When = "during " + op.Function
		} else if ok {
			e.When = "after " + op.Function
		}
	}
	e.Place = cmp.Or(anyPlace.FindString(warning.Text), struckLine, warning.Example.Place)
	return e
}

// warnOfSetup adds the warnings about the test to the summary. The reference runs have shown them, so any run without
// faults replays them. It returns the texts that have no line. Those say what the search has not tried.
func (k *Kind) warnOfSetup(warnings []run.Remark) (untried []string) {
	s := k.Sweep
	plain := search.RunOf(1, &sites.Run{Phase: run.WorkPhase}).Name
	for _, r := range warnings {
		if r.Example.Place = cmp.Or(r.Example.Place, anyPlace.FindString(r.Text)); r.Example.Place == "" {
			untried = append(untried, r.Text)
			continue
		}
		r.Example.Replay = s.Test.Command(env.Prefix+"SEED="+plain.String(), env.Prefix+"TRACE=full")
		s.Summary.Warn(r)
	}
	return untried
}

func firedFaults(x *run.Result) (n int) {
	for _, f := range x.System.Injector.Faults() {
		if f.Outcome == fault.Fired {
			n++
		}
	}
	return n
}

// operationBefore returns the last step or read that the client has begun up to some time.
func operationBefore(at kernel.Time, x *run.Result) (_ history.Operation, ok bool) {
	for _, op := range slices.Backward(x.System.History.Operations()) {
		if op.Process == system.CustomerNode && kernel.Time(op.Invoke.Time) <= at {
			return op, true
		}
	}
	return history.Operation{}, false
}

// isOpenAt reports whether the client waits for an operation at some time.
func isOpenAt(at kernel.Time, op history.Operation) bool {
	return kernel.Time(op.Invoke.Time) <= at && (op.Status == history.Pending || at <= kernel.Time(op.Return.Time))
}
