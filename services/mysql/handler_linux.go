package mysql

import (
	"errors"
	"fmt"
	"time"

	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/internal/runner/sqlnode"
	"github.com/hmdsefi/faultline/internal/runner/world/services"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/kernel/fact"
	"github.com/hmdsefi/faultline/services/mysql/internal/server"
	"github.com/hmdsefi/faultline/services/mysql/internal/wire"
	"github.com/hmdsefi/faultline/simnet/stream"
)

// handler is the program of a database's node. It connects simulated connections to sessions of the
// real server. That server keeps running while the node is down, so committed data survives.
type handler struct {
	kernel.Idle
	world          *faultline.World
	opt            Options
	server         *server.Process
	maxConnections int

	node   *faultline.Node // nil before its first start
	trace  sqlnode.Tracer
	delays *sqlnode.Delays

	sessions      []*session // those that have not ended in the server
	connections   int
	transactions  int64
	schemaChanges int
	deadlocks     int
	fixed         *fixedSettings // nil until a request hides its statements
}

// These are typical CPU times of the real server.
const (
	forkWork    = 10 * time.Millisecond
	connectWork = time.Millisecond
	ddlWork     = 5 * time.Millisecond
	turnWork    = 150 * time.Microsecond
)

// work estimates the CPU time that the real server has used.
func (h *handler) work() time.Duration {
	return forkWork +
		connectWork*time.Duration(h.connections) +
		ddlWork*time.Duration(h.schemaChanges) +
		turnWork*time.Duration(h.server.Turns)
}

// on returns the handler for an incarnation of the node.
func (h *handler) on(n *faultline.Node) kernel.Handler {
	if h.node == nil {
		h.node, h.trace = n, sqlnode.Tracer{Node: n.Node}
		h.delays = sqlnode.NewDelays(h.world, n.Node, h.opt.SlowStatements, h.opt.TooManyConnections)
		h.server.Seed(h.world.Sim().Stream("mysql/" + n.Name()).At(0))
		n.Watch(h)
	}
	return h
}

func (h *handler) clock() (wall time.Time, monotonic time.Duration) {
	if h.node == nil {
		return h.world.Sim().Start(), 0
	}
	return h.node.Now(), h.node.Monotonic()
}

// Start listens for clients.
func (h *handler) Start() {
	if _, err := h.node.Streams().Listen("3306", h.accept); h.node.Alive() {
		h.check(err)
	}
}

// linuxKeepAlive is how the server probes a silent client.
var linuxKeepAlive = stream.KeepAlive{Idle: 2 * time.Hour, Interval: 75 * time.Second, Count: 9}

func (h *handler) accept(conn *stream.Conn) {
	if h.delays.Refuses(conn.Remote()) || len(h.sessions) >= h.maxConnections {
		refusal := &wire.Error{Number: wire.TooManyConnections, Message: "Too many connections"}
		h.trace.Failed(fact.Session{Client: conn.Remote()}, refusal)
		sqlnode.Send(conn, refusal.Packet(0).Append(nil))
		conn.Close()
		return
	}
	s := &session{db: h, conn: conn, backend: h.server.Open()}
	s.timer = h.node.NewTimerFunc(s.resume)
	s.backend.OnWake = s.wake
	h.connections++
	h.sessions = append(h.sessions, s)
	conn.SetKeepAlive(linuxKeepAlive)
	conn.OnReady(s.pump)
	s.afterTurn(server.Reading)
	s.pump()
}

// NodeChanged ends all sessions when the node crashes. Their transactions roll back.
func (h *handler) NodeChanged(n *kernel.Node, _ kernel.Change) {
	if !n.Alive() {
		h.sessions = nil
		h.check(h.server.EndSessions())
	}
}

// check fails the run if there is an error that is not a bug of the system under test.
func (h *handler) check(err error) {
	if err != nil {
		h.world.Sim().Misuse(fmt.Errorf("mysql: %s: %w", h.node.Name(), err))
	}
}

// save freezes the server, so that later runs can begin from it.
func (h *handler) save() (any, error) { return h.server.Freeze() }

// migrate applies the migrations of an upgrade. It returns nil if the server refuses none.
func (h *handler) migrate(scripts []sqlnode.Script) *services.Refusal {
	for _, script := range scripts {
		h.schemaChanges++
		err := applyScript(h.server, h.opt.database(), script)
		failed, inStatement := errors.AsType[*scriptError](err)
		if refusal, ok := errors.AsType[*wire.Error](err); ok && inStatement {
			return &services.Refusal{
				Node:      h.node.Name(),
				Error:     refusal.Message,
				Statement: failed.place + ": " + failed.statement,
			}
		} else if err != nil {
			h.check(fmt.Errorf("cannot apply %s; migrate in a command with Job: %w", script.Source, err))
			break
		}
	}
	return nil
}
