package findings

import (
	"cmp"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/history"
	"github.com/hmdsefi/faultline/internal/runner/env"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/scenario/internal/script"
	"github.com/hmdsefi/faultline/scenario/internal/system"
)

// addExamples gives each warning of a run its step and its line. Nobody can act on a warning without a line, so it
// becomes a note. So does a missing file, because the reference runs have shown that the steps work without it.
func addExamples(x *run.Result, s *script.Scenario) {
	for i := range x.System.Tally.Remarks {
		r := &x.System.Tally.Remarks[i]
		if !r.IsNote && !r.IsMissingFile {
			r.Example = exampleOf(r.Text, x, s)
		}
		r.IsNote = r.Example.Place == ""
	}
}

// exampleOf returns the step and the line of a warning in a run. Its best line is the line that it names itself. Then
// comes the call that a fault has struck, and then the line of the test that lists its step.
func exampleOf(warning string, x *run.Result, s *script.Scenario) (e run.Example) {
	var struckLine string
	if struck, ok := lastStrike(x); ok && firedFaults(x) == 1 { // Any of several faults can be the reason.
		struckLine = cmp.Or(struck.stack...)
		if op, ok := operationBefore(struck.at, x); ok && isOpenAt(struck.at, op) {
			e.When = "during " + op.Function
		} else if ok {
			e.When = "after " + op.Function
		}
	}
	e.Place = cmp.Or(anyPlace.FindString(warning), struckLine, listedAt(warning, s))
	return e
}

// addExamplesOfSetup gives a line and a replay to the warnings about the test that name one of its steps or reads.
// The reference runs have shown them, so any run without faults does.
func (k *Kind) addExamplesOfSetup() {
	s := k.Sweep
	plain := artifact.Run{Seed: 1, Sites: string(run.WorkPhase)}
	replay := s.Test.Command(env.Prefix+"SEED="+plain.String(), env.Prefix+"TRACE=full")
	var others []string
	for _, text := range s.Summary.Trials.Warnings {
		if place := cmp.Or(anyPlace.FindString(text), listedAt(text, k.Engine.Script())); place != "" {
			s.Summary.Remarks = append(s.Summary.Remarks, run.Remark{Text: text, Example: run.Example{Place: place, Replay: replay}})
		} else {
			others = append(others, text)
		}
	}
	s.Summary.Trials.Warnings = others
}

// listedAt returns the line of the test that lists the step or the read which a text names, or "". s may be nil.
func listedAt(text string, s *script.Scenario) (place string) {
	if s == nil {
		return ""
	}
	var actions []*script.Action
	for _, step := range s.Steps {
		actions = append(actions, &step.Action)
	}
	longest := 0 // "GET /a" is a part of "GET /a/b"
	for _, a := range append(actions, s.Reads...) {
		if len(a.Name) > longest && strings.Contains(text, a.Name) {
			longest, place = len(a.Name), a.Place
		}
	}
	return place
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
