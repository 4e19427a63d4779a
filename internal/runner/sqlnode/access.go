package sqlnode

import (
	"errors"
	"fmt"
	"strings"

	"github.com/hmdsefi/faultline/simgo"
)

// Table is the result of a query as text.
type Table struct {
	Columns []string
	Rows    [][]string // NULL is an empty string
}

// Server runs SQL in an event, without the network and without letting virtual time pass.
type Server interface {
	// Query runs a read-only statement.
	Query(sql string, args []string) (Table, error)
	// Exec runs a script that may write.
	Exec(sql string) error
}

// Access lets the test itself use the database of one run.
type Access struct {
	// Server is nil while the real server is not running.
	Server Server

	world   World
	prefix  string
	columns map[*string][]string // by the address of the first value of a row that a program has got
}

// NewAccess returns an access without a server. Its errors begin with the prefix.
func NewAccess(w World, prefix string) *Access {
	return &Access{world: w, prefix: prefix, columns: map[*string][]string{}}
}

// Query returns the rows of a read-only statement. An event or a program may call it.
func (a *Access) Query(sql string, args []string) ([][]string, error) {
	result, err := a.result(sql, args)
	return result.Rows, err
}

func (a *Access) result(sql string, args []string) (result Table, err error) {
	if a.Server == nil {
		return Table{}, errors.New(a.prefix + ": the database is not running; call DB.Query in a check or a client")
	}
	if simgo.Current() == nil {
		return a.Server.Query(sql, args)
	}
	a.inEvent(func() {
		result, err = a.Server.Query(sql, args)
		a.noteColumns(result)
	})
	return result, err
}

// inEvent lets a program use the real server. The program's sockets are simulated, so an event has to call f.
func (a *Access) inEvent(f func()) {
	simgo.Current().Call(func() {
		done := make(chan struct{})
		a.world.Sim().After(0, func() {
			f()
			close(done)
		})
		<-done
	})
}

// Populate returns a readiness probe that runs a script once, unless the run begins from saved data.
func (a *Access) Populate(node, sql string) func(string) error {
	isDone := a.world.Saved(node) != nil
	return func(string) (err error) {
		a.inEvent(func() {
			if !isDone {
				err = a.Server.Exec(sql)
			}
			isDone = err == nil
		})
		if err != nil {
			return fmt.Errorf("DB.Populate of %s: %w", node, err)
		}
		return nil
	}
}

// noteColumns keeps the names of a result's columns, for which the rows of [Access.Query] have no place.
func (a *Access) noteColumns(result Table) {
	for _, row := range result.Rows {
		if len(row) > 0 {
			a.columns[&row[0]] = result.Columns
		}
	}
}

// Columns returns the names of the values in a row of [Access.Query], or nil for another slice.
func (a *Access) Columns(row []string) []string {
	if len(row) == 0 {
		return nil
	}
	return a.columns[&row[0]]
}

// ExpectNoRows adds a final check that fails if a query returns rows.
func (a *Access) ExpectNoRows(check, sql string) {
	a.world.Final(check, func() error {
		result, err := a.result(sql, nil)
		if err != nil || len(result.Rows) == 0 {
			return err
		}
		var row []string
		for i, column := range result.Columns {
			row = append(row, fmt.Sprintf("%s=%q", strings.Join(strings.Fields(column), "_"), result.Rows[0][i]))
		}
		return fmt.Errorf("the query returns the row %s\n%s", strings.Join(row, ", "), sql)
	})
}
