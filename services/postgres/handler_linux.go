package postgres

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/internal/runner/sqlnode"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/services/postgres/internal/server"
	"github.com/hmdsefi/faultline/services/postgres/internal/wire"
	"github.com/hmdsefi/faultline/simnet/stream"
)

// handler is the program of a database's node. It connects simulated connections to real backends. The
// real server keeps running while the node is down, so committed data survives.
type handler struct {
	kernel.Idle
	world  *faultline.World
	opt    Options
	server *server.Server
	node   *faultline.Node
	trace  sqlnode.Tracer
	delays *sqlnode.Delays
	local  *localServer // nil unless it is the server of an ordinary test

	sessions     []*session      // that have a running backend
	inspector    *server.Backend // runs the queries of checks; nil before the first query
	atBarrier    *session        // waits for the other backends, within its turn
	hasDefault   bool            // the database postgres has been provided
	transactions int64           // how many have begun
	work         time.Duration   // estimated CPU time of the real server
	deadlocks    int
}

// Typical CPU times of the real server.
const (
	resetWork    = 5 * time.Millisecond
	databaseWork = 30 * time.Millisecond // of creating one, or of dropping one, after which the server must start anew
	connectWork  = 4 * time.Millisecond
	turnWork     = 240 * time.Microsecond
)

// on returns the handler for an incarnation of the node.
func (h *handler) on(n *faultline.Node) *handler {
	if h.node == nil {
		h.node, h.trace = n, sqlnode.Tracer{Node: n.Node, IsLocal: h.local != nil}
		h.delays = sqlnode.NewDelays(h.world, n.Node, h.opt.SlowStatements, h.opt.TooManyConnections)
		n.Watch(h)
	}
	return h
}

// Start listens for clients.
func (h *handler) Start() {
	if _, err := h.node.Streams().Listen("5432", h.accept); err != nil && h.node.Alive() {
		h.fail(err)
	}
}

func (h *handler) accept(conn *stream.Conn) {
	s := &session{db: h, conn: conn}
	s.wake, s.work = h.node.NewTimerFunc(s.resume), h.node.NewTimerFunc(s.resume)
	conn.OnReady(s.pump)
	s.pump()
}

// NodeChanged ends all sessions when the node crashes. Their transactions roll back.
func (h *handler) NodeChanged(n *kernel.Node, _ kernel.Change) {
	if n.Alive() {
		return
	}
	for _, s := range h.sessions {
		for s.backend.State != server.Exited {
			s.backend.Run(h.turn(syscall.SIGTERM))
		}
	}
	h.sessions = nil
}

// turn returns a turn with the node's clocks.
func (h *handler) turn(signal syscall.Signal) server.Turn {
	h.work += turnWork
	t := server.Turn{Wall: h.world.Sim().Start().UnixNano(), Signal: int64(signal)}
	if h.local != nil {
		t.Pauses, t.Ticks = server.AfterInnerQueries, true
	}
	if h.node != nil { // else the node has not started yet
		t.Wall, t.Monotonic = h.node.Now().UnixNano(), h.node.Monotonic()
	}
	return t
}

// fail fails the run because the real server does not work.
func (h *handler) fail(err error) {
	h.world.Sim().Misuse(fmt.Errorf("postgres: %s: %w", h.node.Name(), err))
}

// sessionOf returns the session whose backend has that process ID, or nil.
func (h *handler) sessionOf(pid int64) *session {
	if i := slices.IndexFunc(h.sessions, func(s *session) bool { return s.backend.PID == pid }); i >= 0 {
		return h.sessions[i]
	}
	return nil
}

// deliver gives a turn to the backends that a session has signaled. Each turn is an event of the current
// instant, so the seed orders them.
func (h *handler) deliver(from *session, signals []server.Signal) {
	for _, sent := range signals {
		switch to := h.sessionOf(sent.PID); {
		case to != nil && to == h.atBarrier: // whether it gets this signal depends on real time
		case to != nil:
			to.wake.Reset(0)
		case sent.Signal == syscall.SIGURG: // it only wakes a process, such as the WAL writer
		case sent.Signal == syscall.SIGINT, sent.Signal == syscall.SIGUSR1: // the backend has waited for the checkpoint or the barrier
		case h.inspector != nil && sent.PID == h.inspector.PID: // it handles the signal before its next query
		default:
			h.refuseBackgroundWork(from)
		}
	}
}

func (h *handler) refuseBackgroundWork(s *session) {
	if h.local != nil {
		h.local.Lacks = fmt.Sprintf("it runs %q, which needs a background process of PostgreSQL", s.statement)
	}
	h.fail(fmt.Errorf("not simulated: %q needs a background process of the server, "+
		"as pg_reload_conf does; leave the statement out in the test", s.statement))
}

// refuseOutsideWork fails the run because the gate has refused the statement of a session.
func (h *handler) refuseOutsideWork(s *session, refusal *wire.Error) {
	err := fmt.Errorf("%q: %s", s.statement, refusal.Message)
	if h.local != nil {
		h.local.Lacks = "it runs " + err.Error()
	}
	h.fail(err)
}

