package triage

import (
	"cmp"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/kernel"
)

// A check of a system fails in the same words for many bugs. So a failure of faultline.Run is accepted together with the
// faults that it needs, each with its kind, its nodes and its place in the code. Replays find out which those are.

// RunCause is a failure of a system, with the faults that it needs.
type RunCause struct {
	failure string        // the test, the check, and the message without its values
	faults  []neededFault // sorted by their labels

	// Gaps are schedules in which a fault that lasts strikes only between the calls at its place. It can hit another bug there.
	Gaps []*fault.Schedule
}

// neededFault is a fault without which a failure does not occur.
type neededFault struct {
	fault.Fault
	// place is its call site, or else the activity that it must hit. It may be empty for a fault that hits no node in
	// particular.
	place string
	// hits are the choices with which a fault that has a rate hits its place. They are nil for other faults.
	hits []kernel.Choice
}

const (
	needsField = separator + "needs "
	noFault    = "no fault"
	noActivity = "its start"
	onNodes    = " on "
	inPlace    = " in "
	andFault   = " and "
)

// causeSearch replays variants of a failing run.
type causeSearch struct {
	try           Try
	test, failure string
	recorded      *fault.Injector // of the run itself

	schedule *fault.Schedule // the smallest that has failed
	injector *fault.Injector // of its run
	gaps     []*fault.Schedule
}

// FindRunCause removes the faults that the failure of a run does not need, and finds the places of the others. The run
// must have a full trace and [run.Config.Activities].
func FindRunCause(try Try, test string, x *run.Result) RunCause {
	s := &causeSearch{
		try:      try,
		test:     test,
		failure:  RunFailure(test, x.Failure),
		recorded: x.System.Injector,
		schedule: without(x.System.Schedule(), nil),
		injector: x.System.Injector,
	}
	if all := s.schedule.Faults; len(all) > 0 {
		s.remove(all)
	}
	c := RunCause{failure: s.failure, faults: s.neededHits()}
	for _, f := range s.schedule.Faults {
		c.faults = append(c.faults, s.locate(f))
	}
	c.Gaps = s.gaps
	slices.SortFunc(c.faults, func(a, b neededFault) int { return cmp.Compare(a.label(), b.label()) })
	return c
}

func (s *causeSearch) replay(schedule *fault.Schedule) *run.Result {
	return s.try(run.Config{Seed: schedule.Seed, Replay: schedule, Silent: true, Activities: true})
}

// failingRun returns the injector of a replay, or nil if the replay does not have the failure.
func (s *causeSearch) failingRun(schedule *fault.Schedule) *fault.Injector {
	x := s.replay(schedule)
	if x.System == nil || x.Failure == nil || RunFailure(s.test, x.Failure) != s.failure {
		return nil
	}
	return x.System.Injector
}

// adopt goes on with a smaller schedule if it has the failure, and reports whether it has.
func (s *causeSearch) adopt(fewer *fault.Schedule) bool {
	injector := s.failingRun(fewer)
	if injector != nil {
		s.schedule, s.injector = fewer, injector
	}
	return injector != nil
}

// remove takes as many of some faults out of the schedule as the failure allows.
func (s *causeSearch) remove(faults []fault.Fault) {
	if s.adopt(without(s.schedule, faults)) || len(faults) == 1 {
		return
	}
	half := len(faults) / 2
	s.remove(faults[:half])
	s.remove(faults[half:])
}

// without also removes the faults that have not fired, because they could fire in place of the others.
func without(s *fault.Schedule, faults []fault.Fault) *fault.Schedule {
	fewer := *s
	fewer.Expect, fewer.Shrunk = nil, false
	fewer.Faults = slices.DeleteFunc(slices.Clone(s.Faults), func(f fault.Fault) bool {
		return f.Outcome != fault.Fired || slices.ContainsFunc(faults, func(g fault.Fault) bool { return g.ID == f.ID })
	})
	return &fewer
}

// strike names the kind and the nodes of a fault. Nodes whose names differ only in a number count as one.
func (f neededFault) strike() string {
	if len(f.Nodes) == 0 {
		return string(f.Kind)
	}
	var names []string
	for _, name := range f.Nodes {
		names = append(names, plain(number.ReplaceAllString(name, "#")))
	}
	slices.Sort(names)
	return string(f.Kind) + onNodes + strings.Join(slices.Compact(names), ",")
}

func (f neededFault) label() string {
	if f.place == "" {
		return f.strike()
	}
	return f.strike() + inPlace + f.place
}

// fits reports whether a recorded label stands for the fault. People may cut the place or the nodes off a label. A
// call site names only the callers that tell it apart, whereas an activity names all of them.
func (f neededFault) fits(label string) bool {
	recorded, ok := strings.CutPrefix(label, f.strike()+inPlace)
	if !ok {
		return label == f.strike() || label == string(f.Kind)
	}
	return f.place == recorded || !hasSite(f.Fault) && strings.HasPrefix(f.place, recorded+" < ")
}

// RunFailure returns the start of the signatures that the causes of a failure have.
func RunFailure(test string, f *kernel.Failure) string {
	fields := []string{test, f.Check, stableSite(f)}
	if reason := failure.Reason(f); reason != "" {
		fields = append(fields, reason)
	}
	return strings.Join(strings.Fields(join(fields)), " ") + needsField
}

// named returns the faults that a signature names. Two faults with one label stand for any larger number.
func (c RunCause) named() (faults []neededFault) {
	for i, f := range c.faults {
		if i < 2 || f.label() != c.faults[i-2].label() {
			faults = append(faults, f)
		}
	}
	return faults
}

// Needs names the faults.
func (c RunCause) Needs() string {
	if len(c.faults) == 0 {
		return noFault
	}
	var labels []string
	for _, f := range c.named() {
		labels = append(labels, f.label())
	}
	return strings.Join(labels, andFault)
}

// Signature returns the signature of the cause in a file of accepted failures.
func (c RunCause) Signature() string { return c.failure + c.Needs() }

// Fits reports whether a signature stands for the cause.
func (c RunCause) Fits(signature string) bool {
	needs, ok := strings.CutPrefix(signature, c.failure)
	return ok && (needs == c.Needs() || slices.EqualFunc(c.named(), strings.Split(needs, andFault), neededFault.fits))
}

// RemovedFrom returns a schedule without the faults of the cause, or nil if the cause has none.
func (c RunCause) RemovedFrom(s *fault.Schedule) *fault.Schedule {
	if len(c.faults) == 0 {
		return nil
	}
	for _, f := range c.faults {
		s = withoutChoices(without(s, []fault.Fault{f.Fault}), f.hits)
	}
	return s
}
