package triage

import (
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/kernel"
)

// A check of a system fails in the same words for many bugs. So a failure of faultline.Run is accepted together with the
// faults that it needs, each with its kind, its nodes and its place in the code. Replays find out which those are.

// RunCause is a failure of a system, with the faults that it needs.
type RunCause struct {
	finding.RunEntry
	faults []neededFault
	search *causeSearch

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

const noActivity = "its start"

// causeSearch replays variants of a failing run.
type causeSearch struct {
	try           Try
	test, failure string
	recorded      *fault.Injector // of the run itself

	schedule *fault.Schedule // the smallest that has failed
	injector *fault.Injector // of its run
	gaps     []*fault.Schedule

	narrowed [][]fault.Harm // of each run in which a lasting fault begins as late as it can
	crashes  []fault.Harm   // see noteCrashes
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
	c := RunCause{RunEntry: finding.RunEntry{Failure: s.failure}, faults: s.neededHits(), search: s}
	for _, f := range s.schedule.Faults {
		c.faults = append(c.faults, s.locate(f))
	}
	c.Gaps = s.gaps
	for _, f := range c.faults {
		c.Faults = append(c.Faults, f.need())
	}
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

// need returns what an entry says of a fault. Nodes whose names differ only in a number count as one.
func (f neededFault) need() finding.Need {
	var names []string
	for _, name := range f.Nodes {
		names = append(names, plain(number.ReplaceAllString(name, "#")))
	}
	slices.Sort(names)
	nodes := strings.Join(slices.Compact(names), ",")
	return finding.Need{Kind: string(f.Kind), Nodes: nodes, Place: f.place, IsSite: hasSite(f.Fault)}
}

// RunFailure returns [finding.RunEntry.Failure]. Only earlier releases have written such entries for a scenario's promises.
func RunFailure(test string, f *kernel.Failure) string {
	return stableText(failure.InFormerWords(f), test)
}

// StableText names a failure in one line that unrelated edits do not change.
func StableText(f *kernel.Failure) string { return strings.ReplaceAll(stableText(f), separator, ": ") }

func stableText(f *kernel.Failure, fields ...string) string {
	fields = append(fields, f.Check, stableSite(f))
	if reason := failure.Reason(f); reason != "" {
		fields = append(fields, reason)
	}
	return strings.Join(strings.Fields(join(fields)), " ")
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
