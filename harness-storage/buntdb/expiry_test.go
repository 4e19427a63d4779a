package buntdb

import (
	"fmt"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	storage "github.com/hmdsefi/faultline/harness-storage"
	"github.com/tidwall/buntdb"
)

const staysSet = "a key without a time to live stays"

// TestExpiryAfterClockStep shows why Engine sets OnExpiredSync. After the wall clock has stepped
// back, v1.4.0 can delete a key whose time to live was removed.
func TestExpiryAfterClockStep(t *testing.T) {
	if testing.Short() {
		t.Skip("builds a test binary with the simulated runtime")
	}
	faultline.ContinueSimulated(t)
	opt := faultline.Options{Duration: 20 * time.Second, Seeds: 1}
	const back = -5 * time.Second
	t.Run("Default", func(t *testing.T) { faultline.ExpectFailure(t, opt, staysSet, removeExpiry(back, buntdb.Config{})) })
	t.Run("StepForward", func(t *testing.T) { faultline.Run(t, opt, removeExpiry(-back, buntdb.Config{})) })
	t.Run("Workaround", func(t *testing.T) {
		faultline.Run(t, opt, removeExpiry(back, buntdb.Config{OnExpiredSync: deleteIfExpired}))
	})
}

// removeExpiry sets three keys with a time to live: one before the database is reopened, one
// after that, and one after a step of the clock. Then it sets the first two again without one.
func removeExpiry(step time.Duration, cfg buntdb.Config) func(w *faultline.World) {
	return func(w *faultline.World) {
		var held map[string]string
		w.GoServer("db", func(*faultline.Node) {
			db, err := buntdb.Open("bunt.db")
			must(err)
			set := func(key string, lives time.Duration) {
				must(store{db}.Commit([]storage.Change{{Key: key, Value: "x", For: lives}}))
			}
			set("a", 8*time.Second)
			must(db.Close())
			db, err = buntdb.Open("bunt.db")
			must(err)
			must(db.SetConfig(cfg))
			set("b", 9*time.Second)
			time.Sleep(2 * time.Second) // until the clock has stepped
			set("c", 9*time.Second)
			set("b", 0)
			set("a", 0)
			time.Sleep(15 * time.Second)
			held, err = store{db}.Load()
			must(err)
			select {}
		})
		w.Script(fault.Fault{Kind: fault.ClockStep, At: time.Second, Amount: step, Target: fault.Target{Nodes: []string{"db"}}})
		w.Final(staysSet, func() error {
			if held["a"] == "" || held["b"] == "" {
				return fmt.Errorf("the database has %v, want a and b", held)
			}
			return nil
		})
	}
}
