package engine

import (
	"time"

	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/state"
)

// customerNode is the name of the node that sends the steps and the reads.
const customerNode = "customer"

// moment is the client's shortest pause.
const moment = 100 * time.Millisecond

// client sends the requests of one run, and records what it sees. It judges nothing.
type client struct {
	*Scenario
	model   *model
	system  *system
	history *faultline.Client

	session      session
	otherSession *session // of the first side, after a step has raced with itself; may be nil
	preparations []preparation
	onRenewal    func(step int, got *answer) // is told when the client has signed in again; may be nil
	firing       *firing                     // nil unless a job is nearly due
	stopped      *stoppedServer              // nil until a signal has raced
	pending      int                         // how many steps wait for their responses
	lastSent     int                         // the index of a step
	hasRead      bool
	hasGivenUp   bool          // some request has got no response, or a server failure
	timeout      time.Duration // for an answer; 0 for the usual timeout
}

// send sends a step, and remembers what it saves.
func (c *client) send(step int) *answer {
	got := c.sendFrom(c.session, step, 0)
	if c.signsInAgain(got) {
		got = c.sendFrom(c.session, step, 0)
	}
	c.session = c.session.with(got)
	if c.steps[step].prepares && got.OK() {
		c.preparations = append(c.preparations, preparation{step, got.supplies})
	}
	return got
}

// sendFrom sends a step with the values of a session, and records it in the history.
func (c *client) sendFrom(s session, step, replica int) *answer {
	op := c.history.Invoke(c.steps[step].name, nil)
	c.pending, c.lastSent = c.pending+1, step
	got := c.call(&c.steps[step].action, s, replica)
	if c.pending--; len(c.streams) > 0 && !got.IsServed() && c.system.hasFault() {
		c.interruptStreams()
	}
	usual := c.model.steps[step].answer
	if got.OK() && usual != nil && usual.OK() && got.status/100 != usual.status/100 {
		got.Outcome, got.Problem = judge.Unknown, statusText(got.status) // such as a form that is shown again, in place of a redirect
	}
	if got.Outcome != judge.SignedOut && c.model.isSignedOut(got) {
		got.Class, got.Problem = signedOut, statusText(got.status)
	}
	got.keep(c.steps[step].saves)
	got.isAsListed = c.model.spec.Steps[step].EndsAsListed(&got.Answer)
	if got.OK() {
		op.OK(nil)
	} else {
		op.Unknown(got.Problem)
	}
	return got
}

// sendAll sends some steps at the usual pace. It returns the answer of the first step that fails, or nil.
func (c *client) sendAll(steps []int) *answer {
	for _, step := range steps {
		if got := c.send(step); !got.isAsListed {
			return got
		}
		c.pauseAfter(step)
	}
	return nil
}

// pauseAfter waits for the short background work of a step.
func (c *client) pauseAfter(step int) { time.Sleep(c.model.steps[step].pause) }

// call sends a request. If no answer comes in time, it finds out where the request waits.
func (c *client) call(a *action, s session, replica int) *answer {
	c.passOnSession(s)
	sent := c.system.now()
	got := a.call(s, max(replica, a.replica), max(c.timeout, c.model.timeout()))
	c.hasGivenUp = c.hasGivenUp || !got.IsServed()
	if got.Reason == judge.TimedOut {
		if wait, ok := c.system.requestWaitingSince(sent); ok {
			got.BlockedBy = wait.Cause
			got.Detail += "; " + wait.Summary
		}
	}
	return got
}

// read sends all reads.
func (c *client) read() *judge.Reading { return c.readingOf(c.sendReads()) }

func (c *client) sendReads() (answers []*answer) {
	for _, read := range c.reads {
		c.system.announceRead(c.history.Node(), read.name)
		got := c.call(read, c.session, 0)
		if c.signsInAgain(got) {
			c.system.announceRead(c.history.Node(), read.name)
			got = c.call(read, c.session, 0)
		}
		c.session = c.session.with(got)
		answers = append(answers, got)
	}
	return answers
}

// sendRead sends a read that is under test itself, so the history records it.
func (c *client) sendRead(s session, read int) *answer {
	op := c.history.Invoke(c.reads[read].name, nil)
	got := c.call(c.reads[read], s, 0)
	if got.OK() {
		op.OK(nil)
	} else {
		op.Unknown(got.Problem)
	}
	return got
}

// rereadFrom sends one read with the values of a session.
func (c *client) rereadFrom(s session, read int) *judge.Reading {
	c.system.announceRead(c.history.Node(), c.reads[read].name)
	return c.readingOfOne(read, c.call(c.reads[read], s, 0))
}

// readingOfOne returns the record of one answer, in which the other reads match anything.
func (c *client) readingOfOne(read int, got *answer) *judge.Reading {
	answers := make([]*answer, len(c.reads))
	for i, other := range c.reads {
		answers[i] = failed("not sent", "")
		answers[i].Request, answers[i].lacks = other.name, "its turn"
	}
	answers[read] = got
	return c.readingOf(answers)
}

// readingOf returns the record of the answers that the reads have just got.
func (c *client) readingOf(answers []*answer) *judge.Reading {
	began := c.system.Sim.Start()
	r := &judge.Reading{
		State:         &state.State{Began: began, At: began.Add(c.system.now())},
		Age:           c.system.age(),
		Circumstances: c.system.circumstances(),
	}
	r.WasReadEarlier, c.hasRead = c.hasRead, true
	inSimulator(func() {
		r.State.Values = c.session.followed()
		if c.otherSession != nil {
			r.State.OtherValues = c.otherSession.followed()
		}
		for i, got := range answers {
			r.Answers = append(r.Answers, &got.Answer)
			r.State.Answers = append(r.State.Answers, c.stateOf(c.reads[i], got))
		}
		c.system.readSize += r.State.Size()
	})
	return r
}

// stateOf returns the answer of a read as a part of a state.
func (c *client) stateOf(read *action, got *answer) state.Answer {
	s := state.Answer{Read: got.Request, Skipped: got.lacks != "", Problem: got.Problem, Detail: got.Detail}
	s.Replica = read.replicaName
	switch {
	case !got.OK():
		s.IsOutage = !got.IsDeclined()
	case read.stream != nil:
		s = state.Events(got.Request, got.events, got.delivery)
		s.Skipped = s.Skipped || got.delivery == 0
	case read.fake != nil:
		s.Value = read.fake.byRoute(got.Body, c.model.routes, c.model.spec.AtLeastOnce)
	case got.rows != nil:
		s.Value = state.Table(got.rows, c.system.Services.Columns)
	default:
		s.Value = state.Parse(got.Body)
	}
	return s
}
