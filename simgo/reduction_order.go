package simgo

import "slices"

// order computes the happens-before order of the steps of a run, and finds the steps that race. A step comes
// after the previous step of its goroutine, the step that has woken it or that it has met on a channel, the
// signals that it awaits, and the earlier steps that it conflicts with. Two steps race if only their own conflict orders them.
//
// Time passes and the simulator works only when all goroutines wait, so no race spans such a moment.
// The order is computed for one stretch between two such moments at a time.
type order struct {
	recording *recording
	start     int // the first step of the stretch

	threads map[uint64]int // numbers the goroutines of the stretch
	last    []int          // by thread, its latest step so far, or -1
	events  []event        // by step, from start on
	clocks  []int32        // room for the clocks of the events
	objects []history      // by number

	conflicts []int // of the current step
	race      race  // the latest, whose memory is used again
	broken    []exception
}

// event is the place of a step in the order.
type event struct {
	thread int
	clock  clock
	latest int // the latest step that it directly comes after, or -1
}

// clock is a vector clock: for each thread, the latest step that comes before, or -1.
type clock []int32

func (c clock) join(other clock) {
	for i, at := range other {
		c[i] = max(c[i], at)
	}
}

// history has the accesses to an object that later accesses can come after.
type history struct {
	write           int   // the latest step that has written it, or -1
	reads, commutes []int // since then, the latest step of each thread
	signals         []int

	// For a mutex.
	released bool // it was locked when step write began
	section  int  // the latest step that has found it free, or -1

	// For a WaitGroup.
	counted bool
	credits []credit
	checks  []int
}

// credit is what a step has added to a WaitGroup, less what has been taken since.
type credit struct {
	step int // -1 for the counter at the start of the stretch
	left int32
}

// race is a step, and a later step that could also come first.
type race struct {
	order       *order
	first, last int

	// leaders are the goroutines that can take the first step's place in a run that reverses the race. They begin
	// the steps in between that do not come after the first. Those that the last step needs are listed first.
	leaders []uint64
	// second is the goroutine of the last step, if that step needs none of the steps in between. Otherwise it is 0.
	second uint64
}

// findRaces calls found for each race whose later step is from or after it. It returns the assumptions
// about WaitGroups that the run has broken.
func (o *order) findRaces(r *recording, from int, found func(*race)) []exception {
	o.recording, o.broken = r, nil
	start := min(from, len(r.steps))
	for start > 0 && !r.steps[start].first {
		start--
	}
	for start < len(r.steps) {
		end := start + 1
		for end < len(r.steps) && !r.steps[end].first {
			end++
		}
		if o.begin(start, end); len(o.threads) > 1 {
			for i := start; i < end; i++ {
				o.add(i, i >= from, found)
			}
		}
		start = end
	}
	return o.broken
}

// begin prepares for a stretch of steps.
func (o *order) begin(start, end int) {
	if o.threads == nil {
		o.threads = map[uint64]int{}
	}
	clear(o.threads)
	o.start, o.last, o.events, o.objects = start, o.last[:0], o.events[:0], o.objects[:0]
	for _, st := range o.recording.steps[start:end] {
		thread, known := o.threads[st.goroutine]
		if !known {
			thread = len(o.threads)
			o.threads[st.goroutine], o.last = thread, append(o.last, -1)
		}
		o.events = append(o.events, event{thread: thread, latest: -1})
	}
	o.clocks = slices.Grow(o.clocks[:0], (end-start)*len(o.threads))
}

func (o *order) event(step int) *event { return &o.events[step-o.start] }

func (o *order) history(object uint32) *history {
	for len(o.objects) <= int(object) {
		o.objects = slices.Grow(o.objects, 1)[:len(o.objects)+1]
		h := &o.objects[len(o.objects)-1]
		*h = history{
			write:    -1,
			section:  -1,
			reads:    h.reads[:0],
			commutes: h.commutes[:0],
			signals:  h.signals[:0],
			credits:  h.credits[:0],
			checks:   h.checks[:0],
		}
	}
	return &o.objects[object]
}

// precedes reports whether a step comes before an event, as far as the event's clock has been computed.
func (o *order) precedes(step int, e *event) bool {
	return step < o.start || int(e.clock[o.event(step).thread]) >= step
}

// follow lets an event come after a step, which may be -1.
func (o *order) follow(e *event, step int) {
	if step >= o.start {
		e.clock.join(o.event(step).clock)
		e.latest = max(e.latest, step)
	}
}

// add gives step i its place in the order. If report is set, it reports the races that end with that step.
func (o *order) add(i int, report bool, found func(*race)) {
	e, accesses := o.event(i), o.recording.accessesOf(i)
	for range o.last {
		o.clocks = append(o.clocks, -1)
	}
	e.clock = o.clocks[len(o.clocks)-len(o.last):]
	o.follow(e, o.last[e.thread])
	o.follow(e, int(o.recording.steps[i].wokenBy))
	o.follow(e, int(o.recording.steps[i].metIn))
	e.clock[e.thread], o.last[e.thread] = int32(i), i
	for _, a := range accesses {
		o.checkWaitGroup(i, a)
	}
	o.await(i, accesses)

	needs := e.latest // so far these are the steps without which it cannot be taken
	var racing []int
	release, section := o.lockOf(accesses)
	if !o.precedes(section, e) {
		racing = append(racing, section)
	}
	o.follow(e, release)
	for _, step := range slices.Backward(o.conflictsOf(accesses)) {
		if !o.precedes(step, e) {
			racing = append(racing, step)
		}
		o.follow(e, step)
	}
	for _, a := range accesses {
		o.note(i, a)
	}
	for _, first := range racing {
		if report {
			found(o.describe(first, i, needs))
		}
	}
}

