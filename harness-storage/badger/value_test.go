package badger

import (
	"strings"
	"testing"
	"time"

	"github.com/dgraph-io/badger/v4"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	storage "github.com/hmdsefi/faultline/harness-storage"
)

// TestKeyWithoutValue loses power when a key has reached the disk and its value has not.
// Without SyncWrites, v4.9.6 then returns an empty value and no error.
func TestKeyWithoutValue(t *testing.T) {
	if testing.Short() {
		t.Skip("builds a test binary with the simulated runtime")
	}
	faultline.ContinueSimulated(t)
	value := strings.Repeat("x", 2000) // goes into the value log
	got := readAfterPowerLoss(t, smallOptions(), value)
	t.Logf("without SyncWrites, the key has %d of %d bytes", len(got), len(value))
	if got != "" {
		t.Error("the value is kept; the engine can use the value log without SyncWrites")
	}
	if got := readAfterPowerLoss(t, smallOptions().WithSyncWrites(true), value); got != value {
		t.Errorf("with SyncWrites, the key has %d of %d bytes", len(got), len(value))
	}
}

// readAfterPowerLoss sets a key, and returns its value after a power loss. The key must be there.
func readAfterPowerLoss(t *testing.T, opt badger.Options, value string) string {
	t.Helper()
	var held map[string]string
	out, err := faultline.Once(faultline.Options{Duration: time.Second}, 1, func(w *faultline.World) {
		written := false
		w.GoServer("db", func(n *faultline.Node) {
			db, err := badger.Open(opt)
			must(err)
			if written {
				held, err = store{db}.Load()
				must(err)
				select {}
			}
			must(db.Sync()) // so that the new files survive
			must(store{db}.Commit([]storage.Change{{Key: "key", Value: value}}))
			must(syncLog(storage.Dir + "/00001.mem")) // the kernel may write this file back at any time
			written = true
			n.Point("written")
			select {}
		})
		w.Script(fault.Fault{Kind: fault.PowerLoss, When: fault.Trigger{Point: "written"}, Profile: "lose-all", For: time.Millisecond})
	})
	if err != nil {
		t.Fatal(err)
	}
	got, found := held["key"]
	if out.Failure != nil || !found {
		t.Fatalf("failure: %v; key found: %t", out.Failure, found)
	}
	return got
}

// smallOptions returns the default options with small files.
func smallOptions() badger.Options {
	return badger.DefaultOptions(storage.Dir).WithLogger(nil).
		WithMemTableSize(64 << 10).WithValueThreshold(1 << 10).WithValueLogFileSize(2 << 20).WithBlockCacheSize(1 << 20)
}

// must fails the run of a program that has an unexpected error.
func must(err error) {
	if err != nil {
		panic(err)
	}
}
