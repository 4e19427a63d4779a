package tracediff

import (
	"iter"
	"slices"
	"testing"

	"github.com/hmdsefi/faultline/kernel"
)

// Notes are no difference, of whichever kind they are. An attribute of another record that has the
// name of one is.
func TestNotesAreNoDifference(t *testing.T) {
	for _, c := range []struct {
		kind, key string
		note      bool
	}{
		{"net/send", "content", true},
		{"net/deliver", "http", true},
		{"disk/write", "by", true},
		{"go/turns", "goroutines", true},
		{"go/turns", "interleaving", true},
		{"net/delay", "by", false},
		{"elected", "goroutines", false},
	} {
		common := kernel.Int("len", 7)
		run := func(attrs ...kernel.Attr) iter.Seq[kernel.Record] {
			return slices.Values([]kernel.Record{{Kind: c.kind, Attrs: attrs}})
		}
		for name, other := range map[string]iter.Seq[kernel.Record]{
			"none": run(common), "another": run(common, kernel.Str(c.key, "b.go:2")),
		} {
			if d := First(run(common, kernel.Str(c.key, "a.go:1")), other); (d == nil) != c.note {
				t.Errorf("%s of %s, and %s in the other run: the difference is %+v", c.key, c.kind, name, d)
			}
		}
	}
}

// Runs that keep what is in messages have the same records as runs that do not.
func TestFormatLeavesContentOut(t *testing.T) {
	plain := kernel.Record{Kind: "net/send", Attrs: []kernel.Attr{kernel.Str("to", "n2")}}
	full := plain
	full.Attrs = append(full.Attrs[:1:1], kernel.Str("content", "{}"), kernel.Str("http", "GET / → 200"))
	if a, b := FormatRecord(plain, true), FormatRecord(full, true); a != b {
		t.Errorf("they differ:\n%s\n%s", a, b)
	}
}
