package postgres

import (
	"slices"
	"strconv"
	"syscall"
	"time"

	"github.com/hmdsefi/faultline/internal/local"
	"github.com/hmdsefi/faultline/internal/runner/sqlnode"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/kernel/fact"
	"github.com/hmdsefi/faultline/services/postgres/internal/server"
	"github.com/hmdsefi/faultline/services/postgres/internal/wire"
	"github.com/hmdsefi/faultline/simnet/stream"
)

// session connects a simulated connection to a real backend.
type session struct {
	db      *handler
	conn    *stream.Conn
	backend *server.Backend // nil before the startup message
	in, out []byte          // bytes from the client that the backend does not have yet, and the reverse
	eof     bool            // the client has sent everything
	closing bool            // the connection is closed after out is sent

	wake *kernel.Timer // for the backend's own deadline, and for signals
	work *kernel.Timer // runs while a statement or a commit takes its time

	statements  wire.Statements
	statement   string // the current or last statement
	transaction int64  // number of the current transaction; 0 outside of one

	step   *local.Statement // the current statement on a local server; may be nil
	queued bool             // that statement or a later step of it waits for its turn
	script bool             // it has several statements
	batch  bool             // it is part of a batch, and another statement follows
	early  []byte           // output of a batch that the server would not have sent yet
}

// pump moves bytes between the client and the backend.
func (s *session) pump() {
	if !s.eof {
		s.in, s.eof = sqlnode.Receive(s.conn, s.in)
	}
	for s.backend == nil && !s.closing && s.greet() {
	}
	for s.backend != nil && s.backend.State == server.Reading && !s.queued && s.feed() {
		s.run(0)
	}
	s.flush()
}

// maxStartup is the size of the largest startup message that PostgreSQL accepts.
const maxStartup = 10_000

// greet handles a message from before the start of the session. It reports whether there was one.
func (s *session) greet() bool {
	m := wire.CutStartup(&s.in)
	if m == nil {
		s.closing = s.eof || len(s.in) > maxStartup
		return false
	}
	r := wire.Reader{Rest: m[4:]}
	switch code := r.Int(4); {
	case code == wire.SSLRequest || code == wire.GSSRequest:
		s.out = append(s.out, 'N')
		s.db.noteEncryption()
	case code == wire.CancelRequest:
		if target := s.db.sessionOf(r.Int(4)); target != nil {
			target.run(syscall.SIGINT)
			target.pump()
		}
		s.closing = true
	case len(m) > maxStartup:
		s.closing = true
	case s.db.delays.Refuses(s.conn.Remote()):
		refusal := &wire.Error{Code: "53300", Message: "sorry, too many clients already"}
		s.db.trace.Failed(s.identity(), refusal)
		s.out, s.closing = append(s.out, refusal.Fatal()...), true
	default:
		s.connect(m)
	}
	return true
}

func (s *session) connect(startup []byte) {
	err := s.db.provide(wire.StartupParameters(startup))
	if err == nil {
		err = s.db.reserveInspector()
	}
	if err == nil {
		s.backend, err = s.db.server.Connect(startup)
	}
	if err != nil {
		s.db.fail(err)
		s.closing = true
		return
	}
	s.db.local.noteIsolation(string(startup))
	s.backend.OnBarrier = s.passBarrier
	s.db.work += connectWork
	s.db.sessions = append(s.db.sessions, s)
	s.run(0)
}

// feed gives the backend the client's messages up to the next statement, or the end of its input. It
// reports whether the backend has something new to read.
func (s *session) feed() bool {
	b := s.backend
	for m := wire.Cut(&s.in); m != nil; m = wire.Cut(&s.in) {
		b.Input = append(b.Input, m...)
		if text, runs := s.statements.FromClient(m); runs {
			if s.statement = text; s.db.local != nil {
				s.queueStatement()
				return false
			}
			s.begin()
			return true
		}
		if asksForOutput := m.Type() == wire.Sync || m.Type() == wire.Flush; asksForOutput && s.db.local != nil {
			return true // that output must not wait for the turn of the next statement
		}
	}
	if len(b.Input) == 0 && s.eof { // a backend notices that only when it reads, not while it waits for a lock
		b.CloseInput()
	}
	return len(b.Input) > 0 || s.eof
}

// begin notes that the backend is about to run the current statement.
func (s *session) begin() {
	if s.transaction == 0 {
		s.db.transactions++
		s.transaction = s.db.transactions
	}
	s.db.trace.Statement(s.identity(), s.conn.ID(), s.statement, &s.statements)
	if s.statements.NamesDatabase() { // a database can be dropped or copied only without sessions
		s.db.closeInspector()
		s.db.work += databaseWork
	}
}

// resume gives the backend a turn because a timer has fired.
func (s *session) resume() {
	s.run(0)
	s.pump()
}

