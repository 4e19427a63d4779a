package judge

import (
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/scenario/internal/state"
)

// readReplicas returns a reading from "OLD | NEW", or from one response that both replicas give.
func readReplicas(bodies string) *Reading {
	parts := strings.Split(bodies, " | ")
	got, second := read(parts[0]), read(parts[len(parts)-1])
	second.State.Answers[0].Replica = "app-1"
	got.State.Answers, got.Answers = append(got.State.Answers, second.State.Answers...), append(got.Answers, second.Answers...)
	return got
}

func TestRollingUpgrade(t *testing.T) {
	const zero, one, two, three = `{"n": 0}`, `{"n": 10}`, `{"n": 20}`, `{"n": 30}`
	const lacks = "the release lacks the step"
	// A record has the first reading, the problem of the step, and the reading after the step.
	type record [3]string
	usual, renamed := record{zero, "", one}, record{`{"m": 0}`, "", `{"m": 10}`}
	for _, c := range []struct {
		name            string
		toOld           bool
		got, old, fresh record
		want            string
	}{
		{"right", true, usual, usual, usual, ""},
		{"only the first read fails", true, record{"500 | " + zero, "", one}, usual, usual, "R fails on the old release"},
		{"old replica fails the step", true, record{zero, "500", zero}, usual, usual, "pay fails on the old release"},
		{"old replica refuses the step", true, record{zero, "404", zero}, usual, usual, "pay fails on the old release"},
		{"new replica fails the step", false, record{zero, "500", zero}, usual, usual, "pay gets 500 after the upgrade"},
		{"old replica misses a write", false, record{zero, "", zero + " | " + one}, usual, usual, "wrong on the old release"},
		{"new replica misses a write", true, record{zero, "", one + " | " + zero}, usual, usual, "wrong on the new release"},
		{"renamed field", true, record{zero + ` | {"m": 0}`, "", `{"n": 10, "x": 5} | {"m": 10}`}, usual, renamed, ""},
		{"changed rule", false, record{one, "", three}, record{one, "", two}, record{two, "", `{"n": 40}`}, ""},
		{"new step", false, record{zero, "", two + " | " + one}, record{zero, lacks, zero}, usual, ""},
		{"new step breaks a read", false, record{zero, "", "500 | " + one}, record{zero, lacks, zero}, usual, "R fails on the old"},
		{"refused repeat", true, record{one, "409", one}, record{one, "409", one}, record{one, "409", one}, ""},
	} {
		upgrade := func(r record) *Upgrade {
			turn := Turn{ToOld: c.toOld, Reading: readReplicas(r[2])}
			if r[1] != lacks {
				turn.Answer = answer("pay", r[1])
			}
			mixed := &Mixed{OldNodes: []string{"app-0"}, ReadsOld: []bool{true, false}, Turns: []Turn{turn}}
			return &Upgrade{From: "v1", After: readReplicas(r[0]), Mixed: mixed, End: turn.Reading}
		}
		got, refs := upgrade(c.got), &Releases{Old: upgrade(c.old), Fresh: upgrade(c.fresh), Mask: state.NewMask(nil)}
		got.End, refs.OldFields = nil, refs.Mask.FieldsOf(refs.Old.End.State)
		v, message := Upgraded(&Spec{Steps: []Step{{Name: "pay"}}}, got, nil, refs), ""
		if v.Failure != nil {
			message = v.Failure.Message
		}
		if v.Passes() != (c.want == "") || !strings.Contains(message, c.want) {
			t.Errorf("%s: got %q, want %q", c.name, message, c.want)
		}
	}
}
