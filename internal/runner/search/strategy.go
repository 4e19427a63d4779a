// Package search decides which runs a test makes. A [Strategy] proposes runs, and a [Plan] divides the test's budget
// among a table of strategies. The tables are in policy.go.
//
// Nothing here makes a run, reports a failure or reads a clock. The driver in package driver does that. The budget is
// counted in work, an estimate of CPU time from what the runs do, so a test has the same runs on every machine.
package search

import (
	"slices"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/choice"
	"github.com/hmdsefi/faultline/internal/runner/failover"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
)

// Strategy is one way to choose runs.
type Strategy interface {
	// Next proposes a run, or returns nil if the strategy is done. left is the work that it may still do.
	// The run may not be made. Only Learn moves the strategy on.
	Next(left time.Duration) *Run
	// Learn takes the outcome of the run that was proposed last.
	Learn(*Outcome)
	// Claim adds what the strategy has covered.
	Claim(*Claim)
}

// foreseeing is a strategy that knows its next runs without their outcomes, so workers can make them ahead of time.
type foreseeing interface {
	// waiting returns how many runs are known, with the run that was proposed last.
	waiting() int
	// ahead returns the nth of those runs, from 0.
	ahead(n int) *Run
}

// Kind says what decides a run.
type Kind uint8

// The kinds of run.
const (
	Given      Kind = iota // an entry of a list that the driver has, such as a pin
	Random                 // a seed
	Enumerated             // choices that differ from the default schedule of an ordinary test
	AtSites                // a seed whose only faults are at certain calls
	Trial                  // a run of [Trials], such as two steps at once
	Failover               // a seed whose only faults take servers away
)

// Round is a part of a search, see [InRounds].
type Round uint8

// The rounds, in their order.
const (
	Opening Round = iota + 1 // Each kind of run reaches each request. This is the start of the first round.
	FirstRound
	LaterRound
)

// Run is a run that a strategy proposes.
type Run struct {
	Kind  Kind
	Index int          // of a given run in its list, or how many random runs have come before
	Name  artifact.Run // of a random run, or of a run at call sites
	Heavy bool         // the budget does not afford to repeat this random run

	Round Round // only [InRounds] reads it

	// These fields are for an enumerated run.
	Choices      []kernel.Choice
	Alternatives *simgo.Alternatives // receives what the run could have chosen; may be nil
	Measured     bool                // its outcome must have the allocations
	Tentative    bool                // its failure is not reported yet, because the strategy looks for a simpler run
	Made         *run.Result         // a tentative failure that is to be reported now, without another run

	// These fields are for a run at call sites.
	Sites      *run.AtSites
	KnownSites []string // need no more trials

	required bool // it is made even if the budget is spent
}

// EnumerationSeed is the seed of all enumerated runs. They draw random numbers, the order of maps and the order of
// timers from it.
const EnumerationSeed = 0

// Schedule returns the schedule with which an enumerated run is made.
func (r *Run) Schedule() *fault.Schedule { return scheduleOf(r.Choices) }

// Replay returns a schedule that repeats an enumerated run that has just been made, without its strategy.
func (r *Run) Replay() *fault.Schedule {
	if r.Alternatives == nil {
		return r.Schedule()
	}
	return scheduleOf(slices.Concat(r.Choices, r.Alternatives.Implied))
}

func scheduleOf(choices []kernel.Choice) *fault.Schedule {
	instantFiles := kernel.Choice{Point: choice.InstantFiles, Value: 1}
	return &fault.Schedule{Seed: EnumerationSeed, Choices: append(slices.Clip(choices), instantFiles)}
}

// Outcome is what a strategy learns of a run. Workers send it as JSON.
type Outcome struct {
	Failed        bool
	IsLeftOut     bool           `json:"-"` // go test has not selected the run
	MayBeAccepted bool           `json:"-"` // its failure need not fail the test
	Work          time.Duration  // a strategy may add work that only it knows of
	Budget        time.Duration  `json:",omitempty"` // replaces the default budget, unless it is 0
	HasSites      bool           // the system has ordinary programs, and rules for faults at their calls
	HasPrograms   bool           // the system has ordinary programs
	HasFailovers  bool           // it has two or more servers, and rules that take one away; only set for the first seeds
	References    run.References `json:",omitzero"`
	Scenario      run.Scenario   `json:",omitzero"`

	// These fields are for a run at call sites that has passed.
	LastFault fault.Outcome `json:",omitempty"`
	Revealed  []fault.Trial `json:",omitempty"` // for the sites that were not known

	Failover *failover.Observation `json:",omitempty"` // of a run of that search; nil if it has not ended

	Result      *run.Result `json:"-"` // nil if a worker has seen the run pass
	Allocations Allocations `json:"-"` // of a measured run
}

// Allocations is what a run has allocated on the heap.
type Allocations struct{ Objects, Bytes uint64 }

// OutcomeOf returns the outcome of a run that has ended with x.
func OutcomeOf(r *Run, x *run.Result) *Outcome {
	o := &Outcome{
		Failed:     x.Failure != nil || x.SetupErr != nil,
		Work:       x.Work(),
		HasSites:   x.System != nil && x.System.HasSites(),
		References: x.References,
		Scenario:   x.Scenario,
		Result:     x,
	}
	if x.References.SharedWork != nil && x.Failure != nil {
		// A replay looks for the cause of a difference from the references.
		// The charge is flat, because the number of replays depends on earlier findings.
		o.Work += x.Work()
	}
	if r.Kind == Random && x.System != nil { // the other kinds of run share one seed
		o.Work += x.System.KeyWork
	}
	if x.System != nil && x.SetupErr == nil {
		o.Budget = x.System.Budget
		o.observeFailovers(r, x.System)
	}
	if o.Failed || r.Sites == nil || len(r.Sites.Faults) == 0 {
		return o
	}
	last := r.Sites.Faults[len(r.Sites.Faults)-1]
	for _, f := range x.System.Injector.Faults() {
		if id, _, _ := strings.Cut(f.ID, "/"); id == last.ID { // a fault of the start-up phase has a suffix
			o.LastFault = f.Outcome
		}
	}
	if len(r.Sites.Faults) == 1 { // no run has a third fault
		o.Revealed, _ = x.System.Survey.Trials(0, r.KnownSites)
	}
	return o
}

// observeFailovers adds what the search of failovers learns from a run.
func (o *Outcome) observeFailovers(r *Run, s *run.System) {
	o.HasPrograms = s.HasPrograms
	switch {
	case s.Failovers == nil:
	case r.Kind == Random && r.Index < LeastSeeds:
		o.HasFailovers = len(s.Failovers().Takedowns) > 0
	case r.Kind == Failover:
		o.Failover = failover.Observe(failover.Parse(r.Sites.Name()), s.Failovers(), s.History, s.Injector.Faults())
	}
}
