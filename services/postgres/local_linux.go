package postgres

import (
	"cmp"
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/internal/local"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/services/postgres/internal/server"
	"github.com/hmdsefi/faultline/services/postgres/internal/wire"
)

// localServer is what a handler has for an ordinary test.
type localServer struct {
	*local.Host
	cluster *cluster // nil before the first session
	// serializable says that a transaction may have that level. Its reads decide which transaction fails, so they conflict.
	serializable bool
}

// isInstalled does not search again under faultline test, where most tests need no server.
var isInstalled = sync.OnceValue(func() bool { return protocol.CurrentSuite() != nil || local.PostgresBin() != "" })

// openLocal returns a service whose real server starts with its first session.
func openLocal(w *faultline.World, host *local.Host, opt Options) (faultline.Service, error) {
	if opt.Bin == "" && !isInstalled() {
		return faultline.Service{}, fmt.Errorf("the PostgreSQL server was not found; %s: %w", local.InstallPostgres, errors.ErrUnsupported)
	}
	h := &handler{world: w, opt: opt, local: &localServer{Host: host}}
	return faultline.Service{
		NewHandler: func(n *faultline.Node) kernel.Handler { return h.on(n) },
		Work:       func() time.Duration { return h.work },
		Close: func() {
			mu.Lock()
			defer mu.Unlock()
			if h.server != nil {
				h.local.cluster.release(h.server)
			}
		},
	}, nil
}

// startLocal starts the real server, with the role and the database that its first session asks for.
//
//faultline:allow blocking the real server starts outside the simulation
func (h *handler) startLocal(user, database string) (err error) {
	if database == "template0" || database == "template1" {
		database = "postgres"
	}
	h.opt.askedUser = h.opt.askedUser || h.opt.User == ""
	usualStart := time.Date(2026, time.January, 1, 0, 0, 0, 0, time.UTC)
	if !h.world.Sim().Start().Before(usualStart) {
		h.opt.schemaTime = usualStart
	}
	h.opt.User, h.opt.Database = cmp.Or(h.opt.User, user), cmp.Or(h.opt.Database, database)
	if h.work += resetWork; h.local.Lacks == lacksTLS { // the client can do without
		h.local.Lacks = ""
	}
	h.local.Outside(func() {
		mu.Lock()
		defer mu.Unlock()
		if h.local.cluster, err = clusterFor(h.opt, nil); err == nil {
			h.server, err = h.local.cluster.start(h.opt.database())
		}
	})
	if err != nil {
		h.local.Err = fmt.Errorf("faultline: PostgreSQL cannot start: %w", err)
		return err
	}
	h.local.noteIsolation(h.local.cluster.key.options)
	h.local.Versions["PostgreSQL"] = h.local.cluster.image.Version()
	return nil
}

const lacksTLS = "it demands TLS of PostgreSQL; set sslmode=disable in its address, or PGSSLMODE=disable"

// noteEncryption notes that a client was refused TLS. That matters only if no session begins afterward.
func (h *handler) noteEncryption() {
	if h.local != nil && h.server == nil {
		h.local.Lacks = cmp.Or(h.local.Lacks, lacksTLS)
	}
}

// noteIsolation takes a text that can set the isolation level: a statement, a startup message, or settings and a schema.
func (l *localServer) noteIsolation(text string) {
	if l != nil && !l.serializable {
		l.serializable = strings.Contains(strings.ToLower(text), "serializable")
	}
}

// queueStatement keeps the current statement from the backend until it has its turn.
func (s *session) queueStatement() {
	input := s.backend.Input
	s.backend.Input = nil
	inBatch := wire.ContinuesBatch(s.in)
	if inBatch { // otherwise all results would come with the last statement
		input = append(input, wire.FlushOutput()...)
	}
	s.db.local.noteIsolation(s.statement)
	s.step = s.queue(s.statement, func() {
		s.backend.Input, s.batch, s.script = input, inBatch, s.statements.IsScript()
		s.begin()
	})
	s.step.Read = !s.db.local.serializable && s.statements.IsPlainRead()
	if s.db.node.Sim().Level() == kernel.LevelFull {
		s.step.Text = cmp.Or(s.statements.Brief(), s.statement)
	}
}

// queue makes the session wait for its next turn, which begins with a call of prepare.
func (s *session) queue(text string, prepare func()) *local.Statement {
	s.queued = true
	return s.db.local.Order.Submit(s.db.node.Node, s.conn, text, false, func() {
		s.queued = false
		prepare()
		s.resume()
	})
}

// enterLocally is enter for a local server, whose statements take no time of their own. It reports whether it has dealt with the state.
func (s *session) enterLocally() bool {
	state := s.backend.State
	if s.step != nil && state != server.Reading {
		s.step.Read = false
	}
	switch {
	case state == server.Committing && (s.script || !s.statements.IsCommit()): // other sessions can run between a statement and its commit
		s.queue("(commits)", func() {})
	case state == server.Between && s.backend.Inner != "":
		s.queue("(goes on after "+wire.OneLine(s.backend.Inner)+")", func() {})
	case state == server.Between:
		s.queue("(goes on with its script)", func() {})
	case state == server.Committing:
		s.work.Reset(0)
	default:
		return false
	}
	return true
}

// noteResult notes how the current statement has ended on a local server. err is nil if it has succeeded.
func (s *session) noteResult(err *wire.Error) {
	switch {
	case s.step == nil:
		if text := s.statements.Preparing(); err != nil && text != "" && s.db.local != nil {
			s.db.local.Order.NoteRefused(s.conn.Origin(), text, err.Error())
		}
	case err != nil:
		s.step.Read, s.step.Result = false, err.Error()
	case s.db.node.Sim().Level() == kernel.LevelFull:
		s.step.Result = s.statements.Result()
	}
}
