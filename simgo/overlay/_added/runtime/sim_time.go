package runtime

import (
	"internal/runtime/sys"
	"unsafe"
)

// simEpoch is the start of virtual time: midnight UTC, January 1, 2000.
const simEpoch = 946684800_000_000_000

// simTimer is what a simulation knows of a timer.
type simTimer struct {
	process uint32 // that made it
	id      uint64
	tie     uint64 // orders it among those that are due at the same time; 0 without a simulation
	fired   uint64 // how often

	group  *simGroup // whose clock it goes by; nil for the clock of its process
	sleeps bool      // it ends the sleep of a goroutine
	stalls bool      // the program has not asked for that sleep, as with a stall or a nap
	brief  bool      // it was set to simMoment or less; see sim_timer.go

	fromInit bool // its callback stops during a simulation; see sim_init.go

	setting simSetting // see sim_pending.go
	setBy   uintptr    // see there too
	setFor  uintptr    // the user's line that has led to setBy; may be 0
	sleptAt uintptr    // likewise, for a sleep

	// See sim_timer.go.
	ahead   int64    // simProcess.ahead when it was set
	started guintptr // the goroutine that it has started when it was set
}

// simNow returns the monotonic clock of a process.
//
//go:nosplit
func (bubble *synctestBubble) simNow(process uint32) int64 {
	if p := bubble.simProcess(process); p != nil {
		return p.monotonic
	}
	return bubble.now
}

// simClock returns the clock that a goroutine sets timers by.
//
//go:nosplit
func (gp *g) simClock() int64 {
	if group := gp.simGroup(); group != nil {
		return group.now
	}
	return gp.bubble.simNow(gp.sim.process)
}

// simClock returns the clock that a timer goes by.
func (t *timer) simClock(bubble *synctestBubble) int64 {
	if t.sim.group != nil {
		return t.sim.group.now
	}
	return bubble.simNow(t.sim.process)
}

// now returns what time.Now is made of.
func (p *simProcess) now() (sec int64, nsec int32, monotonic int64) {
	wall := p.wall + p.ahead
	return wall / 1e9, int32(wall % 1e9), p.monotonic + p.ahead - simEpoch + 1 // package time takes 0 for none
}

// simTimers returns the heap that a timer belongs to.
func (bubble *synctestBubble) simTimers(t *timer) *timers {
	if t.sim.group != nil {
		return &t.sim.group.timers
	}
	if p := bubble.simActivate(t.sim.process); p != nil {
		return &p.timers
	}
	return &bubble.timers
}

// simUse is called before a timer is set or read. It can belong to another process than the caller.
func (t *timer) simUse() {
	if bubble := getg().bubble; t.sim.process != 0 && bubble != nil {
		bubble.simActivate(t.sim.process)
	}
}

// simAdopt makes a timer one of the process of a goroutine.
func (t *timer) simAdopt(gp *g) {
	gp.sim.hooks++ // a timer that is due fires at once
	if gp.sim.process != 0 {
		simExplored.draws |= simDrewTimers
	}
	t.simIdentify(gp, simMix(gp.sim.id, simCount(gp, simChildren)))
}

// simEnter makes gp, on which a timer is about to fire, a goroutine of the timer's
// process. It reports false if that has ended.
func (t *timer) simEnter(gp *g, bubble *synctestBubble) bool {
	t.sim.fired++
	if line := max(t.sim.setBy, t.sim.sleptAt); line != 0 && gp.m.curg == nil { // and not because a goroutine looks at it late
		simExplored.noteFiring(line, t.simClock(bubble))
	}
	gp.sim.process, gp.sim.member.group = t.sim.process, t.sim.group
	gp.sim.id = simMix(t.sim.id, t.sim.fired)
	gp.sim.span = 0
	clear(gp.sim.counts[:])
	p := bubble.simProcess(t.sim.process)
	return p == nil || !p.ended
}

// simExit undoes simEnter after the timer has fired.
func (t *timer) simExit(gp *g) {
	if group := gp.sim.member.group; raceenabled && group != nil {
		racereleasemergeg(gp, unsafe.Pointer(group)) // for the next synctest.Wait
	}
	gp.sim.process, gp.sim.member.group = 0, nil
}

// simIdentify gives a timer its identity in the simulation.
func (t *timer) simIdentify(gp *g, id uint64) {
	t.sim.process, t.sim.id, t.sim.group = gp.sim.process, id, gp.simGroup()
	if simOn(gp.bubble) {
		t.sim.tie = simMix(gp.bubble.sim.seed+simSeedOfTimers, id) | 1
	}
}

// simUnheard reports whether the timer of a simulation has a channel that nobody waits for.
func (t *timer) simUnheard() bool { return t.sim.tie != 0 && t.isChan && t.blocked == 0 }

// simWakePoller is wakeNetPoller for a timer outside of simulations.
func (t *timer) simWakePoller(when int64) {
	if t.sim.tie == 0 {
		wakeNetPoller(when)
	}
}

