package postgres

import (
	"fmt"
	"hash/crc32"
	"strings"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/kernel/fact"
	"github.com/hmdsefi/faultline/services/postgres/internal/wire"
)

// tracer writes the records of a database. artifact/trace.md lists them.
type tracer struct{ node *kernel.Node }

func (t tracer) sym(name string) kernel.Sym { return t.node.Sim().Sym(name) }

// about begins a record about a session.
func (t tracer) about(kind string, s *session) kernel.Emit {
	e := t.node.Sim().Emit(t.sym(kind)).On(t.node).Str(t.sym("client"), s.conn.Remote())
	if s.transaction != 0 {
		e = e.Int(t.sym("transaction"), s.transaction)
	}
	return e
}

func (t tracer) statement(s *session) {
	if record := t.about("sql/statement", s); s.db.local == nil {
		record.Str(t.sym("text"), s.statement).Done()
	} else {
		record.Done()
		t.note("text", func() string { return s.statement })
	}
	t.note("session", s.name)
	t.note("brief", s.statements.Brief)
	if sim := t.node.Sim(); sim.Level() == kernel.LevelFull {
		fact.Via.Add(sim, s.conn.ID())
		fact.Uses.Add(sim, s.statements.Access())
	}
}

// note adds a text for readers to the last record. The text is not hashed, and is made only for a full trace.
func (t tracer) note(key string, text func() string) {
	if sim := t.node.Sim(); sim.Level() == kernel.LevelFull {
		sim.Annotate(key, text())
	}
}

func (t tracer) committed(s *session) { t.about("sql/commit", s).Done() }

func (t tracer) failed(s *session, err *wire.Error) {
	t.about("sql/error", s).Str(t.sym("text"), err.Error()).Done()
}

func (t tracer) waits(s *session, lock string, blockers []*session) {
	var names []string
	var sessions []fact.Session
	for _, other := range blockers {
		name := fmt.Sprintf("transaction %d of %s", other.transaction, other.conn.Remote())
		if other.transaction == 0 { // it holds an advisory lock
			name = "a session of " + other.conn.Remote()
		}
		names = append(names, name)
		session := fact.Session{Name: other.name(), Client: other.conn.Remote(), Transaction: other.transaction}
		sessions = append(sessions, session)
	}
	t.about("sql/wait", s).Str(t.sym("holder"), strings.Join(names, " and ")).Done()
	t.note("lock", func() string { return lock })
	fact.Blockers.Add(t.node.Sim(), sessions)
}

// reply makes the hash of the trace cover every byte that the server sends, except in an ordinary test. If the bytes
// end a statement, the record has its result.
func (t tracer) reply(s *session, data []byte, ends bool) {
	record := t.node.Sim().Emit(t.sym("sql/reply")).On(t.node)
	if s.db.local == nil {
		record = record.Hash(t.sym("digest"), uint64(crc32.ChecksumIEEE(data)))
	}
	record.Done()
	if ends {
		t.note("session", s.name)
		t.note("result", s.statements.Result)
		if s.statements.NoRows() {
			fact.NoRows.Add(t.node.Sim(), true)
		}
	}
}
