//go:build cgo

package mattn

import (
	"fmt"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	storage "github.com/hmdsefi/faultline/harness-storage"
	"github.com/hmdsefi/faultline/harness-storage/internal/sqlstore"
)

func simulate(t *testing.T) {
	if testing.Short() {
		t.Skip("builds a test binary with the simulated runtime")
	}
	faultline.ContinueSimulated(t)
}

func TestStore(t *testing.T) {
	simulate(t)
	storage.Test(t, Engine)
}

// TestSynchronous compares the verdicts with what SQLite's manual says of PRAGMA synchronous. Each crash comes
// right after a commit.
func TestSynchronous(t *testing.T) {
	simulate(t)
	for _, c := range []struct {
		journal, synchronous string
		crash                fault.Kind
		durable              bool
	}{
		{"delete", "extra", fault.PowerLoss, true},
		{"delete", "full", fault.PowerLoss, false}, // the removal of the journal is not synced
		{"delete", "off", fault.PowerLoss, false},
		{"delete", "off", fault.Kill, true},
		{"wal", "full", fault.PowerLoss, true},
		{"wal", "normal", fault.PowerLoss, false}, // only a checkpoint syncs the log
		{"wal", "off", fault.Kill, true},
	} {
		t.Run(fmt.Sprint(c.journal, "/", c.synchronous, "/", c.crash), func(t *testing.T) {
			settings := sqlstore.Settings{JournalMode: c.journal, Synchronous: c.synchronous, PageSize: 4096, Checkpoint: 1000}
			opt := faultline.Options{Duration: 2 * time.Second, Seeds: 1}
			setup := commitAndCrash(settings.Engine(open), c.crash)
			if c.durable {
				faultline.Run(t, opt, setup)
			} else {
				faultline.ExpectFailure(t, opt, survives, setup)
			}
		})
	}
}

const survives = "the key survives"

func commitAndCrash(engine storage.Engine, kind fault.Kind) func(w *faultline.World) {
	return func(w *faultline.World) {
		var held map[string]string
		w.GoServer("db", func(n *faultline.Node) {
			store, err := engine.Open()
			switch {
			case err != nil:
			case n.Boot() > 1:
				held, err = store.Load()
			default:
				err = store.Commit([]storage.Change{{Key: "key", Value: "value"}})
			}
			if err != nil {
				panic(err)
			}
			n.Point("done")
			select {}
		})
		crash := fault.Fault{Kind: kind, When: fault.Trigger{Point: "done"}, For: time.Millisecond}
		if kind == fault.PowerLoss {
			crash.Profile = "lose-all"
		}
		w.Script(crash)
		w.Final(survives, func() error {
			if held["key"] != "value" {
				return fmt.Errorf("the store has %v after the restart", held)
			}
			return nil
		})
	}
}
