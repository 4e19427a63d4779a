package engine

import (
	"cmp"
	"fmt"
	"time"

	"github.com/hmdsefi/faultline/scenario/internal/feed"
	"github.com/hmdsefi/faultline/scenario/internal/state"
)

// subscriber is the state of a stream's client in one run.
type subscriber struct {
	client   *client
	current  *connection // nil unless the client is subscribed
	replica  int
	sessions chan session // has the latest session; the race detector checks the maps in it
	lastID   string       // of a server-sent event; an unplanned reconnect sends it, as browsers do

	events  []feed.Event
	size    int
	mistake string

	isInterrupted bool // it may have lost some of those events
	hasResumed    bool // the faults were over when it began to collect them
	hasRaced      bool // it has subscribed during a step or a job
}

func (s *Stream) begin(c *client) {
	s.client, s.sessions = c, make(chan session, 1)
	s.sessions <- c.session
}

func (s *Stream) known() *streamModel { return &s.client.model.steps[s.step].stream }

// subscribe is the step of a stream. After a fault the subscriber keeps trying by itself.
func (s *Stream) subscribe(c *Call) *answer {
	if s.current != nil {
		return &answer{}
	}
	conn := s.connect(c, s.keep)
	c.needs = conn.call.needs
	if conn.isRefused() && (conn.end.IsServed() || !s.client.system.hasFault()) {
		return conn.end
	}
	s.replica = c.Replica
	s.stay(conn)
	if s.client.system.hasFault() {
		s.client.system.poll(forAsLongAs(s.client.model.settle), func() bool { return s.current.isUp() })
	}
	return &answer{}
}

// redial opens another connection with the client's latest session.
func (s *Stream) redial(onEvent func(*connection, feed.Event)) *connection {
	latest := <-s.sessions
	s.sessions <- latest
	return s.connect(&Call{session: latest, Replica: s.replica}, onEvent)
}

// passOnSession gives the subscribers a session for their next connections.
func (c *client) passOnSession(latest session) {
	for _, s := range c.streams {
		<-s.sessions
		s.sessions <- latest
	}
}

// stay makes a connection the subscriber's own, and replaces it whenever it ends.
func (s *Stream) stay(conn *connection) {
	s.current = conn
	go func() {
		for pause := moment; ; pause = min(2*pause, longestWait/8) {
			<-conn.ended
			if s.current != conn { // A stalled subscriber may get any amount of data.
				return
			}
			if s.mistake = cmp.Or(s.mistake, conn.mistake); s.mistake != "" {
				return
			}
			if s.isInterrupted = true; conn.isOpen && time.Since(conn.began) > handshakeTime {
				pause = moment
			}
			if time.Sleep(pause); s.current != conn {
				return
			}
			next := s.redial(s.keep)
			if s.current != conn {
				next.close()
				return
			}
			s.current, conn = next, next
		}
	}()
}

// keep records an event, unless it is a heartbeat.
func (s *Stream) keep(conn *connection, e feed.Event) {
	inSimulator(func() {
		if s.lastID = cmp.Or(e.ID, s.lastID); s.known().isHeartbeat(e) || s.isInterrupted {
			return
		}
		if s.merges() {
			s.events, s.size = nil, 0
		}
		s.events, s.size = append(s.events, e), s.size+len(e.Data)
	})
	if s.size > largestAnswer || len(s.events) > mostEvents {
		conn.giveUp(tooMuchData)
	}
}

func (s *Stream) merges() bool { return s.isMerged || s.known().repeatsState }

// leave ends the subscription.
func (s *Stream) leave() {
	s.current.close()
	s.current, s.lastID = nil, ""
}

// reconnect opens a new connection before the old connection ends, as after a change of networks.
// A service that allows only one connection may refuse it, and then gets another try.
func (s *Stream) reconnect() {
	s.client.interruptStreams() // The other subscribers may hear of it.
	old := s.current
	s.current, s.lastID, s.isInterrupted = nil, "", true
	s.client.announce("opens a new connection to " + s.name)
	s.stay(s.redial(s.keep))
	time.Sleep(moment)
	if old != nil {
		s.client.announce("closes its old connection to " + s.name)
	}
	old.close()
}

func (c *client) interruptStreams() {
	for _, s := range c.streams {
		s.isInterrupted = s.isInterrupted || s.current != nil
	}
}

// resumeStreams implements [judge.RoleResume].
func (c *client) resumeStreams() {
	time.Sleep(c.model.settle)
	hasFault := c.system.hasFault()
	for _, s := range c.streams {
		s.events, s.size, s.hasResumed = nil, 0, true
		s.isInterrupted = hasFault && s.current != nil && !s.current.isUp()
	}
}

// delivery says how the events so far are compared. It returns 0 without a subscription.
func (s *Stream) delivery() state.Delivery {
	system := s.client.system
	hasFault := system.hasFault()
	switch {
	case s.current == nil:
		return 0
	case s.isInterrupted, s.mistake != "", hasFault && !s.hasResumed, system.hasGoneDown():
		return state.Interrupted
	case s.merges():
		return state.Merged
	case hasFault, s.hasRaced:
		return state.Overlapping
	}
	return state.Exact
}

// show is the read of a stream.
func (s *Stream) show(*Call) *answer {
	got := &answer{delivery: s.delivery(), mistake: s.mistake}
	inSimulator(func() {
		for _, e := range s.events {
			value := state.Parse(e.Data)
			if e.Name != "" {
				value = map[string]any{"event": e.Name, "data": value}
			}
			got.events, got.Body = append(got.events, value), fmt.Appendln(got.Body, e)
		}
	})
	return got
}

// announce tells the story of something that the client does without a request.
func (c *client) announce(act string) {
	sim := c.system.Sim
	inSimulator(func() { sim.Emit(sim.Sym("op/act")).On(c.history.Node()).Sym(sim.Sym("act"), sim.Sym(act)).Done() })
}
