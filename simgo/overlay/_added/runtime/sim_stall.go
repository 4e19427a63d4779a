package runtime

import _ "unsafe" // for linkname

// By default a stall takes up to 16 ms, so it overtakes no timeout of a usual length. If the user allows
// longer stalls, they are aimed: such a stall ends just after a pending timer has fired.

// simStallTime returns the nanoseconds of a stall with this value. Package simgo has a copy.
func simStallTime(v uint32) int64 {
	if v <= simLongestStall {
		return 1000 << v
	}
	if v >= simExactStall {
		return int64(v-simExactStall) * 1000
	}
	return int64(max(v, simShortestAimed)) * 1e6
}

// simStallBeyond returns the value of the shortest stall that takes longer than ns.
func simStallBeyond(ns int64) int64 {
	for v := uint32(1); v <= simLongestStall; v++ {
		if simStallTime(v) > ns {
			return int64(v)
		}
	}
	return ns/1e6 + 1
}

// aims reports whether stalls are aimed at timers.
func (b *simBubble) aims() bool { return b.stallLimit > simLongestStall }

// limitStall returns the value of a stall within the limit that the user has set, if any.
func (b *simBubble) limitStall(v uint32) uint32 {
	isExactWithin := v >= simExactStall && b.stallLimit > 0 && simStallTime(v) <= simStallTime(uint32(b.stallLimit))
	if b.stallLimit == 0 || isExactWithin {
		return v
	}
	return min(v, uint32(max(b.stallLimit, 0)))
}

// simAimedShare is one in how many random stalls is aimed, if any may be.
const simAimedShare = 4

// drawStallTime returns the value of a stall that takes place with these odds, or 0.
func (b *simBubble) drawStallTime(p *simProcess, odds uint32, key uint64) uint32 {
	longest := b.limitStall(simLongestStall)
	if longest == 0 {
		return 0
	}
	v := b.choose(odds, key, longest+1)
	if r := simMix(b.seed+simSeedOfAims, key); v != 0 && b.aims() && r%simAimedShare == 0 {
		best := uint64(0)
		for aimed := range p.aimedStalls {
			if rank := simMix(r, uint64(aimed)); rank >= best {
				best, v = rank, aimed
			}
		}
	}
	return v
}

// aimedStalls yields, for each pending timer within the limit, the values of the stalls that it just overtakes.
// Values can repeat, and their order means nothing.
func (p *simProcess) aimedStalls(yield func(v uint32) bool) {
	limit := int64(getg().bubble.sim.stallLimit)
	for when := range p.pendingTimers {
		wait := when - p.monotonic
		v := simStallBeyond(wait)
		if wait <= 0 || v > limit {
			continue
		}
		if !yield(uint32(v)) {
			return
		}
		// A power of two can end long after the timer, when other timers have fired too.
		if v <= simLongestStall && !yield(simExactStall+uint32(wait/1000)+1) {
			return
		}
	}
}

// pendingTimers yields when each timer of the program is due.
func (p *simProcess) pendingTimers(yield func(when int64) bool) {
	for _, tw := range p.timers.heap {
		if t := tw.timer; !t.isChan && !t.sim.stalls && t.when != 0 && !yield(t.when) {
			return
		}
	}
	for _, d := range p.deadlines {
		if when := d.next(p.monotonic); when > p.monotonic && !yield(when) {
			return
		}
	}
}

// simDeadline is when a timer is due that may be in no heap. A timer with a channel is in a heap only while somebody
// waits for it, and the simulator keeps the deadlines of sockets and pipes.
type simDeadline struct {
	timer        uint64 // its ID
	when, period int64
}

// next returns when the timer is next due, which is not after now if it has fired for good.
func (d simDeadline) next(now int64) int64 {
	if d.period > 0 && d.when <= now {
		return d.when + d.period*(1+(now-d.when)/d.period)
	}
	return d.when
}

// tracksDeadlines reports whether the run needs to know all pending timers.
func (b *simBubble) tracksDeadlines() bool { return b.aims() || simRecorded.listsStalls() }

// simNoteIODeadline is called when a program sets a deadline of a descriptor to ns from now, or removes it with 0. id
// tells the deadlines of a process apart. Package simgo/internal/linux finds the function here.
//
//go:linkname simNoteIODeadline
var simNoteIODeadline = func(id uint64, ns int64) {
	if gp := getg(); gp.bubble.sim.tracksDeadlines() {
		p := gp.bubble.simProcess(gp.sim.process)
		when := p.monotonic + min(ns, maxWhen-p.monotonic)
		if p.setDeadline(simDeadline{timer: simMix(id, 0), when: when}); ns > 0 {
			simRecorded.noteSetTimer(p, when)
		}
	}
}

// setDeadline replaces the deadline of a timer, and drops the deadlines that have passed.
func (p *simProcess) setDeadline(changed simDeadline) {
	pending := p.deadlines[:0]
	for _, d := range p.deadlines {
		if d.timer != changed.timer && d.next(p.monotonic) > p.monotonic {
			pending = append(pending, d)
		}
	}
	p.deadlines = append(pending, changed)
}
