package runtime

import "unsafe"

// simSetting says how a long timer was last set. It is zero for a short timer.
type simSetting struct {
	length int64
	pc     uintptr // of the call into package time
}

// simLongTimer is the length in nanoseconds from which a timer is worth a look at the stack.
const simLongTimer = 100e6

// simNoteSetting is called when a timer is set.
func (t *timer) simNoteSetting(when int64) {
	gp := getg()
	t.sim.setting, t.sim.setBy = simSetting{}, 0
	if !simAsksSystem() || gp != gp.m.curg {
		return
	}
	if gp.bubble.sim.stacks {
		t.sim.setBy, t.sim.setFor = simInnermostOfProgram(), simUsersLine()
	}
	if when-gp.simClock() < simLongTimer {
		return
	}
	for f := (*simFrame)(unsafe.Pointer(getfp())); simIsOnStack(unsafe.Pointer(f)); f = f.caller {
		if simSiteAt(f.pc).owner != simOwnerClock {
			t.sim.setting = simSetting{length: when - gp.simClock(), pc: f.pc}
			return
		}
	}
}

// simLongTimersHook calls visit for each long timer of a process that can still wake a goroutine or start one.
// Package simgo finds the function here.
//
//go:linkname simLongTimersHook
var simLongTimersHook = func(process uint32, visit func(when, length int64, pc uintptr, waiter uint64)) {
	for _, tw := range getg().bubble.simProcess(process).timers.heap {
		t := tw.timer
		isPending := t.state&timerZombie == 0 && t.when != 0
		if isPending && t.sim.setting.pc != 0 && !t.sim.stalls {
			visit(t.when, t.sim.setting.length, t.sim.setting.pc, t.simWaiter())
		}
	}
}

// simWaiter returns the ID of the goroutine that waits for a timer, or 0.
func (t *timer) simWaiter() uint64 {
	if gp, sleeps := t.arg.(*g); sleeps {
		return gp.sim.id
	}
	if t.isChan && t.hchan().recvq.first != nil {
		return t.hchan().recvq.first.g.sim.id
	}
	return 0
}

// simInnermostOfProgram returns the innermost return address of the caller's stack in the code under test, or 0.
func simInnermostOfProgram() uintptr {
	for f := (*simFrame)(unsafe.Pointer(getfp())); simIsOnStack(unsafe.Pointer(f)); f = f.caller {
		if pc := simCodeAt(f.pc).program; pc > simNowhere {
			return pc
		}
	}
	return 0
}

// simDueTimersHook calls visit with the place that has set each timer of a process that is due at a time. Only a run
// that records stacks knows those places. Package simgo finds the function here.
//
//go:linkname simDueTimersHook
var simDueTimersHook = func(process uint32, monotonic int64, visit func(pc, usersLine uintptr)) {
	for _, tw := range getg().bubble.simProcess(process).timers.heap {
		t := tw.timer
		isDue := t.state&timerZombie == 0 && t.when != 0 && t.when <= monotonic
		if isDue && t.sim.setBy != 0 && !t.sim.stalls {
			visit(t.sim.setBy, t.sim.setFor)
		}
	}
}
