package workloads

import (
	"os"
	"slices"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/workload"
)

const (
	written    = "reads return only what was written"
	lasts      = "confirmed writes last"
	ordered    = "writes take effect in one order"
	linear     = "operations are linearizable"
	progresses = "a connected majority makes progress"
	recovers   = "the servers recover"
	converges  = "the replicas converge"
)

func simulate(t *testing.T) {
	t.Helper()
	if testing.Short() {
		t.Skip("builds a test binary with the simulated runtime")
	}
	faultline.ContinueSimulated(t)
}

// compare demands that a planted bug fails a check. The correct store must pass the seed that has found it, which has the faults
// that matter. With THOROUGH=1 it must also pass a search.
func compare(t *testing.T, planted bug, check string, setup func(*faultline.World, bug)) {
	t.Helper()
	seed := faultline.ExpectFailure(t, faultline.Options{}, check, func(w *faultline.World) { setup(w, planted) })
	correct := func(w *faultline.World) { setup(w, none) }
	if out, err := faultline.Once(faultline.Options{}, seed, correct); err != nil || out.Failure != nil {
		t.Errorf("without the bug, seed %#x ends with %v, %v", seed, out.Failure, err)
	}
	if os.Getenv("THOROUGH") != "" {
		const seeds = 20 // the fewest that get a search of failovers
		t.Run("correct", func(t *testing.T) { faultline.Run(t, faultline.Options{Seeds: seeds}, correct) })
	}
}

// Clients wake up less often with a long takeover, so an outage of minutes is cheap.
const takeover = 4 * time.Second

var fewFaults = fault.Default().Only(fault.Kill, fault.Isolate, fault.Pause)

func TestWorkloads(t *testing.T) {
	simulate(t)
	for _, c := range []struct {
		name     string
		workload workload.Workload
		bug      bug
		check    string
	}{
		{"Keys", keys, cachesReads, linear},
		{"Counter", counter, repeatsIncrements, written},
		{"Log", log, dropsEntries, lasts},
		{"Queue", queue, keepsTakenItems, ordered},
		{"Lock", lock, forgetsHolder, ordered},
		{"Set", set, skipsAfterCursor, lasts},
		{"Stream", stream, resumesLate, "subscribers get each change in order"},
		{"Transactions", transactions, commitsStepByStep, "transactions are isolated"},
		{"retries", workload.Deduplicated(log, 0), forgetsRequests, written},
		{"sizes", keys, cutsLargeValues, written},
	} {
		t.Run(c.name, func(t *testing.T) {
			compare(t, c.bug, c.check, func(w *faultline.World, planted bug) {
				addStore(w, planted)
				workload.Add(w, workload.Options{Takeover: takeover}, c.workload)
				w.Faults(fewFaults)
			})
		})
	}
}

func TestOperations(t *testing.T) {
	simulate(t)
	for _, c := range []struct {
		name             string
		survives         workload.Mishap
		hasV2, hasASpare bool
		bug              bug
		check            string
	}{
		{name: "hung disk", survives: workload.HungDisk, bug: waitsForHungLeader, check: progresses},
		{name: "kill of all", bug: dropsAtFullRestart, check: lasts},
		{name: "upgrade", hasV2: true, bug: changesFormat, check: converges},
		{name: "empty disk", survives: workload.EmptyDisk, bug: foundsAnew, check: converges},
		{name: "damaged files", survives: workload.DamagedFiles, bug: dropsDamagedFile, check: converges},
		{name: "new address", survives: workload.NewAddress, bug: keepsAddresses, check: recovers},
		{name: "join", hasASpare: true, bug: joinsEmpty, check: converges},
		{name: "removal", hasASpare: true, bug: sticksWhenAway, check: recovers},
	} {
		t.Run(c.name, func(t *testing.T) {
			compare(t, c.bug, c.check, func(w *faultline.World, planted bug) {
				s, servers := addStore(w, planted)
				workloads := []workload.Workload{workload.Keys{Put: keys.Put, Get: keys.Get}}
				if c.hasV2 {
					w.GoVersion("v2", s.program("v2"), servers...)
				}
				if c.hasASpare {
					w.GoSpare("s1", s.program("v1"))
					workloads = append(workloads, members)
				}
				workload.Add(w, workload.Options{Survives: c.survives, Takeover: takeover}, workloads...)
				w.Faults(slices.Concat(fewFaults, fault.Operations()))
			})
		})
	}
}
