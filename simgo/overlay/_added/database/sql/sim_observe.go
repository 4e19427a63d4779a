package sql

import (
	"database/sql/driver"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"
	_ "unsafe" // for linkname
)

// See sim_observe.go in package runtime. Nothing here may synchronize, or call the driver or the program.

//go:linkname simObservesValues runtime.simObservesValues
func simObservesValues() bool

//go:linkname simAnnounceStatement runtime.simAnnounceStatement
func simAnnounceStatement(database any, text string)

//go:linkname simBeginStatement runtime.simBeginStatement
func simBeginStatement(session any, names, args []string)

//go:linkname simEndStatement runtime.simEndStatement
func simEndStatement(err error)

//go:linkname simOpenRows runtime.simOpenRows
func simOpenRows() (query any)

//go:linkname simNextRow runtime.simNextRow
func simNextRow(query any, columns, values []string, err error)

//go:linkname simBorrow runtime.simBorrow
func simBorrow(connection any, isBorrowed bool)

// simAnnounce announces a statement. db is nil for a Stmt that holds only an error.
func (db *DB) simAnnounce(text string) {
	if db != nil {
		simAnnounceStatement(&db.sim, text)
	}
}

// simBorrowed reports the result of DB.conn, and returns it.
func simBorrowed(dc *driverConn, err error) (*driverConn, error) {
	if err == nil {
		simBorrow(dc, true)
	}
	return dc, err
}

func simBegin(connection any, args []driver.NamedValue) {
	dc, ok := connection.(*driverConn)
	if !ok {
		return
	}
	var names, literals []string
	if simObservesValues() {
		for _, arg := range args {
			names, literals = append(names, arg.Name), append(literals, simLiteral(arg.Value))
		}
	}
	simBeginStatement(&dc.sim, names, literals)
}

// simAffected reports the result of RowsAffected, and returns it.
func (dr driverResult) simAffected(rows int64, err error) (int64, error) {
	if statement, ok := dr.simQuery.(interface{ NoteAffected(int64) }); ok && err == nil {
		statement.NoteAffected(rows)
	}
	return rows, err
}

// simRows reports the rows of a query.
type simRows struct {
	query   any      // nil if nobody wants them
	columns []string // until the first row
}

func (r *simRows) keep(columns []string) []string {
	if r.query != nil {
		r.columns = slices.Clone(columns)
	}
	return columns
}

// next reports a row, or the error that ends the rows. Only the first row has values.
func (r *simRows) next(row []driver.Value, err error) {
	if r.query == nil {
		return
	}
	var values []string
	for _, v := range row[:min(len(row), len(r.columns))] {
		values = append(values, simLiteral(v))
	}
	simNextRow(r.query, r.columns, values, err)
	r.columns = nil
}

// simLongestValue is how many bytes of a text a literal shows.
const simLongestValue = 40

// simLiteral writes a value as SQL does. It writes "?" for a type that only the driver knows.
func simLiteral(v driver.Value) string {
	switch v := v.(type) {
	case nil:
		return "NULL"
	case bool:
		return strconv.FormatBool(v)
	case int64:
		return strconv.FormatInt(v, 10)
	case float64:
		return strconv.FormatFloat(v, 'g', -1, 64)
	case time.Time:
		return v.UTC().Format("'2006-01-02 15:04:05.999'") // the local zone is loaded on first use
	case []byte:
		if !utf8.Valid(v) || slices.Contains(v, 0) {
			return "<" + strconv.Itoa(len(v)) + " bytes>"
		}
		return simLiteral(string(v[:min(len(v), simLongestValue+1)]))
	case string:
		if len(v) > simLongestValue {
			v = strings.ToValidUTF8(v[:simLongestValue], "") + "…"
		}
		return "'" + strings.ReplaceAll(v, "'", "''") + "'"
	}
	return "?"
}
