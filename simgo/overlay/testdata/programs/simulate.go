package main

import _ "unsafe" // for linkname

// door is how to reach the patched runtime. It is nil without the overlay.
//
//go:linkname door runtime.simgoDoor
var door *table

// epoch is the start of virtual time.
const epoch = 946684800_000_000_000

// simulation is the least that a simulator does: it runs goroutines until all wait, and
// goes to the time of the next timer then.
type simulation struct {
	processes []uint32
	now       int64
}

// simulate runs each function as the main function of a process, for up to some
// virtual time, and returns a digest of who ran when.
func simulate(seed uint64, limit int64, mains ...func()) (turns, digest uint64) {
	s := &simulation{now: epoch}
	o := runOptions{seed: seed, odds: [choiceKinds]uint32{30000, 2000, 10000}, clocks: s.clocks}
	door.run(&o, func() {
		defer door.end()
		door.enterSimulator()
		for i, f := range mains {
			s.start(uint64(i)+10, f)
		}
		for s.step() && s.now < epoch+limit {
		}
		turns, digest = door.stats().turns, door.stats().digest
		for _, p := range s.processes {
			door.killProcess(p)
		}
	})
	return turns, digest
}

// start starts a process whose main goroutine has this identity.
func (s *simulation) start(id uint64, main func()) {
	p := door.newProcess(nil)
	s.processes = append(s.processes, p)
	go func() {
		door.enterProcess(p, id)
		main()
	}()
}

// step lets goroutines run and goes to the next timer. It reports false if there is
// none.
func (s *simulation) step() bool {
	door.settle()
	next := int64(0)
	for _, p := range s.processes {
		if t := door.nextTimer(p); t != 0 && (next == 0 || t < next) {
			next = t
		}
	}
	if next == 0 {
		return false
	}
	s.now = max(s.now, next)
	for _, p := range s.processes {
		door.fireTimers(p, s.now)
	}
	return true
}

func (s *simulation) clocks(uint32) (monotonic, wall int64) { return s.now, s.now }
