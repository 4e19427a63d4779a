package learn

import (
	"slices"

	"github.com/hmdsefi/faultline/scenario/internal/client"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/model"
	"github.com/hmdsefi/faultline/scenario/internal/reference"
	"github.com/hmdsefi/faultline/scenario/internal/system"
)

// A follower and a broken replica can give the same server error. Only a follower ever accepts the step that it has refused.

// sightings has what the replicas have done with the steps in the runs without faults.
type sightings struct {
	refusals []refusedStep
	accepted []stepAt
}

type refusedStep struct {
	client.Refused
	step int
}

type stepAt struct{ step, replica int }

// isOfFollower reports whether a replica has given a refusal for a step that it has accepted at another time.
func (s *sightings) isOfFollower(r model.Refusal) bool {
	return slices.ContainsFunc(s.refusals, func(seen refusedStep) bool {
		return seen.HasTextOf(r) && slices.Contains(s.accepted, stepAt{seen.step, seen.Replica})
	})
}

// dropBrokenReplicas forgets the server errors that no follower has given. A later stage then reports them.
func (l *learner) dropBrokenReplicas(seen *sightings) {
	isDoubtful := func(r model.Refusal) bool { return r.IsServerErrorOfStep() && !seen.isOfFollower(r) }
	for _, r := range l.Election.Refusals {
		if isDoubtful(r) {
			first := slices.IndexFunc(seen.refusals, func(s refusedStep) bool { return s.HasTextOf(r) })
			l.references.Observe(reference.Variation{}, func(c *client.Client) { seen.askWithoutLeader(c, seen.refusals[first].step) })
		}
	}
	l.Election.Refusals = slices.DeleteFunc(l.Election.Refusals, isDoubtful)
	if !slices.ContainsFunc(l.Election.Refusals, func(r model.Refusal) bool { return r.Read == "" }) {
		l.Election.Refusals = nil // Without a leader, every replica must serve the reads.
	}
}

// askWithoutLeader stops the replica that accepts a step, and repeats that step until another replica deals with it.
func (s *sightings) askWithoutLeader(c *client.Client, step int) {
	sendSlowly(c, judge.FirstSteps(step+1).Steps())
	action, leader := &c.Steps[step].Action, c.Router.Latest
	askOthers := func() (isAccepted bool) {
		for replica := range action.API.Replicas {
			if replica == leader {
				continue
			}
			got := c.CallReplica(action, c.Session, replica)
			refusal := c.RefusalOf(action, got)
			if isKnown, _ := c.Model.Election.Match(refusal); isKnown {
				s.refusals = append(s.refusals, refusedStep{client.Refused{Refusal: refusal, Replica: replica}, step})
			} else if !got.IsMissing() { // It may fail a repeat, but a broken replica would not change its response.
				s.accepted, isAccepted = append(s.accepted, stepAt{step, replica}), true
			}
		}
		return isAccepted
	}
	askOthers()
	c.System.StopServer(action.API.Hosts()[leader])
	c.System.Poll(system.Limit{Length: system.LongestWait, Events: system.EventsToWatch}, askOthers)
}
