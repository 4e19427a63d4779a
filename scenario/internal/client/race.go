package client

import (
	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/script"
)

// Racer is a side of a race.
type Racer struct {
	*judge.Op
	Got  *script.Answer // nil for a job
	From script.Session // the session before the race

	IsAfterRival bool // the rival had its response when this side began
}

// KeepValuesOf remembers what the steps of a race have saved. The second side wins in every order,
// so that the reads ask for the same things.
func (c *Client) KeepValuesOf(racers []Racer) {
	for _, r := range racers {
		if r.Role == judge.RoleStep {
			c.Session = c.Session.With(r.Got)
		}
	}
	if len(racers) == 2 && racers[0].IsRacing && racers[0].Actor == racers[1].Actor && racers[0].Got.OK() {
		c.OtherSession = new(c.Session.With(racers[0].Got))
	}
}
