package findings

import (
	"strings"
	"testing"
)

func TestResentStatement(t *testing.T) {
	// Each statement has its request, its connection, its transaction and its text.
	for statements, want := range map[string]bool{
		"1 a t insert, 1 b u insert":               true,
		"1 a t insert, 1 a u insert":               false,
		"1 a t insert, 2 b u insert":               false,
		"1 a t insert, 1 b u other":                false,
		"1 a t select, 1 b u select":               false,
		"1 a t select, 1 a t insert, 1 b u insert": false,
	} {
		var all []access
		for text := range strings.SplitSeq(statements, ",") {
			words := strings.Fields(text)
			a := access{by: actor{task: int(words[0][0])}, transaction: words[2], text: words[3]}
			a.connection.Dialer, a.Changes, a.lines = words[1], a.text != "select", []string{"save"}
			all = append(all, a)
		}
		if _, got := resentStatement(all); got != want {
			t.Errorf("%s: got %t, want %t", statements, got, want)
		}
	}
}