// run gives the backend a turn, and acts on what it has done.
func (s *session) run(signal syscall.Signal) {
	b, db := s.backend, s.db
	if b.State == server.Exited {
		return
	}
	before, turn := b.State, db.turn(signal)
	turn.Hold, turn.Seed = s.work.Armed() || s.queued, db.world.Sim().Stream("postgres/"+db.node.Name()).At(uint64(b.PID))
	if s.script {
		turn.Pauses = server.AfterQueries
	}
	effects := b.Run(turn)
	db.deliver(s, effects.Signals)
	if effects.TCP != nil {
		s.conn.SetKeepAlive(keepAlive(*effects.TCP))
		s.conn.SetOptions(stream.Options{UserTimeout: time.Duration(effects.TCP.UserTimeoutMillis) * time.Millisecond})
	}
	if effects.Committed {
		db.trace.Committed(s.identity())
	}
	if s.step != nil {
		db.local.Order.SetBlocked(s.step, b.State == server.Blocked)
	}
	s.takeOutput()
	if s.wake.Stop(); b.Deadline != server.Never {
		s.wake.Reset(max(b.Deadline-turn.Monotonic, time.Microsecond))
	}
	if b.State == server.Exited {
		db.sessions, s.closing = slices.DeleteFunc(db.sessions, func(other *session) bool { return other == s }), true
	}
	if effects.Committed {
		db.node.Point(AfterCommit)
	}
	if held := turn.Hold && b.State == before; !held {
		s.enter(before)
	}
}

// enter starts the time that the backend spends in its new state.
func (s *session) enter(before server.State) {
	db := s.db
	if s.work.Stop(); db.local != nil && s.enterLocally() {
		return
	}
	switch s.backend.State {
	case server.Starting:
		s.work.Reset(db.delays.Statement(s.conn.Remote()))
	case server.Committing:
		connected := s.conn.Err() == nil
		if db.node.Point(BeforeCommit); connected && s.conn.Err() != nil {
			s.run(syscall.SIGTERM) // as if COMMIT had not arrived
			return
		}
		s.work.Reset(db.delays.Commit(s.conn.Remote()))
	case server.Blocked:
		if before != server.Blocked {
			lock, blockers := s.blockers()
			db.trace.Waits(s.identity(), lock, blockers)
		}
	}
}

// identity describes the session for the trace. Its name is the simulated process ID of its backend.
func (s *session) identity() fact.Session {
	identity := fact.Session{Client: s.conn.Remote(), Transaction: s.transaction}
	if s.backend != nil {
		identity.Name = strconv.FormatInt(s.backend.PID, 10)
	}
	return identity
}

// blockersQuery lists the backends that block a backend, each with the lock that it waits for.
const blockersQuery = `SELECT unnest(pg_blocking_pids($1)), (
	SELECT CASE
		WHEN locktype = 'relation' THEN 'a lock on ' || relation::regclass
		WHEN locktype IN ('tuple', 'transactionid', 'spectoken') THEN 'a row lock'
		WHEN locktype = 'advisory' THEN 'an advisory lock'
		ELSE 'a lock of the type ' || locktype
	END FROM pg_locks WHERE pid = $1 AND NOT granted LIMIT 1
) ORDER BY 1`

// blockers describes the lock that the session waits for, and returns the sessions that hold it or wait ahead.
func (s *session) blockers() (lock string, list []fact.Session) {
	result, err := s.db.query(blockersQuery, []string{s.identity().Name})
	if err != nil {
		return "", nil // the trace only lacks their names
	}
	for _, row := range result.Rows {
		pid, _ := strconv.ParseInt(row[0], 10, 64)
		if other := s.db.sessionOf(pid); other != nil {
			lock, list = row[1], append(list, other.identity())
		}
	}
	return lock, list
}

// deadlockDetected is the SQLSTATE with which the server ends a deadlock.
const deadlockDetected = "40P01"

// takeOutput takes the backend's complete messages for the client.
func (s *session) takeOutput() {
	begin, ends := len(s.out), false
	for m := wire.Cut(&s.backend.Output); m != nil; m = wire.Cut(&s.backend.Output) {
		switch s.statements.FromServer(m); m.Type() {
		case wire.BackendKeyData:
			clear(m[9:]) // the secret for canceling, which the server draws outside the simulation
		case wire.ErrorResponse:
			s.db.trace.Failed(s.identity(), wire.DecodeError(m))
			if text := s.statements.Preparing(); text != "" {
				s.db.trace.WhilePreparing(s.conn.ID(), text)
			}
			switch err := wire.DecodeError(m); err.Code {
			case deadlockDetected:
				s.db.deadlocks++
			case server.RefusedByGate:
				s.db.refuseOutsideWork(s, err)
			}
			s.noteResult(wire.DecodeError(m))
			s.noteRefusal(wire.DecodeError(m))
			s.batch = false
		case wire.CopyInResponse:
			s.batch = false
		case wire.CommandComplete:
			s.noteResult(nil)
		case wire.ReadyForQuery:
			ends = true
			if m.Body().Int(1) == 'I' { // idle
				s.transaction = 0
			}
			if !s.queued {
				s.step = nil
			}
		}
		if s.early = append(s.early, m...); !s.batch {
			s.out, s.early = append(s.out, s.early...), s.early[:0]
		}
	}
	if reply := s.out[begin:]; len(reply) > 0 {
		s.db.trace.Reply(s.identity(), reply, &s.statements, ends)
	}
}

// flush sends as much as the connection takes.
func (s *session) flush() {
	s.out = sqlnode.Send(s.conn, s.out)
	if s.closing && len(s.out) == 0 {
		s.conn.Close()
	}
}
