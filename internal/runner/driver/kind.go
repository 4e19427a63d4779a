package driver

import (
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/runner/accept"
	"github.com/hmdsefi/faultline/internal/runner/pins"
	"github.com/hmdsefi/faultline/internal/runner/postmortem"
	"github.com/hmdsefi/faultline/internal/runner/report"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/search"
	"github.com/hmdsefi/faultline/kernel"
)

// Kind is what differs between the kinds of test. Package system has the kind of faultline.Run, package ordinary the
// kind of ordinary tests, and the module scenario has a third.
type Kind interface {
	// Prepare comes first. It may adapt the options and the explainer of the sweep, and it may keep the sweep for the other methods.
	Prepare(*Sweep) (Policy, error)
	// Plan says which runs to make.
	Plan(search.Settings) *Search
	// Near returns the runs that a recorded failure may have become after an edit.
	Near(pins.Recorded) pins.Neighbors
	// Diagnoser finds the cause and the location of a failure.
	accept.Diagnoser
	// Explain returns the report of a failure. full is its run with a full trace.
	Explain(ex *postmortem.Explainer, c postmortem.Case, full *run.Result, f *kernel.Failure) Report
	// Summarize comes last. It completes the summary of the sweep, and prints it.
	Summarize(Ending)
}

// Policy says how the driver spends the runs of a test. The zero value runs the seeds up to the first failure.
type Policy struct {
	Runs           Selection
	Searches       search.List // read the names of the test's systematic runs
	Failures       Telling
	IsFurtherSweep bool // the test has had a sweep before
	BeginsSmall    bool // the first seed is small if the searches follow it, see [run.IsSmall]

	Shares     int       // how many tests share the processors; 0 means 1
	References run.Cache // is shared with the workers; may be nil

	Accepted *accept.Ledger // may be nil
	// IsKnown reports whether the test tolerates that two runs differ. It is nil if no failure is known. Otherwise the
	// test gets no workers, because they would not know those failures.
	IsKnown func(*run.Result) bool
	// GivesUpSlowSeeds ends the sweep without a failure if a watchdog stops a seed.
	GivesUpSlowSeeds bool

	Recheck Recheck
}

// Selection says which runs a test gets beside its pins.
type Selection uint8

// The selections.
const (
	OnlySeeds        Selection = iota
	SeedsAndSearches           // also the systematic runs
	OnlySearches               // FAULTLINE_SEED stands for those runs, and not for a seed
)

// Telling says when a failure is told, and what follows it. With Options.KeepGoing the search always goes on.
type Telling uint8

// The ways to tell a failure.
const (
	// TellAndStop ends the search at the first failure.
	TellAndStop Telling = iota
	// TellAndGoOn goes on after a failure that replays can repeat.
	TellAndGoOn
	// TellAfterSearch diagnoses each failed run at once, and tells the findings after the search. Then the mildest run of
	// each is known.
	TellAfterSearch
)

// Recheck is what faultline recheck must know of a test. Each field may be zero.
type Recheck struct {
	// Obstacle says why it can prove no fix.
	Obstacle string
	// Means names what the test has today to show a cause, beside its operations, nodes, checks and faults. A finding is
	// not fixed if the test has lost any of that.
	Means func(finding.Cause) []string
	// OwnFaults says how the kind has treated faults in a run.
	OwnFaults func(*run.Result) OwnFaults
}

// Search is a plan, with what the driver needs to carry it out in real time.
type Search struct {
	Plan     *search.Plan
	Watchdog *Watchdog // may be nil
	Progress Progress  // is shown only with a watchdog

	// KnownFailures returns the systematic runs that are known to fail. A sweep makes them even if it makes no other such run.
	// It may be nil.
	KnownFailures func() []*search.Run

	// IsResumed says that after a failure the next sweep goes on with this search, and knows that failure.
	// So that sweep repeats the run, to see what the failure has hidden.
	IsResumed  bool
	lastFailed *fault.Schedule // the enumerated schedule that has ended the previous sweep; may be nil
}

// Report is what a failure prints.
type Report struct {
	Text      string
	IsWarning bool // the failure does not fail the test

	Diagnosis *report.Diagnosis // replaces that of its finding, because shrinking has shown more; may be nil
}

// Ending says how a search has ended.
type Ending struct {
	Claim      *search.Claim
	HasFailed  bool // a run has failed the test
	IsStopped  bool // a failure has ended the search
	IsFutile   bool // it has done so because every run has it
	IsLate     bool // the deadline has ended the search
	IsWhole    bool // this process has had the list of seeds from its start
	Enumerates bool // this process has had the systematic runs
}
