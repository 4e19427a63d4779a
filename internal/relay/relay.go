// Package relay lets the memory of a stand-in outlive crashes, as the logs of the real service do. The
// stand-in runs on a second node, which no fault hits. The node that clients know accepts their connections
// and relays them in memory. When that node crashes, all connections end and the stand-in keeps its state.
package relay

import (
	"errors"
	"io"
	"io/fs"
	"net"
	"os"
	"sync/atomic"
	"time"
)

// StorageSuffix turns the name of a service into the name of the node that runs its stand-in.
const StorageSuffix = "-storage"

// Relay joins the two nodes of a service.
type Relay struct {
	address address
	events  chan event
	clock   atomic.Int64 // see Listener.Now
}

// event is a new connection, or else a start of the front node.
type event struct {
	conn    *conn
	newDisk bool
}

// New returns the relay of a service that clients reach at host:port.
func New(hostPort string) *Relay { return &Relay{address: address(hostPort), events: make(chan event)} }

// Forward is the program of the front node. It returns only if it cannot listen.
func (r *Relay) Forward() error {
	_, err := os.Stat(diskMark)
	r.clock.Store(time.Now().UnixNano())
	r.events <- event{newDisk: errors.Is(err, fs.ErrNotExist)}
	for markDisk() != nil { // a server does not start on a failing disk
		time.Sleep(100 * time.Millisecond)
	}
	_, port, _ := net.SplitHostPort(string(r.address)) // a bad address fails in Listen
	l, err := net.Listen("tcp", ":"+port)
	for err == nil {
		var client net.Conn
		if client, err = l.Accept(); err == nil {
			r.forward(client)
		}
	}
	return err
}

// diskMark is a directory whose absence shows that the front node's disk is new or was wiped.
const diskMark = "/formatted"

func markDisk() error {
	if err := os.MkdirAll(diskMark, 0o700); err != nil {
		return err
	}
	root, err := os.Open("/")
	if err != nil {
		return err
	}
	return errors.Join(root.Sync(), root.Close())
}

// forward relays a connection. It has a pipe for each direction, so that a client can close only one.
func (r *Relay) forward(client net.Conn) {
	requests, requestsEnd := net.Pipe()
	replies, repliesEnd := net.Pipe()
	r.events <- event{conn: &conn{Conn: requestsEnd, replies: repliesEnd, remote: client.RemoteAddr()}}
	go func() {
		_, _ = io.Copy(clockWriter{requests, r}, client)
		_ = requests.Close()
	}()
	go func() {
		_, _ = io.Copy(client, replies)
		_ = errors.Join(client.Close(), replies.Close())
	}()
}

// clockWriter notes the front node's clock at each write.
type clockWriter struct {
	io.Writer
	relay *Relay
}

func (w clockWriter) Write(b []byte) (int, error) {
	w.relay.clock.Store(time.Now().UnixNano())
	return w.Writer.Write(b)
}

// Serve is the program of the storage node. It calls serve for the first disk of the front node, and again
// whenever that disk was wiped. serve must start without data, and return when Accept has failed.
// Serve returns the first other error.
func (r *Relay) Serve(serve func(*Listener) error) error {
	<-r.events // the first start
	for {
		l := &Listener{relay: r, Wiped: make(chan struct{})}
		if err := serve(l); err != nil && !errors.Is(err, net.ErrClosed) {
			return err
		}
	}
}

// Listener accepts the connections of the front node, across its restarts.
type Listener struct {
	// OnRestart is called by Accept when the front node has started again. It may be nil.
	OnRestart func()
	// Wiped is closed when the front node has lost its disk. Accept then returns [net.ErrClosed].
	Wiped chan struct{}

	relay *Relay
	conns []*conn // of the current boot
}

// Accept waits for the next connection.
func (l *Listener) Accept() (net.Conn, error) {
	for {
		e := <-l.relay.events
		if e.conn != nil {
			l.conns = append(l.conns, e.conn)
			return e.conn, nil
		}
		for _, c := range l.conns {
			_ = c.Close()
		}
		if l.conns = nil; e.newDisk {
			close(l.Wiped)
			return nil, net.ErrClosed
		}
		if l.OnRestart != nil {
			l.OnRestart()
		}
	}
}

// Close does nothing, because the front node owns the port.
func (l *Listener) Close() error { return nil }

// Addr returns the address that clients use.
func (l *Listener) Addr() net.Addr { return l.relay.address }

// Now returns the wall clock of the front node at the latest request, so clock faults reach the stand-in.
func (l *Listener) Now() time.Time { return time.Unix(0, l.relay.clock.Load()).UTC() }

// Since returns the time since t by [Listener.Now].
func (l *Listener) Since(t time.Time) time.Duration { return l.Now().Sub(t) }

type address string

func (address) Network() string  { return "tcp" }
func (a address) String() string { return string(a) }

// conn is the stand-in's end of a connection. The embedded pipe carries the requests.
type conn struct {
	net.Conn
	replies net.Conn
	remote  net.Addr
}

func (c *conn) Write(b []byte) (int, error) { return c.replies.Write(b) }
func (c *conn) Close() error                { return errors.Join(c.Conn.Close(), c.replies.Close()) }
func (c *conn) RemoteAddr() net.Addr        { return c.remote }
