package search

import "time"

// races is the strategy that a scenario supplies. Without one it proposes nothing.
type races struct {
	Strategy
	isOn    bool
	percent int // of the budget
}

func (r *races) Next(left time.Duration) *Run {
	if r.Strategy == nil || !r.isOn {
		return nil
	}
	return r.Strategy.Next(left)
}

func (r *races) Claim(c *Claim) {
	if r.Strategy == nil {
		return
	}
	r.Strategy.Claim(c)
	if c.Scenario != nil && c.Scenario.Runs > 0 && c.Scenario.Left > 0 {
		c.need(c.Scenario.Work, r.percent)
	}
}
