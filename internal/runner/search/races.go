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

// races is the row of that strategy. Without a scenario it proposes nothing.
type races struct {
	Races
	isOn    bool
	percent int // of the budget
}

func (r *races) Next(left time.Duration) *Run {
	if r.Races == nil || !r.isOn {
		return nil
	}
	return r.Races.Next(left)
}

func (r *races) waiting() int     { return r.Waiting() }
func (r *races) ahead(n int) *Run { return r.Ahead(n) }

func (r *races) Claim(c *Claim) {
	if r.Races == nil {
		return
	}
	r.Races.Claim(c)
	if c.Scenario != nil && c.Scenario.Runs > 0 && c.Scenario.Left > 0 {
		c.need(c.Scenario.Work, r.percent)
	}
}
