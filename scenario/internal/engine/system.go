package engine

import (
	"slices"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/world"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/simgo"
)

// system is the simulated world, as the customer's node observes and controls it.
type system struct {
	*world.World
	began      time.Duration // when the client began
	firstBoots []int         // at that time

	firstTimers []simgo.PendingTimer // at that time

	pools *simgo.Pools
	dials []dial // see system.watchSockets

	readSize          int           // the total size of the states that the client has read
	restsAt           time.Duration // when the work of all steps is over; 0 if that is not known
	triesFileErrors   bool          // although the test has not asked for them
	hasCutWait        bool          // because of its events
	skipsRestart      bool          // see run.Config.SkipsRestart
	hasHungUp         bool          // the customer has, without a fault of the schedule
	hasSignaled       bool          // a server has got SIGTERM as a side of a race
	countsGoroutines  bool          // see system.held
	hasRestarted      bool          // cleanly
	hasInterruptedJob bool          // by that restart
}

// inSimulator calls f where it can use the world and the model, and where no seed holds it up.
func inSimulator(f func()) { simgo.Current().Call(f) }

// inEvent calls f in an event of the world, and waits until f calls done.
func (s *system) inEvent(f func(done func())) {
	inSimulator(func() {
		finished := make(chan struct{})
		s.Sim.After(0, func() { f(func() { close(finished) }) })
		<-finished
	})
}

func (s *system) begin() {
	s.began, s.firstBoots, s.firstTimers = s.now(), s.boots(), s.timers()
	inSimulator(func() {
		s.pools = s.Programs.Runtime.WatchPools()
		s.Programs.Runtime.MayGiveUp = s.hasDefaultFileError
	})
}

func (s *system) now() time.Duration { return s.Sim.Now().Sub(0) }

func (s *system) age() time.Duration { return s.now() - s.began }

func (s *system) sleepUntil(at time.Duration) { time.Sleep(at - s.now()) }

// endRun makes the run end after the current event.
func (s *system) endRun() {
	inSimulator(func() { s.Sim.After(0, s.Sim.Stop) })
}

// announceRead tells the story that the next request only checks the state.
func (s *system) announceRead(from *kernel.Node, name string) {
	sim := s.Sim
	inSimulator(func() { sim.Emit(sim.Sym("op/look")).On(from).Sym(sim.Sym("read"), sim.Sym(name)).Done() })
}

// restart stops and starts the servers that the test's faults may restart. It reports whether there are any.
func (s *system) restart() bool {
	if s.skipsRestart {
		return false
	}
	s.inEvent(func(done func()) { s.hasRestarted = s.Machines.Injector.RestartCleanly(s.Plan.Rules(), done) })
	time.Sleep(moment)
	return s.hasRestarted
}

// endDeadSessions lets the services notice the clients that have lost their power. PostgreSQL keeps the locks of such
// a session until its first keepalive probe, which by default takes two hours. That is no bug of the program.
func (s *system) endDeadSessions() {
	time.Sleep(moment) // all machines are back
	s.inEvent(func(done func()) {
		s.probeSessions()
		done()
	})
}

// probeSessions does that within an event of the world.
func (s *system) probeSessions() {
	for _, name := range s.Services.Names() {
		s.Machines.Streams.Host(name).Probe()
	}
}

// boots returns how often each node has started, or 0 if it is down.
func (s *system) boots() (boots []int) {
	inSimulator(func() {
		for _, n := range s.Sim.Nodes() {
			if n.State() != kernel.Down {
				boots = append(boots, n.Boot())
			} else {
				boots = append(boots, 0)
			}
		}
	})
	return boots
}

// hasGoneDown reports whether a node has crashed or restarted since the client began.
func (s *system) hasGoneDown() bool { return !slices.Equal(s.boots(), s.firstBoots) }

// hasSurvivor reports whether some server under test still has the process with which it began.
func (s *system) hasSurvivor() (has bool) {
	boots := s.boots()
	inSimulator(func() {
		for i, n := range s.Sim.Nodes() {
			has = has || s.isServer(n) && i < len(s.firstBoots) && boots[i] > 0 && boots[i] == s.firstBoots[i]
		}
	})
	return has
}

// revision returns the fault.Schedule.Revision of the run.
func (s *system) revision() int { return s.Programs.Revision() }

// hasFault reports whether a fault has had an effect, apart from the hold of a race.
func (s *system) hasFault() bool {
	return s.hasSignaled || s.hasFired(func(f fault.Fault, _ fault.Area) bool { return !s.isOverlap(f) })
}

