package storage

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
)

// usage is how the program uses its store. Setup draws it for each seed.
type usage struct {
	Writers int           // that commit at the same time
	Pause   time.Duration // between the transactions of a writer
	GoOn    bool          // after an error, instead of starting anew
	Leases  int           // keys with a time to live
}

// Liveness is how soon each writer must commit a transaction after the faults end.
const Liveness = 4 * time.Second

var options = faultline.Options{Duration: 20 * time.Second, QuietFor: Liveness + time.Second, Seeds: 1}

// Test runs a program with a store under random faults, once for each seed. draw picks the
// store's options. The test fails if an acknowledged transaction is lost, a transaction is
// partly applied, the store does not open after a crash, or the store reports corruption.
func Test(t *testing.T, draw func(w *faultline.World) Engine) {
	t.Helper()
	faultline.Run(t, options, func(w *faultline.World) {
		Setup(w, draw(w))
		w.Faults(Faults())
	})
}

// Faults returns the default faults that matter to a single machine, and full disks. It leaves
// out failing syncs: after one of them the page cache can hold what the disk does not, and few
// stores survive that. Its rule for failing writes is off for ordinary programs, such as this one.
func Faults() fault.Rules {
	rules := slices.DeleteFunc(fault.Default().Without(fault.SyncFail).Unthinned(), func(r fault.Rule) bool {
		kind, _ := r.Kind.Info()
		return kind.Area == fault.AreaNetwork
	})
	return append(rules, fault.Rule{
		Kind: fault.FullDisk, Weight: 30, Every: 5 * time.Second, For: fault.Span{Min: 100 * time.Millisecond, Max: 2 * time.Second},
		Target: fault.Target{Group: "servers"}, Rate: fault.Range{Max: 4096},
	})
}

// Setup adds a machine with a program that uses the store, and the checks of its contract.
// The quiet phase must be longer than [Liveness].
func Setup(w *faultline.World, e Engine) *faultline.Node {
	u := usage{
		Writers: w.Draw("writers", 1, 4),
		Pause:   time.Duration(w.Draw("pause in ms", 1, 60)) * time.Millisecond,
		GoOn:    w.Draw("go on after an error", 0, 1) == 1 && !e.FailStop,
		Leases:  []int{0, 8, 1000}[w.Draw("keys with a time to live", 0, 2)],
	}
	w.Describe(fmt.Sprintf("%s %+v", e.Options, u))
	names := []string{"w1", "w2", "w3", "w4"}[:u.Writers]
	ledger, leases := newLedger(names, e.Torn), newLeases(u.Leases)
	db := w.GoServer("db", func(n *faultline.Node) {
		p := &program{node: n, world: w, engine: e, usage: u, ledger: ledger, leases: leases}
		p.main()
	})
	w.FailStop(func(_ *faultline.Node, message string) bool { // a run-time error is a bug, any other panic is accepted
		return !strings.HasPrefix(message, "runtime error: ")
	})
	var before map[string]int
	w.Eventually(progress, Liveness, func() error {
		now := ledger.acknowledged()
		if before == nil {
			before = now
		}
		for _, name := range names {
			if now[name] <= before[name] {
				return fmt.Errorf("%s has made no transaction after %d", name, now[name])
			}
		}
		return nil
	})
	return db
}
