// Package neededfaults finds the faults that a failure needs, each with its kind, its nodes and its place in the code.
//
// A check of a system fails in the same words for many bugs, so such a failure is accepted together with those faults.
package neededfaults

import (
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/variant"
	"github.com/hmdsefi/faultline/kernel"
)

// Cause is a failure of a system, with the faults that it needs.
type Cause struct {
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
	try           variant.Try
	test, failure string
	recorded      *fault.Injector // of the run itself

	schedule *fault.Schedule // the smallest that has failed
	injector *fault.Injector // of its run
	gaps     []*fault.Schedule

	narrowed [][]fault.Harm // of each run in which a lasting fault begins as late as it can
	crashes  []fault.Harm   // see noteCrashes
}

// Find removes the faults that the failure of a run does not need, and finds the places of the others. The run
// must have a full trace and [run.Config.Activities].
func Find(try variant.Try, test string, x *run.Result) Cause {
	s := &causeSearch{
		try:      try,
		test:     test,
		failure:  failure.EntryText(test, x.Failure),
		recorded: x.System.Injector,
		schedule: variant.Without(x.System.Schedule()),
		injector: x.System.Injector,
	}
	if all := s.schedule.Faults; len(all) > 0 {
		s.remove(all)
	}
	c := Cause{RunEntry: finding.RunEntry{Failure: s.failure}, faults: s.neededHits(), search: s}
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
	c := variant.ConfigOf(schedule)
	c.Activities = true
	return s.try(c)
}

// failingRun returns the injector of a replay, or nil if the replay does not have the failure.
func (s *causeSearch) failingRun(schedule *fault.Schedule) *fault.Injector {
	x := s.replay(schedule)
	if x.System == nil || x.Failure == nil || failure.EntryText(s.test, x.Failure) != s.failure {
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
	if s.adopt(variant.Without(s.schedule, faults...)) || len(faults) == 1 {
		return
	}
	half := len(faults) / 2
	s.remove(faults[:half])
	s.remove(faults[half:])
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

// RemovedFrom returns a schedule without the faults of the cause, or nil if the cause has none.
func (c Cause) RemovedFrom(s *fault.Schedule) *fault.Schedule {
	if len(c.faults) == 0 {
		return nil
	}
	for _, f := range c.faults {
		s = variant.WithoutChoices(variant.Without(s, f.Fault), f.hits)
	}
	return s
}
