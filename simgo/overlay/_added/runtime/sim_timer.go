package runtime

import (
	"internal/abi"
	"unsafe"
)

// The timers of a process are built on the timers of a synctest bubble. This file makes them behave like real timers
// where the two differ. The timers of a group stay as they are in a bubble.

// simMoment is a duration in nanoseconds that is over before a real machine can look at the clock again.
const simMoment = 20

// simProcess returns the process by whose clock a timer goes, or nil.
func (t *timer) simProcess() *simProcess {
	if bubble := getg().bubble; simOn(bubble) && t.sim.group == nil {
		return bubble.simProcess(t.sim.process)
	}
	return nil
}

// simSet is called before a program sets a timer, or stops it with 0.
func (t *timer) simSet(when, period int64) {
	p := t.simProcess()
	if p == nil {
		return
	}
	simRecorded.turnAside()
	t.sim.ahead, t.sim.brief = p.ahead, when-p.monotonic <= simMoment
	if t.isChan && getg().bubble.sim.tracksDeadlines() {
		p.setDeadline(simDeadline{t.sim.id, when, period})
	}
	if when != 0 {
		simRecorded.noteSetTimer(p, when)
	}
}

// simBeforeSleep is called before the function at pc sleeps on a timer.
func (t *timer) simBeforeSleep(gp *g, pc uintptr, ns int64) {
	t.sim.sleeps, t.sim.stalls = true, gp.sim.delayed
	t.sim.sleptAt = 0
	if gp.bubble.sim.stacks && gp.simCanYield() && !gp.sim.delayed {
		t.sim.sleptAt = simInnermostOfProgram()
	}
	p := t.simProcess()
	if p == nil || gp.sim.delayed {
		return
	}
	if t.sim.stalls = gp.sim.inSimulator == 0 && simSiteAt(pc).role == simRoleSimulator; !t.sim.stalls {
		simExplored.draws |= simDrewTimers
		simRecorded.noteSetTimer(p, p.monotonic+min(ns, maxWhen-p.monotonic))
	}
}

// noteFiring notes a tie if the previous timer has fired at the same time.
func (e *simExploration) noteFiring(setAt uintptr, now int64) {
	other, isTie := e.lastTimer, e.lastFiring == now
	e.lastTimer, e.lastFiring = setAt, now
	if !isTie {
		return
	}
	tie := [2]uintptr{min(setAt, other), max(setAt, other)}
	for _, known := range e.ties {
		if known == tie {
			return
		}
	}
	copy(e.ties[1:], e.ties[:])
	e.ties[0] = tie
}

// simCatchUp is called before a test looks at the channel of a timer without waiting. The readings of its clock run
// ahead of its timers. If a reading could show that the timer is due, the timer becomes due.
func (t *timer) simCatchUp() {
	p := t.simProcess()
	if p == nil || !p.isTest() || t.when <= p.monotonic || t.state&timerHeaped != 0 {
		return
	}
	simAccesses(unsafe.Pointer(&simTicks), simIsOther, simModeOf(t.sim.brief))
	due := t.when + t.sim.ahead - p.ahead
	if t.sim.brief && due > p.monotonic {
		p.ahead, due = p.ahead+due-p.monotonic, p.monotonic
	}
	if due <= p.monotonic {
		t.when, t.sim.ahead = due, p.ahead
	}
}

// simUntil returns the result of time.Until for the function at pc. In a test, the deadline of a context or a socket
// that is only a moment away passes while the standard library sets it.
//
//go:linkname simUntil
func simUntil(ns int64, pc uintptr) int64 {
	gp := getg()
	if ns <= 0 || ns > simMoment || !simAsksSystem() || gp.simGroup() != nil || !simSiteAt(pc).trusted {
		return ns
	}
	p := gp.bubble.simProcess(gp.sim.process)
	if !p.isTest() {
		return ns
	}
	simAccesses(unsafe.Pointer(&simTicks), simIsOther, simModeWrite)
	p.ahead += ns
	return 0
}

// simFiredAtOnce is called when a timer has fired while it was being set. A real timer fires a little later, so Stop
// can still come first. Here Stop can undo the firing, as long as the new goroutine has not run.
func (t *timer) simFiredAtOnce(bubble *synctestBubble) {
	startsGoroutine := !t.isChan && !t.sim.sleeps
	if p := bubble.simProcess(t.sim.process); p != nil && !p.ended && t.sim.group == nil && startsGoroutine {
		t.sim.started = p.first
		p.first.ptr().sim.firedBy = uintptr(unsafe.Pointer(t))
	}
}

// simRevoke is called before a timer is stopped or reset. It reports whether it has undone a firing
// that nobody has seen yet.
func (t *timer) simRevoke() bool {
	gp, p := getg(), t.simProcess()
	if p == nil {
		return false
	}
	if t.isChan {
		return timerchandrain(t.hchan()) // a bubble forgets this if the timer fires again at once
	}
	started := t.sim.started.ptr()
	t.sim.started = 0
	if started == nil || started.sim.firedBy != uintptr(unsafe.Pointer(t)) || p.ended || !gp.simCanYield() {
		return false
	}
	_, choice := gp.bubble.sim.chooseCounted(gp, simChooseSelect, simRevocations, 2)
	if choice == nil {
		return false
	}
	choice.stopsTimer = true
	choice.stack()
	started.sim.revoked, started.sched.pc = true, abi.FuncPCABIInternal(simDoNothing)
	return true
}

// simDoNothing replaces the function of a goroutine that has not run.
func simDoNothing() {}
