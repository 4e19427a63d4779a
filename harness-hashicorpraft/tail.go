package hashicorpraft

import (
	"errors"
	"os"
	"slices"

	"github.com/hashicorp/raft"
)

// tail is the workaround for [snapshotLoop]. It looks after the part of a member's log that reaches beyond its latest snapshot.
type tail struct {
	raft.LogStore

	snapshots raft.SnapshotStore
}

// standIn is the data of an entry that has only the index and the term of the real entry.
const standIn = "compacted"

// GetLog also knows the term of the snapshot's last entry. Raft looks for that entry in the log whenever the log is longer.
func (t tail) GetLog(index uint64, entry *raft.Log) error {
	err := t.LogStore.GetLog(index, entry)
	if !errors.Is(err, raft.ErrLogNotFound) || index < 2 {
		return err
	}
	if known, _ := t.snapshots.List(); len(known) > 0 && known[0].Index == index {
		*entry = raft.Log{Index: index, Term: known[0].Term, Type: raft.LogNoop, Data: []byte(standIn)}
		return nil
	}
	return err
}

// StoreLogs ends the process if it gets a [standIn]. A leader sends one if it compacts its log while it reads a batch.
// Its next try finds no entries, so it sends the snapshot.
func (t tail) StoreLogs(entries []*raft.Log) error {
	if slices.ContainsFunc(entries, func(e *raft.Log) bool { return string(e.Data) == standIn }) {
		os.Exit(1)
	}
	return t.LogStore.StoreLogs(entries)
}

// IsMonotonic implements [raft.MonotonicLogStore]. Raft empties such a log after it has installed a snapshot, but goes on
// to remember the old end. A log that reaches the snapshot has no gap, so it can stay.
func (t tail) IsMonotonic() bool {
	log, ok := t.LogStore.(raft.MonotonicLogStore)
	if !ok || !log.IsMonotonic() {
		return false
	}
	last, _, _ := t.inspect() // it is 0 after an error
	return last == 0
}

// inspect returns the last index of the log, or 0 if the snapshot is beyond it. isStale says that the log contradicts
// the snapshot, so no leader can have committed its last entry.
func (t tail) inspect() (last uint64, isStale bool, err error) {
	known, err := t.snapshots.List()
	if err != nil || len(known) == 0 {
		return 0, false, err
	}
	if last, err = t.LastIndex(); err != nil || last < known[0].Index {
		return 0, false, err
	}
	var atEnd, atSnapshot raft.Log
	if err = errors.Join(t.GetLog(last, &atEnd), t.GetLog(known[0].Index, &atSnapshot)); err != nil {
		return 0, false, err
	}
	return last, atEnd.Term < known[0].Term || atSnapshot.Term != known[0].Term, nil
}

// discardIfStale does at a start what raft should do when it installs a snapshot.
func (t tail) discardIfStale() error {
	last, isStale, err := t.inspect()
	if err != nil || !isStale {
		return err
	}
	first, err := t.FirstIndex()
	if err != nil {
		return err
	}
	return t.DeleteRange(first, last)
}

// restartIfStale ends the process if it installs a snapshot that contradicts its log.
func (t tail) restartIfStale() {
	if _, isStale, _ := t.inspect(); isStale { // after an error, the leader repeats the snapshot
		os.Exit(1)
	}
}
