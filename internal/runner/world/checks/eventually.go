package checks

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
)

// eventually is something that must happen in the quiet phase.
type eventually struct {
	call   string // the method of the World that has added it
	name   string
	within time.Duration
	check  func() error
	last   error
	done   bool
	atEnd  bool // its time is the end of the quiet phase, and not its beginning

	overdue func(last error) kernel.Failure // returns the kind and the message of the failure
}

// Eventually adds a check that must pass once, within a time after the quiet phase begins.
func (s *Set) Eventually(name string, within time.Duration, check func() error) {
	s.addEventually("Eventually", &eventually{
		name:   name,
		within: within,
		check:  check,
		overdue: func(last error) kernel.Failure {
			return kernel.Failure{Kind: failure.KindLiveness, Message: fmt.Sprintf("did not happen within %v after the faults were over: %v", within, last)}
		},
	})
}

// addEventually adds a check of the quiet phase for a call of the World.
func (s *Set) addEventually(call string, e *eventually) {
	if !s.Reserve(call, e.name, e.check != nil) {
		return
	}
	switch {
	case e.within <= 0:
		s.sim.Misuse(fmt.Errorf("faultline: %s %q within %v: the time must be positive", call, e.name, e.within))
	case s.phases.Quiet == 0:
		s.sim.Misuse(fmt.Errorf("faultline: %s %q needs a quiet phase, and Options.QuietFor says that there is none", call, e.name))
	case s.clients.OnlyListed(): // the load that it needs may be left out
	default:
		e.call = call
		s.eventually = append(s.eventually, e)
	}
}

// EndSetup refuses the checks that do not fit into the quiet phase. Until now a ReadBack could make that phase longer.
func (s *Set) EndSetup() {
	quiet := s.phases.End - s.phases.Quiet
	isTooLong := func(e *eventually) bool { return e.within > quiet }
	for _, e := range s.eventually {
		if isTooLong(e) {
			s.sim.Misuse(fmt.Errorf("faultline: %s %q within %v ends after the run: the quiet phase lasts %v; "+
				"make Options.Duration or QuietFor longer", e.call, e.name, e.within, quiet))
		}
	}
	s.eventually = slices.DeleteFunc(s.eventually, isTooLong)
}

// begins returns when the time for a check begins.
func (s *Set) begins(e *eventually) time.Duration {
	if e.atEnd {
		return s.phases.End - e.within
	}
	return s.phases.Quiet
}

// ArmDeadlines starts the checks of the quiet phase. The times of the phases must be final.
func (s *Set) ArmDeadlines() {
	for _, e := range s.eventually {
		s.sim.Invariant(e.name, func(*kernel.Node) error {
			if now := s.sim.Now(); now < kernel.Time(s.phases.Quiet) {
				return kernel.HoldsUntil(s.phases.Quiet)
			}
			err := s.programs.Try(&e.name, e.check)
			if err == nil {
				e.done = true
				return kernel.HoldsUntil(kernel.MaxTime)
			}
			if e.last == nil || !errors.Is(err, simgo.ErrLocked) { // an error of its own says more
				e.last = err
			}
			return nil
		})
		s.sim.At(kernel.Time(s.begins(e)+e.within), func() {
			if !e.done && !s.inOvertime {
				f := e.overdue(e.last)
				f.Check = e.name
				s.sim.Fail(f)
			}
		})
	}
}

// How far a run goes on after a deadline. Leases and keepalives take minutes, but a busy system makes minutes expensive.
const (
	longestOvertime = 20 * time.Minute
	overtimeFactor  = 10     // times the events until the deadline
	overtimeEvents  = 20_000 // in any case
)

// RunOvertime runs until a check of the quiet phase passes, long after its deadline if need be.
func (s *Set) RunOvertime(o *run.Overtime) {
	s.inOvertime = true
	i := slices.IndexFunc(s.eventually, func(e *eventually) bool { return e.name == o.Check })
	if i < 0 {
		return
	}
	e := s.eventually[i]
	deadline := kernel.Time(s.begins(e) + e.within)
	result := s.runOn(s.sim.RunUntil(deadline), func() bool { return e.done })
	o.Passed, o.Until = e.done, result.Time
}

// runOn continues a run that has stopped with a result, until something is done or the overtime is up.
func (s *Set) runOn(result kernel.Result, isDone func() bool) kernel.Result {
	end, mostEvents := result.Time.Add(longestOvertime), overtimeFactor*result.Events+overtimeEvents
	for result.Reason == kernel.StopTime && !isDone() && result.Time < end && result.Events < mostEvents {
		next, more := s.sim.Next()
		if !more {
			next = end
		}
		result = s.sim.RunUntil(min(next, end))
	}
	return result
}
