package state

import "testing"

func TestPartOfTheData(t *testing.T) {
	for _, c := range []struct {
		got, whole string
		want       bool
	}{
		{`[1]`, `[1, 2]`, true},
		{`[]`, `[1, 2]`, true},
		{`[3]`, `[1, 2]`, false},
		{"{\"n\": 1}\n", "{\"n\": 1}\n{\"n\": 2}\n", true},
		{"{\"error\": 1}\n", "{\"n\": 1}\n{\"n\": 2}\n", false},
		{"one\ntw", "one\ntwo\nthree\n", true},
		{`{"items": [1,`, `{"items": [1, 2]}`, true},
		{`some te`, `some text`, true},
		{`sorry`, `some text`, false},
		{`{"sum": 3}`, `{"sum": 5}`, true},
		{`{"sum": 0}`, `{"sum": 5}`, false},
	} {
		states := statesWith(c.got, c.whole)
		if d := NewMask(nil).Diff(states[0], states[1]); len(d) != 1 || d[0].IsPart() != c.want {
			t.Errorf("%q is a part of %q: want %v, and got the differences %v", c.got, c.whole, c.want, d)
		}
	}
}
