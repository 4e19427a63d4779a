package testoutput

import (
	"io"
	"slices"
	"testing"

	"github.com/hmdsefi/faultline/internal/protocol"
)

func TestReader(t *testing.T) {
	ready := protocol.Message{Kind: protocol.Ready}
	reached := protocol.Message{Kind: protocol.ReachedInLog, Body: "TestA"}
	for _, c := range []struct {
		name, output string
		marked       bool
		want         []Line
	}{
		{"a result", "    --- FAIL: TestA/b (0.01s)\n", false,
			[]Line{{Kind: Result, Text: "    --- FAIL: TestA/b (0.01s)\n", Test: "TestA/b", Result: Fail, Depth: 1}}},
		{"an imitated result", "--- FAIL: TestA (0.01s)\n", true,
			[]Line{{Text: "--- FAIL: TestA (0.01s)\n"}}},
		{"text without a line end", "so far\x16=== RUN   TestA\n", true,
			[]Line{{Text: "so far"}, {Kind: Start, Text: "=== RUN   TestA\n", Test: "TestA"}}},
		{"an attribute", "\x16=== ATTR  TestA owner the storage team\n", true,
			[]Line{{Kind: Attr, Text: "=== ATTR  TestA owner the storage team\n", Test: "TestA", Key: "owner", Value: "the storage team"}}},
		{"an error of Go 1.27", "\x0f    a_test.go:7: \x1b\x1b[1m\x1b\x16=== RUN   TestB\x0e\n", true,
			[]Line{{Text: "    a_test.go:7: \x1b[1m\x16=== RUN   TestB\n"}}},
		{"a color of Go 1.26", "\x1b[1mbold\n", true,
			[]Line{{Text: "\x1b[1mbold\n"}}},
		{"a message after text", "so far" + ready.String(), false,
			[]Line{{Text: "so far"}, {Kind: Message, Message: ready}}},
		{"a message in a log of Go 1.27", "    \x1b" + reached.String(), true,
			[]Line{{Kind: Message, Message: reached}}},
		{"a summary without a line end", "\x16PASS", true,
			[]Line{{Kind: Summary, Text: "PASS"}}},
	} {
		var got []Line
		r := &Reader{Marked: c.marked, Take: func(l Line) { got = append(got, l) }}
		for i := range len(c.output) { // a pipe can split it anywhere
			if _, err := io.WriteString(r, c.output[i:i+1]); err != nil {
				t.Fatal(err)
			}
		}
		if r.Flush(); !slices.Equal(got, c.want) {
			t.Errorf("%s:\ngot  %+v\nwant %+v", c.name, got, c.want)
		}
	}
}
