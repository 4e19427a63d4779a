package model

import (
	"testing"
	"time"
)

func TestMatchRefusals(t *testing.T) {
	var e Election
	e.Add(Refusal{Status: 500, Words: "not the leader", Took: time.Millisecond})
	e.Add(Refusal{Status: 307})
	for _, c := range []struct {
		name                 string
		got                  Refusal
		isKnown, hasNoEffect bool
	}{
		{"the same response", Refusal{Status: 500, Words: "not the leader", Took: 5 * time.Millisecond}, true, true},
		{"other words", Refusal{Status: 500, Words: "leadership lost"}, false, false},
		{"the same words after a wait", Refusal{Status: 500, Words: "not the leader", Took: time.Second}, true, false},
		{"the same words for a read", Refusal{Read: "GET /", Status: 500, Words: "not the leader"}, false, false},
		{"a slow redirect", Refusal{Status: 307, Took: time.Second}, true, true},
	} {
		if isKnown, hasNoEffect := e.Match(c.got); isKnown != c.isKnown || hasNoEffect != c.hasNoEffect {
			t.Errorf("%s: got known %v and no effect %v, want %v and %v", c.name, isKnown, hasNoEffect, c.isKnown, c.hasNoEffect)
		}
	}
}
