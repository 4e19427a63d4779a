package badger

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/dgraph-io/badger/v4"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	storage "github.com/hmdsefi/faultline/harness-storage"
)

// TestSyncAfterRotation fills a memtable, syncs, and loses power before the memtable is flushed.
// With DB.Sync of v4.9.6 its keys are gone. The test fails with the first release that keeps them.
func TestSyncAfterRotation(t *testing.T) {
	if testing.Short() {
		t.Skip("builds a test binary with the simulated runtime")
	}
	faultline.ContinueSimulated(t)
	lost := false
	for seed := range uint64(10) { // in some the flush comes first
		written, kept := crashAfter(t, seed, func(s store) error { return s.db.Sync() })
		t.Logf("seed %d: DB.Sync keeps %d of %d keys", seed, kept, written)
		lost = lost || kept < written
		if written, kept = crashAfter(t, seed, store.Sync); kept != written {
			t.Errorf("seed %d: the engine's Sync keeps %d of %d keys", seed, kept, written)
		}
	}
	if !lost {
		t.Error("DB.Sync keeps all keys; the engine no longer has to sync files itself")
	}
}

// crashAfter writes keys until there is a second memtable, and cuts the power when sync has returned.
func crashAfter(t *testing.T, seed uint64, sync func(store) error) (written, kept int) {
	t.Helper()
	restarted := false
	out, err := faultline.Once(faultline.Options{Duration: 2 * time.Second}, seed, func(w *faultline.World) {
		written = 0 // a run can be repeated
		w.GoServer("db", func(n *faultline.Node) {
			must(removeEmpty())
			db, err := badger.Open(smallOptions())
			must(err)
			s := store{db}
			if restarted = written > 0; restarted {
				held, err := s.Load()
				must(err)
				kept = len(held)
				select {}
			}
			for rotated := false; !rotated; written++ {
				must(s.Commit([]storage.Change{{Key: fmt.Sprint(written), Value: strings.Repeat("x", 500)}}))
				_, err := os.Stat(storage.Dir + "/00002.mem")
				rotated = err == nil
			}
			must(sync(s))
			n.Point("synced")
			select {}
		})
		w.Script(fault.Fault{
			Kind: fault.PowerLoss, Target: fault.Target{Nodes: []string{"db"}}, When: fault.Trigger{Point: "synced"},
			Profile: "lose-all", For: time.Millisecond,
		})
	})
	if err != nil {
		t.Fatal(err)
	}
	if out.Failure != nil || !restarted {
		t.Fatalf("failure: %v; restarted: %t", out.Failure, restarted)
	}
	return written, kept
}
