package judge

import "slices"

// serialRun is a sequence that may explain the first groups of a history.
type serialRun struct {
	Sequence
	steps []*Op // has the operation behind each step of the sequence
}

// then returns the run that goes on with some operations.
func (r serialRun) then(ops ...*Op) serialRun {
	for _, op := range ops {
		r = r.thenAs(op, op.Move)
	}
	return r
}

func (r serialRun) thenAs(op *Op, m Move) serialRun {
	if r.Sequence = r.Then(m); m.Role == RoleStep {
		r.steps = append(slices.Clip(r.steps), op)
	}
	return r
}

func (r serialRun) includes(op *Op) bool { return slices.Contains(r.steps, op) }

// checkpoint is a state with the serial run that explains it.
type checkpoint struct {
	*Op
	run   serialRun
	depth Depth
}

// explanation is the result of the search for a serial run.
type explanation struct {
	run         serialRun
	checkpoints []checkpoint
	unexplained *Op // the first state that no serial run explains; nil if there is none
}

// explain looks for a serial run that explains the first n groups.
//
// Each reference costs whole simulations. So explain takes one state after another, and asks for
// thorough references only where the quick references do not suffice.
func (j *judge) explain(n int, lastDepth Depth) (e explanation) {
	s := search{judge: j, thoroughUntil: none}
	for i, g := range j.history.Groups[:n] {
		if !g[0].isCheckpoint() {
			e.run = s.ways(e.run, g)[0]
			continue
		}
		s.groups = j.history.Groups[:i+1]
		run, ok := s.find()
		if !ok && (i < n-1 || lastDepth == Thorough) {
			s.thoroughUntil = i
			run, ok = s.find()
		}
		if !ok {
			e.unexplained = g[0]
			break
		}
		e.run, e.checkpoints = run, append(e.checkpoints, checkpoint{g[0], run, s.depthAt(i)})
	}
	return e
}

// runBefore returns the serial run that leads up to an operation.
func (j *judge) runBefore(op *Op) serialRun { return j.explain(j.history.indexOf(op), Thorough).run }

// candidatesFor returns the serial runs that lead from the previous checkpoint to a state.
func (j *judge) candidatesFor(state *Op) []serialRun {
	h, s := j.history, search{judge: j}
	from := append(h.leadingUpTo(state), state)[0]
	runs := []serialRun{j.runBefore(from)}
	for _, g := range h.Groups[h.indexOf(from):h.indexOf(state)] {
		var longer []serialRun
		for _, run := range runs {
			longer = append(longer, s.ways(run, g)...)
		}
		runs = longer
	}
	return runs
}

// fitsCandidateFor reports whether a reading shows the end of one of those runs.
func (j *judge) fitsCandidateFor(got *Reading, state *Op) bool {
	var ends []Sequence
	for _, run := range j.candidatesFor(state) {
		ends = append(ends, run.Sequence)
	}
	return j.find(got, ends...) != none
}

// search is a depth-first search through the orders that a history allows.
type search struct {
	*judge
	groups        []Group
	thoroughUntil int // the index of the last group that may use thorough references

	// isLiteral makes the serial runs repeat the client's mishaps: lost responses, and signing in again.
	isLiteral bool
	// mayBeRefused has racing steps whose success the serial run need not repeat.
	mayBeRefused Group
}

func (s search) depthAt(group int) Depth {
	if group <= s.thoroughUntil {
		return Thorough
	}
	return Quick
}

// mostRenewals bounds the literal runs. A client that signs in at every try would otherwise ask
// for a new reference each time.
const mostRenewals = 8

// find returns a serial run for all groups. The client's mishaps rarely show in the state, so it
// first tries the runs without them, whose references are mostly known.
func (s search) find() (run serialRun, ok bool) {
	renewals := slices.DeleteFunc(opsOf(s.groups), func(op *Op) bool { return !op.IsRenewal })
	for _, s.isLiteral = range []bool{false, len(renewals) <= mostRenewals} {
		if run, ok = s.extend(serialRun{}, 0); ok {
			return run, true
		}
		if run, ok = s.findForEachWinner(); ok {
			return run, true
		}
	}
	return run, false
}

