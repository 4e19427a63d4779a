package runtime

import "unsafe"

// simSetting says how a long timer was last set. It is zero for a short timer.
type simSetting struct {
	length int64
	pc     uintptr // of the call into package time
}

// simLongTimer is the length in nanoseconds from which a timer is worth a look at the stack.
const simLongTimer = 1e9

// simNoteSetting is called when a timer is set.
func (t *timer) simNoteSetting(when int64) {
	gp := getg()
	t.sim.setting = simSetting{}
	if !simAsksSystem() || gp != gp.m.curg || when-gp.simClock() < simLongTimer {
		return
	}
	for f := (*simFrame)(unsafe.Pointer(getfp())); simIsOnStack(unsafe.Pointer(f)); f = f.caller {
		if simOwnerAt(f.pc) != simOwnerClock {
			t.sim.setting = simSetting{length: when - gp.simClock(), pc: f.pc}
			return
		}
	}
}

// simLongTimersHook calls visit for each long timer of a process that can still wake a goroutine or start one.
// Package simgo finds the function here.
//
//go:linkname simLongTimersHook
var simLongTimersHook = func(process uint32, visit func(when, length int64, pc uintptr)) {
	for _, tw := range getg().bubble.simProcess(process).timers.heap {
		t := tw.timer
		isPending := t.state&timerZombie == 0 && t.when != 0
		if isPending && t.sim.setting.pc != 0 && !t.sim.stalls {
			visit(t.when, t.sim.setting.length, t.sim.setting.pc)
		}
	}
}
