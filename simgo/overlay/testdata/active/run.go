package testing

import (
	"runtime"
	_ "unsafe" // for linkname
)

//go:linkname runtime_simDeterministic runtime.simDeterministic
func runtime_simDeterministic() bool

// simRunTest runs a test as the only program of a simulation, unless it is in one already.
func simRunTest(test func()) {
	if runtime_simDeterministic() {
		test()
		return
	}
	ended, returned := false, false
	s := &simulation{now: epoch}
	door.run(&runOptions{seed: 1, odds: [4]uint32{30000, 2000, 10000}, clocks: s.clocks}, func() {
		defer door.end()
		door.enterSimulator()
		s.start(10, func() {
			defer func() { ended = true }()
			test()
			returned = true
		})
		for !ended {
			if !s.step() && !ended {
				panic("the test waits for something that does not happen in a simulation")
			}
		}
		door.killProcess(s.processes[0])
	})
	if !returned {
		runtime.Goexit() // as t.FailNow and t.SkipNow did
	}
}
