package learn

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/scenario/internal/client"
	"github.com/hmdsefi/faultline/scenario/internal/feed"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/model"
	"github.com/hmdsefi/faultline/scenario/internal/reference"
	"github.com/hmdsefi/faultline/scenario/internal/script"
	"github.com/hmdsefi/faultline/scenario/internal/subscriber"
	"github.com/hmdsefi/faultline/scenario/internal/system"
)

// learnStreams finds the heartbeats of each stream. They keep coming while nothing happens, and
// they are alike before and after the steps. If a run fails, the next stage says so.
func (l *learner) learnStreams() error {
	if l.Scenario == nil { // The setup has failed.
		return nil
	}
	for _, s := range l.Scenario.Streams {
		later := judge.FirstSteps(len(l.Steps)).Steps()[s.Step+1:]
		early, late := l.listen(s.Step, nil), l.listen(s.Step, later)
		if mistake := cmp.Or(early.mistake, late.mistake); mistake != "" {
			return fmt.Errorf("scenario: %s: %s %s", l.Scenario.Steps[s.Step].Place, s.Name, mistake)
		}
		l.Steps[s.Step].Stream = streamModelOf(early, late)
		l.learnDeadlines(s.Step, later)
	}
	return nil
}

// listening is what a subscriber has heard during some steps, and in a long wait after them.
type listening struct {
	greetings   []feed.Event
	ofSteps     []feed.Event
	recurring   []feed.Pattern
	ownsSockets bool
	hasProtobuf bool
	mistake     string
}

// streamModelOf compares the waits before and after the steps. The last step may have ended the stream.
func streamModelOf(early, late listening) model.Stream {
	m := model.Stream{OwnsSockets: early.ownsSockets}
	for _, p := range slices.Concat(early.recurring, late.recurring) {
		isOther := func(e feed.Event) bool { return !p.Matches(e) }
		isAlike := func(other feed.Pattern) bool { // A heartbeat beside other events may have their latest number.
			return other.Matches(p.Example) && (p.HasNumbersOf(other) || slices.ContainsFunc(late.ofSteps, isOther))
		}
		switch {
		case !slices.ContainsFunc(early.recurring, isAlike), late.recurring != nil && !slices.ContainsFunc(late.recurring, isAlike):
			m.RepeatsState = true
		case !m.IsHeartbeat(p.Example):
			m.Heartbeats = append(m.Heartbeats, p)
		}
	}
	m.Greetings = len(slices.DeleteFunc(slices.Clone(early.greetings), m.IsHeartbeat))
	if late.hasProtobuf {
		m.QueuedByGRPC = feed.QueuedByGRPC(late.ofSteps)
	}
	return m
}

// listen subscribes, sends some later steps, and waits.
func (l *learner) listen(step int, later []int) (heard listening) {
	l.references.Observe(reference.Variation{}, func(c *client.Client) {
		var events []feed.Event
		var times []time.Duration
		sendSlowly(c, judge.FirstSteps(step).Steps())
		conn := c.Steps[step].Stream.Connect(c.System, &script.Call{Session: c.Session}, "", func(_ *script.Connection, e feed.Event) {
			system.InSimulator(func() { events, times = append(events, e), append(times, c.System.Now()) })
		})
		time.Sleep(l.Settle)
		greetings := len(events)
		sendSlowly(c, later)
		rest, began := len(events), c.System.Now()
		c.System.Poll(subscriber.IdleLimit, func() bool { return conn.End != nil })
		system.InSimulator(func() {
			heard.greetings = events[:greetings]
			heard.ofSteps, heard.recurring = events[greetings:rest], feed.Recurring(events[rest:], times[rest:], c.System.Now()-began)
		})
		heard.hasProtobuf = conn.HasProtobuf
		conn.Close()
		time.Sleep(l.Settle)
		isOpen := func(s system.Socket) bool { return !s.IsClosed() }
		heard.ownsSockets = len(conn.Sockets) > 0 && !slices.ContainsFunc(conn.Sockets, isOpen)
		if heard.mistake = conn.Mistake; conn.End == nil {
			heard.mistake = "does not return when the context of its call ends; close its connection then, such as with context.AfterFunc"
		}
	})
	return heard
}

// learnDeadlines finds out when time alone ends a connection. It lets a subscriber wait, and then sends the later steps.
func (l *learner) learnDeadlines(step int, later []int) {
	known := &l.Steps[step].Stream
	l.references.Observe(reference.Variation{}, func(c *client.Client) {
		sendSlowly(c, judge.FirstSteps(step).Steps())
		first := awaitEnd(c, step, subscriber.IdleLimit)
		isAtOnce := first.age < script.HandshakeTime
		switch {
		case first.End == nil:
			events := first.events
			sendSlowly(c, later)
			// A connection that still delivers an event has met no deadline, however it ends then.
			known.Lasts, known.BreaksWhenOld = first.age, first.End != nil && !first.End.OK() && first.events == events
		case isAtOnce, first.endsWithEvent() && !expiresAgain(c, step, first.age): // The stream is complete.
			known.Lasts = system.LongestPeriod
		default:
			known.Lasts = first.age / 2 // A deadline may be random.
		}
	})
}

// expiresAgain reports whether a further connection has a limited life too. A complete stream would end at once, or never.
func expiresAgain(c *client.Client, step int, age time.Duration) bool {
	second := awaitEnd(c, step, system.ForAsLongAs(2*age))
	return second.End != nil && second.age >= script.HandshakeTime
}

// idleConnection is a connection after a wait without steps.
type idleConnection struct {
	*script.Connection
	age time.Duration // at its end, or else after the wait

	// These fields leave out heartbeats, and follow the connection after the wait too.
	events    int
	lastEvent time.Time
}

func (c *idleConnection) endsWithEvent() bool { return c.EndedAt.Sub(c.lastEvent) < system.Moment }

// awaitEnd subscribes, and waits until the connection ends.
func awaitEnd(c *client.Client, step int, within system.Limit) *idleConnection {
	conn := new(idleConnection)
	conn.Connection = c.Steps[step].Stream.Connect(c.System, &script.Call{Session: c.Session}, "", func(_ *script.Connection, e feed.Event) {
		now := time.Now()
		system.InSimulator(func() {
			if !c.Model.Steps[step].Stream.IsHeartbeat(e) {
				conn.events, conn.lastEvent = conn.events+1, now
			}
		})
	})
	c.System.Poll(within, func() bool { return conn.End != nil })
	if conn.age = time.Since(conn.Began); conn.End != nil {
		conn.age = conn.EndedAt.Sub(conn.Began)
	}
	return conn
}

// delayByStreams restarts the servers again without subscribers, and returns how much faster that is.
func delayByStreams(c *client.Client) time.Duration {
	if len(c.Streams) == 0 || c.Model.AfterRestart == nil {
		return 0
	}
	for _, s := range c.Subscribers {
		s.Leave()
	}
	time.Sleep(c.Model.Settle)
	c.System.Restart()
	return (c.Model.AfterRestart.Exits - c.System.LongestStop).Round(time.Second)
}

// sendSlowly sends steps whose pauses are not known yet.
func sendSlowly(c *client.Client, steps []int) {
	for _, step := range steps {
		c.Send(step)
		time.Sleep(c.Model.Settle)
	}
}
