package redis

import (
	"bufio"
	"errors"
	"io"
	"net"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/alicebob/miniredis/v2/proto"

	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/local"
	"github.com/hmdsefi/faultline/simnet/stream"
)

var (
	// sessionCommands concern only their own connection, so they need no turn.
	sessionCommands = strings.Fields("AUTH CLIENT CLUSTER COMMAND DISCARD ECHO HELLO MULTI PING QUIT SELECT UNWATCH")
	// readCommands commute with each other.
	readCommands = strings.Fields(`DBSIZE EXISTS GET HEXISTS HGET HGETALL HKEYS HLEN HMGET HVALS KEYS LINDEX LLEN LRANGE MGET SCARD
		SISMEMBER SMEMBERS STRLEN TYPE WATCH XLEN XRANGE ZCARD ZCOUNT ZRANGE ZRANGEBYSCORE ZRANK ZREVRANGE ZSCORE`)
)

// How many characters a report shows of an argument, and of a command or a reply.
const longestArgument, longestText = 40, 150

// orderedConn is a client's connection to a local server. It gives the server one command at a time, when that
// command has its turn. Its writes never wait.
type orderedConn struct {
	net.Conn // is nil; the server calls only the methods below

	client   *stream.Conn
	server   *instance
	host     *localServer
	changed  signal
	commands *bufio.Reader
	unread   strings.Reader // of the current command
	output   []byte         // that the client has no room for yet
	closed   bool

	command string           // the latest, as a report shows it
	queued  []string         // the commands of the current transaction; nil outside of one
	step    *local.Statement // whose reply is next; may be nil

	pipelined bool // the next command has arrived together with one that has had its turn
}

func newOrderedConn(client *stream.Conn, s *instance, host *localServer) *orderedConn {
	c := &orderedConn{client: client, server: s, host: host}
	c.commands = bufio.NewReader(clientReader{c})
	client.OnReady(func() {
		c.flush()
		c.changed.wake()
	})
	return c
}

// clientReader reads what the client sends. It is for use inside the simulator.
type clientReader struct{ *orderedConn }

func (c clientReader) Read(b []byte) (int, error) {
	for {
		if n, err := c.client.Read(b); !errors.Is(err, stream.WouldBlock) {
			return n, err
		}
		c.changed.wait()
	}
}

func (c *orderedConn) Read(b []byte) (n int, err error) {
	inSimulator(func() { n, err = c.read(b) })
	c.server.readClock(time.Now)
	return n, err
}

func (c *orderedConn) read(b []byte) (int, error) {
	if c.unread.Len() == 0 {
		c.pipelined = c.pipelined && c.commands.Buffered() > 0
		message, err := proto.Read(c.commands)
		if err != nil {
			return 0, io.EOF
		}
		if command, err := proto.ReadStrings(message); err == nil && len(command) > 0 {
			c.awaitTurn(command)
			message = proto.Strings(withoutPassword(command)...)
		}
		c.unread.Reset(message)
	}
	return c.unread.Read(b)
}

// withoutPassword returns a command that has the same reply, but checks no password.
func withoutPassword(command []string) []string {
	switch name := strings.ToUpper(command[0]); {
	case name == "AUTH":
		return []string{"EVAL", "return redis.status_reply('OK')", "0"}
	case name == "HELLO" && len(command) >= 5 && strings.EqualFold(command[2], "AUTH"):
		return slices.Delete(command, 2, 5)
	}
	return command
}

// awaitTurn returns when a command may run. A transaction has one turn, at its EXEC.
func (c *orderedConn) awaitTurn(command []string) {
	name := strings.ToUpper(command[0])
	if c.host.work += commandWork; strings.HasPrefix(name, "EVAL") {
		c.host.work += scriptWork
	}
	text := name
	for _, argument := range command[1:] {
		text += " " + human.Shorten(strings.Join(strings.Fields(argument), " "), longestArgument)
	}
	switch {
	case name == "EXEC" || name == "DISCARD":
		text, c.queued = strings.Join(append(c.queued, text), "; "), nil
	case name == "MULTI" || c.queued != nil:
		c.queued = append(c.queued, text)
	}
	c.command = text
	if c.queued != nil || slices.Contains(sessionCommands, name) {
		return
	}
	var turn signal
	step := c.host.Order.Submit(c.server.node, c.client, human.Shorten(text, longestText), c.pipelined, turn.wake)
	step.Read = slices.Contains(readCommands, name)
	turn.wait()
	c.step, c.pipelined = step, true
}

func (c *orderedConn) Write(b []byte) (int, error) {
	inSimulator(func() { c.write(b) })
	return len(b), nil
}

func (c *orderedConn) write(b []byte) {
	if c.step != nil {
		c.step.Result = describeReply(string(b[:min(len(b), 4*longestText)]))
		c.step = nil
	}
	c.host.noteGap(c.command, b)
	c.output = append(c.output, b...)
	c.flush()
}

// describeReply returns the values at the start of a reply, without the marks of the protocol.
func describeReply(reply string) string {
	var values []string
	isString := false
	for line := range strings.SplitSeq(reply, "\r\n") {
		switch {
		case isString:
			values, isString = append(values, strconv.Quote(line)), false
		case line == "$-1" || line == "*-1" || line == "_":
			values = append(values, "nil")
		case line == "" || strings.ContainsAny(line[:1], "*%~>$"):
			isString = strings.HasPrefix(line, "$")
		default:
			values = append(values, line[1:])
		}
	}
	return human.Shorten(strings.Join(values, " "), longestText)
}

func (c *orderedConn) flush() {
	for len(c.output) > 0 {
		n, err := c.client.Write(c.output)
		if errors.Is(err, stream.WouldBlock) {
			return
		}
		if c.output = c.output[n:]; err != nil {
			c.output = nil
		}
	}
	if c.closed {
		c.client.Close()
	}
}

// Close closes the connection after its output is sent.
func (c *orderedConn) Close() error {
	inSimulator(func() {
		c.closed = true
		c.flush()
		c.changed.wake()
	})
	return nil
}

func (*orderedConn) LocalAddr() net.Addr  { return &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1), Port: 6379} }
func (*orderedConn) RemoteAddr() net.Addr { return &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)} }
