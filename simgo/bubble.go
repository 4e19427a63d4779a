package simgo

import (
	"fmt"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/kernel"
)

// This file has what reports say about the bubbles of package testing/synctest.

// bubbleDeadlock is the value of the panic with which synctest.Test reports a deadlock.
type bubbleDeadlock interface {
	error
	DeadlockedBubble() uint64
}

// describeBubble adds the goroutines of a bubble to its deadlock.
func (r *Runtime) describeBubble(e bubbleDeadlock) kernel.Failure {
	in := inspection{waitGraph: waitGraph{runtime: r, all: r.goroutines()}}
	inBubble := func(g *Goroutine) bool { return g.info.bubble.id == e.DeadlockedBubble() }
	return describeWaits(KindDeadlock, e.Error(), in.filter(inBubble))
}

// BubbleNote returns a paragraph for the end of a failure's message. It says what the clock of the calling
// goroutine's synctest bubble shows. It is empty outside of such a bubble.
func BubbleNote() string {
	if door == nil {
		return ""
	}
	elapsed, inBubble := door.bubbleTime()
	if !inBubble {
		return ""
	}
	return "\n\nthis happened at " + onBubbleClock(time.Duration(elapsed))
}

// onBubbleClock names a moment by how far the clock of a bubble had advanced.
func onBubbleClock(elapsed time.Duration) string {
	return fmt.Sprintf("%v on the bubble's clock", elapsed)
}

// explainStoppedClock returns a line that says why a goroutine in the list waits for a timer of its bubble
// in vain. It is empty if none does.
func explainStoppedClock(list []*Goroutine) string {
	for _, sleeper := range list {
		if !sleeper.info.bubble.durable || !sleeper.info.timed && sleeper.Reason != "sleep" {
			continue
		}
		stopsClock := func(g *Goroutine) bool {
			return g.info.bubble.id == sleeper.info.bubble.id && !g.info.bubble.durable && !g.info.delayed
		}
		if i := slices.IndexFunc(list, stopsClock); i >= 0 {
			return fmt.Sprintf("\nthe bubble's clock never reaches the timer at %s, because the wait at %s is not durable; "+
				"as in Go, a wait for a mutex, for I/O or for a channel from outside the bubble stops its clock", sleeper.blocked(), list[i].blocked())
		}
	}
	return ""
}
