package scenario

import (
	"fmt"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/scenario/internal/state"
)

// checkInOrder sends the steps in order while faults strike, and checks that they are kept and whole.
//
// The customer stops after the step that a fault has hit, and checks the state when the faults are over. So only one step
// is in doubt, and no later step can cover up a loss. The other steps follow without faults.
func (c *customer) checkInOrder() {
	done, refusal := c.sendUntilHit()
	c.sleepUntil(c.parts.Plan.Quiet)
	inSimulator(c.parts.Plan.EndSurvey)
	c.endDeadSessions()
	if c.model.failure != "" {
		c.fail(worksCheck, "a run without faults fails\n"+c.model.failure)
	}
	end, canGoOn := inOrder(done), true
	if refusal != nil {
		end, canGoOn = c.resolve(done, refusal)
	}
	if found, got, restarted := c.awaitLasting(end); found == none {
		c.failKept(got, end, restarted)
	}
	for next := len(end.steps); canGoOn && next < len(c.steps); next++ {
		end = inOrder(next + 1)
		if got := c.send(next); !got.ok() {
			end, canGoOn = c.resolve(next, got)
		}
		time.Sleep(c.model.steps[next].pause)
	}
	c.sleepUntil(c.parts.Plan.End) // a worker may still repeat something
	if c.hasHitJob {               // and may wait for the job's lease before that
		c.sleepUntil(c.parts.Plan.Quiet + c.model.patience())
	}
	if found, got := c.await(end); found == none {
		c.failKept(got, end, false)
	}
}

// sendUntilHit returns how many steps have succeeded, and the answer to the next step if that has failed.
func (c *customer) sendUntilHit() (done int, refusal *answer) {
	boots := c.boots()
	for i, step := range c.steps {
		inSimulator(func() { c.parts.Plan.Survey().BeginStep(step.name, !step.prepares) })
		if got := c.send(i); !got.ok() {
			c.hasHitJob = c.model.steps[i].hasJob && !slices.Equal(c.boots(), boots) // the job can begin before the answer
			return i, got
		}
		time.Sleep(c.model.steps[i].pause)
		if !slices.Equal(c.boots(), boots) || c.hasBrokenCall() {
			c.hasHitJob = c.model.steps[i].hasJob
			return i + 1, nil
		}
	}
	inSimulator(c.parts.Plan.Survey().EndSteps)
	return len(c.steps), nil
}

// endDeadSessions lets the services notice the clients that have lost their power. PostgreSQL keeps the locks of such
// a session until its first keepalive probe, which by default takes two hours. That is no bug of the program.
func (c *customer) endDeadSessions() {
	time.Sleep(moment) // all machines are back
	c.inEvent(func(done func()) {
		for _, name := range c.parts.Services.Names() {
			c.parts.Machines.Streams.Host(name).Probe()
		}
		done()
	})
}

// boots returns how often each node has started, or 0 if it is down.
func (c *customer) boots() (boots []int) {
	inSimulator(func() {
		for _, n := range c.parts.Sim.Nodes() {
			if n.State() != kernel.Down {
				boots = append(boots, n.Boot())
			} else {
				boots = append(boots, 0)
			}
		}
	})
	return boots
}

// hasBrokenCall reports whether a fault has broken a call. A hold breaks nothing, and later steps may overtake it.
func (c *customer) hasBrokenCall() (broken bool) {
	inSimulator(func() {
		broken = slices.ContainsFunc(c.parts.Machines.Injector.Faults(), func(f fault.Fault) bool {
			info, _ := f.Kind.Info()
			return f.Outcome == fault.Fired && info.Area == fault.AreaCall && f.Kind != fault.HoldCall
		})
	})
	return broken
}

// doubt is a step that has failed, with the states that may follow.
type doubt struct {
	*Step
	index                int
	refusal              *answer
	before, after, twice course
}

