package run

// Scenario is what the executor of a scenario tells its strategy and its diagnosis. The driver only passes it on.
type Scenario struct {
	// Overtakings lists some runs of a trial, beginning with this run. Only a run that opens such a list has it.
	Overtakings []Overtaking
	// Suspect is the code that the run's only fault or hold has struck, if that was in a step that the failure blames.
	Suspect string
	// StruckLine is the innermost line of the call that the only fault of a failed run has broken. It may be empty.
	StruckLine string
	// Harmed names the request that a shutdown has dropped, with its response. It may be empty.
	Harmed string
	// HasHungUp says that the customer has hung up on a request by itself, which no schedule shows.
	HasHungUp bool
	// HasSignaled says that the run has sent SIGTERM as a side of a race, which is no fault of its schedule.
	HasSignaled bool
	// HasLeftRace says that the caller of one side of a race has hung up.
	HasLeftRace bool
	// ToleratesFileErrors says that most harm of a file error is only a warning, because the test has not asked for that fault.
	ToleratesFileErrors bool
	// Racers names the steps and the job of a failed race. For a race without those it has the name of the race.
	Racers []string
	// OtherJobs has the jobs that have run during a race, apart from the job that is blamed.
	OtherJobs []string
}

// Overtaking describes a run in which one step of a pair overtakes the other step. Workers send it as JSON.
type Overtaking struct {
	Leader int  // the side that is held up, 0 or 1
	AtOnce bool // no side is held up
	// OpensList says that the run and the runs after it have yet to be planned.
	OpensList bool `json:",omitempty"`
	// IsLikely says that the run belongs to the first round, such as a hold before a call that conflicts with the other side.
	IsLikely bool
	Rank     int `json:",omitempty"` // orders the likely runs of one side, the lowest first
}
