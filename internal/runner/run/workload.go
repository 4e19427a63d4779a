package run

import (
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/history"
	"github.com/hmdsefi/faultline/internal/runner/takeover"
	"github.com/hmdsefi/faultline/kernel"
)

// Workload is all that a workload tells the runner. The setup declares it once.
type Workload struct {
	// Budget replaces the default budget of the test.
	Budget time.Duration
	// Promises has what the test demands, such as "the level StaleReads". A fix must keep them.
	Promises []string
	// LastingCalls becomes [Tally.LastingCalls].
	LastingCalls []string

	// These fields become those of [Cluster].
	Writes        takeover.Writes
	MayStall      bool
	ShardTakeover time.Duration
	ClientPause   time.Duration
	// Takeover sets the pace of the default rules, see [fault.Rules.AtPace].
	Takeover time.Duration
	// FirstWrite is the part of the fault phase in which clients wait for their first confirmed write.
	FirstWrite time.Duration

	// Rules returns further rules, once the setup has chosen its rules and its script.
	Rules func() fault.Rules
	// CoreAllowances returns the ways in which a search may keep a server outside of the core.
	CoreAllowances func() []fault.Allowance
	// Needed returns [Cluster.Needed].
	Needed func() []string
	// Soaks returns how many outages a search for leaks can ask for, see [Conditions.Soak].
	Soaks func() int

	// OnReturn calls a function for each call of its clients that has ended.
	OnReturn func(func(*history.Operation))

	// Unsettled returns what the workload still finds wrong after the faults, or nil.
	Unsettled func() error
	// OverdueSince returns when the workload came to its present verdict, after the time that most systems need to recover.
	// It returns 0 without such a verdict. The final checks must fail with that verdict.
	OverdueSince func() time.Duration
	// Violations returns [Result.Violations] for the failure of the run.
	Violations func(*kernel.Failure) []Violation
}
