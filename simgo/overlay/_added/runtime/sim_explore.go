package runtime

// A run of a systematic search is a replay that also lists its alternatives: the choices that it could have
// made after the last given choice. The search adds one alternative to the given choices, and runs again.
//
// The reduced search uses this file only to list the choices that it has made; see sim_record.go.
//
// One reduction applies to the bounded search too. A goroutine is not preempted if it has done nothing since the scheduler last
// had a choice. The other goroutine could have run at that earlier choice, with no more
// preemptions and, in a program without data races, with the same result.

// simExplored is what the current run has listed. There is one simulation at a time.
var simExplored simExploration

type simExploration struct {
	simObservations
	unmet  int    // given choices that have not come up yet
	path   uint64 // a hash of all decisions so far
	yields int    // forced yields that were undone
	listed int
	list   [1 << 14]simAlternative

	lastTimer  uintptr // see noteFiring
	lastFiring int64
}

// simMostYields is how often a run lets a goroutine go on that has used up its patience. Beyond that it
// probably spins, and has infinitely many schedules.
const simMostYields = 50

func (e *simExploration) begin(given int) {
	e.simObservations, e.unmet, e.path, e.yields, e.listed = simObservations{}, given, 0, 0, 0
	e.lastFiring = 0
}

func simAlternatives() ([]simAlternative, simObservations) {
	e := &simExplored
	return e.list[:e.listed], e.simObservations
}

// reach notes a decision among n alternatives, and reports whether they are to be listed.
func (e *simExploration) reach(key uint64, n uint32, given bool) bool {
	e.path = simMix(e.path+uint64(n), key)
	if !given {
		return e.unmet == 0
	}
	if e.unmet--; e.unmet == 0 {
		e.arrived = e.path
	}
	return false
}

func (e *simExploration) add(gp *g, key uint64, kind, value uint32, cost uint8) {
	if e.listed == len(e.list) {
		e.partial = true
		return
	}
	e.list[e.listed] = simAlternative{key: key, path: e.path, process: gp.sim.process, value: value, kind: uint8(kind), cost: cost}
	e.listed++
}

// visit lists the preemptions of the running goroutine at its current visit. If stalls are aimed, a timer can preempt too.
func (e *simExploration) visit(gp *g, p *simProcess, key uint64, given bool) {
	b := &gp.bubble.sim
	if !e.reach(key, b.waiting, given) {
		return
	}
	for x := b.head.ptr(); x != nil && gp.sim.hooks > 1; x = x.schedlink.ptr() {
		e.add(gp, key, simChooseSwitch, x.simTag(), simPreempts)
	}
	if !b.aims() {
		return
	}
	first := e.listed
	for v := range p.aimedStalls {
		e.addStall(gp, key, v, first)
	}
}

// addStall lists a stall among those that begin at list[first]. It keeps them sorted, and lists each once.
func (e *simExploration) addStall(gp *g, key uint64, v uint32, first int) {
	for _, a := range e.list[first:e.listed] {
		if a.value == v {
			return
		}
	}
	e.add(gp, key, simChooseStall, v, simPreempts)
	for i := e.listed - 1; i > first && e.list[i].value < e.list[i-1].value; i-- {
		e.list[i], e.list[i-1] = e.list[i-1], e.list[i]
	}
}

// guidedVisit returns the choice that the reduced search makes at a visit. Its value is 0 if there is none.
func (e *simExploration) guidedVisit(gp *g, key uint64) simChoice {
	if v := simRecorded.stallAtVisit(gp); v != 0 {
		e.add(gp, key, simChooseStall, v, simImplied)
		return simChoice{kind: simChooseStall, value: v}
	}
	next := simRecorded.visit(gp)
	if next == nil {
		return simChoice{}
	}
	e.add(gp, key, simChooseSwitch, next.simTag(), simImplied)
	return simChoice{kind: simChooseSwitch, value: next.simTag()}
}

// guidedChoice returns the value of a select or a pick in the reduced search.
func (e *simExploration) guidedChoice(gp *g, key uint64, kind, n uint32) uint32 {
	v := simRecorded.picked
	if kind == simChooseSelect {
		v = simRecorded.chooseCase(n)
	}
	if v != 0 {
		e.add(gp, key, kind, v, simImplied)
	}
	return v
}

// choice lists the alternatives of a select or a pick. v is the given value. It returns the value to use.
func (e *simExploration) choice(gp *g, key uint64, kind, n, v uint32) uint32 {
	b := &gp.bubble.sim
	e.concurrent = e.concurrent || kind == simChoosePick // as with parallel subtests
	yields := kind == simChoosePick && b.yielding        // the last of the n goroutines has the turn now
	if yields && b.impatient {
		if e.yields++; e.yields > simMostYields || e.listed == len(e.list) {
			e.partial = true
			simRecorded.stop(true)
			return 0
		}
		e.add(gp, key, kind, n-1, simImplied)
		return n - 1
	}
	if b.guided {
		return e.guidedChoice(gp, key, kind, n)
	}
	if e.reach(key, n, v != 0) {
		for i := uint32(1); i < n; i++ {
			cost := uint8(simCostsNothing)
			if yields && i == n-1 {
				cost = simPreempts // or a loop around runtime.Gosched would have infinitely many free schedules
			}
			e.add(gp, key, kind, i, cost)
		}
	}
	return v
}

// simResumesIdle reports whether a goroutine that gets the turn has nothing left to do of the operation in
// which it waited. A goroutine that waited for a lock has yet to take it.
func simResumesIdle(gp *g) bool {
	switch gp.waitreason {
	case waitReasonChanReceive, waitReasonChanSend, waitReasonSelect, waitReasonSleep,
		waitReasonSynctestChanReceive, waitReasonSynctestChanSend, waitReasonSynctestSelect:
		return true
	}
	return false
}
