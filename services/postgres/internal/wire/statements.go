package wire

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/hmdsefi/faultline/internal/sqltext"
)

// Statements follows the messages of a session to describe the statements that it runs. The zero
// value is ready to use.
type Statements struct {
	prepared  map[string]*prepared
	portals   map[string]portal
	described []*prepared // statements whose parameter types the server has not sent yet
	typed     *prepared   // the statement whose parameter types the server's last message had
	running   portal      // the current or last statement
	outcome   outcome     // of that statement
	unparsed  []string    // statements that the server has yet to prepare
}

type prepared struct {
	sql     string
	types   []int64  // OIDs of the parameters
	columns []column // of its result
}

// portal is a statement with its parameters.
type portal struct {
	prepared
	values  []string // of the parameters, described
	shown   []string // the same for readers, see showValue
	formats []int64  // of the columns of the result
}

// String returns the statement on one line, followed by its parameters.
func (p portal) String() string {
	if len(p.values) == 0 {
		return OneLine(p.sql)
	}
	return OneLine(p.sql) + " [" + shorten(strings.Join(p.values, ", "), maxSQL) + "]"
}

// Lengths of a described statement and of each of its parameters, in characters.
const maxSQL, maxValue = 400, 40

// FromClient notes a message of the client. If the message runs a statement, it returns the statement
// on one line, followed by its parameters.
func (s *Statements) FromClient(m Message) (text string, runs bool) {
	if s.prepared == nil {
		s.prepared, s.portals = map[string]*prepared{}, map[string]portal{}
	}
	switch r := m.Body(); m.Type() {
	case Query:
		return s.run(portal{prepared: prepared{sql: r.Text()}}), true
	case Parse:
		name := r.Text()
		s.prepared[name] = &prepared{sql: r.Text(), types: r.ints(4)}
		s.unparsed = append(s.unparsed, s.prepared[name].sql)
	case Describe:
		if kind, p := r.Int(1), s.prepared[r.Text()]; kind == 'S' && p != nil {
			s.described = append(s.described, p)
		}
	case Bind:
		if name, p := r.Text(), s.prepared[r.Text()]; p != nil {
			s.portals[name] = p.bind(r)
		}
	case Execute:
		return s.run(s.portals[r.Text()]), true
	}
	return "", false
}

// Current describes the statement that the server is preparing or running.
func (s *Statements) Current() string {
	if len(s.unparsed) > 0 {
		return OneLine(s.unparsed[0])
	}
	return s.running.String()
}

// run notes that a statement begins, and describes it.
func (s *Statements) run(p portal) string {
	s.running, s.outcome = p, outcome{columns: p.columns}
	return p.String()
}

// FromServer notes a message of the server.
func (s *Statements) FromServer(m Message) {
	typed := s.typed
	s.typed = nil
	if s.outcome.tag != "" && m.Type() != ReadyForQuery { // the result of another statement follows
		s.outcome = outcome{columns: s.running.columns}
	}
	switch m.Type() {
	case ErrorResponse: // the server skips the rest of the batch
		s.described = nil
	case ParseComplete:
		s.unparsed = s.unparsed[min(1, len(s.unparsed)):]
	case ReadyForQuery:
		s.unparsed = nil
	case ParameterDescription:
		if len(s.described) > 0 {
			s.typed, s.described = s.described[0], s.described[1:]
			s.typed.types = m.Body().ints(4)
		}
	case RowDescription:
		if s.outcome.columns = readColumns(m.Body()); typed != nil {
			typed.columns = s.outcome.columns
		}
	case DataRow:
		if len(s.outcome.rows) < sqltext.MaxRows {
			s.outcome.rows = append(s.outcome.rows, slices.Clone(m))
		}
	case CommandComplete:
		s.outcome.tag = m.Body().Text()
	}
}

// Preparing returns the statement that the server is preparing, on one line, or "".
func (s *Statements) Preparing() string {
	if len(s.unparsed) == 0 {
		return ""
	}
	return OneLine(s.unparsed[0])
}

// bind returns the statement with the parameters of a Bind message.
func (p *prepared) bind(r *Reader) portal {
	formats := r.ints(2)
	var values, shown []string
	for i, value := range r.Values() {
		oid := int64(0)
		if i < len(p.types) {
			oid = p.types[i]
		}
		values = append(values, shorten(describeValue(value, isBinary(formats, i), oid), maxValue))
		shown = append(shown, shorten(showValue(value, isBinary(formats, i), oid), maxValue))
	}
	return portal{prepared: *p, values: values, shown: shown, formats: r.ints(2)}
}

// isBinary reports whether value number i has the binary format. A single format is that of all values.
func isBinary(formats []int64, i int) bool {
	return len(formats) > 0 && formats[min(i, len(formats)-1)] == 1
}

// OIDs of the types whose binary form is decoded.
const (
	oidBool        = 16
	oidInt8        = 20
	oidInt2        = 21
	oidInt4        = 23
	oidTimestamp   = 1114
	oidTimestampTZ = 1184
	oidUUID        = 2950
)

func describeValue(value []byte, binary bool, oid int64) string {
	number := (&Reader{value}).Int(min(len(value), 8))
	switch {
	case value == nil:
		return "NULL"
	case binary && oid == oidBool:
		return strconv.FormatBool(number != 0)
	case binary && (oid == oidInt2 || oid == oidInt4 || oid == oidInt8):
		return strconv.FormatInt(number, 10)
	case binary && (oid == oidTimestamp || oid == oidTimestampTZ):
		const epoch = 946_684_800_000_000 // January 1, 2000, in microseconds
		return time.UnixMicro(epoch + number).UTC().Format(time.RFC3339Nano)
	case binary && oid == oidUUID && len(value) == 16:
		return fmt.Sprintf("'%x-%x-%x-%x-%x'", value[:4], value[4:6], value[6:8], value[8:10], value[10:])
	case utf8.Valid(value) && !strings.ContainsFunc(string(value), unicode.IsControl):
		return "'" + string(value) + "'"
	}
	return fmt.Sprintf(`\x%x`, value[:min(len(value), maxValue)])
}

// OneLine returns the start of a statement on one line.
func OneLine(sql string) string { return shorten(strings.Join(strings.Fields(sql), " "), maxSQL) }

func shorten(text string, most int) string {
	if utf8.RuneCountInString(text) <= most {
		return text
	}
	return fmt.Sprintf("%.*s…", most, text)
}
