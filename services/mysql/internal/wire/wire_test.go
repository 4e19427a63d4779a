package wire

import (
	"bytes"
	"testing"
	"unicode/utf8"
)

func TestFrames(t *testing.T) {
	for _, size := range []int{0, 5, maxFrame, maxFrame + 1} {
		want := Packet{Sequence: 3, Payload: bytes.Repeat([]byte{7}, size)}
		buffer := want.Append(nil)
		short := buffer[:len(buffer)-1]
		if _, ok := Cut(&short); ok {
			t.Errorf("a packet of %d bytes is complete without its last byte", size)
		}
		if got, ok := Cut(&buffer); !ok || len(buffer) > 0 || got.Sequence != 3 || !bytes.Equal(got.Payload, want.Payload) {
			t.Errorf("a packet of %d bytes has changed", size)
		}
	}
}

func TestBinaryValues(t *testing.T) {
	for _, c := range []struct {
		valueType
		data, want string
	}{
		{valueType{typeTiny, false}, "\xff", "-1"},
		{valueType{typeShort, true}, "\xff\xff", "65535"},
		{valueType{typeFloat, false}, "\x00\x00\xc0\x3f", "1.5"},
		{valueType{typeDecimal, false}, "\x041.50", "1.50"},
		{valueType{typeDateTime, false}, "\x04\xe4\x07\x02\x03", "'2020-02-03 00:00:00'"},
		{valueType{typeTime, false}, "\x0c\x01\x01\x00\x00\x00\x02\x03\x04\x05\x00\x00\x00", "'-26:03:04.000005'"},
		{valueType{}, "\x02\x1b[", "0x1b5b"},
		{valueType{}, "\x03a\nb", `'a\nb'`},
	} {
		r := reader{[]byte(c.data)}
		if got := c.readBinary(&r); got != c.want || len(r.rest) > 0 {
			t.Errorf("%q: got %s and the rest %q, want %s", c.data, got, r.rest, c.want)
		}
	}
}

// A program can send anything, which must not crash the test.
func FuzzClientPacket(f *testing.F) {
	for _, payload := range []string{"", "\x03'\\", "\x17\x01\x00\x00\x00", "\x18\x01\x00\x00\x00\xff\xff"} {
		f.Add([]byte(payload))
	}
	f.Fuzz(func(t *testing.T, payload []byte) {
		_, _ = ReadLogin(Packet{Payload: payload})
		c := Conversation{prepared: map[uint64]*prepared{1: {sql: "DO ?, ?", parameters: make([]parameter, 2)}}}
		c.FromClient(Packet{Payload: payload})
		if text := c.Text() + c.Brief() + c.Result(); !utf8.ValidString(text) {
			t.Errorf("the description is %q", text)
		}
	})
}