// simTie orders timers that are due at the same time. It must not depend on when they came
// into the heap: the runtime takes out those that nobody waits for at times of its own.
func (tw timerWhen) simTie() uint64 {
	t := &tw.timer.sim
	tie := simMix(t.tie, uint64(tw.when))
	switch {
	case t.group == nil:
		return tie
	case t.sleeps: // see simGroup.fireTimers
		return tie >> 1
	}
	return tie | 1<<63
}

// simActivate is called before a process runs, or before one of its timers is used. It sets the
// clocks of the process once in each step, and returns the process or nil. So an event costs
// nothing for the processes that it does not concern.
func (bubble *synctestBubble) simActivate(process uint32) *simProcess {
	p := bubble.simProcess(process)
	if p != nil && (p.step != bubble.sim.step || !p.active) {
		p.activate(bubble, process, p.step != bubble.sim.step)
	}
	return p
}

// activate adds a process to the active ones. If its clocks are stale, it asks the simulator for them.
func (p *simProcess) activate(bubble *synctestBubble, process uint32, stale bool) {
	b := &bubble.sim
	if !p.active {
		p.active, p.nextActive, b.active = true, b.active, process
	}
	if p.step = b.step; !stale || p.ended {
		return
	}
	systemstack(func() {
		g0 := getg()
		own := g0.racectx
		g0.racectx = bubble.main.racectx // this is the simulator's work, see sim_race.go
		monotonic, wall := b.clocks(process)
		g0.racectx = own
		if monotonic != p.monotonic {
			p.spent = 0
		}
		p.monotonic, p.wall = monotonic, wall
	})
}

func simTakeActive(to []uint32) []uint32 {
	b := &getg().bubble.sim
	for b.active != 0 {
		p := b.processes[b.active]
		to = append(to, b.active)
		p.active, b.active = false, p.nextActive
	}
	return to
}

func simNextTimer(process uint32) (monotonic int64) {
	p := getg().bubble.simProcess(process)
	if p == nil || p.timers.wakeTime() == 0 {
		return 0
	}
	if !p.ran && p.timers.wakeTime() == p.next {
		return p.next
	}
	p.ran = false
	p.next = p.timers.simNext()
	return p.next
}

// simNext returns exactly when the first timer is due, or 0. That timer is at the top of the heap then.
func (ts *timers) simNext() int64 {
	if ts.wakeTime() != 0 && !ts.simIsClean() {
		ts.lock()
		ts.adjust(maxWhen, false)
		ts.cleanHead()
		ts.updateMinWhenHeap() // cleanHead does not when it takes the last one
		ts.unlock()
	}
	return ts.wakeTime()
}

// simIsClean reports whether no timer in the heap has been stopped or moved.
func (ts *timers) simIsClean() bool {
	return ts.zombies.Load() == 0 && ts.minWhenModified.Load() == 0 && len(ts.heap) > 0 && ts.heap[0].when == ts.minWhenHeap.Load()
}

func simFireTimers(process uint32, monotonic int64) {
	gp := getg()
	bubble := gp.bubble
	p := bubble.simProcess(process)
	if p == nil || p.ended {
		return
	}
	p.ran = true
	p.activate(bubble, process, true)
	if simRecorded.listsStalls() { // a ticker fires again without being set
		simRecorded.noteMoment(bubble.now)
	}
	systemstack(func() {
		simVars.load(p.variables)
		curg := gp.m.curg
		gp.m.curg = nil // as synctestRun does
		p.timers.check(monotonic, bubble)
		gp.m.curg = curg
		simLoadVariables(gp)
	})
}

func simSetTestClock(now, wall int64) {
	bubble := getg().bubble
	bubble.now, bubble.sim.wallOffset = now, wall-now
}

// simCountTimers returns how many timers of a process can still wake a goroutine or start one.
func simCountTimers(process uint32) (n int) {
	p := getg().bubble.simProcess(process)
	for _, tw := range p.timers.heap {
		if t := tw.timer; t.state&timerZombie == 0 && t.when != 0 {
			n++
		}
	}
	return n
}

// Libraries read the runtime's clocks by go:linkname. Package testbinary redirects them to these
// functions.

//go:linkname simNanotime
func simNanotime() int64 {
	if gp := getg(); simOn(gp.bubble) {
		simReadsClock(sys.GetCallerPC())
		return gp.bubble.simNow(gp.sim.process) - simEpoch + 1
	}
	return nanotime()
}

//go:linkname simCputicks
func simCputicks() int64 {
	if gp := getg(); simOn(gp.bubble) {
		simReadsClock(sys.GetCallerPC())
		return gp.bubble.simNow(gp.sim.process) - simEpoch + 1
	}
	return cputicks()
}

//go:linkname simTimeNow
func simTimeNow() (sec int64, nsec int32, monotonic int64) {
	simReadsClock(sys.GetCallerPC())
	return time_runtimeNow()
}

//go:linkname simWalltime
func simWalltime() (sec int64, nsec int32) {
	simReadsClock(sys.GetCallerPC())
	sec, nsec, _ = time_runtimeNow()
	return sec, nsec
}
