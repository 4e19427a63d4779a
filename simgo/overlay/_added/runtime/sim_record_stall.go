package runtime

// The reduced search can stall one goroutine in each run. The stall ends the goroutine's current step, so it is one more
// way to take that step, like a case of a select. See reduction_stall.go in package simgo.
//
// A run without a stall lists the places at which a stall can matter. Something must be due within the longest
// stall: a timer, or an event of the simulator such as data for a socket. That timer may be set only after the visit,
// so a place can become urgent until all goroutines wait. A run with a stall lists what has happened during the stall.

// simStallRecorder is the part of the recorder that knows about stalls. Its times are by the clock of the test.
type simStallRecorder struct {
	nextEvent int64 // of the simulator, or 0
	stalledAt int64 // when the stall of this run began, or 0

	// Since all goroutines last waited.
	began        int64
	first        int  // the first place
	scanned      bool // the timers that were set earlier are noted
	due          bool // something is due within the longest stall
	straight     bool // see simStallPlace.follows
	unseenEvents bool // a goroutine has begun to wait in the simulator, which may have scheduled an event for it
}

// listsStalls reports whether the run lists places to stall.
func (r *simRecorder) listsStalls() bool { return r.on && r.guide.longestStall != 0 }

// turnAside is called when a stall before an operation can differ from a stall after it, although nobody else
// accesses its object.
func (r *simRecorder) turnAside() { r.stalls.straight = false }

// beginStretch is called before the first step after all goroutines have waited.
func (r *simRecorder) beginStretch(now int64) {
	s := &r.stalls
	*s = simStallRecorder{nextEvent: s.nextEvent, stalledAt: s.stalledAt, began: now, first: len(r.places)}
	r.noteEvent(s.nextEvent)
	r.noteDuringStall(now)
	r.findCloseTimers(now)
}

// simSetTimer is a timer that a run has set.
type simSetTimer struct {
	due   int64
	place int32 // see simGoroutine.lastPlace
}

// noteSetTimer is noteTimer for a timer that the running goroutine sets now. A stall of that goroutine makes it late.
func (r *simRecorder) noteSetTimer(p *simProcess, when int64) {
	if !r.listsStalls() {
		return
	}
	r.noteTimer(p, when)
	timer := simSetTimer{r.stalls.began + min(when-p.monotonic, maxWhen/2), getg().sim.lastPlace}
	if len(r.timers) == cap(r.timers) {
		r.urge(timer.place) // in case that it matters
		return
	}
	r.timers = r.timers[:len(r.timers)+1]
	r.timers[len(r.timers)-1] = timer
}

// findCloseTimers looks at the timers whose time has come. If another timer is due soon after such a timer,
// a stall before it was set can swap the two, however long they are.
func (r *simRecorder) findCloseTimers(now int64) {
	for i, first := range r.timers {
		for k := 0; k < len(r.timers) && first.due <= now; k++ {
			if gap := r.timers[k].due - first.due; k != i && gap >= 0 && gap < simStallTime(r.guide.longestStall) {
				r.urge(first.place)
				break
			}
		}
	}
	pending := 0
	for _, timer := range r.timers {
		if timer.due > now {
			r.timers[pending] = timer
			pending++
		}
	}
	r.timers = r.timers[:pending]
}

// urge makes the place before a timer urgent. It takes a value of simGoroutine.lastPlace. That place can be the entry point
// of the call that sets the timer, and come after the call has read the clock. So the place before it becomes urgent too.
func (r *simRecorder) urge(place int32) {
	for i := 0; i < 2 && place != 0; i++ {
		p := &r.places[place-1]
		p.urgent, place = true, p.before
	}
}

// noteReading is called when the code under test reads the clock, and could compare the value with another time.
func (r *simRecorder) noteReading(gp *g) {
	if r.listsStalls() && gp.sim.lastPlace != 0 {
		r.places[gp.sim.lastPlace-1].measures = true
	}
}

