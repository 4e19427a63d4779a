package simgo

import (
	"slices"
	"time"
)

// epoch is when the clocks of the runtime begin: at the start of the year 2000.
const epoch = 946_684_800 * int64(time.Second)

func (p *Process) monotonic() int64 { return max(epoch+int64(p.node.Monotonic()), p.fired) }

// clocks tells the runtime what the clocks of a process show.
func (r *Runtime) clocks(process uint32) (monotonic, wall int64) {
	p := r.processes[process]
	return p.monotonic(), p.node.Now().UnixNano()
}

// setTimers arms the timers of the processes that have run, in the order in which they started.
func (r *Runtime) setTimers() {
	r.active = door.takeActive(r.active[:0])
	slices.Sort(r.active)
	for _, number := range r.active {
		if p := r.processes[number]; p != nil {
			p.setTimer()
		}
	}
}

// setTimer arms the node's timer for the first timer of the program.
func (p *Process) setTimer() {
	due := door.nextTimer(p.number)
	if due == p.due {
		return
	}
	p.due = due
	if due == 0 {
		p.timer.Stop()
		return
	}
	p.timer.Reset(p.throttle(time.Duration(max(due-p.monotonic(), 0))))
}

// Code takes no virtual time, so a loop around a timer of one nanosecond would need a billion
// events for a second. A real machine cannot wake a process that often.
const (
	spinDelay  = time.Microsecond      // shorter waits count as spinning
	spinLimit  = 100                   // so many of them in a row end on time
	timerSlack = 50 * time.Microsecond // what further ones take; Linux's default slack
)

// throttle returns how long the process waits for a timer that is due in d.
func (p *Process) throttle(d time.Duration) time.Duration {
	switch {
	case d >= spinDelay:
		p.spins = 0
	case p.spins < spinLimit:
		p.spins++
	default:
		return timerSlack
	}
	return d
}

// fire runs the timers of the program that are due. The timer of the node may be early,
// and those of the program are as early then. A coarse clock catches up with the timer instead,
// because Go never fires a timer before its time by the monotonic clock.
func (p *Process) fire() {
	due := max(p.due, p.monotonic())
	if p.node.Tick() > 0 {
		p.fired = due
	}
	p.due, p.runtime.changed = 0, true
	p.wakeUps++
	p.noteDueTimers(due)
	door.fireTimers(p.number, due)
}
