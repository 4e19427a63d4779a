package mysql

import (
	"slices"
	"strconv"
	"time"

	"github.com/hmdsefi/faultline/internal/runner/sqlnode"
	"github.com/hmdsefi/faultline/internal/runner/world"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/kernel/fact"
	"github.com/hmdsefi/faultline/services/mysql/internal/server"
	"github.com/hmdsefi/faultline/services/mysql/internal/wire"
	"github.com/hmdsefi/faultline/simnet/stream"
)

// session connects a simulated connection to a session of the real server, its backend.
type session struct {
	db       *handler
	conn     *stream.Conn
	backend  *server.Session
	timer    *kernel.Timer // gives the backend its next turn
	wasWoken bool          // if the backend waits after that turn, it waits for another lock

	in, out []byte // bytes from the client that have not been handled, and bytes for the client
	isAtEnd bool   // the client has sent everything
	delayed []byte // a statement that reaches the backend when the timer fires

	isLoggedIn      bool
	conversation    wire.Conversation
	transaction     int64 // the number of the current transaction; 0 outside of one
	hidesStatements bool  // see the function of that name
	isRunning       bool  // the trace has the start of a statement, but not its end
	hasCommitted    bool  // that statement has committed a transaction
}

// identity describes the session for the trace.
func (s *session) identity() fact.Session {
	return fact.Session{
		Name:        strconv.FormatInt(s.backend.ConnectionID, 10),
		Client:      s.conn.Remote(),
		Transaction: s.transaction,
	}
}

// pump moves bytes between the client and the backend.
func (s *session) pump() {
	if !s.isAtEnd {
		s.in, s.isAtEnd = sqlnode.Receive(s.conn, s.in)
	}
	for s.backend.State == server.Reading && s.delayed == nil && s.feed() {
	}
	if s.isAtEnd && len(s.in) == 0 {
		s.backend.CloseInput() // the server looks for that during some waits, such as in GET_LOCK
	}
	s.out = sqlnode.Send(s.conn, s.out)
	if s.backend.State == server.Exited && len(s.out) == 0 {
		s.conn.Close()
	}
}

// feed handles the client's next packet, or the end of its input. It reports whether there was a packet.
func (s *session) feed() bool {
	p, ok := wire.Cut(&s.in)
	switch {
	case !ok && s.isAtEnd:
		s.end()
	case !ok:
	case !s.isLoggedIn:
		s.logIn(p)
	case s.conversation.FromClient(p):
		s.beginCommand(p)
	default:
		s.run(p.Append(nil))
	}
	return ok
}

// logIn replaces the client's credentials with an account that has no password.
func (s *session) logIn(p wire.Packet) {
	login, refusal := wire.ReadLogin(p)
	if refusal != nil {
		s.db.trace.Failed(s.identity(), refusal)
		s.out = refusal.Packet(p.Sequence + 1).Append(s.out)
		s.end()
		return
	}
	s.isLoggedIn = true
	s.backend.Run(login.As(server.Account, s.backend.Greeting).Append(nil))
	s.backend.SeedRand()
	s.afterTurn(server.Reading)
}

func (s *session) beginCommand(p wire.Packet) {
	c := &s.conversation
	err := refuseUnsupported(c.SQL())
	if feature := c.Unsupported(); feature != "" {
		err = notSimulated(feature, "a command of "+s.conn.Remote())
	}
	if s.hidesStatements = c.Runs() && hidesStatements(c.SQL()); err == nil && s.hidesStatements && s.db.fixed == nil {
		s.db.fixed, err = readFixedSettings(s.db.server)
	}
	switch {
	case err != nil:
		s.db.check(err)
		s.end()
	case c.Runs():
		s.beginStatement()
		s.delayed = p.Append(nil)
		s.timer.Reset(s.db.delays.Statement(s.conn.Remote()))
	default:
		s.run(p.Append(nil))
		if c.Resets() {
			s.transaction = 0
			s.backend.SeedRand()
		}
	}
}

// beginStatement records the current statement, unless the trace has it. The preparation of a
// statement is recorded only if it waits or fails.
func (s *session) beginStatement() {
	if s.isRunning || s.conversation.IsIdle() {
		return
	}
	if s.transaction == 0 {
		s.db.transactions++
		s.transaction = s.db.transactions
	}
	s.isRunning = true
	s.db.trace.Statement(s.identity(), s.conn.ID(), s.conversation.Text(), &s.conversation)
}