// await lets step i come after the signals that it awaits. A goroutine that was woken has not waited for later signals.
func (o *order) await(i int, accesses []stepAccess) {
	until := i
	if woken := int(o.recording.steps[i].wokenBy); woken >= 0 {
		until = woken + 1
	}
	for _, a := range accesses {
		if a.mode != modeAwait {
			continue
		}
		for _, step := range o.history(a.object).signals {
			if step < until {
				o.follow(o.event(i), step)
			}
		}
	}
}

// lockOf returns, for a step that has waited for a mutex, the step that has unlocked it and the step that had
// locked it. The waiting step cannot come between those two, so it races with the one that locks. Both are -1
// for other steps, and if the mutex was locked and unlocked within one step.
func (o *order) lockOf(accesses []stepAccess) (release, section int) {
	for _, a := range accesses {
		if h := o.history(a.object); a.mode == modeAcquire && h.released {
			return h.write, h.section
		}
	}
	return -1, -1
}

// conflictsOf returns, in order, the latest steps that conflict with some accesses.
func (o *order) conflictsOf(accesses []stepAccess) []int {
	steps := o.conflicts[:0]
	for _, a := range accesses {
		h := o.history(a.object)
		if modesConflict(a.mode, modeWrite) && h.write >= 0 {
			steps = append(steps, h.write)
		}
		if modesConflict(a.mode, modeRead) {
			steps = append(steps, h.reads...)
		}
		if modesConflict(a.mode, modeCommute) {
			steps = append(steps, h.commutes...)
		}
	}
	slices.Sort(steps)
	o.conflicts = slices.Compact(steps)
	return o.conflicts
}

// note adds an access of step i to the history of its object.
func (o *order) note(i int, a stepAccess) {
	switch h := o.history(a.object); a.mode {
	case modeRead:
		h.reads = o.replaceOwn(h.reads, i)
	case modeCommute:
		h.commutes = o.replaceOwn(h.commutes, i)
	case modeSignal:
		h.signals = append(h.signals, i)
	case modeCheck:
		h.checks = o.replaceOwn(h.checks, i)
	case modeWrite, modeAcquire, modeRelease:
		h.write, h.reads, h.commutes = i, h.reads[:0], h.commutes[:0]
		if h.released = a.mode == modeRelease; !h.released {
			h.section = i
		}
	}
}

// replaceOwn adds a step to a list, in place of an earlier step of its thread.
func (o *order) replaceOwn(steps []int, i int) []int {
	for k, step := range steps {
		if o.event(step).thread == o.event(i).thread {
			steps[k] = i
			return steps
		}
	}
	return append(steps, i)
}

// checkWaitGroup checks, for an access of step i, that the order of the operations on a WaitGroup cannot matter.
// Each Add must be ordered with each Wait, and each Done must come after an Add of its own.
func (o *order) checkWaitGroup(i int, a stepAccess) {
	if a.mode != modeAdd && a.mode != modeCheck {
		return
	}
	h, e := o.history(a.object), o.event(i)
	if a.mode == modeAdd && !h.counted {
		h.counted, h.credits = true, append(h.credits, credit{step: -1, left: a.counter})
	}
	var ordered bool
	switch {
	case a.mode == modeCheck:
		ordered = !slices.ContainsFunc(h.credits, func(c credit) bool { return !o.precedes(c.step, e) })
	case a.delta > 0:
		ordered = !slices.ContainsFunc(h.checks, func(step int) bool { return !o.precedes(step, e) })
		h.credits = append(h.credits, credit{step: i, left: a.delta})
	default:
		owed := -a.delta
		for k := len(h.credits) - 1; k >= 0 && owed > 0; k-- {
			if c := &h.credits[k]; o.precedes(c.step, e) {
				paid := min(c.left, owed)
				c.left, owed = c.left-paid, owed-paid
			}
		}
		ordered = owed == 0
	}
	if x := (exception{class: a.class, kind: exceptOverlap}); !ordered && !slices.Contains(o.broken, x) {
		o.broken = append(o.broken, x)
	}
}

// describe returns the race of two steps. needs is the latest step without which the last cannot be taken.
func (o *order) describe(first, last, needs int) *race {
	x, e := &o.race, o.event(last)
	*x = race{order: o, first: first, last: last, leaders: x.leaders[:0]}
	for step := first + 1; step < last; step++ {
		if o.event(step).latest >= first {
			continue
		}
		if leader := o.recording.steps[step].goroutine; o.precedes(step, e) {
			x.leaders = slices.Insert(x.leaders, 0, leader)
		} else {
			x.leaders = append(x.leaders, leader)
		}
	}
	if needs < first && !slices.ContainsFunc(o.conflicts, x.isBetween) {
		x.second = o.recording.steps[last].goroutine
	}
	return x
}

// isBetween reports whether a step is between those of the race, and does not come after the first.
func (x *race) isBetween(step int) bool {
	return x.first < step && step < x.last && !x.order.precedes(x.first, x.order.event(step))
}

// overtaken returns what those steps access. Objects with a number above known are told apart only by their class.
func (x *race) overtaken(known uint32) (accesses []stepAccess) {
	for step := x.first + 1; step < x.last; step++ {
		if !x.isBetween(step) {
			continue
		}
		for _, a := range x.order.recording.accessesOf(step) {
			a = stepAccess{object: min(a.object, known+1), class: a.class, mode: a.mode}
			if a.mode < modeSignal && !slices.Contains(accesses, a) {
				accesses = append(accesses, a)
			}
		}
	}
	return accesses
}
