package runtime

import "unsafe"

// Code takes no virtual time, so a goroutine that polls would stop the clock. Each operation that
// the runtime sees in the code under test is therefore charged about what it costs on a real
// machine. A goroutine that has spent simNap without waiting for time to pass takes a nap.
// Operations of the standard library are charged only in a long streak of them, see simSpendInLibrary.

// Costs in nanoseconds.
const (
	simCostOfOperation = 10
	simCostOfLibrary   = 50
	simCostOfClock     = 100
	simCostOfSwitch    = 200
	simCostOfSyscall   = 1000
	simCostOfYield     = 2000
	simNap             = 1_000_000
)

// Once a process has spent simCrowded at one instant, each goroutine naps after simCrowdedShare. A
// thousand goroutines that poll would otherwise take a real second for each virtual millisecond.
const (
	simCrowded      = 10 * simNap
	simCrowdedShare = simNap / 100
)

// simNapGrowth makes naps longer once a goroutine has taken this many in a row, so that a long
// wait takes little real time.
const simNapGrowth = 256

// simSpend charges a goroutine for an operation.
func simSpend(gp *g, cost int64, did uint8) {
	a, bubble := &gp.sim.activity, gp.bubble
	if a.last != bubble.now {
		*a = simActivity{since: bubble.now, last: bubble.now}
	}
	if a.turn != bubble.sim.turns {
		a.turn = bubble.sim.turns
		cost += simCostOfSwitch
	}
	a.did |= did
	p := bubble.simProcess(gp.sim.process)
	a.cost, p.spent = a.cost+cost, p.spent+cost
	if a.cost >= simNap || p.spent >= simCrowded && a.cost >= simCrowdedShare {
		nap := max(simNap, a.napped/simNapGrowth)
		a.cost, a.spent, a.napped = 0, a.spent+a.cost, a.napped+nap
		a.did, a.didBefore = 0, a.did // what it did before the loop says nothing about the loop
		bubble.sim.naps++
		if bubble.sim.anyWaits() || p.timers.len.Load() > 0 {
			simExplored.partial = true // it cannot go first any more
		}
		if simRecorded.contest {
			simRecorded.stop(true) // in another order it would nap before the steps that it comes after now
		}
		simDelay(gp, nap)
	}
}

// spendLittle is simSpend for an operation that is not the first in its turn and cannot lead to a nap.
// It reports false for other operations.
func (a *simActivity) spendLittle(p *simProcess, turn uint64, did uint8) bool {
	if a.turn != turn || a.cost >= simNap-simCostOfOperation || p.spent >= simCrowded-simCostOfOperation {
		return false
	}
	a.did |= did
	a.cost += simCostOfOperation
	p.spent += simCostOfOperation
	return true
}

// simStreak counts the operations of a goroutine in the standard library since time has passed, or since
// the goroutine was last charged for anything else.
type simStreak struct {
	length    int
	now, cost int64 // the clock of the test, and simActivity.cost
}

// How many operations of a streak are free, in a test and on a node. A schedule that was recorded when all
// of them were free keeps its meaning, unless a goroutine does nothing else for this long.
const (
	simFreeStreakOfTest = 10_000
	simFreeStreak       = 200_000
)

// simSpendInLibrary charges a goroutine that may be polling through the standard library.
func simSpendInLibrary(gp *g, cost int64) {
	s := &gp.sim.streak
	if s.now != gp.bubble.now || s.cost != gp.sim.activity.cost {
		s.length = 0
	}
	s.length++
	if s.length > simFreeStreak || s.length > simFreeStreakOfTest && gp.bubble.simProcess(gp.sim.process).isTest() {
		simSpend(gp, cost, simDidPoll)
	}
	s.now, s.cost = gp.bubble.now, gp.sim.activity.cost
}

// simMayPollIn is called before an operation of a trusted function with this role. Operations on caches
// must not count, because some of them run only once in a real process.
func simMayPollIn(gp *g, role simRole) {
	switch role {
	case simRoleInner:
		simSpendInLibrary(gp, simCostOfLibrary)
	case simRoleState:
		simMayPoll()
	}
}

// simMayPoll counts an operation if the code under test has asked for it.
func simMayPoll() {
	if gp := getg(); gp.simCanYield() {
		if call, _ := simFindCall(); call.from != 0 {
			simSpendInLibrary(gp, simCostOfLibrary)
		}
	}
}

// simDelay puts a goroutine to sleep that has not asked for it.
func simDelay(gp *g, ns int64) {
	gp.sim.delayed = true
	timeSleep(ns)
	gp.sim.delayed = false
	gp.sim.activity.last = gp.bubble.now
}

// simStayBusy is called when a goroutine is woken. If the goroutine that wakes it has been busy for
// the whole wait, only stalls and naps have made time pass, and the wait does not count.
func simStayBusy(gp *g) {
	a, now := &gp.sim.activity, gp.bubble.now
	waker := getg().m.curg
	if a.last != now && a.last == gp.sim.waitsSince && waker != nil && waker.sim.activity.last == now && waker.sim.activity.since <= a.last {
		a.last = now
	}
}

// simYields is called before the function at pc yields.
func simYields(pc uintptr) {
	if gp := simInProgram(); gp != nil && !simSiteAt(pc).trusted {
		simSpend(gp, simCostOfYield, simDidPoll)
		gp.bubble.sim.demote(gp)
	}
}

// simReadsClock is called before the function at pc reads a clock.
//
//go:linkname simReadsClock
func simReadsClock(pc uintptr) {
	gp := simInProgram()
	if gp == nil {
		return
	}
	p, trusted := gp.bubble.simProcess(gp.sim.process), simSiteAt(pc).trusted
	ticks := p.ticks && gp.simGroup() == nil
	if !trusted {
		simSpend(gp, simCostOfClock, simDidReadClock)
	}
	if ticks && !trusted { // goroutines can tell which of them has read it first
		simInLibraryCall(gp)
		p.ahead++
	}
	if gp.bubble.sim.explores && gp.simGroup() == nil {
		simRecorded.turnAside()
		simNoteDraw(simDrewClock, simDrewInLibrary)
		if !trusted {
			if simExplored.readClocks > 0 || simExplored.concurrent {
				simRecorded.noteReading(gp)
			}
			simExplored.noteReading(p.monotonic + p.ahead - simEpoch)
		}
	}
	if ticks {
		simAccesses(unsafe.Pointer(&simTicks), simIsOther, simModeOf(!trusted))
	}
}
