package faultline

import (
	"fmt"
	"time"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simnet"
)

// Draw returns a random number from least to most, for decisions of the setup such as the number
// of servers. Unlike the values of [World.Rand], it is part of the schedule, so shrinking reduces
// it as far as the failure allows. Calls with the same name return the same number.
func (w *World) Draw(name string, least, most int) int {
	early := w.before("Draw")
	w.usesSeed = true
	if name == "" || most < least {
		w.sim.Misuse(fmt.Errorf("faultline: Draw(%q, %d, %d): it needs a name, and bounds of which the second is not smaller", name, least, most))
		return least
	}
	if v, drawn := w.numbers[name]; drawn {
		return v
	}
	if !early {
		return least
	}
	p := w.sim.ChoicePoint("setup/" + name)
	width := int64(most) - int64(least)
	v := least + int(p.SettleWithin(0, p.Stream().Between(0, 0, width), width))
	w.numbers[name] = v
	return v
}

// withoutJitter removes the jitter of a link.
func withoutJitter(l simnet.Link) simnet.Link {
	if l.Latency == 0 {
		l.Latency = simnet.DefaultLatency
		if l.Jitter != 0 {
			l.Latency = time.Nanosecond // as little as the link can take
		}
	}
	l.Jitter = 0
	return l
}

// choices returns the choices that were not the default, in the order in which
// they were made.
func (w *World) choices() []kernel.Choice {
	made := w.laterOperations(w.sim.Choices())
	if len(w.unscheduled) == 0 {
		return made
	}
	out := make([]kernel.Choice, 0, len(made)+len(w.unscheduled))
	own := w.unscheduled
	for _, c := range made {
		for len(own) > 0 && own[0].Time < c.Time {
			out, own = append(out, own[0]), own[1:]
		}
		out = append(out, c)
	}
	return append(out, own...)
}
