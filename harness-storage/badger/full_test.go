package badger

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/dgraph-io/badger/v4"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	storage "github.com/hmdsefi/faultline/harness-storage"
)

// TestReadAfterFullDisk fills a memtable while the disk has no room for another file. That leaves
// v4.9.6 without a memtable. The next read panics, although there is room again.
func TestReadAfterFullDisk(t *testing.T) {
	if testing.Short() {
		t.Skip("builds a test binary with the simulated runtime")
	}
	faultline.ContinueSimulated(t)
	result := fillAndRead(t, fault.Fault{
		Kind: fault.FullDisk, Profile: "inodes", Target: fault.Target{Nodes: []string{"db"}}, At: 200 * time.Millisecond, For: 500 * time.Millisecond,
	})
	t.Logf("with a full disk: %s", result)
	if !strings.Contains(result, "cannot create new mem table") || !strings.Contains(result, "nil pointer dereference") {
		t.Error("want a failed commit and a panic; the engine may no longer need FailStop")
	}
	if result := fillAndRead(t); result != "found" {
		t.Errorf("without a fault: %q; want the key to be found", result)
	}
}

// fillAndRead commits 200 keys or stops at the first error. Then it reads one, and says what has happened.
func fillAndRead(t *testing.T, faults ...fault.Fault) (result string) {
	t.Helper()
	out, err := faultline.Once(faultline.Options{Duration: 2 * time.Second}, 1, func(w *faultline.World) {
		result = "" // a run can be repeated
		w.GoServer("db", func(*faultline.Node) {
			db, err := badger.Open(smallOptions())
			must(err)
			s := store{db}
			time.Sleep(200 * time.Millisecond) // until the disk is full
			for i := range 200 {
				if err := s.Commit([]storage.Change{{Key: fmt.Sprint(i), Value: strings.Repeat("x", 500)}}); err != nil {
					result = fmt.Sprintf("commit %d: %v\nread: ", i+1, err)
					break
				}
			}
			time.Sleep(time.Second) // until there is room again
			must(db.View(func(tx *badger.Txn) error {
				_, err := tx.Get([]byte("0"))
				return err
			}))
			result += "found"
			select {}
		})
		w.Script(faults...)
	})
	if err != nil {
		t.Fatal(err)
	}
	if out.Failure != nil {
		result += fmt.Sprint(out.Failure)
	}
	return result
}
