package simgo

import "slices"

// Reduction is a systematic search that runs one schedule of each class of equivalent schedules. Two schedules
// are equivalent if every object sees its conflicting operations in the same order. A program without data
// races ends in the same state under both.
//
// This is dynamic partial-order reduction with source sets and sleep sets (Abdulla, Aronis, Jonsson and Sagonas,
// JACM 2017). It has no bound on preemptions, and it proves nothing until it is complete.
//
// Set [Alternatives.Reduction], and repeat a replay without choices until the search is complete or has
// given up. [Alternatives.Implied] then has the choices that each run has made. The zero value is ready to use.
type Reduction struct {
	// Stalls adds the schedules in which one goroutine stalls once, wherever a timer or an event of the simulator
	// can overtake it. It has no effect if [Runtime.LimitStalls] allows no stalls, or longer stalls than by default.
	Stalls bool
	// InOrder keeps the default order of goroutines, so that only the stall varies.
	InOrder bool

	guide     guide       // of the next run
	decisions []decision  // of the latest run, one for each step
	order     order       // of those steps
	stall     *trialStall // of the next run, or nil

	exits            bool // see Alternatives.Exits
	overtaken        bool // some run has had a place at which a stall can matter
	schedules        int
	surprises        int
	complete, gaveUp bool

	// See reduction_stall.go.
	needsSecondPass, inSecondPass bool
	lacksMoments                  bool // too many timers were due during a stall

	distort func(*recording) // lets tests plant mistakes
}

// Complete reports whether every class of schedules has run.
func (s *Reduction) Complete() bool { return s.complete }

// GaveUp reports whether the search cannot go on, because a run is too long, a goroutine spins, a long stall
// is allowed and a timer can overtake it, or runs do not repeat exactly.
func (s *Reduction) GaveUp() bool { return s.gaveUp }

// Schedules returns how many schedules have run.
func (s *Reduction) Schedules() int { return s.schedules }

// decision is a moment at which the scheduler decides who takes the next step.
type decision struct {
	path    uint64
	enabled []uint64
	held    bool // the search does not vary it

	goroutine uint64      // that takes the step in the latest run
	cases     []selection // of the selects within that step
	footprint footprint   // of that step, with all of the cases that have been tried

	places []*decisionPlace // at which a stall is yet to end the step, with these cases

	pending []uint64  // goroutines that are yet to take the step
	asleep  []sleeper // goroutines that have taken it, or whose next step has been covered at an earlier decision
	hopes   []hope
}

// hope says that a goroutine which is pending at a decision can stand in for another, unless its step
// there conflicts with the steps that it would overtake. Only running the step can tell.
type hope struct {
	goroutine, otherwise uint64
	overtakes            []stepAccess
}

// mostSurprises is how often a search begins again because a run has not repeated the steps of an earlier run.
// That happens when the standard library fills a cache, which it does only once.
const mostSurprises = 8

// learn takes the recording of a run, and makes the guide of the next.
func (s *Reduction) learn(r *recording, partial bool) {
	if s.distort != nil {
		s.distort(r)
	}
	s.schedules++
	branch := len(s.guide.goroutines) - 1 // the step that differs from the run before
	switch {
	case partial || r.partial:
		s.gaveUp = true
		return
	case len(r.broken) > 0 && !s.InOrder:
		s.restart(r.broken)
		return
	case branch >= 0 && (branch >= len(r.steps) || r.steps[branch].path != s.decisions[branch].path):
		s.surprises++
		s.gaveUp = s.surprises > mostSurprises
		s.restart(nil)
		return
	}
	s.extend(r, branch)
	s.learnStalls(r, branch)
	if s.InOrder {
		s.advance()
		return
	}
	if broken := s.order.findRaces(r, max(branch, 0), s.reverse); len(broken) > 0 {
		s.restart(broken)
		return
	}
	s.advance()
}

// prepare begins the search again if runs have other places to switch from now on.
func (s *Reduction) prepare(exits bool) {
	if exits != s.exits {
		s.exits, s.complete = exits, false
		s.restart(nil)
	}
}

// restart begins the search again, with more exceptions.
func (s *Reduction) restart(exceptions []exception) {
	s.guide = guide{exceptions: append(s.guide.exceptions, exceptions...), longestStall: s.guide.longestStall}
	s.decisions, s.schedules, s.stall = s.decisions[:0], 0, nil
	s.inSecondPass = false
}

// extend adds the decisions that a run has made after its guide.
func (s *Reduction) extend(r *recording, branch int) {
	end := len(r.steps)
	if r.redundant >= 0 {
		end = r.redundant
	}
	asleep := slices.Clone(s.guide.sleepers)
	for i := max(branch, 0); i < end; i++ {
		st := &r.steps[i]
		if i > branch {
			woken := func(x sleeper) bool { return x.wakes >= 0 && x.wakes < i }
			if slices.ContainsFunc(asleep, woken) {
				asleep = slices.DeleteFunc(slices.Clone(asleep), woken) // earlier decisions share the list
			}
			s.push(st, r.enabledAt(i), asleep)
		}
		d := &s.decisions[i]
		d.cases = append(d.cases[:0], r.casesOf(i)...)
		d.footprint.add(r.accessesOf(i))
	}
}

// push adds a decision. It uses the memory of the decision that was last in its place.
func (s *Reduction) push(st *step, enabled []uint64, asleep []sleeper) {
	n := len(s.decisions)
	s.decisions = slices.Grow(s.decisions, 1)[:n+1]
	d := &s.decisions[n]
	*d = decision{
		path:      st.path,
		enabled:   append(d.enabled[:0], enabled...),
		held:      st.held || s.InOrder,
		goroutine: st.goroutine,
		cases:     d.cases[:0],
		footprint: footprint{known: st.known, accesses: d.footprint.accesses[:0]},
		asleep:    slices.Clip(asleep),
	}
}

