package client

import (
	"context"
	"time"

	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/model"
	"github.com/hmdsefi/faultline/scenario/internal/script"
	"github.com/hmdsefi/faultline/scenario/internal/state"
	"github.com/hmdsefi/faultline/scenario/internal/subscriber"
	"github.com/hmdsefi/faultline/scenario/internal/system"
)

// Client sends the requests of one run, and records what it sees. It judges nothing.
type Client struct {
	*script.Scenario
	Model       *model.Model
	System      *system.System
	history     *faultline.Client
	Subscribers subscriber.Group // nil until the client has begun
	Router      Router

	Session      script.Session
	OtherSession *script.Session // of the first side, after a step has raced with itself; may be nil
	preparations []preparation
	OnRenewal    func(step int, got *script.Answer) // is told when the client has signed in again; may be nil
	firing       *firing                            // nil unless a job is nearly due
	Stopped      *StoppedServer                     // nil until a signal has raced
	pending      int                                // how many steps wait for their responses
	calls        int                                // how many steps and reads do so
	interrupts   context.Context                    // ends the next request; may be nil
	LastSent     int                                // the index of a step
	hasRead      bool
	HasGivenUp   bool          // some request has got no response, or a server failure
	Timeout      time.Duration // for an answer; 0 for the usual timeout
}

// New returns the client of a run. The setup of that run then fills its scenario.
func New(m *model.Model, s *system.System) *Client {
	return &Client{Scenario: new(script.Scenario), Model: m, System: s}
}

// Begin readies the client for its first request. Call it on the customer's node.
func (c *Client) Begin(history *faultline.Client) {
	c.history = history
	time.Sleep(system.Moment) // a server without a probe starts meanwhile
	if wait := c.Model.Election.Wait; wait > 0 {
		time.Sleep(wait)
	}
	c.System.Begin()
	c.Pools = c.System.Pools
	c.Subscribers = subscriber.NewGroup(c.Streams, c.Model, c.System, c.Session)
}

// Send sends a step, and remembers what it saves.
func (c *Client) Send(step int) *script.Answer {
	c.Router.mayMeetElection = !c.Router.isServing
	got := c.SendFrom(c.Session, step, 0)
	c.Router.mayMeetElection = false
	if c.signsInAgain(got) {
		got = c.SendFrom(c.Session, step, 0)
	}
	c.Session = c.Session.With(got)
	c.NotePreparation(step, got)
	return got
}

// SendFrom sends a step with the values of a session, and records it in the history.
func (c *Client) SendFrom(s script.Session, step, replica int) *script.Answer {
	op := c.history.Invoke(c.Steps[step].Name, nil)
	c.pending, c.LastSent = c.pending+1, step
	got := c.Call(&c.Steps[step].Action, s, replica)
	if c.pending--; len(c.Streams) > 0 && !got.IsServed() && c.System.HasFault() {
		c.Subscribers.Interrupt()
	}
	usual := c.Model.Steps[step].Answer
	if got.OK() && usual != nil && usual.OK() && got.Status/100 != usual.Status/100 {
		got.Outcome, got.Problem = judge.Unknown, script.StatusText(got.Status) // such as a form that is shown again, in place of a redirect
	}
	if got.Outcome != judge.SignedOut && c.Model.IsSignedOut(got) {
		got.Class, got.Problem = script.SignedOut, script.StatusText(got.Status)
	}
	got.Demand(c.Model.Steps[step].Marks)
	got.Keep(c.Steps[step].Saves)
	got.IsAsListed = c.Model.Spec.Steps[step].EndsAsListed(&got.Answer)
	c.Router.isServing = c.Router.isServing || !c.Steps[step].Prepares && c.Steps[step].Stream == nil
	if got.OK() {
		op.OK(nil)
	} else {
		op.Unknown(got.Problem)
	}
	return got
}

// SendAll sends some steps at the usual pace. It returns the answer of the first step that fails, or nil.
func (c *Client) SendAll(steps []int) *script.Answer {
	for _, step := range steps {
		if got := c.Send(step); !got.IsAsListed {
			return got
		}
		c.PauseAfter(step)
	}
	return nil
}

// PauseAfter waits for the short background work of a step.
func (c *Client) PauseAfter(step int) { time.Sleep(c.Model.Steps[step].Pause) }

// CallReplica sends a request to one replica, and to no other.
func (c *Client) CallReplica(a *script.Action, s script.Session, replica int) *script.Answer {
	return c.callWith(c.performerOf(a), a, s, replica)
}

// callWith lets do perform a request. If no answer comes in time, it finds out where the request waits.
func (c *Client) callWith(do func(*script.Call) *script.Answer, a *script.Action, s script.Session, replica int) *script.Answer {
	c.Subscribers.PassOnSession(s)
	sent := c.System.Now()
	c.calls++
	defer func() { c.calls-- }()
	got := a.CallWith(do, s, replica, max(c.Timeout, c.Model.Timeout()))
	c.HasGivenUp = c.HasGivenUp || !got.IsServed()
	if got.Reason == judge.TimedOut {
		if wait, ok := c.System.RequestWaitingSince(sent); ok {
			got.BlockedBy = wait.Cause
			got.Detail += "; " + wait.Summary
		}
	}
	return got
}

// performerOf returns the function that performs an action. The actions of a stream belong to its subscriber.
func (c *Client) performerOf(a *script.Action) func(*script.Call) *script.Answer {
	switch {
	case a.Stream == nil:
		return a.Do
	case a.Subscribes:
		return c.Subscribers.Of(a.Stream).Subscribe
	}
	return c.Subscribers.Of(a.Stream).Show
}

