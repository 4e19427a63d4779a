package tracediff

import (
	"slices"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/kernel"
)

func record(i, event, cause uint64, at kernel.Time, attrs ...kernel.Attr) kernel.Record {
	return kernel.Record{Index: i, Event: event, Cause: cause, Time: at, Node: "n", Boot: 1, Kind: "net/send", Attrs: attrs}
}

func TestFirst(t *testing.T) {
	common := []kernel.Record{record(0, 1, 0, 5, kernel.Str("to", "a")), record(1, 2, 1, 6), record(2, 3, 1, 7)}
	content := func(text string) []kernel.Attr {
		return []kernel.Attr{{Key: "digest", Type: kernel.AttrHash, Num: int64(len(text))}, kernel.Str("content", text)}
	}
	a := append(slices.Clone(common), record(3, 4, 2, 9, content("{Term:1 Last:{Term:2 Time:17} Log:[{Client:c1 Time:123} {Client:c2 Time:77}]}")...))
	b := append(slices.Clone(common), record(3, 4, 2, 9, content("{Term:1 Last:{Term:2 Time:17} Log:[{Client:c1 Time:123} {Client:c2 Time:7802}]}")...))
	if d := First(slices.Values(a), slices.Values(a)); d != nil {
		t.Errorf("equal traces differ: %+v", d)
	}
	d := First(slices.Values(a), slices.Values(b))
	if d == nil || d.Index != 3 || d.Attr != "content" || !slices.Equal(d.Fields, []string{"Time", "Log"}) {
		t.Fatalf("got %+v", d)
	}
	if got := d.Sides[0].Causes; len(got) != 2 || !strings.Contains(got[0], "event 2 <- 1") || !strings.Contains(got[1], "event 1 <- 0") {
		t.Errorf("the causes are %q", got)
	}
	d = First(slices.Values(a), slices.Values(common))
	if d == nil || d.Index != 3 || d.Odd() != 0 || !strings.Contains(d.Text([2]string{"x", "y"}), "(the trace has ended)") {
		t.Errorf("a trace that ends early: %+v", d)
	}
	late := append(slices.Clone(common), record(3, 4, 2, 10))
	if d = First(slices.Values(late), slices.Values(a)); d.Odd() != 1 || d.Attr != "" {
		t.Errorf("the earlier record is the odd one: %+v", d)
	}
}
