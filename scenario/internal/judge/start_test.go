package judge

import "testing"

func TestStartedTogether(t *testing.T) {
	got := Exit{Node: "app-1", Place: "main.go:30"}
	for _, c := range []struct {
		name   string
		inTurn []Exit
		fails  bool
	}{
		{"no exit in turn", nil, true},
		{"another exit in turn", []Exit{{Node: "app-1", Place: "main.go:12"}}, true},
		{"the database is late", []Exit{got}, false},
		{"a standby always exits", []Exit{{Node: "app-0", Place: got.Place}}, false},
	} {
		if f := StartedTogether(got, c.inTurn); (f != nil) != c.fails {
			t.Errorf("%s: got %+v, want a failure: %v", c.name, f, c.fails)
		}
	}
}