// Read sends all reads.
func (c *Client) Read() *judge.Reading { return c.ReadingOf(c.SendReads()) }

// SendReads sends all reads, and returns their answers.
func (c *Client) SendReads() (answers []*script.Answer) {
	for _, read := range c.Reads {
		c.System.AnnounceRead(read.Name, read.ReplicaName)
		got := c.Call(read, c.Session, 0)
		if c.signsInAgain(got) {
			c.System.AnnounceRead(read.Name, read.ReplicaName)
			got = c.Call(read, c.Session, 0)
		}
		c.Session = c.Session.With(got)
		answers = append(answers, got)
	}
	return answers
}

// SendRead sends a read that is under test itself, so the history records it.
func (c *Client) SendRead(s script.Session, read int) *script.Answer {
	op := c.history.Invoke(c.Reads[read].Name, nil)
	got := c.Call(c.Reads[read], s, 0)
	if got.OK() {
		op.OK(nil)
	} else {
		op.Unknown(got.Problem)
	}
	return got
}

// RereadFrom sends one read with the values of a session.
func (c *Client) RereadFrom(s script.Session, read int) *judge.Reading {
	c.System.AnnounceRead(c.Reads[read].Name, c.Reads[read].ReplicaName)
	return c.ReadingOfOne(read, c.Call(c.Reads[read], s, 0))
}

// ReadingOfOne returns the record of one answer, in which the other reads match anything.
func (c *Client) ReadingOfOne(read int, got *script.Answer) *judge.Reading {
	answers := make([]*script.Answer, len(c.Reads))
	for i, other := range c.Reads {
		answers[i] = script.Failed("not sent", "")
		answers[i].Request, answers[i].Lacks = other.Name, "its turn"
	}
	answers[read] = got
	return c.ReadingOf(answers)
}

// ReadingOf returns the record of the answers that the reads have just got.
func (c *Client) ReadingOf(answers []*script.Answer) *judge.Reading {
	began := c.System.Sim.Start()
	r := &judge.Reading{
		State:         &state.State{Began: began, At: began.Add(c.System.Now())},
		Age:           c.System.Age(),
		Circumstances: c.System.Circumstances(),
	}
	r.WasReadEarlier, c.hasRead = c.hasRead, true
	system.InSimulator(func() {
		r.State.Values = c.Session.Followed()
		if c.OtherSession != nil {
			r.State.OtherValues = c.OtherSession.Followed()
		}
		for i, got := range answers {
			r.Answers = append(r.Answers, &got.Answer)
			r.State.Answers = append(r.State.Answers, c.stateOf(c.Reads[i], got))
		}
		c.System.ReadSize += r.State.Size()
	})
	return r
}

// stateOf returns the answer of a read as a part of a state.
func (c *Client) stateOf(read *script.Action, got *script.Answer) state.Answer {
	s := state.Answer{Read: got.Request, Skipped: got.Lacks != "", Problem: got.Problem, Detail: got.Detail}
	s.Replica = read.ReplicaName
	switch {
	case !got.OK():
		s.IsOutage = !got.IsDeclined()
	case read.Stream != nil:
		s = state.Events(got.Request, got.Events, got.Delivery)
		if got.HasEnded {
			s = s.WithEnd()
		}
		s.Skipped = s.Skipped || got.Delivery == 0
	case read.Fake != nil:
		s.Value = read.Fake.ByRoute(got.Body, c.Model.Routes, c.Model.Spec.AtLeastOnce)
	case got.Rows != nil:
		s.Value = state.Table(got.Rows, c.System.Services.Columns)
	default:
		s.Value = state.Parse(got.Body)
	}
	return s
}

// SendRemaining sends the steps from an index on, whatever they get. It returns the last answer, or the first outage.
func (c *Client) SendRemaining(first int) *script.Answer {
	got := &script.Answer{}
	for i := first; i < len(c.Steps) && !got.ShowsOutage(); i++ {
		if !c.Steps[i].Prepares {
			got = c.Send(i)
			c.PauseAfter(i)
		}
	}
	return got
}

// ServerOf sends a read, and returns the name of the server that gets it, or "".
func (c *Client) ServerOf(read *script.Action, replica int) (name string) {
	defer c.System.WatchCalls(func(site kernel.Site) {
		if site.Node.Name() == system.CustomerNode && c.System.IsServer(site.Call.Peer) {
			name = site.Call.Peer.Name()
		}
	})()
	c.Call(read, c.Session, replica)
	return name
}

// RestartWithoutRead restarts the servers, and waits for them. It reports whether any may restart.
func (c *Client) RestartWithoutRead() bool {
	if c.Model.AfterRestart == nil || !c.System.Restart() {
		return false
	}
	time.Sleep(c.Model.AfterRestart.Takes + system.Moment)
	for _, refusal := range c.Model.AfterRestart.SignedOut {
		c.signsInAgain(refusal)
	}
	return true
}

// KeptFor returns the pooled connections, the response bodies and the handlers that the servers
// have kept for at least some time.
func (c *Client) KeptFor(length time.Duration) judge.Held {
	s := c.System
	since := s.Now() - length
	held := s.BorrowedBefore(since)
	system.InSimulator(func() {
		for _, line := range s.Pools.OpenBodies(kernel.Time(since), s.IsServer) {
			held = append(held, judge.Holding{Resource: judge.ResponseBody, Line: line.String()})
		}
		if !c.HasGivenUp { // Listing goroutines is slow, and a handler that has responded is over.
			return
		}
		for _, line := range s.Programs.Runtime.WaitingHandlers(kernel.Time(since), s.IsServer) {
			held = append(held, judge.Holding{Resource: judge.Handler, Line: line.String()})
		}
	})
	return held
}
