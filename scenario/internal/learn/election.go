package learn

import (
	"net/http"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/scenario/internal/client"
	"github.com/hmdsefi/faultline/scenario/internal/reference"
	"github.com/hmdsefi/faultline/scenario/internal/script"
)

// learnElection finds out how long the service needs for its first election, and how its replicas refuse the requests
// that only a leader may take. If a run fails, a later stage says so.
func (l *learner) learnElection() error {
	var longest time.Duration
	var seen sightings
	observe := func(v reference.Variation, first int) {
		l.references.Observe(v, func(c *client.Client) {
			c.Router.First = first
			longest = max(longest, exploreSteps(c, &seen))
		})
	}
	observe(reference.Variation{}, 0)
	if l.Scenario != nil && hasSeveralAddresses(l.Scenario) {
		observe(reference.Variation{}, 1) // The seed is the same, so the first or the second replica is a follower.
	}
	observe(reference.Variation{Number: 2}, 0)
	if longest > 0 || len(l.Election.Refusals) > 0 { // An election from empty disks often takes longer.
		observe(reference.Variation{Number: 1, IsShifted: true}, 0)
		observe(reference.Variation{Number: 3}, 0)
	}
	if longest > 0 { // The time of an election is random, so the wait has a margin.
		l.Election.Wait = min(3*longest+2*time.Second, longest+l.Settle).Round(time.Second)
	}
	l.dropBrokenReplicas(&seen)
	return nil
}

func hasSeveralAddresses(s *script.Scenario) bool {
	return slices.ContainsFunc(s.Steps, func(step *script.Step) bool { return hasReplicas(&step.Action) })
}

func hasReplicas(a *script.Action) bool { return a.API != nil && len(a.API.Replicas) > 1 }

// exploreSteps sends the steps right after the start, and adds their refusals to the model. It returns the age at which
// the first election was over, or 0 if no step has waited for it.
func exploreSteps(c *client.Client, seen *sightings) (elected time.Duration) {
	isStarting := true
	for i, step := range c.Steps {
		c.Router.Explores = hasReplicas(&step.Action) && !step.IsRefused
		got := c.Send(i)
		// A step that all replicas refuse for a while may wait for something else than a leader, such as a job.
		isOfOtherCause := func(r client.Refused) bool {
			isClientError := r.Status >= http.StatusBadRequest && r.Status < http.StatusInternalServerError
			return r.Status == got.Status || c.Router.HasWaited && (!isStarting || isClientError && i > 0)
		}
		if !got.IsAsListed || slices.ContainsFunc(c.Router.PassedOver, isOfOtherCause) {
			return elected
		}
		if c.Router.HasWaited {
			elected = c.System.Age()
		}
		for _, r := range c.Router.PassedOver {
			if c.Router.Explores {
				c.Model.Election.Add(r.Refusal)
				seen.refusals = append(seen.refusals, refusedStep{r, i})
			}
		}
		seen.accepted = append(seen.accepted, stepAt{i, c.Router.Latest})
		switch isStarting = isStarting && (step.Prepares || step.Stream != nil); {
		case isStarting:
			c.PauseAfter(i)
		case !hasSeveralAddresses(c.Scenario):
			return elected
		default:
			time.Sleep(c.Model.Settle)
		}
		exploreReads(c)
	}
	return elected
}

// exploreReads finds the reads that only the leader serves. Without a leader, a replica that fails a read is a finding.
func exploreReads(c *client.Client) {
	if len(c.Model.Election.Refusals) == 0 {
		return
	}
	for _, read := range c.Reads {
		if read.Replica > 0 || !hasReplicas(read) || read.Stream != nil {
			continue
		}
		var answers []*script.Answer
		for replica := range read.API.Replicas {
			answers = append(answers, c.CallReplica(read, c.Session, replica))
		}
		for _, got := range answers {
			if client.MayBeRefusal(got) && slices.ContainsFunc(answers, (*script.Answer).OK) {
				c.Model.Election.Add(c.RefusalOf(read, got))
			}
		}
	}
}