// keepAlive returns how the server probes a silent client: as Linux does, unless a setting says otherwise.
func keepAlive(tcp server.TCPSettings) stream.KeepAlive {
	return stream.KeepAlive{
		Idle:     time.Duration(cmp.Or(tcp.IdleSeconds, 7200)) * time.Second,
		Interval: time.Duration(cmp.Or(tcp.IntervalSeconds, 75)) * time.Second,
		Count:    int(cmp.Or(tcp.Count, 9)),
	}
}

// maxConnections returns how many connections programs may have. If the setting is no number, the server says so.
func (o Options) maxConnections() (n int, ok bool) {
	text := "100"
	for _, name := range slices.Sorted(maps.Keys(o.Settings)) {
		if server.SettingName(name) == "max_connections" {
			text = strings.TrimSpace(o.Settings[name])
		}
	}
	number, err := strconv.ParseInt(text, 0, 32)
	return int(number), err == nil
}

// reserveInspector gives the server's extra connection to the inspector before a program can take it. So
// checks never take a connection from programs, and programs never take one from checks.
func (h *handler) reserveInspector() (err error) {
	if n, _ := h.opt.maxConnections(); len(h.sessions) >= n {
		_, err = h.query("SELECT 1", nil)
	}
	return err
}

// Query implements [sqlnode.Server].
func (h *handler) Query(sql string, args []string) (sqlnode.Table, error) {
	result, err := h.query(sql, args)
	if err != nil {
		return sqlnode.Table{}, err
	}
	return sqlnode.Table{Columns: result.Columns, Rows: result.Rows}, nil
}

// Exec implements [sqlnode.Server].
func (h *handler) Exec(sql string) error {
	_, err := h.apply(script{SQL: sql})
	return err
}

// query runs a statement in the inspector's session, without letting virtual time pass.
func (h *handler) query(sql string, parameters []string) (*wire.Result, error) {
	if h.inspector != nil { // a program may have terminated it
		h.inspector.Run(h.turn(0))
	}
	if h.inspector == nil || h.inspector.State == server.Exited {
		if err := h.connectInspector(h.opt.database()); err != nil {
			return nil, err
		}
	}
	return h.inspect(wire.Statement(sql, parameters))
}

func (h *handler) connectInspector(database string) (err error) {
	startup := wire.Startup("user", "postgres", "database", database, "application_name", "faultline",
		"default_transaction_read_only", "on", "default_transaction_isolation", "read committed", "idle_session_timeout", "0")
	if h.inspector, err = h.server.Connect(startup); err != nil {
		return fmt.Errorf("postgres: %w", err)
	}
	_, err = h.inspect(nil)
	return err
}

var errQueryWaits = errors.New("postgres: the query has to wait, such as for a lock on a table; query later, or another table")

// inspect sends a request to the inspector and runs it until it has answered.
func (h *handler) inspect(request []byte) (*wire.Result, error) {
	b := h.inspector
	b.Input, b.Output = request, nil
	var result wire.Result
	var signal syscall.Signal
	for !result.Done && b.State != server.Exited {
		b.Run(h.turn(signal))
		result.Read(&b.Output)
		if b.State == server.Blocked || b.State == server.Sleeping {
			signal = syscall.SIGINT
		}
	}
	switch {
	case signal != 0:
		return nil, errQueryWaits
	case result.Err != nil:
		return nil, fmt.Errorf("postgres: %w", result.Err)
	case !result.Done:
		return nil, fmt.Errorf("postgres: the backend of the query has exited: %s", h.server.Log())
	}
	return &result, nil
}

// apply runs a script in a session of its own, without letting virtual time pass.
func (h *handler) apply(s script) (failed query, err error) {
	h.closeInspector()
	defer h.closeInspector()
	if _, err := h.query("SET default_transaction_read_only = off", nil); err != nil {
		return query{}, err
	}
	for _, q := range s.queries() {
		_, err := h.inspect(wire.Script(q.sql))
		if q.rows != nil && errors.Is(err, wire.ErrNeedsInput) {
			_, err = h.inspect(wire.CopyInput(q.rows))
		}
		if err != nil {
			return q, err
		}
	}
	return query{}, nil
}

// skipIDs advances every sequence that has room for it. Each goes another distance, so that the IDs of two tables
// are not equal by chance.
func (h *handler) skipIDs() error {
	const advance = `SELECT setval(format('%I.%I', schemaname, sequencename), target::bigint)
		FROM (SELECT *, 900.0 + 100 * row_number() OVER (ORDER BY max_value, schemaname, sequencename) AS skipped
			FROM pg_sequences) s,
		LATERAL (SELECT coalesce(last_value, start_value) + skipped * increment_by AS target) t
		WHERE target + 1000.0 * increment_by BETWEEN min_value AND max_value`
	for _, sql := range []string{"BEGIN READ WRITE", advance, "COMMIT"} {
		if _, err := h.query(sql, nil); err != nil {
			return err
		}
	}
	return nil
}
