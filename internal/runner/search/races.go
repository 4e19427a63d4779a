package search

import "time"

// Races is the strategy that a scenario supplies.
type Races interface {
	Strategy
	// Waiting returns how many runs are known, with the run that was proposed last.
	Waiting() int
	// Ahead returns the nth of those runs, from 0. An outcome may add runs before it, or remove it.
	Ahead(n int) *Run
}

// races adapts that strategy to a plan.
type races struct {
	Races
	isOn bool
}

func (r *races) Next(left time.Duration) *Run {
	if !r.isOn {
		return nil
	}
	return r.Races.Next(left)
}

func (r *races) waiting() int     { return r.Waiting() }
func (r *races) ahead(n int) *Run { return r.Ahead(n) }
