package simgo

import (
	"cmp"
	"errors"
	"io"
	"runtime"
	"strconv"
	"strings"

	"github.com/hmdsefi/faultline/internal/sqltext"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/kernel/fact"
)

// databases follows the statements of package database/sql. It leaves out a database as soon as one of its statements
// writes to a socket, because those calls are sites already, and the server records them. The name of the driver would
// not tell that, since tracing libraries wrap drivers.
type databases struct {
	sessions     int
	latest       map[goroutineKey]*statement // that each goroutine has announced
	routes       map[uint64]bool             // see Process.InDatabase
	transactions int
}

// handle is what a run knows of a sql.DB or of one of its connections. It is kept in a field of that object. A map
// by their addresses would change the order of the program's maps, and would hide a database that has leaked.
type handle struct {
	runtime             *Runtime
	isRemote            bool // of a sql.DB
	number, transaction int  // of a connection
}

// handleIn returns the handle in such a field, which is a *any. The runs of an ordinary test can share a sql.DB.
func (r *Runtime) handleIn(field any) *handle {
	slot := field.(*any)
	h, ok := (*slot).(*handle)
	if !ok || h.runtime != r {
		h = &handle{runtime: r}
		*slot = h
	}
	return h
}

// statement is a statement from its announcement to its last row.
type statement struct {
	fact.Statement
	sql       string
	given     string // the text as the program has it, whatever the level of the trace
	database  *handle
	code      *kernel.Code
	session   *handle // nil until it begins, and without a full trace
	isRunning bool    // the driver has not returned
	rows      int
}

// How much of a statement the trace keeps: characters of its text and of its result, and arguments.
const longestStatement, longestResult, mostArguments = 2000, 70, 100

// NewStatement returns the call of a statement that the running goroutine is about to give to a *sql.DB. It returns
// nil if that database is known to be on another node. field has its [handle].
func (p *Process) NewStatement(field any, sql string) *kernel.Call {
	d := &p.runtime.databases
	if d.latest == nil {
		d.latest, d.routes = map[goroutineKey]*statement{}, map[uint64]bool{}
	}
	database := p.runtime.handleIn(field)
	if database.isRemote {
		delete(d.latest, runningGoroutine())
		return nil
	}
	s := &statement{sql: sql, given: sql, database: database, code: p.currentCode()}
	d.latest[runningGoroutine()] = s
	return &kernel.Call{Code: s.code, Statement: &s.Statement}
}

// current returns the latest statement of the running goroutine, or nil.
func (d *databases) current() *statement {
	if len(d.latest) == 0 {
		return nil
	}
	return d.latest[runningGoroutine()]
}

// NoteSend is called when the running goroutine writes to a TCP connection.
func (p *Process) NoteSend() {
	d := &p.runtime.databases
	if s := d.current(); s != nil && s.isRunning {
		s.database.isRemote, s.Session = true, 0
		delete(d.latest, runningGoroutine())
	}
}

// beginStatement is called again if package database/sql tries the statement in another way.
func (r *Runtime) beginStatement(connection any, names, args []string) {
	d := &r.databases
	s := d.current()
	if s == nil {
		return
	}
	if s.isRunning = true; !r.isTraced {
		return
	}
	if s.session == nil {
		r.observed.statements = append(r.observed.statements, &s.Statement)
	}
	if s.session = r.handleIn(connection); s.session.number == 0 {
		d.sessions++
		s.session.number = d.sessions
	}
	parsed := sqltext.OfSQLite(s.sql, names, args)
	if s.sql = cmp.Or(parsed.Control(), s.sql); s.sql == "BEGIN" {
		d.transactions++
		s.session.transaction = d.transactions
	}
	s.Statement = fact.Statement{
		Call:        Current().describeCall(s.code),
		Session:     s.session.number,
		Transaction: s.session.transaction,
		Text:        sqltext.Shorten(s.sql, longestStatement),
		Args:        args[:min(len(args), mostArguments)],
		Brief:       parsed.Brief(),
		Access:      parsed.Access(),
	}
}

func (r *Runtime) endStatement(err error) {
	s := r.databases.current()
	if s == nil {
		return
	}
	if err != nil && r.OnFailedStatement != nil {
		r.OnFailedStatement(Current().node.Name(), s.given, text(err))
	}
	if s.isRunning = false; s.session == nil {
		return
	}
	r.endCall(&s.Call, err)
	if s.sql == "COMMIT" || s.sql == "ROLLBACK" || s.sql == "BEGIN" && err != nil {
		s.session.transaction = 0
	}
}

func (r *Runtime) openRows() (query any) {
	if s := r.databases.current(); s != nil {
		return s
	}
	return nil
}

// nextRow notes a row that the program reads, or the end of the rows. A driver may run the query only now.
func (r *Runtime) nextRow(query any, columns, values []string, err error) {
	s := query.(*statement)
	switch isOver := errors.Is(err, io.EOF); {
	case isOver && s.rows == 0:
		s.Result, s.NoRows = "no rows", true
		r.endCall(&s.Call, nil)
	case isOver:
	case err != nil:
		r.endCall(&s.Call, err)
	case s.rows == 0:
		s.Result, s.rows = describeRow(columns, values), 1
		r.endCall(&s.Call, nil)
	default:
		s.rows++
		s.Result = strconv.Itoa(s.rows) + " rows"
	}
}

// NoteAffected notes how many rows the statement has changed. Package database/sql calls it when the program asks.
func (s *statement) NoteAffected(rows int64) {
	switch {
	case !s.Access.Changes: // SQLite then returns the number of an earlier statement
	case rows == 0:
		s.Result, s.NoRows = "no rows", true
	case rows > 1:
		s.Result = strconv.FormatInt(rows, 10) + " rows"
	}
}

func describeRow(columns, values []string) string {
	if len(values) == 0 { // the driver scans into the program's variables
		return "1 row"
	}
	fields := make([]string, len(values))
	for i, value := range values {
		fields[i] = columns[i] + "=" + value
	}
	return sqltext.Shorten(strings.Join(fields, ", "), longestResult)
}

// InDatabase reports whether a driver of package database/sql makes the call of the running goroutine. It reports
// false in a run without a full trace.
func (p *Process) InDatabase() bool {
	r := p.runtime
	if !r.isTraced || r.databases.routes == nil {
		return false
	}
	_, route, _ := currentCallers()
	is, known := r.databases.routes[route]
	if !known {
		is = isSQLiteRoute(route) || calledByPackageSQL()
		r.databases.routes[route] = is
	}
	return is
}

// calledByPackageSQL reports whether package database/sql is on the stack.
func calledByPackageSQL() bool {
	stack := make([]uintptr, 256) // a database translated from C has a deep stack
	frames := runtime.CallersFrames(stack[:runtime.Callers(1, stack)])
	for more := true; more; {
		var f runtime.Frame
		if f, more = frames.Next(); strings.HasPrefix(f.Function, "database/sql.") {
			return true
		}
	}
	return false
}
