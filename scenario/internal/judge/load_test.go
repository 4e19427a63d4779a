package judge

import (
	"slices"
	"testing"
)

func TestSustains(t *testing.T) {
	const broken = "pay releases what it takes"
	pooled, socket := Holding{Line: "db.go:1", IsPooled: true}, Holding{Line: "api.go:2"}
	for name, c := range map[string]struct {
		line   Holding
		counts []int
		left   int
		stuck  *Answer
		want   want
	}{
		"a leak":            {pooled, []int{0, 1, 2, 3, 4}, 4, nil, want{broken, "db.go:1 takes a connection"}},
		"an empty pool":     {pooled, []int{0, 1, 2, 2, 2}, 2, nil, want{broken, "still has 2"}},
		"slow work":         {pooled, []int{0, 1, 2, 3, 4}, 0, nil, want{}},
		"two listeners":     {pooled, []int{0, 2, 2, 2, 2}, 2, nil, want{}},
		"a poller":          {pooled, []int{0, 1, 0, 0, 1}, 1, nil, want{}},
		"leaked sockets":    {socket, []int{0, 0, 1, 2, 3}, 3, nil, want{broken, "api.go:2 opens a connection"}},
		"a pool of sockets": {socket, []int{0, 1, 2, 3, 3}, 3, nil, want{}},
		"no answer":         {pooled, nil, 0, answer("R", NoAnswer), want{broken, "stops the service"}},
		"endless shedding":  {pooled, nil, 0, answer("pay", "503"), want{broken, "if it is a quota"}},
		"a quota":           {pooled, nil, 0, answer("pay", "429"), want{"", "keeps getting 429"}},
	} {
		r := &Load{Subject: "pay", Left: slices.Repeat(Held{c.line}, c.left), Stuck: c.stuck}
		for _, n := range c.counts {
			r.Samples = append(r.Samples, slices.Repeat(Held{c.line}, n))
		}
		c.want.verify(t, name, withWarnings(Sustains(newSpec(nil), r)))
	}
}

func TestStarvedBurstIsAWarning(t *testing.T) {
	v := Sustains(newSpec(nil), &Load{Subject: "pay", MayStarve: true})
	want{"", "pay holds two connections at once"}.verify(t, "starved", withWarnings(v))
}
