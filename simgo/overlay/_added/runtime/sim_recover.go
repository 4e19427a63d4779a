package runtime

import _ "unsafe" // for linkname

// Package simgo learns of recovered panics here, to find those of HTTP handlers. See its file handler.go.
// The scheduler does not notice these calls.

// simRecovered is called when recover stops a panic. The stack still has the code that has panicked.
func simRecovered(v any) {
	if simAsksSystem() && simgoDoor.recovered != nil {
		gp := getg()
		simCallUnseen(func() { gp.sim.suspect = simgoDoor.recovered(gp.sim.id, v) || gp.sim.suspect })
	}
}

// simAnswers is called when an HTTP handler sets a status, and with 0 when its request is over.
//
//go:linkname simAnswers
func simAnswers(status int) {
	if gp := getg(); gp.sim.suspect {
		gp.sim.suspect = false
		simCallUnseen(func() { simgoDoor.answered(gp.sim.id, status) })
	}
}

// simCallUnseen calls the simulator without an effect on the schedule.
func simCallUnseen(f func()) {
	hooks := getg().sim.hooks
	simEnterUnseen()
	f()
	simLeaveSimulator()
	getg().sim.hooks = hooks
}
