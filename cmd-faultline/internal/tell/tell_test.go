package tell

import (
	"slices"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/timeline"
)

func rec(node, kind string, attrs ...kernel.Attr) kernel.Record {
	return kernel.Record{Node: node, Boot: 2, Kind: kind, Attrs: attrs}
}

func TestChainLeavesOutWhatOnlyRan(t *testing.T) {
	c := &timeline.Causes{
		Steps: []timeline.Step{
			{Event: 1, Records: []kernel.Record{rec("n1", "node/boot")}},
			{Event: 2, Time: 5, Records: []kernel.Record{rec("n1", "timer")}},
			{Event: 3, Time: 6, Records: []kernel.Record{rec("n2", "node/boot")}},
			{Event: 4, Time: 7, Records: []kernel.Record{rec("n1", "timer"), rec("n1", "point", kernel.Str("name", "a"))}, Left: 2},
			{Event: 5, Time: 8, Records: []kernel.Record{rec("n2", "proc", kernel.Str("name", "p"))}},
		},
		Edges: []timeline.Edge{{From: 1, To: 2}, {From: 2, To: 4}, {From: 3, To: 4, Order: true}, {From: 4, To: 5, Order: true}, {From: 9, To: 5}},
	}
	var got []string
	for _, s := range Chain(c) {
		got = append(got, s.String())
	}
	want := []string{
		"At 0s: n1 starts (boot 2).",
		"At 0.000000006s: n2 starts (boot 2).",
		"At 0.000000007s, caused by item 1 and after item 2: 2 more records; n1 reaches the point a.",
		"At 0.000000008s, after item 3: the proc p of n2 runs.",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got\n%s", strings.Join(got, "\n"))
	}
	if got := Chain(&timeline.Causes{}); len(got) != 0 {
		t.Errorf("got %v of nothing", got)
	}
}
