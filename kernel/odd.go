package kernel

import (
	"fmt"
	"time"
)

// stopped is the drift of a clock that stands still.
const stopped = -million

// oddClock is what is wrong with a node's clocks beyond their offset.
type oddClock struct {
	drift              int64
	stopWall, stopMono bool
	tick               time.Duration // 0: a nanosecond
	shown              time.Duration // what the monotonic clock showed when the tick was set: it does not go back
	timers             *timerError
}

// timerError says how early and late timers are.
type timerError struct {
	early, late time.Duration
	draws       Seq
}

// StopClocks sets which of the node's clocks are stopped. A restarted clock continues from its last
// reading, so it lags by the time it was stopped (see [Node.StepClock]). No timer fires while the monotonic
// clock is stopped. With [Node.Pause], this models a suspended machine, whose timers keep their remaining
// time. It also works while the node is down.
func (n *Node) StopClocks(wall, monotonic bool) {
	s := n.sim
	if s.refuse("clock", n) {
		return
	}
	n.odd.stopWall, n.odd.stopMono = wall, monotonic
	n.setRates()
	s.Emit(s.Sym("clock/stop")).On(n).Bool(s.Sym("wall"), wall).Bool(s.Sym("monotonic"), monotonic).Done()
}

// ClocksStopped returns which of the node's clocks stand still.
func (n *Node) ClocksStopped() (wall, monotonic bool) { return n.odd.stopWall, n.odd.stopMono }

// SetTick makes the node's clocks coarse: [Node.Now] and [Node.Monotonic] show whole multiples of
// d, rounded down, so that events within one tick have equal timestamps. The monotonic clock still
// never goes backwards. Timers stay exact. 0 makes the clocks fine again. The error says when d is
// negative; nothing changes then.
func (n *Node) SetTick(d time.Duration) error {
	if d < 0 {
		return fmt.Errorf("kernel: the tick of node %s is %v; it must not be negative", n.name, d)
	}
	s := n.sim
	if s.refuse("clock", n) {
		return nil
	}
	n.odd.shown, n.odd.tick = n.Monotonic(), d
	s.Emit(s.Sym("clock/tick")).On(n).Dur(s.syms.by, d).Done()
	return nil
}

// Tick returns the node's tick, 0 if its clocks are fine.
func (n *Node) Tick() time.Duration { return n.odd.tick }

// round returns d rounded down to a tick. At the lower end of the range of
// time.Duration it stays as it is.
func (o *oddClock) round(d time.Duration) time.Duration {
	rest := d % o.tick
	if rest < 0 {
		rest += o.tick
	}
	if d-rest > d {
		return d
	}
	return d - rest
}

// SetTimerError makes timers armed from now on inexact, by amounts drawn from the stream. A timer fires up to early before its
// deadline or up to late after it, on the node's monotonic clock. It never fires in the first half of its duration, so a loop that
// waits for the remaining time ends. Zeros make timers exact again. A negative value is an error and changes nothing.
func (n *Node) SetTimerError(early, late time.Duration, from Stream) error {
	if early < 0 || late < 0 {
		return fmt.Errorf("kernel: the timers of node %s are to be %v early and %v late; neither may be negative", n.name, early, late)
	}
	s := n.sim
	if s.refuse("clock", n) {
		return nil
	}
	n.odd.timers = nil
	if early > 0 || late > 0 {
		n.odd.timers = &timerError{early, late, Seq{Stream: from}}
	}
	s.Emit(s.Sym("clock/timers")).On(n).Dur(s.Sym("early"), early).Dur(s.Sym("late"), late).Done()
	return nil
}

// TimerErrors returns how many timers were armed since the last
// [Node.SetTimerError] that made them inexact.
func (n *Node) TimerErrors() uint64 {
	if n.odd.timers == nil {
		return 0
	}
	return n.odd.timers.draws.N
}

// TimerErrorSet reports whether timers of the node fire early or late now, see
// [Node.SetTimerError].
func (n *Node) TimerErrorSet() bool { return n.odd.timers != nil }

// shift returns the duration for which a timer is armed that is to run for d.
func (e *timerError) shift(d time.Duration) time.Duration {
	by := time.Duration(e.draws.Between(-int64(e.early), int64(e.late)))
	if by < 0 {
		return max(d+by, d-d/2)
	}
	return addDur(d, by)
}
