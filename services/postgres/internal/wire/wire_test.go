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
			size -= len(m)
		}
		if size != len(data) {
			t.Errorf("%d bytes are left, want %d", len(data), size)
		}
	})
}
