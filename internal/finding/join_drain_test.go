package finding

import "testing"

func TestMissingDrainTakesInItsLostWrites(t *testing.T) {
	drain := Cause{Trigger: Shutdown, Promise: Drains + ": app drops a request", Outage: "the shutdown", Damage: BadShutdown, HadSignal: true}
	lost := func(step string, hadSignal bool) Cause {
		return Cause{
			Trigger: Kill, Promise: isWhole, IsLost: true, Damage: LostWrite,
			Steps: []string{step}, Fields: []string{step}, HadSignal: hadSignal,
		}
	}
	for name, c := range map[string]struct {
		causes            []Cause
		findings, entries int
	}{
		"only at a shutdown": {[]Cause{lost("a", true), drain, lost("b", true)}, 1, 3},
		"also at a kill":     {[]Cause{lost("a", true), drain, lost("a", false)}, 2, 2},
		"with a drain":       {[]Cause{lost("a", true), lost("b", true)}, 2, 2},
	} {
		findings, entries := GroupCauses(c.causes, func(c Cause) Cause { return c }), Entries(c.causes)
		if len(findings) != c.findings || len(entries) != c.entries {
			t.Errorf("%s: got %d findings and %d entries, want %d and %d", name, len(findings), len(entries), c.findings, c.entries)
		}
	}
}
