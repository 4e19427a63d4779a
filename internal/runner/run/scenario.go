package run

import "time"

// Scenario is what a scenario adds to the result of a run. Workers send it as JSON.
type Scenario struct {
	// SharedWork has the work of the reference runs that the run relies on, by name. Each process makes those runs
	// when it first needs them, and the search pays for each name once.
	SharedWork map[string]time.Duration
	// Overtakings lists all runs of a pair of steps. Only the pair's first run has it.
	Overtakings []Overtaking `json:",omitempty"`
	Blame       Blame        `json:"-"`
	// Suspect is the code that the run's only fault or hold has struck, if that was in a step that the failure blames.
	Suspect string `json:"-"`
}

// Blame says how the failure of a scenario relates to its other failures.
type Blame struct {
	// Field is wrong after a race. It tells apart the failures of one pair.
	Field string
	// Effect stands for a step and a field in which a fault has spoiled its effect. It may be empty.
	Effect string
	// IsLost says that the state is as it was before the step. A step that counts twice in that field has another cause.
	IsLost bool
	// Suspect stands for the broken promise, the fault, and the code that the fault has struck. Failures with the same
	// suspect count as one finding. It may be empty.
	Suspect string
}

// Overtaking describes a run in which one step of a pair overtakes the other step.
type Overtaking struct {
	Leader int  // the side that is held up, 0 or 1
	AtOnce bool // no side is held up
	// IsLikely says that the step is held up right before it changes something, when what it has read can be stale.
	IsLikely bool
}
