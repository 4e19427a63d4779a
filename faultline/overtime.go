package faultline

import (
	"slices"
	"time"

	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/kernel"
)

// How far a run goes on after a deadline. Leases and keepalives take minutes, but a busy system makes minutes expensive.
const (
	longestOvertime = 20 * time.Minute
	overtimeFactor  = 10     // times the events until the deadline
	overtimeEvents  = 20_000 // in any case
)

// runOvertime runs until a check of the quiet phase passes, long after its deadline if need be.
func (w *World) runOvertime(o *run.Overtime) {
	i := slices.IndexFunc(w.eventually, func(e *eventually) bool { return e.name == o.Check })
	if i < 0 {
		return
	}
	e := w.eventually[i]
	deadline := kernel.Time(e.begins(w) + e.within)
	result := w.sim.RunUntil(deadline)
	end, mostEvents := deadline.Add(longestOvertime), overtimeFactor*result.Events+overtimeEvents
	for !e.done && result.Reason == kernel.StopTime && result.Time < end && result.Events < mostEvents {
		next, more := w.sim.Next()
		if !more {
			next = end
		}
		result = w.sim.RunUntil(min(next, end))
	}
	o.Passed, o.Until = e.done, result.Time
}
