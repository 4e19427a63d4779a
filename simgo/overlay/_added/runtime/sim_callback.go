package runtime

import _ "unsafe" // for linkname

// A callback is code of the test that the simulator calls, such as a check. It belongs to no process, so its sockets,
// name lookups, files and child processes would be real. Packages syscall, internal/poll, os, net and net/http ask here first.

// simDeepestCallback is how many frames are searched for the line of a callback.
const simDeepestCallback = 256

// simInCallback reports whether the caller is in a simulation, and is no program. It may also be the simulator itself.
//
//go:linkname simInCallback
func simInCallback() bool { return simOn(getg().bubble) && !simAsksSystem() }

// simRefusesCallback reports whether the caller works for a callback that must not reach the real machine. The simulator
// decides that by the stack, and fails the run. what is a phrase such as "opens a socket".
//
//go:linkname simRefusesCallback
func simRefusesCallback(what string) bool {
	gp := getg()
	if !simInCallback() || simgoDoor.usesMachine == nil {
		return false
	}
	stack := make([]uintptr, simDeepestCallback)
	n := callers(1, stack)
	if main := gp.bubble.main; gp.sim.process == 0 && gp != main { // the callback may still be waiting for it
		systemstack(func() { n += gcallers(main, 0, stack[n:]) })
	}
	stack = stack[:n]
	if pc := gp.simFirstGoStatement(); pc != 0 {
		stack = append(stack, pc)
	}
	return simgoDoor.usesMachine(what, stack)
}

// simFirstGoStatement returns the go statement of a callback from which a goroutine descends, or 0.
func (gp *g) simFirstGoStatement() uintptr {
	switch {
	case gp.sim.process != 0 || gp.bubble == nil || gp == gp.bubble.main || gp == gp.bubble.root:
		return 0
	case gp.sim.firstGo != 0:
		return gp.sim.firstGo
	}
	return gp.gopc
}

// simKillStrays ends the goroutines that the setup and callbacks have started. The bubble cannot end while they wait.
// It returns the go statement from which the oldest of them descends, or 0 if there are none.
func simKillStrays() (goStatement uintptr) {
	me := getg()
	var strays []*g
	forEachGRace(func(gp *g) {
		isStray := gp.bubble == me.bubble && gp.sim.process == 0 && !gp.sim.ended
		if isStray && gp != me && gp != me.bubble.root {
			strays = append(strays, gp)
		}
	})
	oldest := ^uint64(0)
	for _, gp := range strays {
		if gp.goid < oldest {
			oldest, goStatement = gp.goid, gp.simFirstGoStatement()
		}
		systemstack(func() { simEnd(gp) })
	}
	return goStatement
}
