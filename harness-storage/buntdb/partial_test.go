package buntdb

import (
	"errors"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	storage "github.com/hmdsefi/faultline/harness-storage"
	"github.com/tidwall/buntdb"
)

// TestPartialTransaction commits two keys to a disk that has room for one. The process is killed
// before buntdb takes the short write back. After the restart, v1.4.0 has one of the keys.
func TestPartialTransaction(t *testing.T) {
	if testing.Short() {
		t.Skip("builds a test binary with the simulated runtime")
	}
	faultline.ContinueSimulated(t)
	if kept := killAt(t, fault.Trigger{Op: "truncate"}); kept != 1 {
		t.Errorf("a kill during the commit leaves %d keys, want 1; the engine may no longer need Torn", kept)
	} else {
		t.Log("a kill during the commit leaves 1 of 2 keys")
	}
	if kept := killAt(t, fault.Trigger{Point: "refused"}); kept != 0 {
		t.Errorf("a kill after the failed commit leaves %d keys, want 0", kept)
	}
}

// killAt returns how many keys of the transaction are there after the restart.
func killAt(t *testing.T, when fault.Trigger) (kept int) {
	t.Helper()
	starts := 0
	out, err := faultline.Once(faultline.Options{Duration: 2 * time.Second}, 1, func(w *faultline.World) {
		starts = 0 // a run can be repeated
		w.GoServer("db", func(n *faultline.Node) {
			db, err := buntdb.Open("bunt.db")
			must(err)
			must(db.SetConfig(buntdb.Config{SyncPolicy: buntdb.Always}))
			if starts++; starts > 1 {
				held, err := store{db}.Load()
				must(err)
				kept = len(held)
				select {}
			}
			time.Sleep(time.Second) // until the disk is full
			value := strings.Repeat("x", 3000)
			err = store{db}.Commit([]storage.Change{{Key: "a", Value: value}, {Key: "b", Value: value}})
			if errors.Is(err, syscall.ENOSPC) {
				n.Point("refused")
			}
			select {}
		})
		target := fault.Target{Nodes: []string{"db"}}
		w.Script(
			fault.Fault{Kind: fault.FullDisk, Target: target, At: 500 * time.Millisecond, Rate: 4096},
			fault.Fault{Kind: fault.Kill, Target: target, When: when, For: time.Millisecond},
		)
	})
	if err != nil {
		t.Fatal(err)
	}
	if out.Failure != nil || starts != 2 {
		t.Fatalf("failure: %v; starts: %d", out.Failure, starts)
	}
	return kept
}

// must fails the run of a program that has an unexpected error.
func must(err error) {
	if err != nil {
		panic(err)
	}
}
