package redis

import (
	"bufio"
	"bytes"
	"context"
	"fmt"
	"net"
	"regexp"
	"strconv"
	"sync"
	"time"

	"github.com/alicebob/miniredis/v2"
	"github.com/alicebob/miniredis/v2/server"

	"github.com/hmdsefi/faultline/internal/relay"
	"github.com/hmdsefi/faultline/kernel"
)

// databases is the number of databases of Redis. The replica uses the numbers above them.
const databases = 16

// instance is a miniredis server with the behavior that it lacks.
type instance struct {
	*miniredis.Miniredis
	opt     Options
	replica *replica
	node    *kernel.Node // that clients know

	clock sync.Mutex // held while now changes
	now   time.Time

	mu      sync.Mutex
	boot    int
	written *firstWrite
	blocked map[*server.Peer]int // in which boot a client has sent a command that can block
	inMulti map[*server.Peer]bool
}

// start starts a server that has no listener.
func start(opt Options, replica *replica, node *kernel.Node, now func() time.Time) (*instance, error) {
	s := &instance{
		Miniredis: miniredis.NewMiniRedis(),
		opt:       opt,
		replica:   replica,
		node:      node,
		written:   new(firstWrite),
		blocked:   map[*server.Peer]int{},
		inMulti:   map[*server.Peer]bool{},
	}
	s.readClock(now)
	s.ClockTTL(true)
	s.RequireAuth(opt.Password)
	first, err := s.Dial()
	if err != nil {
		return nil, err
	}
	_ = first.Close()
	s.Server().SetPreHook(s.intercept)
	return s, nil
}

// serve runs a server until its disk is wiped.
func serve(l *relay.Listener, opt Options, replica *replica, node *kernel.Node, written *firstWrite) error {
	s, err := start(opt, replica, node, l.Now)
	if err != nil {
		return err
	}
	replica.promote(s) // forgets the snapshot of a wiped disk
	s.written = written
	l.OnRestart = s.restart
	for {
		client, err := l.Accept()
		if err != nil {
			s.CtxCancel()
			recordLosses(node, s.contents(), nil)
			return err
		}
		s.Server().ServeConn(newConn(client, func() {
			s.readClock(l.Now)
			replica.beforeCommands(s)
		}))
	}
}

// readClock sets the server's time. Redis knows when a key expires, and miniredis how long it has left.
// So a step back must add to what is left.
//
//faultline:allow blocking the stand-in is ordinary Go
func (s *instance) readClock(clock func() time.Time) {
	s.clock.Lock()
	defer s.clock.Unlock()
	now := clock()
	if now.Before(s.now) {
		s.DB(0) // charges the keys for the time up to s.now
		s.FastForward(now.Sub(s.now))
	}
	s.now = now
	s.SetTime(now)
}

// restart leaves what a server has after a crash.
func (s *instance) restart() {
	s.mu.Lock()
	s.boot++
	s.mu.Unlock()
	s.CtxCancel()      // ends blocking commands
	s.Server().Close() // waits for the last commands of the old connections
	clear(s.blocked)
	clear(s.inMulti)
	s.Ctx, s.CtxCancel = context.WithCancel(context.Background())
	s.run("SCRIPT", "FLUSH")
	switch {
	case s.replica.lag > 0:
		before := s.contents()
		s.replica.promote(s)
		recordLosses(s.node, before, s.contents())
	case !s.opt.Persistent:
		recordLosses(s.node, s.contents(), nil)
		s.FlushAll()
	}
}

