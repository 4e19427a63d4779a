package gotest

import "testing"

func TestMaySelectSeeds(t *testing.T) {
	for _, c := range []struct {
		run, skip string
		want      bool
	}{
		{"", "", true},
		{"TestKV/^seed=0x1f$", "", true},
		{"TestKV/(pairs|1f)", "", true},
		{"TestKV/pairs|TestKV", "TestKV/seed=0x1", true},
		{"TestKV/^(pairs|call).*", "", false},
		{"", "TestKV/seed", false},
	} {
		if got := (Test{Name: "TestKV"}).maySelectSeeds(c.run, c.skip); got != c.want {
			t.Errorf("-run %q -skip %q may select seeds: %v", c.run, c.skip, got)
		}
	}
}
