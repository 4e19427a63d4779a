package engine

import (
	"context"
	"errors"
	"io"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/kernel/fact"
	"github.com/hmdsefi/faultline/scenario/internal/feed"
)

// handshakeTime is how long a subscriber waits for a response or a first event. Many servers send
// nothing before that event, so silence counts as a success.
const handshakeTime = time.Second

// mostEvents limits a stream, together with [largestAnswer].
const mostEvents = 10_000

const tooMuchData = "sends more than 1 MiB or 10,000 events; a scenario keeps all events, so subscribe to less"

// connection is one connection of a subscriber.
type connection struct {
	call    *Call
	cancel  context.CancelFunc
	onEvent func(*connection, feed.Event)
	sockets []socket // the client has dialed them during the handshake
	lastID  string   // of a server-sent event

	hasProtobuf bool // its events are protobuf messages

	began  time.Time
	isOpen bool          // the server has accepted it
	opened chan struct{} // is closed then
	end    *answer       // nil until it has ended
	ended  chan struct{} // is closed then

	// These fields stop a flood, even of heartbeats.
	recentBytes int
	recentSince time.Time
	mistake     string
}

// connect opens a connection, and waits for its handshake.
func (s *Stream) connect(from *Call, onEvent func(*connection, feed.Event)) *connection {
	conn := &connection{onEvent: onEvent, began: time.Now(), opened: make(chan struct{}), ended: make(chan struct{})}
	conn.call, conn.lastID = &Call{Replica: from.Replica, session: from.session, record: from.record}, s.lastID
	conn.call.Context, conn.cancel = context.WithCancel(context.Background())
	earlier := s.client.system.sockets()
	go func() {
		end := failed("not sent", "") // if the function ends its goroutine
		defer func() {
			conn.end = end
			conn.cancel()
			close(conn.ended)
		}()
		end = s.receive(conn)
	}()
	select {
	case <-conn.opened:
	case <-conn.ended:
	case <-time.After(handshakeTime):
	}
	conn.sockets = slices.DeleteFunc(s.client.system.sockets(), func(c socket) bool { return slices.Contains(earlier, c) })
	return conn
}

func (c *connection) open() {
	if !c.isOpen {
		c.isOpen = true
		close(c.opened)
	}
}

func (c *connection) isUp() bool { return c != nil && c.isOpen && c.end == nil }
func (c *connection) isRefused() bool {
	return !c.isOpen && c.end != nil && !c.end.OK() && c.mistake == ""
}

// unlessCleanEnd returns the error that has ended a stream, or nil if the server has finished the stream.
// An end during the handshake stays an error.
func (c *connection) unlessCleanEnd(err error) error {
	if errors.Is(err, io.EOF) && (c.isOpen || time.Since(c.began) > handshakeTime) {
		return nil
	}
	return err
}

// close ends the connection, which may be nil. The server gets no goodbye, only the end of the socket.
func (c *connection) close() {
	if c != nil {
		c.cancel()
	}
}

func (c *connection) emit(e feed.Event) {
	c.open()
	if c.call.Context.Err() == nil {
		c.onEvent(c, e)
	}
}

// count takes the size of some data that has arrived, and reports whether it is within the limit.
func (c *connection) count(bytes int) bool {
	if time.Since(c.recentSince) > defaultSettle {
		c.recentBytes, c.recentSince = 0, time.Now()
	}
	if c.recentBytes += bytes; c.recentBytes > largestAnswer {
		c.giveUp(tooMuchData)
	}
	return c.mistake == ""
}

// giveUp ends a connection with which a scenario cannot work.
func (c *connection) giveUp(mistake string) {
	c.mistake = mistake
	c.cancel()
}

// socket is the client's end of a simulated TCP connection.
type socket interface {
	ID() fact.Connection
	Remote() string
	IsClosed() bool
}

// sockets returns the open connections from the client to the servers.
func (s *system) sockets() (open []socket) {
	inSimulator(func() {
		for _, c := range s.Machines.Streams.Host(customerNode).Conns() {
			if !c.IsClosed() && s.isServer(s.Sim.Node(c.Remote())) {
				open = append(open, c)
			}
		}
	})
	return open
}
