package state

import (
	"maps"
	"slices"
)

// Delivery says what a subscriber can expect of its events.
type Delivery uint8

// The kinds of delivery. The zero value stands for a read that is no stream.
const (
	Exact       Delivery = iota + 1 // The subscriber has been connected all along.
	Overlapping                     // It may also have got events from before its subscription.
	Merged                          // Only its last event counts, which may include earlier events.
	Interrupted                     // It may have lost any event.
)

// The fields of a stream. Lists are compared without their order, so the last event has a field of
// its own. That event is what a subscriber goes on showing.
const (
	allEvents = "events"
	LastEvent = "last_event"
	streamEnd = "stream_ended" // It is absent while the stream is open.
)

// Events returns the answer that stands for the events of a subscriber.
func Events(stream string, events []any, delivery Delivery) Answer {
	value := map[string]any{LastEvent: nil}
	if len(events) > 0 {
		value[LastEvent] = events[len(events)-1]
	}
	if delivery != Merged {
		value[allEvents] = events
	}
	return Answer{Read: stream, Value: value, Delivery: delivery, Skipped: delivery == Interrupted}
}

// WithEnd returns the answer of a stream that the service has ended after its events.
func (a Answer) WithEnd() Answer {
	value := maps.Clone(a.Value.(map[string]any))
	value[streamEnd] = true
	a.Value = value
	return a
}

// HasEnded reports whether the answer is of a stream that the service has ended.
func (a Answer) HasEnded() bool {
	return a.Delivery != 0 && childOf(a.Value, memberStep(streamEnd)) != nil
}

// diffValues compares the values of two answers to one read.
func (c comparison) diffValues(got, want Answer) []Difference {
	whole := Field{Read: got.Read}
	c.allowsExtra = got.Delivery == Overlapping || got.Delivery == Merged
	all, last := memberStep(allEvents), memberStep(LastEvent)
	events, wantedLast := childOf(got.Value, all), childOf(want.Value, last)
	isWantedLast := func(event any) bool { return c.matches(whole.then(last), event, wantedLast) }
	// An extra event may follow the last event of the reference.
	if got.Delivery == Overlapping && (wantedLast == nil || slices.ContainsFunc(itemsOf(events), isWantedLast)) {
		end := memberStep(streamEnd)
		return slices.Concat(
			c.diff(whole.then(all), events, childOf(want.Value, all)),
			c.diff(whole.then(end), childOf(got.Value, end), childOf(want.Value, end)),
		)
	}
	return c.diff(whole, got.Value, want.Value)
}

// WithExactDelivery returns the state as if no subscription had overlapped a step.
func (s *State) WithExactDelivery() *State {
	exact := *s
	exact.Answers = slices.Clone(s.Answers)
	for i, a := range s.Answers {
		if a.Delivery == Overlapping {
			exact.Answers[i].Delivery = Exact
		}
	}
	return &exact
}

// IsEndOfStream reports whether the field is the field that says that a stream has ended.
func (d Difference) IsEndOfStream() bool {
	return d.Field == Field{Read: d.Field.Read}.then(memberStep(streamEnd))
}
