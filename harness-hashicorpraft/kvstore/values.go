package main

import (
	"encoding/json"
	"errors"
	"io"
	"sync"

	"github.com/hashicorp/raft"
)

// write is an entry of the log.
type write struct{ Key, Value string }

// values is the state machine.
type values struct {
	mu    sync.Mutex
	byKey map[string]string
}

func (v *values) get(key string) string {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.byKey[key]
}

// Apply implements [raft.FSM].
func (v *values) Apply(entry *raft.Log) any {
	var w write
	if err := json.Unmarshal(entry.Data, &w); err != nil {
		panic(err)
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	v.byKey[w.Key] = w.Value
	return nil
}

// Snapshot implements [raft.FSM].
func (v *values) Snapshot() (raft.FSMSnapshot, error) {
	v.mu.Lock()
	defer v.mu.Unlock()
	data, err := json.Marshal(v.byKey)
	return snapshot(data), err
}

// Restore implements [raft.FSM].
func (v *values) Restore(from io.ReadCloser) error {
	v.mu.Lock()
	defer v.mu.Unlock()
	clear(v.byKey)
	return errors.Join(json.NewDecoder(from).Decode(&v.byKey), from.Close())
}

// snapshot is the values as JSON.
type snapshot []byte

// Persist implements [raft.FSMSnapshot].
func (s snapshot) Persist(to raft.SnapshotSink) error {
	if _, err := to.Write(s); err != nil {
		return errors.Join(err, to.Cancel())
	}
	return to.Close()
}

// Release implements [raft.FSMSnapshot].
func (snapshot) Release() {}
