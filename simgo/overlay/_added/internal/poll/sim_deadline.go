package poll

import _ "unsafe" // for linkname

//go:linkname runtime_simWaitsUntil runtime.simWaitsUntil
func runtime_simWaitsUntil(deadline *bool)

// simDeadlines says which deadlines of a descriptor are set. Only simulations read them, and their
// goroutines run one at a time.
type simDeadlines struct{ read, write bool }

//go:norace
func (d *simDeadlines) simSetDeadline(mode int, set bool) {
	if mode != 'w' {
		d.read = set
	}
	if mode != 'r' {
		d.write = set
	}
}

func (d *simDeadlines) simBeginWait(mode int) {
	if mode == 'r' {
		runtime_simWaitsUntil(&d.read)
	} else {
		runtime_simWaitsUntil(&d.write)
	}
}