// intercept answers the commands that miniredis would answer wrongly. It reports whether it has.
func (s *instance) intercept(c *server.Peer, command string, args ...string) bool {
	cutOff, inMulti := s.follow(c, command)
	switch {
	case cutOff:
		return true
	case command == "WAIT" && len(args) == 2 && inMulti: // it is queued, and does not wait
		s.Server().Dispatch(c, []string{"EVAL", "return 0", "0"})
		return true
	case command == "WAIT" && len(args) == 2 && s.opt.ReplicationLag > 0:
		s.replica.catchUp()
		s.Server().Dispatch(c, []string{"EVAL", "return 1", "0"}) // checks the password
		return true
	case command == "CLUSTER": // miniredis poses as a cluster, and a driver that asks would then leave this address
		s.Server().Dispatch(c, []string{"EVAL", "return redis.error_reply('ERR This instance has cluster support disabled')", "0"})
		return true
	case command == "SELECT" && len(args) == 1:
		if n, _ := strconv.Atoi(args[0]); n >= databases { // miniredis reports bad numbers
			c.WriteError("ERR DB index is out of range")
			return true
		}
	}
	return false
}

// follow notes a client's command. It reports whether the command was pipelined behind a command that a
// crash has cut off, and whether it is part of a transaction.
//
//faultline:allow blocking the stand-in is ordinary Go
func (s *instance) follow(c *server.Peer, command string) (cutOff, inMulti bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.written.note(command)
	if boot, ok := s.blocked[c]; ok && boot < s.boot {
		return true, false
	}
	switch command {
	case "BLPOP", "BRPOP", "BLMOVE", "BLMPOP", "BRPOPLPUSH", "BZPOPMIN", "BZPOPMAX", "BZMPOP", "XREAD", "XREADGROUP":
		s.blocked[c] = s.boot
	case "MULTI":
		s.inMulti[c] = true
	case "EXEC", "DISCARD":
		delete(s.inMulti, c)
	}
	return false, s.inMulti[c]
}

// run runs a command of the stand-in itself, which must succeed.
func (s *instance) run(command ...string) {
	var reply bytes.Buffer
	peer := server.NewPeer(bufio.NewWriter(&reply))
	if s.opt.Password != "" {
		s.Server().Dispatch(peer, []string{"AUTH", s.opt.Password})
	}
	s.Server().Dispatch(peer, command)
	if peer.Flush(); bytes.Contains(reply.Bytes(), []byte("-ERR")) {
		panic(fmt.Sprintf("redis: %s: %s", command[0], &reply))
	}
}

// maxSubscriberOutput is the unread output at which Redis disconnects a subscriber.
const maxSubscriberOutput = 32 << 20

// subscribed matches the reply to SUBSCRIBE and PSUBSCRIBE.
var subscribed = regexp.MustCompile(`^[*>]3\r\n\$(9\r\n|10\r\np)subscribe\r\n`)

// conn is a connection whose writes never wait, so that a client that does not read holds up nobody.
type conn struct {
	net.Conn
	received func() // called when commands have arrived

	mu         sync.Mutex
	changed    sync.Cond
	output     bytes.Buffer
	subscriber bool
	closed     bool
}

func newConn(client net.Conn, received func()) *conn {
	c := &conn{Conn: client, received: received}
	c.changed.L = &c.mu
	go c.send()
	return c
}

func (c *conn) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	if n > 0 {
		c.received()
	}
	return n, err
}

func (c *conn) Write(b []byte) (int, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.subscriber = c.subscriber || subscribed.Match(b); c.subscriber && c.output.Len() > maxSubscriberOutput {
		_ = c.Conn.Close()
		return 0, net.ErrClosed
	}
	c.changed.Signal()
	return c.output.Write(b)
}

// Close closes the connection after its output is sent.
func (c *conn) Close() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.closed = true
	c.changed.Signal()
	return nil
}

// send sends the output as fast as the client reads it.
func (c *conn) send() {
	defer func() { _ = c.Conn.Close() }()
	for {
		c.mu.Lock()
		for c.output.Len() == 0 && !c.closed {
			c.changed.Wait()
		}
		next := bytes.Clone(c.output.Next(32 << 10))
		c.mu.Unlock()
		if len(next) == 0 {
			return
		}
		if _, err := c.Conn.Write(next); err != nil {
			return
		}
	}
}
