package scenario

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/scenario/internal/state"
)

// race is a way to send the two steps of a pair.
type race struct {
	*pair
	leader int  // the side that is sent first, 0 or 1
	atOnce bool // the other side does not wait until the leader is held up
}

// checkRace sends two steps so that they overlap, and checks that they end like one of their two orders.
func (c *customer) checkRace(r race) {
	c.race = r
	c.sendAll(r.before)
	known := maps.Clone(c.values)
	answers := c.sendOverlapping(r, known, func() {})
	c.remember(answers[:])
	time.Sleep(max(c.model.steps[r.steps[0]].pause, c.model.steps[r.steps[1]].pause))
	c.checkAnswers(r.pair, answers)

	ends := c.possibleEnds(r.pair, answers)
	found, got, restarted := c.awaitLasting(ends...)
	switch {
	case found != none:
		c.checkSuccesses(r.pair, answers, got, ends)
		c.noteAnswers(r.pair, answers, ends[found])
	case restarted: // many pairs can share this cause, so it does not name them in its first line
		c.fail(restartCheck, "the state is right until the servers are restarted with SIGTERM\nthe last steps were "+r.name+
			c.compareWith(got, ends[0], "a run without a restart"))
	case c.retryRepairs(r.pair, answers, known):
		c.note("%s can leave a step half done, and a retry repairs that", r.name)
	default:
		c.failRace(r.pair, answers, got)
	}
}

// sendAll sends steps that have succeeded in a reference run.
func (c *customer) sendAll(steps []int) {
	for _, i := range steps {
		if got := c.send(i); !got.ok() {
			c.fail(worksCheck, fmt.Sprintf("%s fails without a fault\nit got %v", c.steps[i].name, got))
		}
		time.Sleep(c.model.steps[i].pause)
	}
}

// sendOverlapping sends the leader. It sends the other side as soon as something is held up, or else when the
// leader's work is over. It calls between before that.
func (c *customer) sendOverlapping(r race, known values, between func()) (answers [2]*answer) {
	const glance = 5 * time.Millisecond
	leader, follower := r.steps[r.leader], 1-r.leader
	other := make(chan *answer, 1)
	isOver := false
	go func() {
		for !r.atOnce && !isOver && !c.isHeldUp() {
			time.Sleep(glance)
		}
		between()
		other <- c.sendWith(c.steps[r.steps[follower]], known, follower)
	}()
	answers[r.leader] = c.sendWith(c.steps[leader], known, r.leader)
	defer time.AfterFunc(c.model.steps[leader].pause, func() { isOver = true }).Stop()
	answers[follower] = <-other
	return answers
}

func (c *customer) isHeldUp() (held bool) {
	inSimulator(func() { held = len(c.parts.Machines.Injector.Active()) > 0 || c.parts.Programs.Runtime.Stalled() })
	return held
}

// remember keeps what the sides of a pair have saved. The second side wins in every order, so that the reads
// ask for the same things.
func (c *customer) remember(answers []*answer) {
	for _, got := range answers {
		if got != nil {
			maps.Copy(c.values, got.saved)
		}
	}
}

// checkAnswers fails the run for answers that are wrong whatever the state is.
func (c *customer) checkAnswers(p *pair, answers [2]*answer) {
	step := c.steps[p.steps[0]]
	bothSucceed := answers[0].ok() && answers[1].ok()
	switch {
	case bothSucceed && p.isDouble() && step.isOnce:
		c.blame(step.name, succeedsOnce, step.name+" has succeeded twice")
	case !bothSucceed && c.parts.Services.HaveDeadlocked():
		c.blame(p.name, areSerial, p.name+" deadlock in the database, and one of them fails"+c.listAnswers(p, answers)+
			"\ntake the locks in the same order, or repeat a transaction after a deadlock")
	}
}

const restartCheck = "steps survive a restart"

