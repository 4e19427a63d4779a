package system

import (
	"cmp"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/previous"
	"github.com/hmdsefi/faultline/internal/runner/choice"
	"github.com/hmdsefi/faultline/internal/runner/world"
	"github.com/hmdsefi/faultline/internal/runner/world/machines"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/kernel/fact"
	"github.com/hmdsefi/faultline/scenario/internal/deployment"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/simgo"
)

// CustomerNode is the name of the node that sends the steps and the reads.
const CustomerNode = "customer"

// Moment is the client's shortest pause.
const Moment = 100 * time.Millisecond

// System is the simulated world, as the customer's node observes and controls it.
type System struct {
	*world.World
	Upgrade *deployment.Deployment

	Replicas    [][]string    // has the names of the servers that can replace each other
	Settle      time.Duration // how long a replica may need to catch up
	LongestStop time.Duration // of the servers, in the latest restart

	began      time.Duration // when the client began
	firstBoots []int         // at that time

	FirstTimers []simgo.PendingTimer // at that time

	Pools *simgo.Pools
	dials []dial // see System.WatchSockets

	ReadSize          int           // the total size of the states that the client has read
	RestsAt           time.Duration // when the work of all steps is over; 0 if that is not known
	TriesFileErrors   bool          // although the test has not asked for them
	HasCutWait        bool          // because of its events
	SkipsRestart      bool          // see run.Config.SkipsRestart
	HasHungUp         bool          // the customer has, without a fault of the schedule
	HasSignaled       bool          // a server has got SIGTERM as a side of a race
	HasLeftRace       bool          // the caller of one side has hung up
	CountsGoroutines  bool          // see System.Held
	hasRestarted      bool          // cleanly
	HasInterruptedJob bool          // by that restart
}

// New returns the system of a run, before its setup. from is the release with which it begins, or nil for the
// working tree.
func New(parts *world.World, from *previous.Release) *System {
	s := &System{World: parts, Upgrade: deployment.New(from, parts.Startup)}
	parts.Services.Upgrade, parts.Programs.HasServers = s.Upgrade, true
	return s
}

// InSimulator calls f where it can use the world and the model, and where no seed holds it up.
func InSimulator(f func()) { simgo.Current().Call(f) }

// InEvent calls f in an event of the world, and waits until f calls done.
func (s *System) InEvent(f func(done func())) {
	InSimulator(func() {
		finished := make(chan struct{})
		s.Sim.After(0, func() { f(func() { close(finished) }) })
		<-finished
	})
}

// Begin notes the state of the world when the client begins, and starts to watch the pools.
func (s *System) Begin() {
	s.began, s.firstBoots, s.FirstTimers = s.Now(), s.boots(), s.Timers()
	InSimulator(func() {
		s.Pools = s.Programs.Runtime.WatchPools()
		s.Programs.Runtime.MayGiveUp = s.HasDefaultFileError
	})
}

// Now returns the time since the run began.
func (s *System) Now() time.Duration { return s.Sim.Now().Sub(0) }

// Age returns the time since the client began.
func (s *System) Age() time.Duration { return s.Now() - s.began }

// SleepUntil sleeps until [System.Now] has reached a moment.
func (s *System) SleepUntil(at time.Duration) { time.Sleep(at - s.Now()) }

// EndRun makes the run end after the current event.
func (s *System) EndRun() {
	InSimulator(func() { s.Sim.After(0, s.Sim.Stop) })
}

// AnnounceRead tells the story that the next request only checks the state. replica is empty for the first replica.
func (s *System) AnnounceRead(name, replica string) {
	sim := s.Sim
	InSimulator(func() {
		sim.Emit(sim.Sym("op/look")).On(sim.Node(CustomerNode)).Sym(sim.Sym("read"), sim.Sym(name)).Done()
		if replica != "" {
			fact.Replica.Add(sim, replica)
		}
	})
}