// findForEachWinner implements the tolerance [bothSucceed]. Each step that has won a race needs a
// serial run in which it succeeds, but the two steps need not have the same run.
func (s search) findForEachWinner() (run serialRun, ok bool) {
	race := s.history.race()
	if race == nil || s.history.indexOf(race[0]) >= len(s.groups) {
		return run, false
	}
	s.mayBeRefused = race
	if run, ok = s.extend(serialRun{}, 0); !ok || race.isDouble() {
		return run, ok
	}
	for _, winner := range slices.DeleteFunc(race.with(RoleStep), (*Op).hasFailed) {
		s.mayBeRefused = Group{race.rivalOf(winner)}
		canWin := slices.ContainsFunc(s.serialAnswers(winner, Quick), (*Answer).OK)
		if _, ok = s.extend(serialRun{}, 0); canWin && !ok {
			return run, false
		}
	}
	return run, true
}

// extend continues a run that explains the groups before an index.
func (s search) extend(run serialRun, index int) (_ serialRun, ok bool) {
	if index == len(s.groups) {
		return run, true
	}
	g := s.groups[index]
	if g[0].isCheckpoint() && !s.explainsState(run, g[0], s.depthAt(index)) {
		return run, false
	}
	for _, longer := range s.ways(run, g) {
		if whole, ok := s.extend(longer, index+1); ok {
			return whole, true
		}
	}
	return run, false
}

// explainsState reports whether a run ends in a state, and gives its steps the outcomes that they had.
// It asks for a thorough reference only if nothing else speaks against the run.
func (s search) explainsState(run serialRun, state *Op, depth Depth) bool {
	fitsQuick := s.fits(state.Reading, run.Sequence, Quick)
	if !fitsQuick && depth == Quick {
		return false
	}
	for _, op := range run.steps {
		mustSucceed := op.Answer.OK() && !op.IsRenewal && !slices.Contains(s.mayBeRefused, op)
		if want := s.answersIn(run, op, Quick); mustSucceed && len(want) > 0 && !want[0].OK() {
			return false
		}
	}
	ops := s.history.leadingUpTo(state)
	if before := first(ops, (*Op).isProvisional); before != nil && ops.has(RoleJob) && !s.isRepaired(before, state) {
		return false
	}
	if last := first(ops, (*Op).isLastTry); last != nil && !last.Answer.OK() && !s.explainsLastFailure(run, last, state.Reading) {
		return false
	}
	return fitsQuick || s.fits(state.Reading, run.Sequence, Thorough)
}

// isRepaired reports whether a wrong field has changed between two states. Otherwise only the
// references have changed, such as when a lost item expires there too.
func (j *judge) isRepaired(before, after *Op) bool {
	return slices.ContainsFunc(j.candidatesFor(before), func(run serialRun) bool {
		ref := j.reference(run.Sequence, Quick)
		if len(ref.stages) == 0 {
			return true
		}
		changes := ref.agedMask().Diff(after.Reading.State, before.Reading.State)
		return len(overlapping(j.diff(before.Reading, run.Sequence), changes)) > 0
	})
}

// explainsLastFailure reports whether a step may keep failing although the faults are over. It may
// if the serial run fails it too, or if the state shows that it has happened already.
func (s search) explainsLastFailure(run serialRun, op *Op, got *Reading) bool {
	if op.FirstTry != nil && run.includes(op.FirstTry) && !s.fits(got, FirstSteps(op.Index), Quick) {
		return true
	}
	if !run.includes(op) {
		run = run.then(op)
	}
	isRetry := op.FirstTry != nil && !s.Steps[op.Index].IsRefused
	return slices.ContainsFunc(s.answersIn(run, op, Quick), func(want *Answer) bool {
		return op.Answer.EndsLike(want) || !isRetry && op.Answer.IsDeclined() && want.IsDeclined()
	})
}

// ways returns the ways in which a serial run can go on with a group, the most likely first.
func (s search) ways(run serialRun, g Group) []serialRun {
	switch op := g[0]; {
	case len(g) > 1:
		return s.waysOfRace(run, g)
	case op.IsProbe:
	case op.stopsJob():
		return waysOfStoppedJob(run, op)
	case op.Role == RoleStep:
		return s.waysOfStep(run, op)
	case op.Role == RoleReconnect: // With both connections open, the subscriber need not count as gone.
		return []serialRun{run.then(op), run}
	case op.Role == RoleJob, op.Role == RoleWait, op.isOfSubscriber():
		return []serialRun{run.then(op)}
	case op.Role == RoleRestart && op.After > 0 && s.isLiteral: // A start may clean up what has grown old.
		return []serialRun{run, run.then(op)}
	case op.Role == RoleRestart: // Many jobs also run at each start.
		if i := slices.IndexFunc(run.Sequence, func(m Move) bool { return m.Role == RoleJob }); i >= 0 {
			return []serialRun{run, run.thenAs(op, run.Sequence[i])}
		}
	}
	return []serialRun{run} // Reads and restarts change nothing.
}

