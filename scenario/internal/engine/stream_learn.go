package engine

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/scenario/internal/feed"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/state"
)

// streamModel is what is known of a stream.
type streamModel struct {
	heartbeats   []feed.Pattern
	repeatsState bool // it sends the state periodically, so only its last event says something
	ownsSockets  bool // no other request uses its connection
	queuedByGRPC int  // the most events that the server's library queues; 0 for other protocols
}

func (m *streamModel) isHeartbeat(e feed.Event) bool {
	return slices.ContainsFunc(m.heartbeats, func(p feed.Pattern) bool { return p.Matches(e) })
}

// learnStreams finds the heartbeats of each stream. They keep coming while nothing happens, and
// they are alike before and after the steps. If a run fails, the next stage says so.
func (l *learner) learnStreams() error {
	if l.scenario == nil { // The setup has failed.
		return nil
	}
	for _, s := range l.scenario.streams {
		early, late := l.listen(s.step, nil), l.listen(s.step, judge.FirstSteps(len(l.steps)).Steps()[s.step+1:])
		if mistake := cmp.Or(early.mistake, late.mistake); mistake != "" {
			return fmt.Errorf("scenario: %s: %s %s", l.scenario.steps[s.step].place, s.name, mistake)
		}
		l.steps[s.step].stream = streamModelOf(early, late)
	}
	return nil
}

// listening is what a subscriber has heard during some steps, and in a long wait after them.
type listening struct {
	ofSteps     []feed.Event
	recurring   []feed.Pattern
	ownsSockets bool
	hasProtobuf bool
	mistake     string
}

// streamModelOf compares the waits before and after the steps. The last step may have ended the stream.
func streamModelOf(early, late listening) streamModel {
	m := streamModel{ownsSockets: early.ownsSockets}
	for _, p := range slices.Concat(early.recurring, late.recurring) {
		isOther := func(e feed.Event) bool { return !p.Matches(e) }
		isAlike := func(other feed.Pattern) bool { // A heartbeat beside other events may have their latest number.
			return other.Matches(p.Example) && (p.HasNumbersOf(other) || slices.ContainsFunc(late.ofSteps, isOther))
		}
		switch {
		case !slices.ContainsFunc(early.recurring, isAlike), late.recurring != nil && !slices.ContainsFunc(late.recurring, isAlike):
			m.repeatsState = true
		case !m.isHeartbeat(p.Example):
			m.heartbeats = append(m.heartbeats, p)
		}
	}
	if late.hasProtobuf {
		m.queuedByGRPC = feed.QueuedByGRPC(late.ofSteps)
	}
	return m
}

// idleStreamLimit ends the wait of a subscriber while no step is sent.
var idleStreamLimit = limit{longestWait, eventsToWatch / 4}

// listen subscribes, sends some later steps, and waits.
func (l *learner) listen(step int, later []int) (heard listening) {
	l.observe(variation{}, func(c *client) {
		var events []feed.Event
		var times []time.Duration
		sendSlowly(c, judge.FirstSteps(step).Steps())
		conn := c.steps[step].stream.connect(&Call{session: c.session}, func(_ *connection, e feed.Event) {
			inSimulator(func() { events, times = append(events, e), append(times, c.system.now()) })
		})
		time.Sleep(l.settle)
		greetings := len(events)
		sendSlowly(c, later)
		rest, began := len(events), c.system.now()
		c.system.poll(idleStreamLimit, func() bool { return conn.end != nil })
		inSimulator(func() {
			heard.ofSteps, heard.recurring = events[greetings:rest], feed.Recurring(events[rest:], times[rest:], c.system.now()-began)
		})
		heard.hasProtobuf = conn.hasProtobuf
		conn.close()
		time.Sleep(l.settle)
		isOpen := func(s socket) bool { return !s.IsClosed() }
		heard.ownsSockets = len(conn.sockets) > 0 && !slices.ContainsFunc(conn.sockets, isOpen)
		if heard.mistake = conn.mistake; conn.end == nil {
			heard.mistake = "does not return when the context of its call ends; close its connection then, such as with context.AfterFunc"
		}
	})
	return heard
}

// delayByStreams restarts the servers again without subscribers, and returns how much faster that is.
func delayByStreams(c *client) time.Duration {
	if len(c.streams) == 0 || c.model.afterRestart == nil {
		return 0
	}
	for _, s := range c.streams {
		s.leave()
	}
	time.Sleep(c.model.settle)
	signaled := c.system.now()
	c.system.restart()
	return (c.model.afterRestart.stops - (c.system.now() - signaled)).Round(time.Second)
}

// shutdownWarning is for a drain that gives up on its streams in time. A longer wait is a finding.
func (m *model) shutdownWarning() string {
	if m.shutdownDelay < time.Second || m.timeToExit() >= fault.DefaultGrace {
		return ""
	}
	return fmt.Sprintf("an open stream delays each shutdown by %v; end the streams when the signal comes", m.shutdownDelay)
}

// sendSlowly sends steps whose pauses are not known yet.
func sendSlowly(c *client, steps []int) {
	for _, step := range steps {
		c.send(step)
		time.Sleep(c.model.settle)
	}
}

// limitsOfStreams says what a pass has left out of each stream.
func (m *model) limitsOfStreams() (lines []string) {
	for _, s := range m.scenario.streams {
		known := m.steps[s.step].stream
		var examples []string
		for _, p := range known.heartbeats {
			examples = append(examples, human.Shorten(p.Example.String(), longestDetail))
		}
		lines = append(lines, listOf("not compared, because they count as heartbeats of "+s.name, examples))
		if known.repeatsState {
			lines = append(lines, "only the last event of "+s.name+" was compared, because it sends its state periodically")
		}
		if !known.ownsSockets {
			lines = append(lines, "no subscriber of "+s.name+" has stopped reading, because it has no connection of its own to a server")
		}
	}
	return nonEmpty(lines...)
}

// endingStreams returns the streams that the service ends by itself, right after the subscription.
func (m *model) endingStreams() (names []string) {
	for i, read := range m.scenario.reads {
		if read.stream != nil && m.states[read.stream.step+1].Answers[i].Delivery == state.Interrupted {
			names = append(names, read.name)
		}
	}
	return names
}