// EndDeadSessions lets the services notice the clients that have lost their power. PostgreSQL keeps the locks of such
// a session until its first keepalive probe, which by default takes two hours. That is no bug of the program.
func (s *System) EndDeadSessions() {
	time.Sleep(Moment) // all machines are back
	s.InEvent(func(done func()) {
		s.ProbeSessions()
		done()
	})
}

// ProbeSessions does that within an event of the world.
func (s *System) ProbeSessions() {
	for _, name := range s.Services.Names() {
		s.Machines.Streams.Host(name).Probe()
	}
}

// boots returns how often each node has started, or 0 if it is down.
func (s *System) boots() (boots []int) {
	InSimulator(func() {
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

// HasGoneDown reports whether a node has crashed or restarted since the client began.
func (s *System) HasGoneDown() bool { return !slices.Equal(s.boots(), s.firstBoots) }

// HasSurvivor reports whether some server under test still has the process with which it began.
func (s *System) HasSurvivor() (has bool) {
	boots := s.boots()
	InSimulator(func() {
		for i, n := range s.Sim.Nodes() {
			has = has || s.IsServer(n) && i < len(s.firstBoots) && boots[i] > 0 && boots[i] == s.firstBoots[i]
		}
	})
	return has
}

// HasFault reports whether a fault has had an effect, apart from the hold of a race.
func (s *System) HasFault() bool {
	return s.HasSignaled || s.HasLeftRace || s.HasFired(func(f fault.Fault, _ fault.Area) bool { return !s.isOverlap(f) })
}

// HasDefaultFileError returns [judge.History.HasFileError].
func (s *System) HasDefaultFileError() bool {
	return s.TriesFileErrors && s.HasFired(func(f fault.Fault, _ fault.Area) bool {
		return f.Kind == fault.FileError && !s.Plan.IsScripted(fault.FileError)
	})
}

// HasFired reports whether a fault of some sort has had an effect.
func (s *System) HasFired(isOfSort func(fault.Fault, fault.Area) bool) (fired bool) {
	InSimulator(func() {
		fired = slices.ContainsFunc(s.Machines.Injector.Faults(), func(f fault.Fault) bool {
			info, _ := f.Kind.Info()
			return f.Outcome == fault.Fired && isOfSort(f, info.Area)
		})
	})
	return fired
}

// AnyFault makes [System.HasFired] count all faults.
func AnyFault(fault.Fault, fault.Area) bool { return true }

// HasBrokenCall reports whether a fault has broken a call. A hold breaks nothing, and later steps may overtake it.
func (s *System) HasBrokenCall() bool {
	return s.HasFired(func(f fault.Fault, area fault.Area) bool { return area == fault.AreaCall && f.Kind != fault.HoldCall })
}

// isOverlap reports whether a fault is only the brief hold with which a race makes two requests overlap.
func (s *System) isOverlap(f fault.Fault) bool {
	return f.Kind == fault.HoldCall && s.Plan.Replay != nil && slices.ContainsFunc(s.Plan.Replay.Choices, choice.IsTrial)
}

// MayHaveLeftLease reports whether a program may have lost the chance to release something. It has not if only the
// customer has hung up. backEnds are the nodes that other programs call.
func (s *System) MayHaveLeftLease(backEnds []string) bool {
	return s.HasGoneDown() || s.HasFired(func(f fault.Fault, _ fault.Area) bool {
		hitsBackEnd := slices.ContainsFunc(f.Nodes, func(node string) bool { return slices.Contains(backEnds, node) })
		return !s.isOverlap(f) && (f.Kind != fault.HangUp || hitsBackEnd)
	})
}

// FaultsAreOver reports whether the run has had faults, and has none that last or are still to come.
func (s *System) FaultsAreOver() (over bool) {
	InSimulator(func() {
		all := s.Machines.Injector.Faults()
		isPending := func(f fault.Fault) bool { return f.Outcome == "" }
		over = len(all) > 0 && !slices.ContainsFunc(all, isPending) && len(s.Machines.Injector.Active()) == 0
	})
	return over
}

// Circumstances says what the faults have done so far.
func (s *System) Circumstances() judge.Circumstances {
	interrupts := func(f fault.Fault, _ fault.Area) bool {
		return !s.isOverlap(f) && (s.RestsAt == 0 || s.Machines.Injector.FiredAt(f.ID) < s.RestsAt)
	}
	return judge.Circumstances{
		HadFault:       s.HasInterruptedJob || s.HasFault(),
		WasInterrupted: s.HasInterruptedJob || s.HasSignaled || s.HasLeftRace || s.HasFired(interrupts),
		ClocksMoved:    s.HasFired(func(_ fault.Fault, area fault.Area) bool { return area == fault.AreaClock }),
	}
}

// IsHeldUp reports whether a hold or a stall of a race is in effect.
func (s *System) IsHeldUp() (held bool) {
	InSimulator(func() { held = len(s.Machines.Injector.Active()) > 0 || s.Programs.Runtime.Stalled() })
	return held
}

// RequestWaitingSince says where a request of the customer waits, which was sent at some moment.
func (s *System) RequestWaitingSince(sent time.Duration) (wait simgo.RequestWait, ok bool) {
	InSimulator(func() { wait, ok = s.Programs.Runtime.RequestWaiting(kernel.Time(sent), CustomerNode) })
	return s.withTaker(wait), ok
}

// BlockedSends returns the lines that wait to send on a channel, the longest wait first.
func (s *System) BlockedSends() (lines []string) {
	InSimulator(func() { lines = s.Programs.Runtime.BlockedSends() })
	return lines
}

// IsServer reports whether a node runs a program under test. n may be nil.
func (s *System) IsServer(n *kernel.Node) bool { return s.Machines.Injector.IsTested(n) }

// WatchCalls passes the calls of all programs to f, which runs in the simulator.
func (s *System) WatchCalls(f func(kernel.Site)) (stop func()) {
	var stopWatching func()
	InSimulator(func() { stopWatching = s.Sim.OnCall(f) })
	return func() { InSimulator(stopWatching) }
}

// Delay makes a call to a file, or a statement, wait for a millisecond. Call it from a watcher.
func (s *System) Delay(call *kernel.Call) {
	call.Hold = func(resume func()) {
		s.Sim.Schedule(s.Sim.Now().Add(time.Millisecond), nil, kernel.Device, kernel.Func(resume))
	}
}

// Announce tells the story of something that the client does without a request.
func (s *System) Announce(act string) {
	sim := s.Sim
	InSimulator(func() {
		sim.Emit(sim.Sym("op/act")).On(sim.Node(CustomerNode)).Sym(sim.Sym("act"), sim.Sym(act)).Done()
	})
}

// StruckLine returns [run.Scenario.StruckLine], after the run.
func (s *System) StruckLine() string {
	faults := s.Machines.Injector.Faults()
	if len(faults) != 1 || faults[0].Kind == fault.HoldCall {
		return ""
	}
	place, _ := s.Machines.Injector.Place(faults[0].ID)
	if info, _ := faults[0].Kind.Info(); info.Area != fault.AreaCall || place.Node == CustomerNode {
		return ""
	}
	return cmp.Or(place.Lines...)
}

// Machine returns the machine of a node.
func (s *System) Machine(name string) *machines.Machine { return s.Machines.Of(s.Sim.Node(name)) }

// ExitsOf returns how the processes of some nodes have ended by themselves in their current release.
func (s *System) ExitsOf(nodes []string) (exits []judge.Exit) {
	InSimulator(func() {
		for _, e := range s.Programs.Exits() {
			if slices.Contains(nodes, e.Node) {
				exits = append(exits, judge.Exit{Node: e.Node, Place: e.At, Trouble: s.Upgrade.LastExitOf(e.Node)})
			}
		}
	})
	return exits
}
