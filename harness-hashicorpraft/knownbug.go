package hashicorpraft

import (
	"errors"
	"iter"

	"github.com/hashicorp/raft"
	wal "github.com/hashicorp/raft-wal"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/history"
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

// knownBug is a check that tolerates a sealed log, so that the summary of a test counts the runs that have one.
type knownBug struct{ audit *audit }

var _ faultline.ExcusingCheck = knownBug{}

// Check returns an error if the bug has occurred.
func (k knownBug) Check(iter.Seq[*history.Operation]) error {
	if k.audit.sealedLog.Load() {
		return errors.New("a log stays sealed, so progress was not checked")
	}
	return nil
}

// CheckExcusing is Check, but it tolerates the bug.
func (k knownBug) CheckExcusing(ops iter.Seq[*history.Operation], excused func(reason string)) error {
	if err := k.Check(ops); err != nil {
		excused("known bug of raft-wal: " + err.Error())
	}
	return nil
}
