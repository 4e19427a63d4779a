package kafka

import (
	"bytes"
	"encoding/binary"
	"io"
	"net"
	"sync/atomic"
	"time"
)

// listener gives the broker connections that outlive a pending request to a group.
type listener struct{ net.Listener }

func (l listener) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return &conn{Conn: c}, nil
}

// conn hides the end of a connection while a JoinGroup or a SyncGroup waits for its answer. Kafka does not read from a
// connection meanwhile either. If kfake knows that the member is gone, it starts no session timer with its answer,
// so the member would keep its partitions forever.
type conn struct {
	net.Conn
	unread  []byte // the rest of the latest request
	pending atomic.Pointer[groupRequest]
}

// groupRequest is a JoinGroup or a SyncGroup that has no answer yet.
type groupRequest struct {
	correlation uint32
	answered    chan struct{}
}

// A request begins with its size, its key, its version and its correlation ID. An answer begins with its size and that ID.
const (
	sizeBytes     = 4
	requestID     = 8 // offset of the ID
	requestHeader = 12
	answerHeader  = 8

	joinGroup = 11
	syncGroup = 14
)

// longestRebalance ends the wait for an answer that the broker has forgotten.
const longestRebalance = 24 * time.Hour

func (c *conn) Read(b []byte) (int, error) {
	if len(c.unread) == 0 {
		if err := c.readRequest(); err != nil {
			c.awaitAnswer()
			return 0, err
		}
	}
	n := copy(b, c.unread)
	c.unread = c.unread[n:]
	return n, nil
}

// readRequest reads a whole request, and notes whether it waits for a group.
func (c *conn) readRequest() error {
	var request bytes.Buffer
	if _, err := io.CopyN(&request, c.Conn, sizeBytes); err != nil {
		return err
	}
	if _, err := io.CopyN(&request, c.Conn, int64(binary.BigEndian.Uint32(request.Bytes()))); err != nil {
		return err
	}
	c.unread = request.Bytes()
	if len(c.unread) < requestHeader {
		return nil // the broker refuses it
	}
	if key := binary.BigEndian.Uint16(c.unread[sizeBytes:]); key == joinGroup || key == syncGroup {
		c.pending.Store(&groupRequest{binary.BigEndian.Uint32(c.unread[requestID:]), make(chan struct{})})
	}
	return nil
}

func (c *conn) awaitAnswer() {
	if r := c.pending.Load(); r != nil {
		select {
		case <-r.answered:
		case <-time.After(longestRebalance):
		}
	}
}

// Write sends one whole answer.
func (c *conn) Write(answer []byte) (int, error) {
	r := c.pending.Load()
	isAwaited := r != nil && len(answer) >= answerHeader && binary.BigEndian.Uint32(answer[sizeBytes:]) == r.correlation
	if isAwaited && c.pending.CompareAndSwap(r, nil) {
		defer close(r.answered)
	}
	return c.Conn.Write(answer)
}

func (c *conn) Close() error {
	if r := c.pending.Swap(nil); r != nil {
		close(r.answered)
	}
	return c.Conn.Close()
}
