package simgo

import (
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
	isRemote     map[any]bool                // by *sql.DB
	sessions     map[any]*session            // by connection
	latest       map[goroutineKey]*statement // that each goroutine has announced
	routes       map[uint64]bool             // see Process.InDatabase
	transactions int
}

// session is a connection to a database.
type session struct{ number, transaction int }

// statement is a statement from its announcement to its last row.
type statement struct {
	fact.Statement
	sql       string
	database  any
	code      *kernel.Code
	session   *session // nil until it begins, and without a full trace
	isRunning bool     // the driver has not returned
	rows      int
}

// How much of a statement the trace keeps: characters of its text and of its result, and arguments.
const longestStatement, longestResult, mostArguments = 2000, 70, 100

// NewStatement returns the call of a statement that the running goroutine is about to give to a *sql.DB. It returns
// nil if that database is known to be on another node.
func (p *Process) NewStatement(database any, sql string) *kernel.Call {
	d := &p.runtime.databases
	if d.latest == nil {
		d.isRemote, d.sessions, d.latest = map[any]bool{}, map[any]*session{}, map[goroutineKey]*statement{}
		d.routes = map[uint64]bool{}
	}
	if d.isRemote[database] {
		delete(d.latest, runningGoroutine())
		return nil
	}
	s := &statement{sql: sql, database: database, code: p.currentCode()}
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
		d.isRemote[s.database], s.Session = true, 0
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
	if d.sessions[connection] == nil {
		d.sessions[connection] = &session{number: len(d.sessions) + 1}
	}
	if s.session = d.sessions[connection]; s.sql == "BEGIN" {
		d.transactions++
		s.session.transaction = d.transactions
	}
	parsed := sqltext.OfSQLite(s.sql, names, args)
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
		is = r.isSQLiteRoute(route) || calledByPackageSQL()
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
