package runtime

import "unsafe"

// simGroup is a bubble of testing/synctest inside a simulated process. The real bubble of its
// members stays the simulation's, so they take turns with all other goroutines. The group adds a clock,
// a heap of timers, and a count of the members that are not durably blocked.
//
// Stalls, naps and system calls take the time of the process, as they take real time in Go. Such a
// member counts as running, so the group's clock stands still and stays exact.
type simGroup struct {
	id     uint64
	now    int64
	timers timers

	root   guintptr // the caller of synctest.Test, which is no member; nil once it is killed
	main   guintptr // nil after its end
	waiter guintptr // the caller of synctest.Wait

	total, running int  // members
	rootWaits      bool // until no member is running
	abandoned      bool // the root has reported a deadlock, so the members never run again
}

// simMember is what a goroutine has to do with groups.
type simMember struct {
	group   *simGroup
	running bool      // the group counts it
	since   int64     // when it last stopped, by the group's clock
	drives  *simGroup // the group whose root it is
}

// simGroup returns the group whose clock and channels a goroutine uses now, or nil.
//
//go:nosplit
func (gp *g) simGroup() *simGroup {
	if gp.sim.inSimulator != 0 || gp.sim.delayed {
		return nil
	}
	return gp.sim.member.group
}

// simGroupID returns the ID of the group that simGroup returns, or 0.
func (gp *g) simGroupID() uint64 {
	if group := gp.simGroup(); group != nil {
		return group.id
	}
	return 0
}

// simGroupDeadlock is the value of the panic with which synctest.Test reports a deadlock.
type simGroupDeadlock struct {
	reason string
	group  uint64
}

func (e simGroupDeadlock) Error() string { return e.reason }

// DeadlockedBubble tells the simulator which goroutines to report.
func (e simGroupDeadlock) DeadlockedBubble() uint64 { return e.group }

// simRunGroup is synctestRun in a simulated process. pc is its caller.
func simRunGroup(f func(), pc uintptr) {
	root := getg()
	if root.sim.member.group != nil {
		panic("synctest.Run called from within a synctest bubble")
	}
	group := &simGroup{id: bubbleGen.Add(1), now: simEpoch}
	lockInit(&group.timers.mu, lockRankTimers)
	group.root.set(root)
	root.sim.member.drives = group
	systemstack(func() {
		root.sim.member.group = group // for simInherit
		group.main.set(newproc1(*(**funcval)(unsafe.Pointer(&f)), root, pc, false, waitReasonZero))
		root.sim.member.group = nil
		simRunqput(getg().m.p.ptr(), group.main.ptr(), true)
	})
	for group.running > 0 || group.advance(root) {
		if group.running > 0 {
			group.rootWaits = true
			gopark(nil, nil, waitReasonSynctestRun, traceBlockSynctest, 0)
		}
	}
	root.sim.member.drives = nil
	if raceenabled {
		raceacquireg(root, unsafe.Pointer(group))
	}
	if group.total == 0 {
		return
	}
	group.abandoned = true
	if group.main != 0 {
		panic(simGroupDeadlock{"deadlock: all goroutines in bubble are blocked", group.id})
	}
	panic(simGroupDeadlock{"deadlock: main bubble goroutine has exited but blocked goroutines remain", group.id})
}

// advance is called by the root when all members are durably blocked. It does the next thing in Go's
// order, and reports false if nothing can wake a member.
func (group *simGroup) advance(root *g) bool {
	simAccesses(unsafe.Pointer(&group.running), simIsOther, simModeAwait)
	switch next := group.timers.simNext(); {
	case next != 0 && next <= group.now:
		group.fireTimers(root)
	case group.waiter != 0:
		goready(group.waiter.ptr(), 0)
	case next != 0 && group.main != 0:
		group.now = next
		simSpend(root, simCostOfYield, 0) // or a ticker in a test that hangs would stop the clock of the process
	default:
		return false
	}
	return true
}

// fireTimers fires the timers that are due, one at a time. In Go a goroutine that the first timer wakes
// can stop the second, so the root can be preempted in between. Nobody can stop a sleep, so sleeps end
// first and together, see simTie.
func (group *simGroup) fireTimers(root *g) {
	alone := true // no member has had the chance to run
	for group.hasDueTimer() {
		group.fireNext(root)
		if group.hasDueTimer() && !group.timers.heap[0].timer.sim.sleeps {
			simBetweenTimers(root)
			alone = false
		}
	}
	if !alone && group.running == 0 {
		simBetweenTimers(root) // what the root does next waits for the members, so it must be a step of its own
	}
}

func (group *simGroup) hasDueTimer() bool {
	simAccesses(unsafe.Pointer(&group.timers), simIsOther, simModeWrite)
	next := group.timers.simNext()
	return next != 0 && next <= group.now
}

// fireNext fires the timer that hasDueTimer has found.
func (group *simGroup) fireNext(root *g) {
	simAccesses(unsafe.Pointer(group.timers.heap[0].timer), simIsOther, simModeWrite)
	systemstack(func() {
		root.m.curg = nil // as synctestRun does
		group.timers.lock()
		group.timers.run(group.now, root.bubble)
		group.timers.unlock()
		root.m.curg = root
	})
}

