package hashicorpraft

import (
	"errors"

	"github.com/hashicorp/raft"
	wal "github.com/hashicorp/raft-wal"
)

// watchedLog tells the audit when a log of raft-wal shows its known bug. A crash after the write that fills a
// segment leaves that segment sealed, and the log then refuses all entries for good. See TestLogStaysSealed.
type watchedLog struct {
	*wal.WAL

	audit *audit
}

// StoreLog appends one entry.
func (l watchedLog) StoreLog(entry *raft.Log) error { return l.StoreLogs([]*raft.Log{entry}) }

// StoreLogs appends entries.
func (l watchedLog) StoreLogs(entries []*raft.Log) error {
	err := l.WAL.StoreLogs(entries)
	if errors.Is(err, wal.ErrSealed) {
		l.audit.sealedLog.Store(true)
	}
	return err
}
