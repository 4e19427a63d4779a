package wire

import (
	"strconv"
	"strings"

	"github.com/hmdsefi/faultline/internal/sqltext"
	"github.com/hmdsefi/faultline/kernel/fact"
)

// Brief returns the statement that runs in few words, with its parameters in place.
func (s *Statements) Brief() string { return s.text().Brief() }

// Access returns what that statement does to the data.
func (s *Statements) Access() fact.Access { return s.text().Access() }

func (s *Statements) text() sqltext.Statement { return sqltext.New(s.running.sql, s.running.shown) }

// column is a column of a result.
type column struct {
	name string
	oid  int64
}

func readColumns(r *Reader) (columns []column) {
	for range r.count() {
		name := r.Text()
		r.Bytes(6) // its table
		columns = append(columns, column{name, r.Int(4)})
		r.Bytes(8) // its size, modifier and format
	}
	return columns
}

// outcome is what a statement has returned so far.
type outcome struct {
	columns []column
	rows    []Message // the first few
	tag     string    // such as "UPDATE 20"; empty until the statement is complete
}

// Result describes what the last statement has returned, such as "no rows", "20 rows", "id=7, name='x'"
// or "3 rows: id=1, id=2, id=3". It is empty if that says nothing, as for BEGIN or the insertion of one row.
func (s *Statements) Result() string {
	o := &s.outcome
	count, err := strconv.Atoi(o.tag[strings.LastIndexByte(o.tag, ' ')+1:])
	if err != nil || len(o.rows) == 0 && o.tag == "INSERT 0 1" {
		return ""
	}
	var rows [][]string
	for _, row := range o.rows {
		rows = append(rows, s.fields(row))
	}
	return sqltext.Rows(count, rows)
}

// NoRows reports whether the last statement has neither found nor changed a row.
func (s *Statements) NoRows() bool { return strings.HasSuffix(s.outcome.tag, " 0") }

// fields describes the values of a row, each with the name of its column.
func (s *Statements) fields(row Message) (fields []string) {
	const oidVoid = 2278
	values := row.Body().Values()
	for i, c := range s.outcome.columns[:min(len(values), len(s.outcome.columns))] {
		text := showValue(values[i], isBinary(s.running.formats, i), c.oid)
		if c.oid != oidVoid {
			fields = append(fields, c.name+"="+shorten(text, maxValue))
		}
	}
	return fields
}
