package reference

import (
	"cmp"
	"fmt"
	"time"

	"github.com/hmdsefi/faultline/scenario/internal/client"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/model"
	"github.com/hmdsefi/faultline/scenario/internal/state"
	"github.com/hmdsefi/faultline/scenario/internal/system"
)

// Watch is a reference run that sends the first steps without any read, and then watches the state for a long time.
type Watch struct {
	judge.Sample
	Reread *judge.Reading   // follows the first reading, and shows what differs in every answer
	AtRest []*judge.Reading // the readings after the last change, which package learn has dropped
	Aging  []state.Field    // the fields that never come to rest
	Last   *judge.Reading   // nil if it has not followed the state
	waits  []time.Duration  // how long after the step's pause each later reading was due
	Cut    string           // why it has ended early; may be empty
	Poller string           // what keeps the service busy, if it is never idle
	// HasLostAccess says that the service has begun to refuse a read, such as when a session ends.
	HasLostAccess bool

	// SkipsReads makes the watch assume that the state stays as it is, see [expectsNoChange]. If a later
	// reading disproves that, HasMissedChange is set.
	SkipsReads, HasMissedChange bool
	// HasChangedIdly says that the state has changed while no timer has fired, as when a cache expires.
	HasChangedIdly bool
}

// Play sends some first steps, reads twice, and then follows the state.
func (w *Watch) Play(c *client.Client, steps int, within system.Limit) {
	SendSequence(c, &w.Sample, judge.FirstSteps(steps))
	time.Sleep(c.Model.Settle)
	w.Readings = append(w.Readings, c.Read())
	w.Reread = c.Read()
	w.SkipsReads = w.SkipsReads && system.AreEqual(w.Readings[0], w.Reread)
	w.follow(c, within)
}

// follow reads with pauses that double.
func (w *Watch) follow(c *client.Client, within system.Limit) {
	events, wakeUps, hasSkipped := uint64(0), c.System.WakeUps(), false
	for after := c.Model.Settle; after < within.Length; {
		if events > within.Events/2 { // the next pause takes as many
			w.Cut, w.Poller = model.NeverIdle, c.System.DescribePoller(after)
			w.HasMissedChange = w.HasMissedChange || hasSkipped && !system.AreEqual(w.Last, c.Read())
			return
		}
		pause := min(after, within.Length-after)
		eventBefore, wasIdle := c.System.Sim.Event(), c.System.WakeUps() == wakeUps
		time.Sleep(pause)
		after += pause
		hasWokenUp := c.System.WakeUps() != wakeUps
		if hasWokenUp { // Otherwise the events are only the aftermath of our own requests.
			events += c.System.Sim.Event() - eventBefore
		}
		previous := cmp.Or(w.Last, w.Readings[0])
		if w.SkipsReads && after < within.Length && expectsNoChange(c.Model, after, hasWokenUp) {
			hasSkipped = true
			w.add(previous.DelayedBy(c.System.Age()-previous.Age), after)
			continue
		}
		got := c.Read()
		if !system.AreEqual(previous, got) {
			isOfThisPause := wasIdle && hasWokenUp && c.Model.ChangesNeedTimers
			w.HasMissedChange = w.HasMissedChange || hasSkipped && !isOfThisPause
			w.HasChangedIdly = w.HasChangedIdly || !hasWokenUp
		}
		hasSkipped, wakeUps = false, c.System.WakeUps()
		if refused := newRefusal(w.Readings[0], got); refused != nil {
			w.Cut = fmt.Sprintf("%s then gets %s", refused.Request, refused.Problem)
			w.HasLostAccess = !refused.IsServerFailure()
			return
		}
		w.add(got, after)
	}
}

// expectsNoChange reports whether a watch may skip the reading after a wait. The watches of the
// model skip it if no program has woken up. Later watches know when the first change comes, and
// whether only timers bring changes.
func expectsNoChange(m *model.Model, after time.Duration, hasWokenUp bool) bool {
	if m.FirstChange == 0 {
		return !hasWokenUp
	}
	const margin = 4 // The reading before the change must be made too.
	return margin*after <= m.FirstChange || m.ChangesNeedTimers && !hasWokenUp
}

func (w *Watch) add(got *judge.Reading, after time.Duration) {
	w.Readings, w.waits, w.Last = append(w.Readings, got), append(w.waits, after), got
}

// newRefusal returns a read that has begun to fail, for another reason than that something is gone. A request without
// an answer is no refusal.
func newRefusal(first, later *judge.Reading) *judge.Answer {
	for i, got := range later.Answers {
		isGone := got.Reason == judge.NotFound || got.Outcome == judge.Unknown && got.Problem == judge.AnError
		if !got.OK() && !isGone && !got.IsMissing() && !got.EndsLike(first.Answers[i]) {
			return got
		}
	}
	return nil
}

// Length returns how long a run must follow the state to make a reading.
func (w *Watch) Length(reading int) time.Duration {
	if reading == 0 {
		return 0
	}
	return w.waits[reading-1]
}

// End returns the last state that the watch has kept.
func (w *Watch) End() *state.State { return w.Readings[len(w.Readings)-1].State }

// WatchLimit returns for how long the state is watched after the first n steps.
func WatchLimit(m *model.Model, n int) system.Limit {
	events := min(system.EventsToWatch, m.MostEvents)
	events = max(events, m.MostEvents/(system.EventsToConfirm/system.EventsToWatch)) // a test can ask for more
	switch {
	case n == len(m.Steps):
		return system.Limit{Length: system.LongestWait, Events: events}
	case n == 0, m.Scenario.Steps[n-1].Prepares:
		return system.Limit{}
	}
	return system.Limit{Length: system.LongestWait, Events: events / uint64(len(m.Steps)-1)}
}

// spareReadings is how many more readings a second run makes than its watch has needed. Each doubles the time.
const spareReadings = 2

// LengthWithSpare returns how long a second run follows the state.
func (w *Watch) LengthWithSpare() time.Duration {
	return w.Length(len(w.Readings) - 1 + min(spareReadings, len(w.AtRest)))
}
