package unit

import (
	"fmt"
	"time"

	"github.com/hmdsefi/faultline/internal/cputime"
)

// A stress test that works until a deadline can take hours, because running code takes no virtual time. So the default
// schedule of an existing test has a limit, beyond which the test is set aside.

// cpuLeeway is how many times Test.MostWork the run may use of CPU time. That watchdog is for pure computation, which
// counts as no work.
const cpuLeeway = 2

// size follows how large the default schedule is.
type size struct {
	checks   int
	began    time.Duration // CPU time of the process
	tooLarge string
}

// TooLarge says why the default schedule was given up, or returns "".
func (u *Test) TooLarge() string { return u.size.tooLarge }

// checkSize gives up a default schedule that is too large. A test that has failed keeps its verdict.
func (u *Test) checkSize() {
	const every = 16 // events
	s := &u.size
	if s.checks++; s.checks%every != 0 || !u.IsDefault || u.MostWork == 0 || u.ended || len(u.failed) > 0 {
		return
	}
	if s.checks == every {
		s.began = cputime.Used()
	}
	// A test that hangs gets its verdict at Test.Patience, so it may go on if it is well on its way there.
	limit := u.MostWork
	if u.sim.Now().Sub(0) > u.Patience/Leeway {
		limit *= 2 * Leeway
	}
	switch {
	case u.sim.Failure() != nil:
	case u.Machine.Work() > limit:
		s.tooLarge = fmt.Sprintf("it is too large: one run needs more than %v of work; a larger --budget allows more", limit)
	case cputime.Used()-s.began > cpuLeeway*limit:
		s.tooLarge = fmt.Sprintf("it is too large: one run computes for more than %v; a larger --budget allows more", cpuLeeway*limit)
	}
	u.givenUp = s.tooLarge != ""
}
