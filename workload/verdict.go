package workload

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/history"
	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/world/machines"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/workload/internal/anomaly"
	"github.com/hmdsefi/faultline/workload/internal/check"
	"github.com/hmdsefi/faultline/workload/internal/client"
	"github.com/hmdsefi/faultline/workload/internal/counterexample"
	"github.com/hmdsefi/faultline/workload/internal/liveness"
	"github.com/hmdsefi/faultline/workload/internal/ops"
	"github.com/hmdsefi/faultline/workload/internal/traffic"
)

// verdict turns the anomalies of a run into its failure, and into the violations that the runner explains.
type verdict struct {
	*test
	traffic *traffic.Traffic  // nil in the baseline
	stage   *liveness.Stage   // nil unless the run has final checks
	waiting *liveness.Verdict // of that stage, or of the baseline; may be nil

	unexpected *anomaly.Anomaly
	exit       string // the harm of the first exit that breaks the promise StaysUp; may be empty
}

// checkExit takes an exit that breaks that promise.
func (v *verdict) checkExit(harm, message string) {
	v.exit = cmp.Or(v.exit, harm)
	v.World.Fail(anomaly.StaysUp, "%s", message)
}

// checkError takes a call or a subscription that has ended.
func (v *verdict) checkError(_ ops.Operation, r client.Result) {
	if v.unexpected != nil || !errors.As(r.Err, new(ops.Unexpected)) {
		return
	}
	v.unexpected = check.Unexpected(r.Operation)
	if values := ops.ValuesIn(r.Operation); len(values) > 0 && ops.SizeOf(values[0]) > 0 {
		v.unexpected.Err = fmt.Errorf("%w\nif no value may be that large, set Options.LargestValue", v.unexpected.Err)
	}
	v.World.Fail(anomaly.Errors, "%v", v.unexpected.Err)
}

// addChecks lets the run go on until the liveness stage has a verdict.
func (v *verdict) addChecks(stage *liveness.Stage) {
	v.stage, v.waiting, v.Parts.IsBusy = stage, stage.Verdict, stage.IsAtWork
	for _, name := range check.Names(v.Spec, v.checks) {
		v.Parts.Checks.FinalAtAnyLength(name, func() error {
			if found := stage.End(); found != nil && found.Check == name {
				return found.Err
			}
			return nil
		})
	}
	v.Parts.Checks.FinalAtAnyLength("the summary of the workload", func() error {
		v.remark()
		return nil
	})
}

// remark tells the summary of the test what a passing run has shown, and what it has not.
func (v *verdict) remark() {
	v.traffic.Remark()
	v.stage.Remark()
	if untried := v.Untried(); untried != "" {
		v.Note(untried)
	}
	if v.checker.IsUndecided {
		v.Parts.Programs.AddRemark(run.Remark{Text: "the search for an order was undecided, so only the direct checks have judged the order"})
	}
}

// unsettled is [run.Workload.Unsettled].
func (v *verdict) unsettled() error {
	if v.waiting == nil || v.waiting.Current == nil {
		return nil
	}
	return v.waiting.Current.Err
}

// violations returns all that a failed run has broken, beginning with its failure. It returns nil for a failure of another check.
func (v *verdict) violations(f *kernel.Failure) (all []run.Violation) {
	source := counterexample.Source{Set: v.clients, Models: v.checker.Models, Mute: v.lessons.Mute()}
	isOnServer := func(m *machines.Machine) bool { return m.Name() == f.Node }
	switch {
	case f.Check == anomaly.Errors && v.unexpected != nil:
		all = append(all, source.Of(v.unexpected))
	case f.Check == anomaly.StaysUp && v.exit != "":
		all = append(all, source.OfServers(f.Check, f.Message, v.exit, finding.Damage(v.exit)))
	case f.Check == kernel.KindPanic && slices.ContainsFunc(v.Parts.Machines.Group(machines.Servers), isOnServer):
		all = append(all, source.OfServers(f.Check, f.Message, "a server panics", finding.Panic))
	case f.Kind == faultline.KindStartup:
		all = append(all, source.OfServers(f.Check, f.Message, "the system does not start", finding.Outage))
	case f.Kind == faultline.KindFinal && v.isBaseline && v.waiting.Current != nil && f.Check == v.waiting.Current.Check:
		all = append(all, source.Of(v.waiting.Current))
	case f.Kind == faultline.KindFinal && v.stage != nil && v.stage.Current != nil && f.Check == v.stage.Current.Check:
		for _, found := range v.finalAnomalies() {
			all = append(all, source.Of(found))
		}
	}
	return all
}

// mostForOneWorkload limits the keys or parts of a workload whose values are followed.
const mostForOneWorkload = 4

// finalAnomalies returns the verdict of the liveness stage, and all other anomalies that its wait has not mended.
func (v *verdict) finalAnomalies() []*anomaly.Anomaly {
	first, readings := v.stage.Current, v.stage.Readings
	hasWaited := first.Outlook == anomaly.Open && readings != nil
	stands := func(a *anomaly.Anomaly) bool { return a.Outlook != anomaly.Open || hasWaited }
	mayBeBroken := slices.Clone(v.checker.Models)
	if since := v.stage.OverdueSince(); since > 0 { // the runs that explain the failure end there
		mayBeBroken = slices.DeleteFunc(mayBeBroken, func(m check.Model) bool { return len(v.checker.All(m, readings, 1, stands)) == 0 })
		readings = v.stage.OverdueReadings
		h := v.clients.History
		h.All = slices.DeleteFunc(h.All, func(op *history.Operation) bool { return op.Invoke.Time > since })
	}
	all := []*anomaly.Anomaly{first}
	for _, m := range v.checker.Models {
		var others []*anomaly.Anomaly
		if slices.Contains(mayBeBroken, m) {
			others = v.checker.All(m, readings, mostForOneWorkload, stands)
		}
		isOfModel := func(a *anomaly.Anomaly) bool { return a.Workload == m.Name() }
		if first.Check == anomaly.Convergence && slices.ContainsFunc(v.stage.StillDiffering, isOfModel) {
			parts := slices.DeleteFunc(slices.Clone(first.Differing), func(a *anomaly.Anomaly) bool { return !isOfModel(a) })
			others = append(others, parts[:min(len(parts), mostForOneWorkload)]...)
		}
		all = append(all, slices.DeleteFunc(others, func(a *anomaly.Anomaly) bool { return a.Err.Error() == first.Err.Error() })...)
	}
	return all
}
