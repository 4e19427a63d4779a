package wire

import (
	"slices"
	"strings"
	"testing"
)

func TestStatementsDescribeParameters(t *testing.T) {
	var s Statements
	s.FromClient(encode(Parse, "s1", "SELECT $1,\n\t$2, $3, $4", int16(0)))
	s.FromClient(encode(Describe, "Ss1"))
	s.FromServer(encode(ParameterDescription, int16(4), int32(oidInt4), int32(oidBool), int32(25), int32(17)))
	s.FromClient(encode(Bind, "", "s1", int16(1), int16(1), int16(4), int32(4), int32(-7), int32(1), true, int32(-1), int32(2), []byte{0x1b, 0xff}))
	if got, runs := s.FromClient(encode(Execute, "", int32(0))); !runs || got != `SELECT $1, $2, $3, $4 [-7, true, NULL, \x1bff]` {
		t.Errorf("the statement is %q (%v)", got, runs)
	}
}

func TestPreparingNamesTheRefusedStatement(t *testing.T) {
	var s Statements
	s.FromClient(encode(Parse, "", "SELECT 1", int16(0)))
	s.FromClient(encode(Parse, "", "SELECT nothing", int16(0)))
	s.FromServer(encode(ParseComplete))
	s.FromServer(encode(ErrorResponse))
	if got := s.Preparing(); got != "SELECT nothing" {
		t.Errorf("the refused statement is %q", got)
	}
	s.FromServer(encode(ReadyForQuery))
	if got := s.Preparing(); got != "" {
		t.Errorf("an idle server prepares %q", got)
	}
}

func TestBrief(t *testing.T) {
	long := strings.Repeat("a_column, ", 20) + "id"
	for sql, want := range map[string]string{
		"-- name: Get :one\nSELECT " + long + " FROM t /* why */ WHERE s = '--' AND id = $1;": "SELECT … FROM t WHERE s = '--' AND id = '7'",
		"INSERT INTO t VALUES ($1) RETURNING " + long:                                         "INSERT INTO t VALUES ('7') RETURNING …",
		"WITH a AS (VALUES (" + long + ")), u AS (UPDATE t SET last = $1) TABLE a":            "WITH … UPDATE t SET last = '7') TABLE a",
		"-- ping": "",
	} {
		var s Statements
		data := Statement(sql, []string{"7"})
		for m := Cut(&data); m != nil; m = Cut(&data) {
			s.FromClient(m)
		}
		if got := s.Brief(); got != want {
			t.Errorf("%q is told as %q, want %q", sql, got, want)
		}
	}
}

// The columns are described once, when the statement is prepared. The rows come in binary.
func TestResult(t *testing.T) {
	var s Statements
	s.FromClient(encode(Parse, "s1", "SELECT", int16(0)))
	s.FromClient(encode(Describe, "Ss1"))
	s.FromServer(encode(ParameterDescription, int16(0)))
	s.FromServer(encode(RowDescription, int16(2), "id", [6]byte{}, int32(oidInt4), [8]byte{}, "name", [6]byte{}, int32(25), [8]byte{}))
	for _, c := range []struct {
		rows      int32
		tag, want string
	}{
		{0, "SELECT 0", "no rows"},
		{1, "SELECT 1", "id=0, name='x'"},
		{6, "SELECT 6", "6 rows: id=0, id=1, id=2, id=3, id=4, …"},
		{0, "UPDATE 20", "20 rows"},
		{0, "INSERT 0 1", ""},
		{0, "BEGIN", ""},
	} {
		s.FromClient(encode(Bind, "", "s1", int16(0), int16(0), int16(1), int16(1)))
		s.FromClient(encode(Execute, "", int32(0)))
		for id := range c.rows {
			s.FromServer(encode(DataRow, int16(2), int32(4), id, int32(1), []byte("x")))
		}
		s.FromServer(encode(CommandComplete, c.tag))
		if s.FromServer(encode(ReadyForQuery, byte('I'))); s.Result() != c.want {
			t.Errorf("%s is told as %q, want %q", c.tag, s.Result(), c.want)
		}
	}
}

// A bulk insert can have more parameters than a signed count holds.
func TestStatementWithManyParameters(t *testing.T) {
	var s Statements
	var got string
	data := Statement("INSERT", slices.Repeat([]string{"x"}, 40_000))
	for m := Cut(&data); m != nil; m = Cut(&data) {
		if text, runs := s.FromClient(m); runs {
			got = text
		}
	}
	if !strings.HasPrefix(got, "INSERT ['x', 'x', ") {
		t.Errorf("the statement is %q, want its parameters too", got)
	}
}

// No bytes of a client under test make the node panic or loop.
func FuzzMessages(f *testing.F) {
	f.Add(Statement("SELECT $1", []string{"x"}))
	f.Add([]byte("P\x00\x00\x00\x04B\xff\xff\xff\xffB\x00\x00\x00\x0a\x00\x00\x7f\xff\x7f\xffE\x00\x00\x00\x00"))
	f.Fuzz(func(t *testing.T, data []byte) {
		var s Statements
		size := len(data)
		for m := Cut(&data); m != nil; m = Cut(&data) {
			s.FromClient(m)
			s.FromServer(m)
			_, _ = s.Brief(), s.Result()
			size -= len(m)
		}
		if size != len(data) {
			t.Errorf("%d bytes are left, want %d", len(data), size)
		}
	})
}
