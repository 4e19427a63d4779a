package search

import "time"

// Trials is a strategy that a kind of test supplies. Its executor knows each of its runs by the run's name.
type Trials interface {
	Strategy
	// Waiting returns how many runs are known, with the run that was proposed last.
	Waiting() int
	// Ahead returns the nth of those runs, from 0. An outcome may add runs before it, or remove it.
	Ahead(n int) *Run
}

// trials adapts that strategy to a plan.
type trials struct {
	Trials
	isOn bool
}

func (t *trials) Next(left time.Duration) *Run {
	if !t.isOn {
		return nil
	}
	return t.Trials.Next(left)
}

func (t *trials) waiting() int     { return t.Waiting() }
func (t *trials) ahead(n int) *Run { return t.Ahead(n) }