// add adds accesses to a footprint.
func (f *footprint) add(accesses []stepAccess) {
	for _, a := range accesses {
		if a.mode < modeSignal {
			f.accesses = append(f.accesses, a)
		}
	}
}

// reverse makes sure that some run has the two steps of a race in the other order.
func (s *Reduction) reverse(x *race) {
	if x.first >= len(s.decisions) || s.decisions[x.first].held {
		return
	}
	d := &s.decisions[x.first]
	if slices.ContainsFunc(x.leaders, d.covers) {
		return
	}
	if x.second == 0 {
		d.try(x.leaders[0])
		return
	}
	// The second goroutine could go first, but its step may access other objects when it comes earlier.
	if len(x.leaders) > 0 {
		h := hope{goroutine: x.second, otherwise: x.leaders[0], overtakes: x.overtaken(d.footprint.known)}
		if i := d.sleeper(x.second); i >= 0 {
			d.check(h, &d.asleep[i].footprint)
			return
		}
		d.hope(h)
	}
	d.try(x.second)
}

// sleeper returns the index of a goroutine in d.asleep, or -1.
func (d *decision) sleeper(goroutine uint64) int {
	return slices.IndexFunc(d.asleep, func(x sleeper) bool { return x.goroutine == goroutine })
}

// covers reports whether the runs in which a goroutine takes the step have been made or will be.
func (d *decision) covers(goroutine uint64) bool {
	return goroutine == d.goroutine || slices.Contains(d.pending, goroutine) || d.sleeper(goroutine) >= 0
}

// try lets a goroutine take the step in a later run. If it cannot, every other goroutine does.
func (d *decision) try(goroutine uint64) {
	candidates := d.enabled
	if slices.Contains(d.enabled, goroutine) {
		candidates = []uint64{goroutine}
	}
	for _, g := range candidates {
		if !d.covers(g) {
			d.pending = append(d.pending, g)
		}
	}
}

// hope keeps a hope until its goroutine has taken the step.
func (d *decision) hope(h hope) {
	same := func(old hope) bool {
		return old.goroutine == h.goroutine && old.otherwise == h.otherwise && slices.Equal(old.overtakes, h.overtakes)
	}
	if !slices.ContainsFunc(d.hopes, same) {
		d.hopes = append(d.hopes, h)
	}
}

// check tries the other goroutine of a hope that the footprint of its goroutine has dashed.
func (d *decision) check(h hope, f *footprint) {
	if slices.ContainsFunc(h.overtakes, f.conflicts) {
		d.try(h.otherwise)
	}
}

// backtrack varies the latest decision that has something left to try. It reports false if none has.
func (s *Reduction) backtrack() bool {
	for i := len(s.decisions) - 1; i >= 0; i-- {
		if d := &s.decisions[i]; s.nextStall(i) || d.nextCase() || d.nextGoroutine() {
			s.decisions = s.decisions[:i+1]
			s.makeGuide()
			return true
		}
	}
	return false
}

// nextCase lets the last select of the step that can take another case do so.
func (d *decision) nextCase() bool {
	for i := len(d.cases) - 1; i >= 0 && !d.held; i-- {
		if c := &d.cases[i]; c.taken+1 < c.ready {
			c.taken++
			d.cases = d.cases[:i+1]
			return true
		}
	}
	return false
}

// nextGoroutine puts the goroutine of the step to sleep, and lets a pending goroutine take the step.
func (d *decision) nextGoroutine() bool {
	for _, h := range d.hopes {
		if h.goroutine == d.goroutine {
			d.check(h, &d.footprint)
		}
	}
	if len(d.pending) == 0 {
		return false
	}
	d.asleep = append(d.asleep, sleeper{goroutine: d.goroutine, footprint: d.footprint})
	d.goroutine, d.pending = d.pending[0], d.pending[1:]
	d.cases, d.footprint.accesses = d.cases[:0], nil
	return true
}

// makeGuide makes the guide that repeats all decisions.
func (s *Reduction) makeGuide() {
	g := &s.guide
	g.goroutines, g.cases, g.sleepers = g.goroutines[:0], g.cases[:0], g.sleepers[:0]
	for i := range s.decisions {
		d := &s.decisions[i]
		g.goroutines = append(g.goroutines, d.goroutine)
		for _, c := range d.cases {
			g.cases = append(g.cases, c.taken)
		}
	}
	g.stall = 0
	if s.stall != nil {
		g.stall, g.stallPlace = s.stall.value, s.stall.place.index
	}
	for _, x := range s.decisions[len(s.decisions)-1].asleep {
		x.wakes = -1
		g.sleepers = append(g.sleepers, x)
	}
}

// ends returns where the entries of step i end in the lists of the recording.
func (r *recording) ends(i int) (accesses, enabled, cases int32) {
	if i+1 < len(r.steps) {
		next := &r.steps[i+1]
		return next.accesses, next.enabled, next.cases
	}
	return int32(len(r.accesses)), int32(len(r.enabled)), int32(len(r.cases))
}

func (r *recording) accessesOf(i int) []stepAccess {
	end, _, _ := r.ends(i)
	return r.accesses[r.steps[i].accesses:end]
}

func (r *recording) enabledAt(i int) []uint64 {
	_, end, _ := r.ends(i)
	return r.enabled[r.steps[i].enabled:end]
}

func (r *recording) casesOf(i int) []selection {
	_, _, end := r.ends(i)
	return r.cases[r.steps[i].cases:end]
}
