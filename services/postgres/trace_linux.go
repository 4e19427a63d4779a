package postgres

import (
	"fmt"
	"hash/crc32"
	"strings"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/services/postgres/internal/wire"
)

// tracer writes the records of a database. docs/reference/formats.md lists them.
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
	t.about("sql/statement", s).Str(t.sym("text"), s.statement).Done()
}

func (t tracer) committed(s *session) { t.about("sql/commit", s).Done() }

func (t tracer) failed(s *session, err *wire.Error) {
	t.about("sql/error", s).Str(t.sym("text"), err.Error()).Done()
}

func (t tracer) waits(s *session, blockers []*session) {
	var names []string
	for _, other := range blockers {
		name := fmt.Sprintf("transaction %d of %s", other.transaction, other.conn.Remote())
		if other.transaction == 0 { // it holds an advisory lock
			name = "a session of " + other.conn.Remote()
		}
		names = append(names, name)
	}
	t.about("sql/wait", s).Str(t.sym("holder"), strings.Join(names, " and ")).Done()
}

// reply makes the hash of the trace cover every byte that the server sends.
func (t tracer) reply(data []byte) {
	t.node.Sim().Emit(t.sym("sql/reply")).On(t.node).Hash(t.sym("digest"), uint64(crc32.ChecksumIEEE(data))).Done()
}