// noteEvent notes when the next event of the simulator is due. It is 0 if there is none.
func (r *simRecorder) noteEvent(at int64) {
	if r.stalls.nextEvent = at; at != 0 {
		r.noteDue(at)
	}
}

// noteTimer notes when a timer is due, by the clock of its process.
func (r *simRecorder) noteTimer(p *simProcess, when int64) {
	if wait := when - p.monotonic; r.listsStalls() && wait < simStallTime(simLongestStall) {
		r.noteDue(r.stalls.began + wait)
		r.noteDuringStall(r.stalls.began + wait)
		r.noteMoment(r.stalls.began + wait)
		r.noteAfterStall(wait)
	}
}

// noteAfterStall is called for a short timer. If it is set when the stall ends, the length of the stall decides
// where it falls among the things that have happened meanwhile. So each length from about half of its wait on matters.
func (r *simRecorder) noteAfterStall(wait int64) {
	if s := &r.stalls; r.overtakers != 0 && wait > 0 && s.began == s.stalledAt+simStallTime(r.guide.stall) {
		for v := uint32(simStallBeyond(wait / 2)); v <= min(r.guide.stall, simLongestStall); v++ {
			r.overtakers |= 1 << v
		}
	}
}

func (r *simRecorder) noteTimers(p *simProcess) {
	for when := range p.pendingTimers {
		r.noteTimer(p, when)
	}
}

// noteDue makes the places of this stretch urgent, if a stall there can last until a time.
func (r *simRecorder) noteDue(at int64) {
	s := &r.stalls
	if s.due || !r.listsStalls() || at-s.began >= simStallTime(r.guide.longestStall) {
		return
	}
	s.due = true
	for i := s.first; i < len(r.places); i++ {
		r.places[i].urgent = r.places[i].urgent || !r.places[i].alone
	}
}

// noteDuringStall notes the shortest stall that lasts until a time, if the stall of this run does.
func (r *simRecorder) noteDuringStall(at int64) {
	if since := r.stalls.stalledAt; since != 0 && at-since < simStallTime(r.guide.stall) {
		r.overtakers |= 1 << simStallBeyond(at-since)
	}
}

// noteMoment lists a time at which a timer is due, if the stall of this run lasts until then.
func (r *simRecorder) noteMoment(at int64) {
	moment, n := at-r.stalls.stalledAt, len(r.moments)
	if r.stalls.stalledAt == 0 || moment < 0 || moment >= simStallTime(r.guide.stall) || n == cap(r.moments) {
		return
	}
	for _, known := range r.moments {
		if known == moment {
			return
		}
	}
	r.moments = r.moments[:n+1]
	r.moments[n] = moment
}

// stallAtVisit lists a visit as a place. It returns the value of the stall that the guide has there, or 0.
func (r *simRecorder) stallAtVisit(gp *g) uint32 {
	s, p := &r.stalls, gp.bubble.simProcess(gp.sim.process)
	follows := s.straight
	s.straight = false
	if !r.inStep || !r.listsStalls() || r.holding || s.stalledAt != 0 {
		return 0
	}
	if !s.scanned {
		s.scanned = true
		r.noteTimers(p)
	}
	n := len(r.places)
	if n == cap(r.places) {
		r.stop(true)
		return 0
	}
	r.places = r.places[:n+1]
	r.places[n] = simStallPlace{
		step:    int32(len(r.steps) - 1),
		cases:   int32(len(r.cases)),
		urgent:  s.due,
		alone:   !s.unseenEvents && !gp.bubble.sim.anyWaits(),
		before:  gp.sim.lastPlace,
		follows: follows,
	}
	s.straight, gp.sim.lastPlace = true, int32(n+1)
	if r.guide.stall == 0 || r.guide.stallPlace != n {
		return 0
	}
	s.stalledAt, r.path = s.began, simMix(r.path, uint64(r.guide.stall))
	r.noteTimers(p)
	return r.guide.stall
}