// checkSuccesses fails the run if a step has succeeded, and the state fits only an order that refuses that step.
func (c *customer) checkSuccesses(p *pair, answers [2]*answer, got *state.State, ends []course) {
	for side, a := range answers {
		withEffect := slices.DeleteFunc(slices.Clone(ends[:min(len(ends), 2)]), func(end course) bool {
			return c.reference(end, false).sides[side] != ""
		})
		if !answers[1-side].ok() {
			withEffect = append(withEffect, p.course(side))
		}
		isInDoubt := a.ok() && !p.isDouble() && len(withEffect) > 0 && c.match(got, withEffect, false) == none
		if isInDoubt && c.match(got, withEffect, true) == none {
			c.blame(p.name, areSerial, p.name+" end like neither of their orders"+c.listAnswers(p, answers)+
				c.compareWith(got, withEffect[0], "an order in which "+c.steps[p.steps[side]].name+" succeeds"))
		}
	}
}

// possibleEnds returns the courses like which a pair may end. A step that has failed need not have happened.
func (c *customer) possibleEnds(p *pair, answers [2]*answer) []course {
	ends := []course{p.course(0, 1), p.course(1, 0)}
	if p.isDouble() && c.steps[p.steps[0]].isIdempotent {
		ends = []course{p.course(0)}
	}
	for side, got := range answers {
		if !got.ok() {
			ends = append(ends, p.course(1-side))
		}
	}
	if !answers[0].ok() && !answers[1].ok() {
		ends = append(ends, p.course())
	}
	return ends
}

// retryRepairs repeats the steps that have failed, and reports whether the state is right afterward.
func (c *customer) retryRepairs(p *pair, answers [2]*answer, known values) bool {
	if answers[0].ok() && answers[1].ok() {
		return false
	}
	for side, got := range answers {
		if !got.ok() {
			answers[side] = c.sendWith(c.steps[p.steps[side]], known, side)
		}
	}
	c.remember(answers[:])
	found, _ := c.await(c.possibleEnds(p, answers)...)
	return found != none
}

// noteAnswers notes answers that no order of the two steps has.
func (c *customer) noteAnswers(p *pair, answers [2]*answer, end course) {
	got := [2]string{answers[0].problem, answers[1].problem}
	answersAlike := func(order course) bool { return c.reference(order, false).sides == got }
	switch i := slices.IndexFunc(answers[:], func(a *answer) bool { return !a.ok() }); {
	case len(end.sides) == 2 && answersAlike(end), answersAlike(p.course(0, 1)), answersAlike(p.course(1, 0)):
	case i >= 0:
		c.note("%s can get %s, and the state is right", p.name, answers[i].problem)
	case p.isDouble():
		c.note("%s can both succeed, and the state is right; if only one may succeed, mark the step with Once", p.name)
	default:
		c.note("%s can both succeed, unlike in either order, and the state is right", p.name)
	}
}

func (c *customer) listAnswers(p *pair, answers [2]*answer) (text string) {
	if answers[0].ok() && answers[1].ok() {
		return "\nboth have succeeded"
	}
	for side, got := range answers {
		if !got.ok() {
			text += fmt.Sprintf("\n%s got %v", c.steps[p.steps[side]].name, got)
		}
	}
	return text
}

func (c *customer) failRace(p *pair, answers [2]*answer, got *state.State) {
	first, second := c.steps[p.steps[0]], c.steps[p.steps[1]]
	message := p.name + " end like neither of their orders" + c.listAnswers(p, answers)
	inOrder, reversed := c.diff(got, p.course(0, 1), true), c.diff(got, p.course(1, 0), true)
	switch {
	case p.isDouble() && first.isIdempotent:
		c.blame(first.name, isSafeToRepeat,
			first.name+" has a second effect when it is repeated"+c.compareWith(got, p.course(0), "one step"))
	case p.isDouble(), listDifferences(inOrder) == listDifferences(reversed):
		message += "\ncompared with one step after the other:" + listDifferences(inOrder)
	default:
		message += "\ncompared with " + first.name + " first:" + listDifferences(inOrder) +
			"\ncompared with " + second.name + " first:" + listDifferences(reversed)
	}
	nearest := inOrder
	if len(reversed) < len(inOrder) {
		nearest = reversed
	}
	c.wrongField, c.wrong = nearest[0].Field.String(), nearest
	c.blame(p.name, areSerial, message)
}