// waysOfStep makes a failed step optional.
func (s search) waysOfStep(run serialRun, op *Op) []serialRun {
	step, with := &s.Steps[op.Index], run.then(op)
	switch {
	case op.IsRenewal && !s.isLiteral:
		return []serialRun{run}
	case op.FirstTry != nil && s.isCompletedBy(run, op):
		return []serialRun{run}
	case op.Answer.OK(), step.EndsAsListed(op.Answer) && !op.IsStruck && !op.IsLastTry:
		return []serialRun{with}
	case op.IsLastTry && (op.FirstTry == nil || step.IsRefused):
		return []serialRun{with, run}
	case op.IsLastTry && !s.isLiteral: // The first try stands for all tries that have failed.
		return []serialRun{run}
	case s.isLiteral && step.Supplies && !op.IsRacing && !s.isSupersededByRetry(op):
		lost := op.Move
		lost.IsLost = true
		return []serialRun{run, run.thenAs(op, lost)}
	case op.IsLastTry:
		return []serialRun{run}
	}
	return []serialRun{run, with}
}

// isCompletedBy reports whether a retry only completes a step that the run already has. Otherwise
// the step may happen twice, because its first try may still have been under way.
func (s search) isCompletedBy(run serialRun, retry *Op) bool {
	step := &s.Steps[retry.Index]
	if race := s.history.race(); slices.Contains(race, retry.FirstTry) {
		return run.includes(retry.FirstTry) || step.IsIdempotent && race.isDouble() && run.Extent() > retry.Index
	}
	return run.includes(retry.FirstTry) && retry.Answer.OK() && (step.IsIdempotent || step.IsOnce)
}

// isSupersededByRetry reports whether a retry has fetched the response that a step has lost.
func (s search) isSupersededByRetry(op *Op) bool {
	retry := first(opsOf(s.history.Groups), func(later *Op) bool { return later.FirstTry == op })
	return retry != nil && s.isCompletedBy(serialRun{}.then(op), retry)
}

// waysOfRace returns both orders of a race, and then the runs without the steps that have failed.
func (s search) waysOfRace(run serialRun, race Group) (ways []serialRun) {
	changes := slices.DeleteFunc(slices.Clone(race), func(op *Op) bool { return op.Role == RoleRead })
	if len(changes) == 2 && race.isDouble() && s.Steps[race[0].Index].IsIdempotent {
		ways = []serialRun{run.then(race[0])} // Two copies count as one.
	} else {
		ways = s.inRealTime(ordersOf(run, race))
		for _, op := range changes {
			if len(changes) == 2 && (op.hasFailed() || op.Role == RoleReconnect) {
				ways = append(ways, run.then(race.rivalOf(op)))
			}
		}
	}
	if len(changes) > 0 && !slices.ContainsFunc(changes, func(op *Op) bool { return !op.hasFailed() }) {
		ways = append(ways, run)
	}
	return ways
}

// ordersOf returns the runs that have all steps and jobs of a race.
func ordersOf(run serialRun, race Group) []serialRun {
	if race.has(RoleRead) {
		return []serialRun{run.then(race.with(RoleStep)...)}
	}
	return []serialRun{run.then(race[0], race[1]), run.then(race[1], race[0])}
}

// orders returns the orders of the history's race.
func (j *judge) orders() []serialRun {
	race := j.history.race()
	return ordersOf(j.runBefore(race[0]), race)
}

func (g Group) rivalOf(op *Op) *Op { return g[1-slices.Index(g, op)] }

// answersIn returns what a step gets in a serial run, with one answer for each run of the reference.
func (j *judge) answersIn(run serialRun, op *Op, depth Depth) (answers []*Answer) {
	for _, ofSample := range j.reference(run.Sequence, depth).answers {
		answers = append(answers, ofSample[slices.Index(run.steps, op)])
	}
	return answers
}

// serialAnswers returns what a racing step gets in all orders.
func (j *judge) serialAnswers(op *Op, depth Depth) (answers []*Answer) {
	for _, order := range j.orders() {
		answers = append(answers, j.answersIn(order, op, depth)...)
	}
	return answers
}
