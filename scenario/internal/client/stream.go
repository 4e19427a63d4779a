package client

import (
	"time"

	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/model"
	"github.com/hmdsefi/faultline/scenario/internal/script"
	"github.com/hmdsefi/faultline/scenario/internal/subscriber"
	"github.com/hmdsefi/faultline/scenario/internal/system"
)

// subscriberActor leaves or reconnects. Subscribing is a step, so it races like any step.
type subscriberActor judge.Actor

func (a subscriberActor) act(c *Client, _ script.Session, _ int) *script.Answer {
	name := NameOfAct(c.Scenario, judge.Actor(a))
	op := c.history.Invoke(name, nil)
	if s := c.SubscriberOf(judge.Actor(a)); a.Role == judge.RoleLeave {
		c.System.Announce("leaves " + s.Name)
		s.Leave()
	} else {
		s.Reconnect()
	}
	op.OK(nil)
	return &script.Answer{Answer: judge.Answer{Request: name}}
}

func (a subscriberActor) awaitWork(c *Client) { c.PauseAfter(a.Index) }

func (a subscriberActor) profile(m *model.Model) Profile {
	known := stepActor(a.Index).profile(m)
	if known.Takes += system.Moment; a.Role == judge.RoleLeave {
		known.Takes = 0
	}
	return known
}

// NameOfAct names the departure or the return of a subscriber.
func NameOfAct(s *script.Scenario, a judge.Actor) string {
	if a.Role == judge.RoleLeave {
		return "leaving " + s.Steps[a.Index].Name
	}
	return "reconnecting to " + s.Steps[a.Index].Name
}

// SubscriberOf returns the subscriber to which an actor belongs, or nil.
func (c *Client) SubscriberOf(a judge.Actor) *subscriber.Subscriber {
	if a.Role == judge.RoleStep || a.Role == judge.RoleLeave || a.Role == judge.RoleReconnect {
		return c.Subscribers.Of(c.Steps[a.Index].Stream)
	}
	return nil
}

// ResumeStreams implements [judge.RoleResume].
func (c *Client) ResumeStreams() {
	time.Sleep(c.Model.Settle)
	c.Subscribers.Resume(c.System.HasFault())
}
