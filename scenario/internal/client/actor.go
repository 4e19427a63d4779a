package client

import (
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/model"
	"github.com/hmdsefi/faultline/scenario/internal/script"
	"github.com/hmdsefi/faultline/scenario/internal/system"
)

// actor is something that can be a side of a race, or the target of a fault.
type actor interface {
	// act performs one operation. It returns nil if the operation has no response.
	act(c *Client, from script.Session, replica int) *script.Answer
	// awaitWork waits for the background work of that operation.
	awaitWork(c *Client)
	// profile returns what the reference runs have shown of the actor.
	profile(m *model.Model) Profile
}

// Profile is what the rival of an actor has to outlast.
type Profile struct {
	Data    fault.Footprint // empty if it is not known
	Takes   time.Duration   // until the response
	Pause   time.Duration   // from then until the background work is over
	HasWork bool            // that work changes the state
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

type stepActor int

func (s stepActor) act(c *Client, from script.Session, replica int) *script.Answer {
	got := c.SendFrom(from, int(s), replica)
	if c.firing != nil && c.signsInAgain(got) { // The session has expired during the wait for a job.
		got = c.SendFrom(c.Session, int(s), replica)
	}
	return got
}

func (s stepActor) awaitWork(c *Client) { c.PauseAfter(int(s)) }

func (s stepActor) profile(m *model.Model) Profile {
	known := &m.Steps[s]
	return Profile{Data: known.Data, Takes: known.Answer.Took, Pause: known.Pause, HasWork: known.HasShortJob}
}

type readActor int

func (r readActor) act(c *Client, from script.Session, _ int) *script.Answer {
	return c.SendRead(from, int(r))
}

func (readActor) awaitWork(*Client) {}

func (r readActor) profile(m *model.Model) Profile {
	return Profile{Data: m.Reads[r].Data, Takes: m.Reads[r].Took, Pause: system.Moment}
}

// jobActor is started by its own timer, so the client only waits for it.
type jobActor int

func (j jobActor) act(c *Client, _ script.Session, _ int) *script.Answer {
	if c.firing == nil {
		c.Approach(judge.Move{Actor: judge.JobActor(int(j)), Lead: LeastLead})
	}
	c.System.SleepUntil(c.firing.due)
	return nil
}

func (j jobActor) awaitWork(c *Client) {
	c.System.SleepUntil(c.firing.due + c.Model.JobTime(int(j)))
	c.AwaitTimer(c.Model.Jobs[j])
	c.firing = nil
}

func (j jobActor) profile(m *model.Model) Profile { return Profile{Pause: m.JobTime(int(j))} }

// ProfileOf returns what the reference runs have shown of an actor.
func ProfileOf(m *model.Model, a judge.Actor) Profile { return actorOf(a).profile(m) }

// Act lets an actor perform one operation. It returns nil if the operation has no response.
func (c *Client) Act(a judge.Actor, from script.Session, replica int) *script.Answer {
	return actorOf(a).act(c, from, replica)
}

// AwaitWork waits for the background work of an actor's operation.
func (c *Client) AwaitWork(a judge.Actor) { actorOf(a).awaitWork(c) }

// Perform lets an actor act alone, and waits for its background work.
func (c *Client) Perform(a judge.Actor) *script.Answer {
	got := c.Act(a, c.Session, 0)
	c.AwaitWork(a)
	return got
}
