package engine

import (
	"slices"
	"time"

	"github.com/hmdsefi/faultline/scenario/internal/judge"
)

// sendPair sends two steps so that they overlap, and has them judged as serial.
func sendPair(c *checker, a attempt, orders []judge.Sequence) {
	if !c.reach(a.before) {
		return
	}
	before := c.session
	answers := overlapSteps(c.client, a, func() {})
	c.keepPair(a.steps, answers)
	time.Sleep(max(c.model.steps[a.steps[0]].pause, c.model.steps[a.steps[1]].pause))
	r := &judge.Race{
		Name:          a.name,
		Orders:        orders,
		Held:          a.held(),
		Answers:       recordsOf(answers),
		HasDeadlocked: c.system.Services.HaveDeadlocked(),
	}
	if !apply(c, judge.SerialAnswers, r).Passes() {
		return
	}

	got, isRight := c.await(c.read, r.Ends()...)
	r.Reading = got.Reading
	switch {
	case isRight:
		r.OtherView = readAsFirstSide(c.client, answers)
	case !r.BothSucceeded():
		r.Retried = retryPair(c, *r, a, before, answers)
	}
	v := apply(c, judge.Serial, r)
	if v.Passes() && v.RestsAfter > 0 {
		time.Sleep(v.RestsAfter)
		got, _ = c.await(c.readFinal, r.Ends()...)
		r.Reading, r.OtherView = got.Reading, nil
		v = apply(c, judge.Serial, r)
	}
	if v.Passes() && v.CanContinue && c.system.restart() {
		got, _ = c.await(c.read, r.Ends()...)
		c.consult(func(s *judge.Spec) judge.Verdict { return judge.Survives(s, r, got.Reading) })
	}
}

func recordsOf(answers [2]*answer) [2]*judge.Answer {
	return [2]*judge.Answer{&answers[0].Answer, &answers[1].Answer}
}

// overlapSteps sends the two steps of a pair. It calls between before it sends the second step.
func overlapSteps(c *client, a attempt, between func()) (answers [2]*answer) {
	send := func(side int) { answers[side] = c.sendFrom(c.session, a.steps[side], side) }
	overlap(c.system, a, c.model.steps[a.steps[a.leader]].pause, send, between)
	return answers
}

// overlap sends the leading side. It sends the other side as soon as something is held up, or else when the leader has
// had its answer and its pause. It calls between before that.
func overlap(s *system, a attempt, pause time.Duration, send func(side int), between func()) {
	const interval = 5 * time.Millisecond
	followed := make(chan struct{}, 1)
	isOver := false
	go func() {
		for !a.atOnce && !isOver && !s.isHeldUp() {
			time.Sleep(interval)
		}
		between()
		send(1 - a.leader)
		followed <- struct{}{}
	}()
	send(a.leader)
	defer time.AfterFunc(pause, func() { isOver = true }).Stop()
	<-followed
}

// readAsFirstSide reads with the values of the first side, if a step has raced with itself and a read needs such a value.
// Otherwise it returns nil.
func readAsFirstSide(c *client, answers [2]*answer) *judge.Reading {
	differs := func(name string) bool { return answers[0].Saved[name] != answers[1].Saved[name] }
	if c.otherSession == nil || !answers[1].OK() || !slices.ContainsFunc(c.model.usedByReads, differs) {
		return nil
	}
	first := *c
	first.session, first.otherSession = *c.otherSession, &c.session
	return first.read()
}

// retryPair sends the steps again that have failed in a race, and returns the record of that.
func retryPair(c *checker, r judge.Race, a attempt, before session, answers [2]*answer) *judge.Race {
	for side, got := range answers {
		if !got.OK() {
			answers[side] = c.sendFrom(before, a.steps[side], side)
		}
	}
	c.keepPair(a.steps, answers)
	r.Answers = recordsOf(answers)
	got, _ := c.await(c.read, r.Ends()...)
	r.Reading = got.Reading
	return &r
}
