package wal

import (
	"errors"
	"io/fs"

	"go.etcd.io/raft/v3/raftpb"
)

// checkpointName is the file of the checkpoint. The log does not need it.
const checkpointName = "machine"

// SaveCheckpoint durably saves a checkpoint of the state machine, from which a
// restarted node can resume. Unlike a snapshot, a checkpoint causes no compaction.
// It replaces the previous checkpoint. Save only one checkpoint at a time.
func (w *WAL) SaveCheckpoint(s *raftpb.Snapshot, done func(error)) { w.put(checkpointName, s, done) }

// readCheckpoint reads the file of the newest checkpoint; nil if there is none. One
// that is damaged counts as none: the log has everything that is in it.
func readCheckpoint(files fs.FS) ([]byte, error) {
	b, err := fs.ReadFile(files, checkpointName)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	return b, err
}
