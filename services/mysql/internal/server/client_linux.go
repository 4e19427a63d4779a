package server

import (
	"cmp"
	"errors"

	"github.com/hmdsefi/faultline/internal/runner/sqlnode"
	"github.com/hmdsefi/faultline/services/mysql/internal/wire"
)

// Client runs faultline's own statements in a session. They take no virtual time.
type Client struct {
	session      *Session
	conversation wire.Conversation
}

func newClient(s *Session) *Client {
	return &Client{session: s, conversation: wire.Conversation{KeepsAllRows: true}}
}

// ErrWaits is the error of a statement that cannot end without other sessions or virtual time.
var ErrWaits = errors.New("the statement has to wait, such as for a lock")

// Connect returns a client. The database may be empty.
func (p *Process) Connect(database string) (*Client, error) { return p.connectAs(Account, database) }

// WithClient calls f with a new client, and closes the client.
func (p *Process) WithClient(database string, f func(*Client) error) error {
	c, err := p.Connect(database)
	if err != nil {
		return err
	}
	defer c.Close()
	return f(c)
}

func (p *Process) connectAs(user, database string) (*Client, error) {
	c := newClient(p.open(isInternal))
	err := c.receive()
	if err == nil {
		c.session.Run(wire.NewLogin(database).As(user, c.session.Greeting).Append(nil))
		err = c.receive()
	}
	if err == nil {
		c.session.SeedRand()
		err = c.Exec("SET NAMES utf8mb4, autocommit = 1")
	}
	if err != nil {
		c.Close()
		return nil, err
	}
	return c, nil
}

// Query runs SQL, and returns its last result. After [ErrWaits], the client can only be closed.
func (c *Client) Query(sql string) (sqlnode.Table, error) {
	c.send(sql)
	if err := c.receive(); err != nil {
		return sqlnode.Table{}, err
	}
	return c.conversation.Table(), nil
}

// Exec runs statements until one fails.
func (c *Client) Exec(statements ...string) error {
	for _, sql := range statements {
		if _, err := c.Query(sql); err != nil {
			return err
		}
	}
	return nil
}

func (c *Client) send(sql string) {
	query := wire.Query(sql)
	c.conversation.FromClient(query)
	c.session.Run(query.Append(nil))
}

func (c *Client) receive() error {
	s := c.session
	for s.settle(); s.State == Sleeping && s.process.Clock == nil; s.settle() {
		s.wait()
	}
	for p, ok := wire.Cut(&s.Output); ok; p, ok = wire.Cut(&s.Output) {
		c.conversation.FromServer(p)
		if err := p.Err(); err != nil {
			return err
		}
	}
	switch {
	case s.State == Exited:
		return cmp.Or(s.process.err, errors.New("the server has ended a session of faultline, as KILL does"))
	case s.State != Reading || !c.conversation.IsIdle():
		return ErrWaits
	}
	return nil
}

// NoBackslashEscapes reports whether the session has the SQL mode of that name.
func (c *Client) NoBackslashEscapes() bool { return c.conversation.NoBackslashEscapes() }

// IsUsable reports whether the session can run another statement. A program may have killed it.
func (c *Client) IsUsable() bool {
	c.session.Run(nil)
	return c.session.State == Reading
}

// Close ends the session, and rolls back its transaction.
func (c *Client) Close() {
	_ = c.session.process.End(c.session) // the next use of a broken server reports it
}