// resolve finds out what has become of a step that has failed, and repeats it if it has not happened. It returns the
// course that the run has taken, and whether the later steps can follow.
func (c *customer) resolve(i int, refusal *answer) (end course, canGoOn bool) {
	d := &doubt{c.steps[i], i, refusal, inOrder(i), inOrder(i + 1), inOrder(i + 1).then(i)}
	if d.prepares {
		return c.prepareAgain(d), true
	}
	found, first := c.awaitBriefly(d.saves, d.before, d.after)
	if c.hasHappened(d, first) {
		return c.afterLostAnswer(d, first), false
	}
	last, again := first, refusal
	c.poll(c.model.patience(), func() bool {
		if again = c.send(i); again.ok() {
			return true
		}
		last = c.look(d.saves...)
		return c.hasHappened(d, last) || c.isRefusedAsRepeat(d, again, last)
	})
	if !again.ok() {
		return c.afterFailedRetries(d, again, last), false
	}
	ends := []course{d.after}
	if !d.isIdempotent && !d.isOnce { // the first try may have been under way
		ends = append(ends, d.twice)
	}
	repaired, got := c.await(ends...)
	switch {
	case repaired == none && found == none:
		c.failHalfDone(d, first, "\nthe retry has succeeded, and then:"+listDifferences(c.diff(got, d.after, true)))
	case repaired == none:
		c.failUnlessKept(d, got)
		c.noteWrongField(got, d.after)
		c.blame(d.name, canBeRepeated, fmt.Sprintf("%s has failed, and its retry has succeeded with a wrong result\nit got %v%s",
			d.name, refusal, c.compareWith(got, d.after, "a step that has succeeded at once"))+gapHint(c.diff(got, d.after, true)))
	case found == none:
		c.note("%s can fail half done, and a retry repairs that", d.name)
	}
	isSure := repaired == 0 && (d.isIdempotent || !c.matches(first, d.after, false))
	return ends[repaired], isSure
}

// gapHint returns a line of advice if a retry has only got a higher number. It may be an ID that no reference run has shown.
func gapHint(differences []state.Difference) string {
	if len(differences) != 1 || !differences[0].MayBeGap() {
		return ""
	}
	return fmt.Sprintf("\nif this number is an ID that may have gaps, Save it, or add s.Ignore(%q)", differences[0].Field)
}

// prepareAgain repeats a preparation that has failed. It need not be whole, but the service must recover. If it has left
// something behind, nothing more can be checked.
func (c *customer) prepareAgain(d *doubt) course {
	var again *answer
	isAnswered := c.poll(c.model.patience(), func() bool {
		again = c.send(d.index)
		return again.ok() || again.status/100 == 4 || again.problem == c.reference(d.twice, false).last
	})
	if !isAnswered {
		c.fail(recoversCheck, fmt.Sprintf("%s still fails %v after the faults\nit gets %v", d.name, c.model.patience(), again))
	}
	if found, _ := c.awaitBriefly(nil, d.after); found == none || !again.ok() {
		c.note("a fault has spoiled the preparation %s, so the later steps were not checked", d.name)
		c.leave()
	}
	return d.after
}

const recoversCheck = "the service recovers"

// hasHappened reports whether a state shows the whole effect of a step that has failed.
func (c *customer) hasHappened(d *doubt, got *state.State) bool {
	both := []course{d.before, d.after}
	found := c.match(got, both, false)
	if found == none {
		found = c.match(got, both, true)
	}
	return found == 1
}

// isRefusedAsRepeat reports whether a retry has failed because the step has happened, although no read shows that.
func (c *customer) isRefusedAsRepeat(d *doubt, again *answer, got *state.State) bool {
	return c.matches(got, d.after, false) && c.reference(d.twice, false).last == again.problem
}

// afterLostAnswer deals with a step that has happened although it has failed. Later steps may need its answer.
func (c *customer) afterLostAnswer(d *doubt, got *state.State) course {
	if !d.isIdempotent && !d.isOnce {
		c.forget(d, got)
		return d.after
	}
	again := c.send(d.index)
	if !again.ok() {
		c.forget(d, got)
	}
	if !again.ok() && d.isIdempotent && again.problem != c.reference(d.twice, false).last {
		c.note("%s can get %s when it is repeated, and the state is right", d.name, again.problem)
	}
	if again.ok() && d.isOnce {
		c.blame(d.name, succeedsOnce, fmt.Sprintf("%s has succeeded again after it had happened\nthe first try got %v", d.name, d.refusal))
	}
	time.Sleep(c.model.steps[d.index].pause)
	if found, got := c.await(d.after); found == none {
		c.blame(d.name, isSafeToRepeat, fmt.Sprintf("%s has a second effect when it is repeated\nthe first try got %v%s",
			d.name, d.refusal, c.compareWith(got, d.after, "one step")))
	}
	return d.after
}

