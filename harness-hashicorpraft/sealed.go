package hashicorpraft

import (
	"errors"
	"io/fs"
	"os"

	"github.com/hashicorp/raft"
	boltdb "github.com/hashicorp/raft-boltdb/v2"
	wal "github.com/hashicorp/raft-wal"
)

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
