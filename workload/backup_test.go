package workload_test

import (
	"encoding/json/v2"
	"errors"
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/workload"
)

// archive takes the backups of a store. A backup has the keys that have changed, and "" for a delete.
type archive struct {
	// The bugs.
	readsCopy    bool // a server that is cut off backs up its old copy
	skipsDeletes bool // an incremental backup has no deletes
	isSlow       bool // a full backup reads one key after the other
	cannotLoad   bool // no incremental backup can be restored

	store    *store
	saved    map[string]string // the state of the latest backup
	restored map[string]string
}

func (a *archive) take(c workload.Call, isFull bool) (string, error) {
	c.Client.Sleep(time.Millisecond)
	state := a.store.agreed.values
	switch isCutOff := !a.store.world.Net().CanReachQuorum(c.Node, a.store.names); {
	case isCutOff && a.readsCopy:
		state = a.store.disks[c.Node].copy.values
	case isCutOff:
		return "", errors.New("no majority")
	}
	state = maps.Clone(state)
	if a.isSlow {
		c.Client.Sleep(time.Second)
		state["k0"], state["k1"] = a.store.agreed.values["k0"], a.store.agreed.values["k1"]
	}
	changes := maps.Clone(state)
	for _, key := range slices.Sorted(maps.Keys(a.saved)) {
		if isFull {
			break
		}
		if state[key] == a.saved[key] {
			delete(changes, key)
		} else if !a.skipsDeletes {
			changes[key] = state[key]
		}
	}
	a.saved = state
	text, err := json.Marshal(changes, json.Deterministic(true))
	return string(text), err
}

// start is the program of the empty server.
func (a *archive) start(n *faultline.Node) kernel.Handler {
	a.restored = map[string]string{}
	for i := 0; ; i++ {
		text, err := n.Disk().ReadFile(fmt.Sprint("backups/", i))
		if err != nil {
			return kernel.Idle{}
		}
		if a.cannotLoad && i > 0 || json.Unmarshal(text, &a.restored) != nil {
			a.restored = nil
			return kernel.Idle{}
		}
	}
}

func (a *archive) get(_ workload.Call, key string) (string, error) {
	if a.restored == nil {
		return "", errors.New("no data")
	}
	return a.restored[key], nil
}

func TestBackup(t *testing.T) {
	const lacks = "backups can be restored: a backup lacks a confirmed write"
	for _, c := range []struct {
		name    string
		archive archive
		want    string
	}{
		{"correct", archive{}, ""},
		{"old copy", archive{readsCopy: true}, lacks},
		{"no deletes", archive{skipsDeletes: true}, lacks},
		{"no snapshot", archive{isSlow: true}, "a backup has a state that never was"},
		{"unusable", archive{cannotLoad: true}, "a backup cannot be restored"},
	} {
		t.Run(c.name, func(t *testing.T) {
			seeds := uint64(40)
			if c.want == "" {
				seeds = 10
			}
			wantVerdict(t, seeds, c.want, func(w *faultline.World) {
				a := c.archive
				a.store = newStore(w, design{})
				workload.Add(w, workload.Options{Takeover: time.Second}, a.store.keys(), workload.Backup{
					Full:        func(c workload.Call) (string, error) { return a.take(c, true) },
					Incremental: func(c workload.Call, _ string) (string, error) { return a.take(c, false) },
					To:          w.Spare("empty", a.start),
					Get:         a.get,
				})
				w.Faults(fault.Default().Only(fault.Kill, fault.Isolate, fault.Partition))
			})
		})
	}
}
