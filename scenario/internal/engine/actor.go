package engine

import (
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
)

// actor is something that can be a side of a race, or the target of a fault.
type actor interface {
	// act performs one operation. It returns nil if the operation has no response.
	act(c *client, from session, replica int) *answer
	// awaitWork waits for the background work of that operation.
	awaitWork(c *client)
	// profile returns what the reference runs have shown of the actor.
	profile(m *model) profile
}

// profile is what the rival of an actor has to outlast.
type profile struct {
	data    fault.Footprint // empty if it is not known
	takes   time.Duration   // until the response
	pause   time.Duration   // from then until the background work is over
	hasWork bool            // that work changes the state
}

func actorOf(a judge.Actor) actor {
	switch a.Role {
	case judge.RoleRead:
		return readActor(a.Index)
	case judge.RoleJob:
		return jobActor(a.Index)
	case judge.RoleSignal:
		return signalActor(a.Index)
	case judge.RoleLeave, judge.RoleReconnect:
		return subscriberActor(a)
	default:
		return stepActor(a.Index)
	}
}

func aStep(index int) judge.Actor { return judge.Actor{Role: judge.RoleStep, Index: index} }
func aRead(index int) judge.Actor { return judge.Actor{Role: judge.RoleRead, Index: index} }
func aJob(index int) judge.Actor  { return judge.Actor{Role: judge.RoleJob, Index: index} }

type stepActor int

func (s stepActor) act(c *client, from session, replica int) *answer {
	got := c.sendFrom(from, int(s), replica)
	if c.firing != nil && c.signsInAgain(got) { // The session has expired during the wait for a job.
		got = c.sendFrom(c.session, int(s), replica)
	}
	return got
}

func (s stepActor) awaitWork(c *client) { c.pauseAfter(int(s)) }

func (s stepActor) profile(m *model) profile {
	known := &m.steps[s]
	return profile{data: known.data, takes: known.answer.Took, pause: known.pause, hasWork: known.hasShortJob}
}

type readActor int

func (r readActor) act(c *client, from session, _ int) *answer { return c.sendRead(from, int(r)) }

func (readActor) awaitWork(*client) {}

func (r readActor) profile(m *model) profile {
	return profile{data: m.reads[r].data, takes: m.reads[r].took, pause: moment}
}

// jobActor is started by its own timer, so the client only waits for it.
type jobActor int

func (j jobActor) act(c *client, _ session, _ int) *answer {
	if c.firing == nil {
		c.approach(judge.Move{Actor: aJob(int(j)), Lead: leastLead})
	}
	c.system.sleepUntil(c.firing.due)
	return nil
}

func (j jobActor) awaitWork(c *client) {
	c.system.sleepUntil(c.firing.due + c.model.jobTime(int(j)))
	c.awaitTimer(c.model.jobs[j])
	c.firing = nil
}

func (j jobActor) profile(m *model) profile { return profile{pause: m.jobTime(int(j))} }

// perform lets an actor act alone, and waits for its background work.
func (c *client) perform(a judge.Actor) *answer {
	got := actorOf(a).act(c, c.session, 0)
	actorOf(a).awaitWork(c)
	return got
}
