package main

import (
	"encoding/json"
	"errors"
	"io"
	"sync"

	"github.com/hashicorp/raft"
)

// An entry of the log has writes that take effect together.
type entry struct {
	Writes []write
}

type write struct{ Key, Value string }

// values is the state machine. A snapshot has its exported fields.
type values struct {
	mu    sync.Mutex
	ByKey map[string]string
}

func (v *values) get(key string) string {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.ByKey[key]
}

// Apply implements [raft.FSM].
func (v *values) Apply(committed *raft.Log) any {
	var e entry
	if err := json.Unmarshal(committed.Data, &e); err != nil {
		panic(err)
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	for _, w := range e.Writes {
		v.ByKey[w.Key] = w.Value
	}
	return nil
}

// Snapshot implements [raft.FSM].
func (v *values) Snapshot() (raft.FSMSnapshot, error) {
	v.mu.Lock()
	defer v.mu.Unlock()
	data, err := json.Marshal(v)
	return snapshot(data), err
}

// Restore implements [raft.FSM].
func (v *values) Restore(from io.ReadCloser) error {
	v.mu.Lock()
	defer v.mu.Unlock()
	clear(v.ByKey)
	return errors.Join(json.NewDecoder(from).Decode(v), from.Close())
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