// hasDefaultFileError returns [judge.History.HasFileError].
func (s *system) hasDefaultFileError() bool {
	return s.triesFileErrors && s.hasFired(func(f fault.Fault, _ fault.Area) bool {
		return f.Kind == fault.FileError && !s.Plan.IsScripted(fault.FileError)
	})
}

// hasFired reports whether a fault of some sort has had an effect.
func (s *system) hasFired(isOfSort func(fault.Fault, fault.Area) bool) (fired bool) {
	inSimulator(func() {
		fired = slices.ContainsFunc(s.Machines.Injector.Faults(), func(f fault.Fault) bool {
			info, _ := f.Kind.Info()
			return f.Outcome == fault.Fired && isOfSort(f, info.Area)
		})
	})
	return fired
}

func anyFault(fault.Fault, fault.Area) bool { return true }

// hasBrokenCall reports whether a fault has broken a call. A hold breaks nothing, and later steps may overtake it.
func (s *system) hasBrokenCall() bool {
	return s.hasFired(func(f fault.Fault, area fault.Area) bool { return area == fault.AreaCall && f.Kind != fault.HoldCall })
}

// isOverlap reports whether a fault is only the brief hold with which a race makes two requests overlap.
func (s *system) isOverlap(f fault.Fault) bool {
	return f.Kind == fault.HoldCall && isTrial(s.Plan.Replay)
}

// mayHaveLeftLease reports whether a program may have lost the chance to release something. It has not if only the
// customer has hung up. backEnds are the nodes that other programs call.
func (s *system) mayHaveLeftLease(backEnds []string) bool {
	return s.hasGoneDown() || s.hasFired(func(f fault.Fault, _ fault.Area) bool {
		hitsBackEnd := slices.ContainsFunc(f.Nodes, func(node string) bool { return slices.Contains(backEnds, node) })
		return !s.isOverlap(f) && (f.Kind != fault.HangUp || hitsBackEnd)
	})
}

// faultsAreOver reports whether the run has had faults, and has none that last or are still to come.
func (s *system) faultsAreOver() (over bool) {
	inSimulator(func() {
		all := s.Machines.Injector.Faults()
		isPending := func(f fault.Fault) bool { return f.Outcome == "" }
		over = len(all) > 0 && !slices.ContainsFunc(all, isPending) && len(s.Machines.Injector.Active()) == 0
	})
	return over
}

// circumstances says what the faults have done so far.
func (s *system) circumstances() judge.Circumstances {
	interrupts := func(f fault.Fault, _ fault.Area) bool {
		return !s.isOverlap(f) && (s.restsAt == 0 || s.Machines.Injector.FiredAt(f.ID) < s.restsAt)
	}
	return judge.Circumstances{
		HadFault:       s.hasInterruptedJob || s.hasFault(),
		WasInterrupted: s.hasInterruptedJob || s.hasSignaled || s.hasFired(interrupts),
		ClocksMoved:    s.hasFired(func(_ fault.Fault, area fault.Area) bool { return area == fault.AreaClock }),
	}
}

// isHeldUp reports whether a hold or a stall of a race is in effect.
func (s *system) isHeldUp() (held bool) {
	inSimulator(func() { held = len(s.Machines.Injector.Active()) > 0 || s.Programs.Runtime.Stalled() })
	return held
}

func (s *system) requestWaitingSince(sent time.Duration) (wait simgo.RequestWait, ok bool) {
	inSimulator(func() { wait, ok = s.Programs.Runtime.RequestWaiting(kernel.Time(sent), customerNode) })
	return s.withTaker(wait), ok
}

// blockedSends returns the lines that wait to send on a channel, the longest wait first.
func (s *system) blockedSends() (lines []string) {
	inSimulator(func() { lines = s.Programs.Runtime.BlockedSends() })
	return lines
}

// isServer reports whether a node runs a program under test. n may be nil.
func (s *system) isServer(n *kernel.Node) bool { return s.Machines.Injector.IsTested(n) }

// watchCalls passes the calls of all programs to f, which runs in the simulator.
func (s *system) watchCalls(f func(kernel.Site)) (stop func()) {
	var stopWatching func()
	inSimulator(func() { stopWatching = s.Sim.OnCall(f) })
	return func() { inSimulator(stopWatching) }
}

// delay makes a call to a file, or a statement, wait for a millisecond. Call it from a watcher.
func (s *system) delay(call *kernel.Call) {
	call.Hold = func(resume func()) {
		s.Sim.Schedule(s.Sim.Now().Add(time.Millisecond), nil, kernel.Device, kernel.Func(resume))
	}
}