// forget drops the values that a lost answer would have replaced, and notes which reads need them.
func (c *customer) forget(d *doubt, got *state.State) {
	for _, s := range d.saves {
		delete(c.values, s.name)
	}
	usual := c.reference(d.after, false).states[0]
	for i, a := range got.Answers {
		if a.Skipped && !usual.Answers[i].Skipped {
			c.note("%s could not be read after %s had lost its answer", a.Read, d.name)
		}
	}
}

// afterFailedRetries judges a step whose retries have all failed. got is the state after the last of them.
func (c *customer) afterFailedRetries(d *doubt, again *answer, got *state.State) course {
	switch {
	case c.hasHappened(d, got), c.isRefusedAsRepeat(d, again, got):
		c.forget(d, got)
		return d.after
	case !c.matches(got, d.before, true):
		c.failHalfDone(d, got, fmt.Sprint("\nthe last retry got ", again))
	case !c.reference(d.after, true).expires:
		c.blame(d.name, canBeRepeated, fmt.Sprintf("%s has failed without an effect, and fails again each time\n"+
			"it got %v\nafter %v without faults, it still gets %v", d.name, d.refusal, c.model.patience(), again))
	}
	c.note("%s cannot be repeated after a while, also without faults", d.name)
	return d.before
}

// failHalfDone fails the run for the state that a step has left. retry says what has come of repeating the step.
func (c *customer) failHalfDone(d *doubt, got *state.State, retry string) {
	c.failUnlessKept(d, got)
	c.noteWrongField(got, d.after)
	c.blame(d.name, isWhole, fmt.Sprintf("%s has failed half done, and a retry does not repair that\nit got %v%s%s",
		d.name, d.refusal, c.compareWith(got, d.after, "a step that has happened"),
		c.compareWith(got, d.before, "a step that has not happened"))+retry)
}

// failUnlessKept fails the run if a step has failed because an earlier step was lost.
func (c *customer) failUnlessKept(d *doubt, got *state.State) {
	wrong := c.diff(got, d.before, true)
	isOfEarlierStep := func(x state.Difference) bool {
		return !c.model.steps[d.index].changes(x.Field) && c.model.lastToChange(x.Field, d.index) != none
	}
	if len(wrong) > 0 && (c.firstLost(got, d.index) != none || slices.ContainsFunc(wrong, isOfEarlierStep)) {
		c.failKept(got, d.before, false)
	}
}

// firstLost returns a step among the first n, if the state is exactly the state before that step. Otherwise it returns none.
func (c *customer) firstLost(got *state.State, n int) int {
	for i := n - 1; i >= 0; i-- {
		isBefore := c.matches(got, inOrder(i), false) && !showsMore(got, c.reference(inOrder(i), false).states[0])
		if isBefore && !c.matches(got, inOrder(i+1), false) {
			return i
		}
	}
	return none
}

// showsMore reports whether a read has succeeded that an earlier state could not make, such as before signing in.
func showsMore(got, earlier *state.State) bool {
	for i, a := range got.Answers {
		if earlier.Answers[i].Skipped && !a.Skipped && a.Problem == "" {
			return true
		}
	}
	return false
}

// failKept fails the run because a state is not the end of a course. It blames the step whose effect is wrong.
func (c *customer) failKept(got *state.State, end course, restarted bool) {
	wrong := c.diff(got, end, true)
	done := slices.Max(append([]int{-1}, end.steps...)) + 1
	details := "\ncompared with a run without faults:" + listDifferences(wrong)
	if restarted {
		details += "\nthe state was right until the servers were restarted with SIGTERM"
	}
	blamed, field := c.firstLost(got, done), wrong[0].Field
	c.isLost, c.wrong = blamed != none, wrong
	for _, d := range wrong {
		if blamed == none && !d.IsOutage() {
			blamed = c.model.lastToChange(d.Field, done)
		}
		if blamed != none && c.model.steps[blamed].changes(d.Field) {
			field = d.Field
			break
		}
	}
	switch {
	case blamed != none:
		name := c.steps[blamed].name
		c.wrongField = field.String()
		c.blame(name, isKept, fmt.Sprintf("%s has happened, but %v is wrong%s", name, field, details))
	case wrong[0].IsOutage():
		c.fail(recoversCheck, fmt.Sprintf("%s still fails %v after the faults%s", field.Read, c.model.patience(), details))
	}
	c.fail("only steps change the state", fmt.Sprintf("%v has changed, although no step changes it%s\n"+
		"if a fault may change this field, add s.Ignore(%q)", field, details, field))
}
