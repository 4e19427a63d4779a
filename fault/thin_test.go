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
			if slices.ContainsFunc(kept, func(f Fault) bool { return f.When.Message == dataPacket }) {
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
