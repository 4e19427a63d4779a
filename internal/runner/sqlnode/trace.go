package sqlnode

import (
	"fmt"
	"hash/crc32"
	"strings"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/kernel/fact"
)

// Tracer writes the records of a database. artifact/trace.md lists them.
type Tracer struct {
	Node *kernel.Node
	// IsLocal keeps statements and responses out of the hash of the trace, as ordinary tests need.
	IsLocal bool
}

// Statement describes the current statement of a session. Only a full trace pays for these texts.
type Statement interface {
	// Brief returns the statement in few words, with its parameters in place.
	Brief() string
	// Access returns what the statement does to the data.
	Access() fact.Access
	// Result describes what the statement has returned.
	Result() string
	// NoRows reports whether the statement has neither found nor changed a row.
	NoRows() bool
}

func (t Tracer) sym(name string) kernel.Sym { return t.Node.Sim().Sym(name) }

func (t Tracer) isFull() bool { return t.Node.Sim().Level() == kernel.LevelFull }

// about begins a record about a session.
func (t Tracer) about(kind string, s fact.Session) kernel.Emit {
	e := t.Node.Sim().Emit(t.sym(kind)).On(t.Node).Str(t.sym("client"), s.Client)
	if s.Transaction != 0 {
		e = e.Int(t.sym("transaction"), s.Transaction)
	}
	return e
}

// Statement records that a statement begins. The text includes its parameters.
func (t Tracer) Statement(s fact.Session, via fact.Connection, text string, statement Statement) {
	record := t.about("sql/statement", s)
	if !t.IsLocal {
		record = record.Str(t.sym("text"), text)
	}
	record.Done()
	if !t.isFull() {
		return
	}
	sim := t.Node.Sim()
	if t.IsLocal {
		sim.Annotate("text", text)
	}
	sim.Annotate("session", s.Name)
	sim.Annotate("brief", statement.Brief())
	fact.Via.Add(sim, via)
	fact.Uses.Add(sim, statement.Access())
}

// Committed records the commit of a transaction that has written.
func (t Tracer) Committed(s fact.Session) { t.about("sql/commit", s).Done() }

// Failed records an error that the server reports.
func (t Tracer) Failed(s fact.Session, err error) {
	t.about("sql/error", s).Str(t.sym("text"), err.Error()).Done()
}

// WhilePreparing adds to the record of [Tracer.Failed] which statement the server could not prepare.
// Such a statement may never begin, and then has no record of its own.
func (t Tracer) WhilePreparing(via fact.Connection, text string) {
	if t.isFull() {
		t.Node.Sim().Annotate("preparing", text)
		fact.Via.Add(t.Node.Sim(), via)
	}
}

// Waits records that a session begins to wait for a lock, such as "a row lock".
func (t Tracer) Waits(s fact.Session, lock string, blockers []fact.Session) {
	var names []string
	for _, other := range blockers {
		name := fmt.Sprintf("transaction %d of %s", other.Transaction, other.Client)
		if other.Transaction == 0 { // it holds an advisory lock
			name = "a session of " + other.Client
		}
		names = append(names, name)
	}
	t.about("sql/wait", s).Str(t.sym("holder"), strings.Join(names, " and ")).Done()
	if t.isFull() {
		t.Node.Sim().Annotate("lock", lock)
	}
	fact.Blockers.Add(t.Node.Sim(), blockers)
}

// Reply makes the hash of the trace cover the bytes that the server sends. If the bytes end the
// statement, the record has its result.
func (t Tracer) Reply(s fact.Session, data []byte, statement Statement, ends bool) {
	sim := t.Node.Sim()
	record := sim.Emit(t.sym("sql/reply")).On(t.Node)
	if !t.IsLocal {
		record = record.Hash(t.sym("digest"), uint64(crc32.ChecksumIEEE(data)))
	}
	record.Done()
	if ends && t.isFull() {
		sim.Annotate("session", s.Name)
		sim.Annotate("result", statement.Result())
	}
	if ends && statement.NoRows() {
		fact.NoRows.Add(sim, true)
	}
}
