package accounts

import (
	"cmp"
	"math"
	"os"
	"strconv"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/check/linear"
	"github.com/hmdsefi/faultline/docs/examples/internal/storycheck"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/simdisk"
)

// Bugs that faults show are found in a few seeds, and pure races in many.
const fewSeeds, manySeeds = 20, 2000

// planted are the bugs of the service, how many seeds may be needed to find each, and the
// check that fails.
var planted = []struct {
	name  string
	bugs  Bugs
	seeds int
	check string
}{
	{"NoSync", Bugs{NoSync: true}, fewSeeds, balances},
	{"NoDirSync", Bugs{NoDirSync: true}, fewSeeds, balances},
	{"ApplyTwice", Bugs{ApplyTwice: true}, fewSeeds, balances},
	{"WorkAfterCancel", Bugs{WorkAfterCancel: true}, fewSeeds, balances},
	{"CheckThenAct", Bugs{CheckThenAct: true}, manySeeds, balances},
	{"LockOrder", Bugs{LockOrder: true}, manySeeds, faultline.KindDeadlock},
	{"LostWakeup", Bugs{LostWakeup: true}, manySeeds, hearsChanges},
}

// TestFindsPlantedBugs demands that each bug is found; races, which take more seeds, only with
// THOROUGH=1. With MEASURE=1, which takes minutes, a user must also see only the
// few entries that it needs: faults, fates of messages and of writes, interleavings, and operations
// of clients.
func TestFindsPlantedBugs(t *testing.T) {
	if testing.Short() {
		t.Skip("builds a test binary with the simulated runtime")
	}
	faultline.ContinueSimulated(t)
	for _, p := range planted {
		t.Run(p.name, func(t *testing.T) {
			replay := os.Getenv("FAULTLINE_SEED") + os.Getenv("FAULTLINE_SCHEDULE") + os.Getenv("FAULTLINE_REPLAY")
			if p.seeds > fewSeeds && os.Getenv("THOROUGH")+replay == "" {
				t.Skip("needs many seeds; THOROUGH=1 runs it")
			}
			seed := faultline.ExpectFailure(t, faultline.Options{Seeds: p.seeds}, p.check, deployment(p.bugs))
			storycheck.Run(t, faultline.Options{}, seed, deployment(p.bugs))
			if seed == 0 || os.Getenv("MEASURE") == "" {
				return
			}
			found, err := faultline.Record(faultline.Options{}, seed, deployment(p.bugs))
			if err != nil {
				t.Fatal(err)
			}
			small, err := faultline.Shrink(t, faultline.Options{ShrinkBudget: 10 * time.Minute}, found.Schedule, deployment(p.bugs))
			if err != nil || small.Schedule == nil {
				t.Fatal(err, small.Note)
			}
			t.Logf("found by seed %d: %v\n%s", seed, found.Failure, small.Text)
			most := 3
			if p.bugs.LostWakeup { // it needs two changes in one gap, and through another server these outlast the longest stall
				most = 5
			}
			if faults, choices, operations := small.Schedule.Count(); faults+choices+operations > most {
				t.Errorf("%d faults, %d other entries and %d operations are left, want %d at most", faults, choices, operations, most)
			}
		})
	}
}

// TestFaultMix measures in how many seeds each bug shows, with the default faults and with all of them in
// each seed. FIND_SEEDS is the number of seeds.
func TestFaultMix(t *testing.T) {
	if os.Getenv("MEASURE") == "" {
		t.Skip("takes minutes; MEASURE=1 runs it")
	}
	seeds, err := strconv.ParseUint(cmp.Or(os.Getenv("FIND_SEEDS"), "100"), 10, 32)
	if err != nil {
		t.Fatalf("FIND_SEEDS is not a number of seeds: %v", err)
	}
	faultline.ContinueSimulated(t)
	for _, p := range planted {
		t.Run(p.name, func(t *testing.T) {
			failures := func(rules fault.Rules) (n int) {
				for seed := range seeds {
					out, err := faultline.Once(faultline.Options{}, seed+1, deploymentUnder(rules, p.bugs))
					if err != nil {
						t.Fatal(err)
					}
					if out.Failure != nil {
						n++
					}
				}
				return n
			}
			thinned, all := failures(fault.Default()), failures(fault.Default().Unthinned())
			t.Logf("%s fails in %d of %d seeds, and in %d with all faults", p.name, thinned, seeds, all)
			if noise := 2 * math.Sqrt(float64(thinned+1)); 3*(float64(thinned)+noise) < float64(all) {
				t.Errorf("%s needs more than three times as many seeds as with all faults", p.name)
			}
		})
	}
}

// deploymentUnder is deployment with other faults.
func deploymentUnder(rules fault.Rules, bugs Bugs) func(w *faultline.World) {
	return func(w *faultline.World) {
		servers := w.GoServers(3, func(n *faultline.Node) { Main(n.Name(), "/data/accounts", bugs) })
		w.CrashProfile(simdisk.KeepSubset, servers...)
		for _, name := range []string{"c1", "c2", "c3"} {
			w.GoClient(name, customer)
		}
		w.GoClient("watcher", watch)
		w.Faults(rules)
		w.CheckHistory(balances, linear.Counter(calls))
		w.Final(hearsChanges, func() error { return heard(w.History()) })
	}
}

// TestPlanted fails, to show what a failure looks like:
//
//	ACCOUNTS_BUG=LockOrder FAULTLINE_SEEDS=2000 go test -run TestPlanted ./docs/examples/accounts
func TestPlanted(t *testing.T) {
	name := os.Getenv("ACCOUNTS_BUG")
	if name == "" {
		t.Skip("fails on purpose; ACCOUNTS_BUG=NoSync and the like run it")
	}
	for _, p := range planted {
		if p.name == name {
			faultline.Run(t, faultline.Options{}, deployment(p.bugs))
			return
		}
	}
	t.Fatalf("no bug is called %q", name)
}
