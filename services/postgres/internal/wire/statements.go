package wire

import (
	"fmt"
	"strconv"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"
)

// Statements follows the messages of a session to describe the statements that it runs. The zero
// value is ready to use.
type Statements struct {
	prepared  map[string]*prepared
	portals   map[string]string // descriptions of bound statements
	described []*prepared       // statements whose parameter types the server has not sent yet
}

type prepared struct {
	sql   string
	types []int64 // OIDs of the parameters
}

// Lengths of a described statement and of each of its parameters, in characters.
const maxSQL, maxValue = 400, 40

// FromClient notes a message of the client. If the message runs a statement, it returns the statement
// on one line, followed by its parameters.
func (s *Statements) FromClient(m Message) (text string, runs bool) {
	if s.prepared == nil {
		s.prepared, s.portals = map[string]*prepared{}, map[string]string{}
	}
	switch r := m.Body(); m.Type() {
	case Query:
		return oneLine(r.Text()), true
	case Parse:
		name := r.Text()
		s.prepared[name] = &prepared{sql: oneLine(r.Text()), types: r.ints(4)}
	case Describe:
		if kind, p := r.Int(1), s.prepared[r.Text()]; kind == 'S' && p != nil {
			s.described = append(s.described, p)
		}
	case Bind:
		if portal, p := r.Text(), s.prepared[r.Text()]; p != nil {
			s.portals[portal] = p.bind(r)
		}
	case Execute:
		return s.portals[r.Text()], true
	}
	return "", false
}

// FromServer notes a message of the server.
func (s *Statements) FromServer(m Message) {
	switch {
	case m.Type() == ErrorResponse: // the server skips the rest of the batch
		s.described = nil
	case m.Type() == ParameterDescription && len(s.described) > 0:
		s.described[0].types = m.Body().ints(4)
		s.described = s.described[1:]
	}
}

// bind describes the statement with the parameters of a Bind message.
func (p *prepared) bind(r *Reader) string {
	formats := r.ints(2)
	var values []string
	for i, value := range r.Values() {
		binary := len(formats) > 0 && formats[min(i, len(formats)-1)] == 1
		oid := int64(0)
		if i < len(p.types) {
			oid = p.types[i]
		}
		values = append(values, shorten(describeValue(value, binary, oid), maxValue))
	}
	if len(values) == 0 {
		return p.sql
	}
	return p.sql + " [" + shorten(strings.Join(values, ", "), maxSQL) + "]"
}

// OIDs of the types whose binary form is decoded.
const (
	oidBool        = 16
	oidInt8        = 20
	oidInt2        = 21
	oidInt4        = 23
	oidTimestamp   = 1114
	oidTimestampTZ = 1184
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
	case utf8.Valid(value) && !strings.ContainsFunc(string(value), unicode.IsControl):
		return "'" + string(value) + "'"
	}
	return fmt.Sprintf(`\x%x`, value[:min(len(value), maxValue)])
}

func oneLine(sql string) string { return shorten(strings.Join(strings.Fields(sql), " "), maxSQL) }

func shorten(text string, most int) string {
	if utf8.RuneCountInString(text) <= most {
		return text
	}
	return fmt.Sprintf("%.*s…", most, text)
}
