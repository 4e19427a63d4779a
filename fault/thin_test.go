package fault

import (
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/kernel"
)

// thin plans the faults of a seed, and returns them with those that Thin keeps.
func thin(t *testing.T, seed uint64, rules Rules) (planned, kept []Fault) {
	t.Helper()
	from := kernel.NewStream(seed, "plan")
	planned, _, err := Plan(from, rules, 20*time.Second, Known{})
	if err != nil {
		t.Fatal(err)
	}
	return planned, Thin(from, rules, slices.Clone(planned))
}

func TestThinVariesTheNumberOfFaults(t *testing.T) {
	const seeds = 300
	own := Rule{Name: "own#rule", Kind: Kill, Every: time.Second, Target: Target{Group: "servers"}}
	isOwn := func(f Fault) bool { return strings.HasPrefix(f.ID, own.Name) }
	rules := slices.Concat(Default().ForPrograms(), Dependency("db"), Rules{own})
	few, all, aimed := 0, 0, 0
	for seed := range uint64(seeds) {
		planned, kept := thin(t, seed, rules)
		for _, f := range planned {
			if isOwn(f) && !slices.ContainsFunc(kept, func(k Fault) bool { return reflect.DeepEqual(k, f) }) {
				t.Fatalf("seed %d: %s of the test's own rule is left out or changed", seed, f.ID)
			}
		}
		if len(kept) == len(planned) {
			all++
		}
		if kept = slices.DeleteFunc(kept, isOwn); len(kept) <= 3 {
			few++
			if slices.ContainsFunc(kept, func(f Fault) bool { return f.When.Message == NewRequest }) {
				aimed++
			}
		}
	}
	if few < seeds/5 || all < seeds/4 || few+all > seeds*3/4 || aimed < few/2 {
		t.Errorf("of %d seeds, %d keep all faults and %d at most three, of which %d aim one", seeds, all, few, aimed)
	}
}

func TestThinKeepsWhatWasAskedFor(t *testing.T) {
	for seed := range uint64(20) {
		for _, rules := range []Rules{Default().Only(Kill, Loss), Default().Unthinned()} {
			if planned, kept := thin(t, seed, append(rules, Dependency("db")...)); !reflect.DeepEqual(planned, kept) {
				t.Errorf("seed %d keeps %d of %d faults", seed, len(kept), len(planned))
			}
		}
	}
}

// Many seeds crash a server at each of the moments that random times seldom hit.
func TestThinAimsAtRareMoments(t *testing.T) {
	const seeds = 300
	commit := Trigger{Point: "commit", Node: "db"}
	atCommit := thinned(Rules{{Name: "db-commit", Kind: StreamReset, Every: 5 * sec, Target: Target{Nodes: []string{"db"}}, Whens: []Trigger{commit}}})
	rules := slices.Concat(Default().ForPrograms(), atCommit)
	hits := map[string]int{}
	for seed := range uint64(seeds) {
		_, kept := thin(t, seed, rules)
		moments := map[string]bool{}
		for _, f := range kept {
			moments[f.When.Message+f.When.Point] = moments[f.When.Message+f.When.Point] || isCrash(f)
			restartsFirst := func(other Fault) bool { return other.ID != f.ID && isCrash(other) && other.At >= f.At }
			if f.When.Message == RecoveryRequest && !slices.ContainsFunc(kept, restartsFirst) {
				t.Errorf("seed %d: %s waits for a restart that no fault causes", seed, f.ID)
			}
		}
		for moment, crashes := range moments {
			if crashes {
				hits[moment]++
			}
		}
	}
	for _, moment := range []string{BackgroundRequest, RecoveryRequest, commit.Point} {
		if hits[moment] < seeds/10 {
			t.Errorf("%d of %d seeds have a crash at a %s", hits[moment], seeds, moment)
		}
	}
}