// wake is called when another session has ended the backend's wait. The backend's turn is an event
// of the current instant, so the seed orders the sessions that one commit frees.
func (s *session) wake() {
	s.wasWoken = true
	s.timer.Reset(0)
}

func (s *session) resume() {
	input := s.delayed
	s.delayed = nil
	s.run(input)
	s.pump()
}

// run gives the backend a turn.
func (s *session) run(input []byte) {
	before := s.backend.State
	s.backend.Run(input)
	s.afterTurn(before)
}

// end ends the backend, whose transaction rolls back.
func (s *session) end() {
	s.db.check(s.db.server.End(s.backend))
	s.enter(server.Exited)
}

// afterTurn acts on what the backend has done since it was in another state.
func (s *session) afterTurn(before server.State) {
	reply, refusal := s.takeOutput()
	ends := s.isRunning && s.conversation.IsIdle()
	commits := before == server.Committing
	if ends && s.conversation.HasChangedSchema() { // the gate does not see every commit of DDL
		commits = true
		s.db.schemaChanges++
	}
	if ends && !s.hasCommitted && s.conversation.HasStoredRows() {
		commits = true
	}
	if commits {
		s.hasCommitted = true
		s.db.trace.Committed(s.identity())
	}
	if refusal != nil {
		s.noteRefusal(refusal)
	}
	if len(reply) > 0 {
		s.db.trace.Reply(s.identity(), reply, &s.conversation, ends)
	}
	if ends {
		if s.hasCommitted || !s.conversation.InTransaction() {
			s.transaction = 0
		}
		s.isRunning, s.hasCommitted = false, false
		if s.hidesStatements && s.db.fixed != nil {
			s.db.check(s.db.fixed.refuseChange(s.db.server, quoteSQL(s.conversation.SQL())))
		}
	}
	if commits {
		s.db.node.Point(AfterCommit)
	}
	s.enter(before)
}

// takeOutput takes the backend's complete packets for the client, and returns them with their error.
func (s *session) takeOutput() (reply []byte, refusal *wire.Error) {
	for p, ok := wire.Cut(&s.backend.Output); ok; p, ok = wire.Cut(&s.backend.Output) {
		if err := p.Err(); err != nil {
			s.beginStatement()
			refusal = err
		}
		s.conversation.FromServer(p)
		reply = p.Append(reply)
	}
	s.out = append(s.out, reply...)
	return reply, refusal
}

func (s *session) noteRefusal(err *wire.Error) {
	s.db.trace.Failed(s.identity(), err)
	if err.Number == wire.Deadlock {
		s.db.deadlocks++
	}
	if s.isRunning {
		world.PartsOf(s.db.world).Services.Upgrade.NoteFailedStatement(s.conn.Remote(), s.conversation.Text(), err.Message)
	}
}

// enter starts the time that the backend spends in its state.
func (s *session) enter(before server.State) {
	db, b := s.db, s.backend
	s.timer.Stop()
	if b.Timeout != server.Never {
		s.timer.Reset(max(b.Timeout, time.Microsecond))
	}
	switch {
	case b.State == server.Exited:
		db.sessions = slices.DeleteFunc(db.sessions, func(other *session) bool { return other == s })
		db.check(explainRefusal(db.server.Err(), quoteSQL(s.conversation.SQL())))
	case b.State == server.Committing:
		s.beginCommit()
	case b.State.IsBlocked() && (b.State != before || s.wasWoken):
		s.noteWait()
	}
	s.wasWoken = false
}

func (s *session) beginCommit() {
	wasConnected := s.conn.Err() == nil
	s.db.node.Point(BeforeCommit)
	if wasConnected && s.conn.Err() != nil {
		s.end() // as if the commit had not arrived
		return
	}
	s.timer.Reset(s.db.delays.Commit(s.conn.Remote()))
}

// noteWait records for whom the backend waits.
func (s *session) noteWait() {
	lock, connections, err := s.backend.Blockers()
	s.db.check(err)
	var blockers []fact.Session
	for _, other := range s.db.sessions {
		if slices.Contains(connections, other.backend.ConnectionID) {
			blockers = append(blockers, other.identity())
		}
	}
	s.beginStatement()
	s.db.trace.Waits(s.identity(), lock, blockers)
}
