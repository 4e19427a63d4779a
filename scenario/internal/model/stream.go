package model

import (
	"fmt"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/scenario/internal/feed"
	"github.com/hmdsefi/faultline/scenario/internal/script"
	"github.com/hmdsefi/faultline/scenario/internal/state"
)

// Stream is what is known of a stream.
type Stream struct {
	Heartbeats   []feed.Pattern
	Greetings    int  // how many events a subscriber gets before any step
	RepeatsState bool // it sends the state periodically, so only its last event says something
	OwnsSockets  bool // no other request uses its connection
	QueuedByGRPC int  // the most events that the server's library queues; 0 for other protocols

	Lasts         time.Duration // no deadline ends a younger connection
	BreaksWhenOld bool          // an event can break an old connection, as a deadline for writes does
}

// MayHaveExpired reports whether a deadline can have ended a connection of some age.
func (m *Stream) MayHaveExpired(age time.Duration, hasBroken bool) bool {
	return age >= m.Lasts || hasBroken && m.BreaksWhenOld && age >= script.HandshakeTime
}

// IsHeartbeat reports whether an event only keeps the connection alive.
func (m *Stream) IsHeartbeat(e feed.Event) bool {
	return slices.ContainsFunc(m.Heartbeats, func(p feed.Pattern) bool { return p.Matches(e) })
}

// CausesEvents reports whether a step was seen to cause an event in any stream.
func (m *Model) CausesEvents(step int) bool {
	return slices.ContainsFunc(m.Scenario.Streams, func(s *script.Stream) bool { return m.CausesEventsIn(s, step) })
}

// CausesEventsIn reports whether a step was seen to cause an event in a stream.
func (m *Model) CausesEventsIn(s *script.Stream, step int) bool {
	return m.Scenario.Steps[step].Stream == nil && slices.ContainsFunc(m.Scenario.Reads, func(read *script.Action) bool {
		return read.Stream == s && m.Spec.Steps[step].Changes(state.Field{Read: read.Name})
	})
}

// limitsOfStreams says what a pass has left out of each stream.
func (m *Model) limitsOfStreams() (lines []string) {
	for _, s := range m.Scenario.Streams {
		known := m.Steps[s.Step].Stream
		var examples []string
		for _, p := range known.Heartbeats {
			examples = append(examples, human.Shorten(p.Example.String(), script.LongestDetail))
		}
		lines = append(lines, ListOf("not compared, because they count as heartbeats of "+s.Name, examples))
		if known.RepeatsState {
			lines = append(lines, "only the last event of "+s.Name+" was compared, because it sends its state periodically")
		}
		if known.BreaksWhenOld {
			lines = append(lines, "an abrupt end of "+s.Name+" counts as a deadline, because a step breaks an old connection without an event")
		}
		if !known.OwnsSockets {
			lines = append(lines, "no subscriber of "+s.Name+" has stopped reading, because it has no connection of its own to a server")
		}
	}
	return NonEmpty(lines...)
}

// endingStreams returns the streams that the service ends by itself, before any later step can cause an event.
func (m *Model) endingStreams() (names []string) {
	for i, read := range m.Scenario.Reads {
		if read.Stream == nil {
			continue
		}
		step := read.Stream.Step
		got := m.States[step+1].Answers[i]
		if got.Delivery == state.Interrupted || got.HasEnded() && !m.Steps[step].HasShortJob {
			names = append(names, read.Name)
		}
	}
	return names
}

// shutdownWarning is for a drain that gives up on its streams in time. A longer wait is a finding.
func (m *Model) shutdownWarning() string {
	if m.ShutdownDelay < time.Second || m.TimeToExit() >= fault.DefaultGrace {
		return ""
	}
	return fmt.Sprintf("an open stream delays each shutdown by %v; end the streams when the signal comes", m.ShutdownDelay)
}
