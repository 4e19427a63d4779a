package judge

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/scenario/internal/state"
)

// The promises of a stream.
const (
	KeepsSubscriber Promise = "keeps its subscriber"
	BlocksNobody    Promise = "blocks no other client"
)

// Stall is what other clients have seen while a subscriber has not read.
type Stall struct {
	// Victim names the client that has waited for the subscriber. It is empty if no client has.
	Victim string
	// Waited is the sum of those waits, and Patience is how long a client may wait.
	Waited, Patience time.Duration
	// Summary and Cause say where the service has waited. They may be empty.
	Summary, Cause string
}

// stallsBlockNobody is rule 2 for a subscriber that stops reading.
func (j *judge) stallsBlockNobody() *Failure {
	for _, op := range opsOf(j.history.Groups).with(RoleStall) {
		switch s := op.Stall; {
		case s.Victim == "":
		case s.Waited < s.Patience:
			j.tolerate(waitsForSubscriber, j.Steps[op.Index].Name, s.Victim)
		default:
			f := j.blame(op.Index, BlocksNobody, "blocks other clients when its subscriber stops reading\n"+
				"%s has waited for %v; %s\ngive each subscriber a queue, and drop the subscriber when its queue is full",
				s.Victim, s.Waited.Round(time.Second), cmp.Or(s.Summary, "it went on when the subscriber did"))
			f.Outage = s.Cause
			return f
		}
	}
	return nil
}

// Idle is what has happened to one connection of a subscriber, during a long wait and a step after it.
type Idle struct {
	// Age is how old the connection was at the end of the wait.
	Age time.Duration
	// End says how the connection has ended. It is nil if the connection is still open.
	End *Answer
	// MissedStep names the step if its event has not arrived on the open connection. It is empty otherwise.
	MissedStep string
	// FailedStep says how the step has ended if the service has not served it. It is nil otherwise.
	FailedStep *Answer
}

// remarkOnIdleSubscribers names the tolerances for subscriptions that have not lasted.
func (j *judge) remarkOnIdleSubscribers() {
	for _, op := range opsOf(j.history.Groups).with(RoleIdle) {
		idle, stream := op.Idle, j.Steps[op.Index].Name
		if got := idle.FailedStep; got != nil {
			j.tolerate(lateStepFails, got.Request, stream, idle.Age, got)
		}
		switch {
		case idle.MissedStep != "":
			j.tolerate(subscriptionExpires, stream, idle.Age, idle.MissedStep)
		case idle.End == nil:
		case idle.End.OK():
			j.tolerate(eventsAroundBreak, stream)
		default:
			j.tolerate(streamBreaks, stream, idle.Age, idle.End)
		}
	}
}

// subscriberBefore returns the operation of a subscriber that is to blame for a state, or nil. The
// first state after a race belongs to that race, unless the subscriber has reconnected.
func (j *judge) subscriberBefore(at *Op) *Op {
	race := j.history.race()
	if race == nil || race.has(RoleReconnect) {
		return first(opsOf(j.history.Groups), func(op *Op) bool { return op.Role == RoleReconnect })
	}
	if at == j.history.stateAfter(race[0]) {
		return nil
	}
	return first(race, func(op *Op) bool { return op.isOfSubscriber() || op.Role == RoleStep && j.Steps[op.Index].Subscribes })
}

func (m Move) isOfSubscriber() bool {
	return m.Role == RoleLeave || m.Role == RoleReconnect || m.Role == RoleResume
}

func (j *judge) blameSubscriber(subscriber, at *Op) *Failure {
	got, wrong := j.wrongIn(at.Reading, j.runBefore(at).Sequence)
	f := j.blame(subscriber.Index, KeepsSubscriber, "loses track of a subscriber\nthe run has tried %s%s",
		j.history.Name, comparedWith("a subscriber that does one thing at a time", wrong))
	return inRace(f).about(got, wrong).leaving("loses track of a subscriber, and leaves")
}

// remarkOnEvents names the tolerances that the events in an explained state have needed.
func (j *judge) remarkOnEvents(at checkpoint) {
	for _, a := range at.Reading.State.Answers {
		switch {
		case a.Delivery == state.Interrupted:
			j.tolerate(eventsAroundBreak, a.Read)
		case a.Delivery == state.Overlapping && !at.Reading.HadFault:
			exact := *at.Reading
			exact.State = exact.State.WithExactDelivery()
			fits := func(run serialRun) bool { return j.fits(&exact, run.Sequence, at.depth) }
			if at.Op == j.history.stateAfter(j.history.race()[0]) && !slices.ContainsFunc(j.candidatesFor(at.Op), fits) {
				j.tolerate(eventBesideSnapshot, a.Read)
			}
		}
	}
}

// adviceOnEvents returns a line of advice if a race has changed only the events of a stream.
func adviceOnEvents(got *Reading, wrong []state.Difference) string {
	isOfState := func(d state.Difference) bool { return answerTo(d.Field.Read, got.State).Delivery != state.Exact }
	isOfList := func(d state.Difference) bool { return !strings.HasPrefix(d.Field.String(), state.LastEvent) }
	switch {
	case len(wrong) == 0, slices.ContainsFunc(wrong, isOfState), slices.ContainsFunc(wrong, state.Difference.IsEndOfStream):
		return ""
	case slices.ContainsFunc(wrong, isOfList):
		return "\nif the service may merge events, add Merged to the stream"
	}
	return fmt.Sprintf("\nif events may arrive in another order than their changes, add s.Ignore(%q)", state.LastEvent)
}