// simBetweenTimers is the interleaving point of a root. Its place is the call of synctest.Test.
func simBetweenTimers(root *g) {
	if at := simProgramCaller(); at != 0 && root.bubble.sim.counts {
		root.sim.hooks += 2 // it has fired a timer, and is about to fire the next
		simVisit(root, root.bubble.simProcess(root.sim.process), simCodeAt(at).place, at, simBlocking, nil)
	}
}

// simWaitForGroup is synctestWait in a simulated process.
func simWaitForGroup(gp *g) {
	group := gp.sim.member.group
	if group == nil {
		panic("goroutine is not in a bubble")
	}
	if group.waiter != 0 {
		panic("wait already in progress")
	}
	group.waiter.set(gp)
	gopark(nil, nil, waitReasonSynctestWait, traceBlockSynctest, 0)
	group.waiter = 0
	if raceenabled {
		raceacquireg(gp, unsafe.Pointer(group))
	}
}

// join makes a new goroutine a member of its parent's group.
func (m *simMember) join(parent *g) {
	if m.group = parent.simGroup(); m.group != nil {
		m.group.total++
	}
}

// simExitGroup is called by a goroutine that ends, while the race detector still knows it.
func simExitGroup() {
	if gp := getg(); gp.sim.member.group != nil {
		gp.sim.member.rest(gp)
		gp.sim.member.leave(gp)
	}
}

// leave is called for a goroutine that ends or is killed.
func (m *simMember) leave(gp *g) {
	if m.drives != nil {
		m.drives.root = 0
	}
	if group := m.group; group != nil {
		if group.total--; group.main.ptr() == gp {
			group.main = 0
		}
	}
	*m = simMember{}
}

// wake is called when a goroutine becomes runnable. Only the thread that has the turn ends a durable wait.
func (m *simMember) wake() {
	if m.group != nil && !m.running {
		m.running = true
		m.group.running++
	}
}

// stop is called when a member begins to wait.
func (m *simMember) stop(gp *g, reason waitReason) {
	if m.since = m.group.now; simBlocksDurably(gp, reason) {
		m.rest(gp)
	}
}

// rest is called when a goroutine blocks durably or ends. The last member to rest wakes the root.
func (m *simMember) rest(gp *g) {
	group := m.group
	if group == nil || !m.running {
		return
	}
	if raceenabled {
		racereleasemergeg(gp, unsafe.Pointer(group))
	}
	if simRecorded.inStep {
		simRecordAccess(unsafe.Pointer(&group.running), simIsOther, simModeSignal)
	}
	m.running = false
	if group.running--; group.running == 0 && group.rootWaits && group.root != 0 {
		group.rootWaits = false
		goready(group.root.ptr(), 0)
	}
}

// simBlocksDurably reports whether only its group can end the wait that a member begins.
func simBlocksDurably(gp *g, reason waitReason) bool {
	group := gp.simGroup()
	if group == nil || !reason.isIdleInSynctest() || gp.sim.waiter != nil {
		return false
	}
	for s := gp.waiting; s != nil; s = s.waitlink {
		if c := s.c.get(); c != nil && c.sim.group != group.id {
			return false
		}
	}
	return true
}

// simCheckGroup ends the process with one of Go's fatal errors, if the caller uses something of a
// group that it is not in. group is 0 for something that belongs to none.
func simCheckGroup(group uint64, misuse string) {
	if group != 0 && group != getg().simGroupID() {
		simFatal(misuse + " from outside bubble")
	}
}

// simCheckChannel is simCheckGroup for a channel, which may be nil.
func simCheckChannel(c *hchan, misuse string) {
	if c != nil && c.sim.group != 0 {
		simCheckGroup(c.sim.group, misuse)
	}
}

// simCheckGroup is the function of that name for a timer. Go lets the goroutines of another bubble pass.
func (t *timer) simCheckGroup(misuse string) {
	if t.sim.group != nil && getg().simGroup() == nil {
		simCheckGroup(t.sim.group.id, misuse)
	}
}

// simCheckWaiters is simCheckGroup for the goroutines that a Cond is about to wake: all, or the next.
func simCheckWaiters(l *notifyList, all bool) {
	if !simulated() {
		return
	}
	for s := l.head; s != nil; s = s.next {
		if group := s.g.sim.member.group; group != nil && (all || s.ticket == l.notify) {
			simCheckGroup(group.id, "semaphore wake of synctest goroutine")
		}
	}
}

// simBubbleID returns the ID of the bubble that a WaitGroup of the caller belongs to, or 0. A
// simulation is no such bubble: a program must be free to move an idle WaitGroup into a group.
func simBubbleID() uint64 {
	switch gp := getg(); {
	case gp.bubble == nil:
		return 0
	case gp.bubble.sim.on:
		return gp.simGroupID()
	default:
		return gp.bubble.id
	}
}

// simGroupTime returns how far the clock of the caller's group has advanced. A root counts as a member.
func simGroupTime() (elapsed int64, inGroup bool) { return getg().sim.member.elapsed() }

func (m *simMember) elapsed() (elapsed int64, inGroup bool) {
	switch {
	case m.group != nil:
		return m.group.now - simEpoch, true
	case m.drives != nil:
		return m.drives.now - simEpoch, true
	}
	return 0, false
}

// describe says what a waiting goroutine has to do with a group.
func (m *simMember) describe() simBubbleInfo {
	if m.group == nil {
		return simBubbleInfo{root: m.drives != nil}
	}
	return simBubbleInfo{
		id:      m.group.id,
		since:   m.since - simEpoch,
		durable: !m.running,
	}
}
