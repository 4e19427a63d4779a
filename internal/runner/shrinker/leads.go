package shrinker

import (
	"slices"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/internal/runner/choice"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/kernel"
)

// leads say which items of a recorded run its failure is likely to need.
type leads struct {
	texts operationTexts // may be nil

	// These fields have what the summary of a workload's failure names.
	faults     []string // their IDs, the nearest first
	operations []choice.Operation
	arguments  []string // the words in the arguments of those operations, such as keys

	violated   kernel.Time   // when the wrong response has returned; 0 if there is none
	firstWrite time.Duration // when the cluster has begun to serve
	takeover   time.Duration
}

// leadsOf returns the leads of a recorded run, for the cause of a fate of the original run. That fate may be nil.
func leadsOf(x *run.Result, original *run.Fate) leads {
	l := leads{texts: x.System.Words.Operations}
	if w := x.System.Workload; w != nil {
		l.firstWrite, l.takeover = x.System.Cluster().Ready+w.FirstWrite, w.Takeover
	}
	if original == nil {
		return l
	}
	fate := x.FateWith(original.Cause)
	if fate == nil {
		return l
	}
	nearest, _ := fate.NearestFaults(x.System.Injector)
	for _, f := range nearest {
		l.faults = append(l.faults, f.ID)
	}
	for _, call := range fate.Calls() {
		if operation, isListed := x.System.Words.Rounds[call.ID]; isListed {
			l.operations = append(l.operations, operation)
		}
		_, arguments, _ := strings.Cut(call.Text, "(")
		l.arguments = append(l.arguments, words(arguments)...)
	}
	if fate.Witness != nil && fate.Witness.Done() {
		l.violated = kernel.Time(fate.Witness.Return.Time)
	}
	return l
}

// names reports whether the summary has a fault or an operation.
func (l leads) names(e item) bool {
	if e.fault != nil {
		return slices.Contains(l.faults, e.fault.ID)
	}
	return slices.Contains(l.operations, e.operation())
}

// unrelated is a group for shrink.Minimize. It has the operations that share no argument with those of the summary.
func (l leads) unrelated(e item) string {
	if !e.isOperation() || mentionsAny(l.texts[e.operation()], l.arguments) {
		return ""
	}
	return "unrelated"
}

// late is a group for shrink.Minimize. It has the items that follow the wrong response.
func (l leads) late(e item) string {
	if l.violated == 0 || e.time() <= l.violated {
		return ""
	}
	return "late"
}
