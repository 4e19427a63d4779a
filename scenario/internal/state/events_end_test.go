package state

import "testing"

func TestEndOfAStreamIsCompared(t *testing.T) {
	ended := &State{Answers: []Answer{Events("S", []any{"done"}, Exact).WithEnd()}}
	for _, delivery := range []Delivery{Exact, Overlapping} {
		open := Events("S", []any{"done"}, delivery)
		if d := NewMask(nil).Diff(&State{Answers: []Answer{open}}, ended); len(d) != 1 || !d[0].IsEndOfStream() {
			t.Errorf("delivery %d: an open stream has the differences %v, want only its end", delivery, d)
		}
		if !NewMask(nil).Matches(&State{Answers: []Answer{open.WithEnd()}}, ended) {
			t.Errorf("delivery %d: two streams with the same events and an end differ", delivery)
		}
	}
}
