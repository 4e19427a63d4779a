package client

import (
	"net/http"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/model"
	"github.com/hmdsefi/faultline/scenario/internal/script"
	"github.com/hmdsefi/faultline/scenario/internal/system"
)

// Router is how the client finds a replica that accepts a request.
//
// The client passes over only those responses that promise no effect, see [model.Refusal]. So the history has one
// operation for each request, however many replicas were asked.
type Router struct {
	// First is the replica that is asked first for a step, unless the step is a side of a race.
	First int
	// OutagesEnd makes the client act like a load balancer until that time. It leaves out the replicas that are down or
	// paused, and keeps asking until some replica accepts the request.
	OutagesEnd time.Duration
	// Explores makes the client pass over all that may be a refusal. The reference runs learn the refusals that way.
	Explores bool

	// These fields are about the latest request.
	Latest     int // the replica that was asked last
	PassedOver []Refused
	HasWaited  bool // because no replica has accepted it at first

	isServing       bool // the service has ended a step that is no preparation, so its first election is over
	mayMeetElection bool // the current request is a step before that, and is no side of a race
	leader          *int // the replica that has accepted the latest step; nil before the first step
}

// Refused is a refusal with the replica that has given it.
type Refused struct {
	model.Refusal
	Replica int
}

// longestPause is the longest pause before the client asks all replicas again.
const longestPause = 2 * time.Second

// Call sends a request, until a replica accepts it. replica is the first that is asked.
func (c *Client) Call(a *script.Action, s script.Session, replica int) *script.Answer {
	replica = max(replica, a.Replica)
	do := c.interruptible(c.performerOf(a))
	callReplica := func(index int) *script.Answer { return c.callWith(do, a, s, index) }
	if replica == 0 && a.API != nil && !c.isRead(a) {
		replica = c.Router.First
	}
	c.Router.PassedOver, c.Router.HasWaited = nil, false
	began := c.System.Now()
	for pause := system.Moment; ; pause = min(2*pause, longestPause) {
		got, isRefusal := c.askInTurn(a, replica, callReplica)
		if !isRefusal {
			return got
		}
		// After a fault the player decides when to try again, and judges how long the recovery takes.
		mayWait := c.System.Now() < c.Router.OutagesEnd || c.System.Now()-began < judge.Covered && !c.System.HasFault()
		if !mayWait {
			return asUnavailable(got)
		}
		c.Router.HasWaited = true
		time.Sleep(pause)
	}
}

// askInTurn returns the first response that is no refusal, or else the last refusal.
func (c *Client) askInTurn(a *script.Action, first int, call func(replica int) *script.Answer) (got *script.Answer, isRefusal bool) {
	for _, replica := range c.replicasFor(a, first) {
		writes := c.System.DiskWrites()
		got, c.Router.Latest = call(replica), replica
		if got.Status < http.StatusMultipleChoices && got.OK() || a.Stream != nil {
			if a.API != nil && a.Stream == nil && !c.isRead(a) {
				c.Router.leader = new(replica)
			}
			return got, false
		}
		refusal := c.RefusalOf(a, got)
		switch isKnown, hasNoEffect := c.Model.Election.Match(refusal); {
		case hasNoEffect && !c.mayHaveTried(refusal, replica, writes), c.Router.Explores && MayBeRefusal(got), c.awaitsFirstElection(got):
			got.IsPassedOver = true
			c.Router.PassedOver = append(c.Router.PassedOver, Refused{refusal, replica})
		case isKnown:
			return asUnavailable(got), false
		default:
			return got, false
		}
	}
	return got, true
}

// mayHaveTried reports whether a server error during an outage can come from the leader. It may use the words of a follower
// after it has logged the step, and that step may still be committed. So the client must not send it again by itself.
//
// The client does not know a new leader yet, but a disk shows that it has logged something. writesBefore is from before the request.
func (c *Client) mayHaveTried(r model.Refusal, replica int, writesBefore uint64) bool {
	mayLead := c.Router.leader == nil || *c.Router.leader == replica || c.System.DiskWrites() > writesBefore
	return r.IsServerErrorOfStep() && mayLead && c.System.Now() < c.Router.OutagesEnd && c.System.HasFault()
}

// replicasFor returns the replicas that may get a request, in order. A Go function chooses its server by itself.
func (c *Client) replicasFor(a *script.Action, first int) (replicas []int) {
	if a.API == nil || a.Stream != nil {
		return []int{first}
	}
	for i := range a.API.Replicas {
		replicas = append(replicas, (first+i)%len(a.API.Replicas))
	}
	if c.System.Now() >= c.Router.OutagesEnd {
		return replicas
	}
	running := slices.DeleteFunc(slices.Clone(replicas), func(i int) bool { return c.IsAway(a, i) })
	if len(running) == 0 {
		return replicas[:1]
	}
	return running
}

// IsAway reports whether a replica of a request's API is down or paused.
func (c *Client) IsAway(a *script.Action, replica int) bool {
	return a.API != nil && c.System.IsAway(a.API.Hosts()[replica%len(a.API.Replicas)])
}

func (c *Client) isRead(a *script.Action) bool { return slices.Contains(c.Reads, a) }

// awaitsFirstElection reports whether a response says that the service has no leader yet. An election takes a random
// time, so the reference runs may have missed that response.
func (c *Client) awaitsFirstElection(got *script.Answer) bool {
	isNotReady := c.Router.mayMeetElection && got.Reason == judge.Unavailable && got.Took < model.Promptly
	return isNotReady && !c.System.HasFired(system.AnyFault)
}

// MayBeRefusal reports whether a response can come from a replica that is not the leader. A replica that does not know
// the session or the item lacks something else.
func MayBeRefusal(got *script.Answer) bool {
	switch {
	case got.Status >= http.StatusInternalServerError:
		return true
	case got.Status >= http.StatusBadRequest:
		mayBeAboutSession := got.Outcome == judge.SignedOut || got.Status == http.StatusForbidden && len(got.Credentials) > 0
		return !mayBeAboutSession && got.Reason != judge.NotFound && got.Reason != judge.RateLimited
	}
	return got.PointsToAnotherHost()
}

// RefusalOf returns what tells a refusal from other responses.
func (c *Client) RefusalOf(a *script.Action, got *script.Answer) model.Refusal {
	r := model.Refusal{Status: got.Status, Took: got.Took}
	if c.isRead(a) {
		r.Read = a.Name
	}
	if a.API == nil || got.Status < http.StatusBadRequest {
		return r
	}
	hosts := a.API.Hosts()
	words := strings.FieldsFunc(got.Detail, func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) && r != '-' })
	r.Words = strings.Join(slices.DeleteFunc(words, func(word string) bool {
		return strings.ContainsFunc(word, unicode.IsDigit) || slices.Contains(hosts, word)
	}), " ")
	return r
}

// asUnavailable makes a refusal the result of its request. It gets its class, whatever its status is.
func asUnavailable(got *script.Answer) *script.Answer {
	got.Class, got.IsPassedOver = judge.Class{Outcome: judge.TryLater, Reason: judge.Unavailable}, false
	if got.Problem == "" {
		got.Problem, got.Body = script.StatusText(got.Status), nil
	}
	return got
}
