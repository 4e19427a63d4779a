package hashicorpraft

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/hashicorp/raft"
	boltdb "github.com/hashicorp/raft-boltdb/v2"
	wal "github.com/hashicorp/raft-wal"
)

// knownBug is a bug of raft or raft-wal that the README lists. A member works around it, as a user of these libraries
// could. So every check stays on, and a search goes on to other bugs.
type knownBug string

const (
	fastHeartbeats knownBug = "fast-heartbeats"
	stuckTransfer  knownBug = "stuck-transfer"
	snapshotLoop   knownBug = "snapshot-loop"
	compactedPeer  knownBug = "compacted-peer"
	sealedLog      knownBug = "sealed-log"
)

func (b bugs) avoids(known knownBug) bool { return !slices.Contains(b.exposed, known) }

// transport is raft's own, with three workarounds.
type transport struct {
	*raft.NetworkTransport

	bugs       bugs
	raft       atomic.Pointer[raft.Raft]
	installed  sync.Map // the index of the last snapshot that each peer has installed
	isMovingOn atomic.Bool
}

// SetHeartbeatHandler leaves heartbeats to raft's main loop. On their fast path they change the term beside that loop,
// so a leader that was replaced can append an entry in its successor's term.
func (t *transport) SetHeartbeatHandler(handle func(raft.RPC)) {
	if !t.bugs.avoids(fastHeartbeats) {
		t.NetworkTransport.SetHeartbeatHandler(handle)
	}
}

// InstallSnapshot notices a peer that gets one snapshot again. Its stale entries reach beyond that snapshot, so it rejects what follows.
func (t *transport) InstallSnapshot(id raft.ServerID, to raft.ServerAddress, req *raft.InstallSnapshotRequest, resp *raft.InstallSnapshotResponse, data io.Reader) error {
	err := t.NetworkTransport.InstallSnapshot(id, to, req, resp, data)
	if err != nil || !resp.Success {
		return err
	}
	if before, _ := t.installed.Swap(id, req.LastLogIndex); before == req.LastLogIndex && t.bugs.avoids(snapshotLoop) {
		go t.moveOn()
	}
	return nil
}

// AppendEntries notices a peer that rejects the first entries of the log, because it has compacted them.
func (t *transport) AppendEntries(id raft.ServerID, to raft.ServerAddress, req *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) error {
	err := t.NetworkTransport.AppendEntries(id, to, req, resp)
	isRejected := err == nil && !resp.Success && resp.Term <= req.Term
	if isRejected && req.PrevLogEntry == 0 && len(req.Entries) > 0 && t.bugs.avoids(compactedPeer) {
		go t.moveOn()
	}
	return err
}

// moveOn frees a peer that is stuck, as steady writes would. It appends more entries than a log keeps, and takes a snapshot.
func (t *transport) moveOn() {
	const entries = 2 * mostTrailingLogs
	r := t.raft.Load()
	if r == nil || !t.isMovingOn.CompareAndSwap(false, true) {
		return
	}
	defer t.isMovingOn.Store(false)
	var last raft.Future
	for range entries {
		last = r.Barrier(0)
	}
	if last.Error() == nil {
		_ = r.Snapshot().Error() // the peer causes another try
	}
}

// sealedMark is the file that says that the log of raft-wal takes no more entries.
const sealedMark = dir + "/sealed"

// watchedLog ends the process when a log of raft-wal shows its known bug. A crash after the write that fills a segment
// leaves that segment sealed, and the log then refuses all entries for good. See TestLogStaysSealed.
type watchedLog struct{ *wal.WAL }

// StoreLog appends one entry.
func (l watchedLog) StoreLog(entry *raft.Log) error { return l.StoreLogs([]*raft.Log{entry}) }

// StoreLogs appends entries.
func (l watchedLog) StoreLogs(entries []*raft.Log) error {
	err := l.WAL.StoreLogs(entries)
	if errors.Is(err, wal.ErrSealed) && os.WriteFile(sealedMark, nil, 0o600) == nil {
		os.Exit(1)
	}
	return err
}

// replaceIfSealed returns a log of raft-wal, or a copy in BoltDB if that log is sealed.
func replaceIfSealed(log *wal.WAL) (logStore, error) {
	if _, err := os.Stat(boltFile); errors.Is(err, fs.ErrNotExist) {
		if _, err := os.Stat(sealedMark); errors.Is(err, fs.ErrNotExist) {
			return watchedLog{log}, nil
		}
		if err := copyToBolt(log); err != nil {
			return nil, err
		}
	}
	return boltdb.NewBoltStore(boltFile)
}

// copyToBolt makes boltFile appear with the entries, the term and the vote of a log.
func copyToBolt(from *wal.WAL) error {
	const unfinished = boltFile + ".new"
	if err := os.RemoveAll(unfinished); err != nil {
		return err
	}
	to, err := boltdb.NewBoltStore(unfinished)
	if err != nil {
		return err
	}
	if err := errors.Join(copyEntries(from, to), copyVote(from, to), to.Close()); err != nil {
		return err
	}
	if err := os.Rename(unfinished, boltFile); err != nil {
		return err
	}
	parent, err := os.Open(dir)
	if err != nil {
		return err
	}
	return errors.Join(parent.Sync(), parent.Close())
}

func copyEntries(from, to raft.LogStore) error {
	first, err := from.FirstIndex()
	if err != nil {
		return err
	}
	last, err := from.LastIndex()
	var entries []*raft.Log
	for index := max(first, 1); index <= last && err == nil; index++ {
		entries = append(entries, new(raft.Log))
		err = from.GetLog(index, entries[len(entries)-1])
	}
	if err != nil {
		return err
	}
	return to.StoreLogs(entries)
}

func copyVote(from, to raft.StableStore) error {
	for _, key := range []string{"CurrentTerm", "LastVoteTerm"} {
		term, err := from.GetUint64([]byte(key))
		if err = errors.Join(err, to.SetUint64([]byte(key), term)); err != nil {
			return err
		}
	}
	const key = "LastVoteCand"
	candidate, err := from.Get([]byte(key))
	return errors.Join(err, to.Set([]byte(key), candidate))
}
