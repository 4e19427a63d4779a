package script

import (
	"context"
	"errors"
	"io"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/scenario/internal/feed"
	"github.com/hmdsefi/faultline/scenario/internal/system"
)

// HandshakeTime is how long a subscriber waits for a response or a first event. Many servers send
// nothing before that event, so silence counts as a success.
const HandshakeTime = time.Second

// MostEvents limits a stream, together with [LargestAnswer].
const MostEvents = 10_000

// TooMuchData is the mistake of a stream that exceeds its limits.
const TooMuchData = "sends more than 1 MiB or 10,000 events; a scenario keeps all events, so subscribe to less"

// Connection is one connection of a subscriber.
type Connection struct {
	Call    *Call
	cancel  context.CancelFunc
	onEvent func(*Connection, feed.Event)
	Sockets []system.Socket // the client has dialed them during the handshake
	lastID  string          // of a server-sent event

	HasProtobuf bool // its events are protobuf messages

	Began   time.Time
	IsOpen  bool          // the server has accepted it
	opened  chan struct{} // is closed then
	End     *Answer       // nil until it has ended
	Ended   chan struct{} // is closed then
	EndedAt time.Time

	// These fields stop a flood, even of heartbeats.
	recentBytes int
	recentSince time.Time
	Mistake     string
}

// Connect opens a connection, and waits for its handshake. lastID names the latest server-sent event, and may be empty.
func (s *Stream) Connect(sys *system.System, from *Call, lastID string, onEvent func(*Connection, feed.Event)) *Connection {
	conn := &Connection{onEvent: onEvent, Began: time.Now(), opened: make(chan struct{}), Ended: make(chan struct{})}
	conn.Call, conn.lastID = &Call{Replica: from.Replica, Session: from.Session, record: from.record}, lastID
	conn.Call.Context, conn.cancel = context.WithCancel(context.Background())
	earlier := sys.Sockets()
	go func() {
		end := Failed("not sent", "") // if the function ends its goroutine
		defer func() {
			conn.End, conn.EndedAt = end, time.Now()
			conn.cancel()
			close(conn.Ended)
		}()
		end = s.receive(conn)
	}()
	select {
	case <-conn.opened:
	case <-conn.Ended:
	case <-time.After(HandshakeTime):
	}
	conn.Sockets = slices.DeleteFunc(sys.Sockets(), func(c system.Socket) bool { return slices.Contains(earlier, c) })
	return conn
}

func (c *Connection) open() {
	if !c.IsOpen {
		c.IsOpen = true
		close(c.opened)
	}
}

// IsUp reports whether the server has accepted the connection, and it has not ended. c may be nil.
func (c *Connection) IsUp() bool { return c != nil && c.IsOpen && c.End == nil }

// IsRefused reports whether the connection has failed before the server accepted it.
func (c *Connection) IsRefused() bool {
	return !c.IsOpen && c.End != nil && !c.End.OK() && c.Mistake == ""
}

// unlessCleanEnd returns the error that has ended a stream, or nil if the server has finished the stream.
// An end during the handshake stays an error.
func (c *Connection) unlessCleanEnd(err error) error {
	if errors.Is(err, io.EOF) && (c.IsOpen || time.Since(c.Began) > HandshakeTime) {
		return nil
	}
	return err
}

// Close ends the connection, which may be nil. The server gets no goodbye, only the end of the socket.
func (c *Connection) Close() {
	if c != nil {
		c.cancel()
	}
}

func (c *Connection) emit(e feed.Event) {
	c.open()
	if c.Call.Context.Err() == nil {
		c.onEvent(c, e)
	}
}

// count takes the size of some data that has arrived, and reports whether it is within the limit.
func (c *Connection) count(bytes int) bool {
	if time.Since(c.recentSince) > system.DefaultSettle {
		c.recentBytes, c.recentSince = 0, time.Now()
	}
	if c.recentBytes += bytes; c.recentBytes > LargestAnswer {
		c.GiveUp(TooMuchData)
	}
	return c.Mistake == ""
}

// GiveUp ends a connection with which a scenario cannot work.
func (c *Connection) GiveUp(mistake string) {
	c.Mistake = mistake
	c.cancel()
}
