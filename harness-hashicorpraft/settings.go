package hashicorpraft

import (
	"io"
	"reflect"
	"time"

	"github.com/hashicorp/raft"
	"github.com/hmdsefi/faultline/faultline"
)

// settings are the options of a cluster. Setup draws them for each seed.
type settings struct {
	WAL               bool // keep the log in raft-wal, not in BoltDB
	SegmentSize       int  // bytes of a file of raft-wal
	SnapshotThreshold int  // entries after which a snapshot is taken
	TrailingLogs      int  // entries that are kept behind a snapshot
	MaxAppendEntries  int  // entries in a message
	BatchApply        bool // let requests queue, and write them together
	PreVote           bool // ask before an election whether it can be won
	Transfers         bool // an operator moves the leadership
	Demoted           int  // number of the member from which the operator takes the vote for a time; 0 for none
	Remove            bool // the operator takes that vote by removing the member from the cluster

	HeartbeatTimeout time.Duration // without a leader, before an election

	// ChecksTransfers is never drawn. It is for runs without faults, which could take the leadership away from a transfer's target.
	ChecksTransfers bool
}

// draw picks random settings that shrinking can reduce. A run has from a few writes to a few hundred, so the settings that count
// entries get each order of magnitude equally often.
func draw(w *faultline.World) settings {
	return settings{
		WAL:               w.Draw("raft-wal", 0, 1) == 1,
		SegmentSize:       w.Draw("KiB in a segment", 4, 64) << 10,
		SnapshotThreshold: 1 << w.Draw("log2 of the snapshot threshold", 1, 8),
		TrailingLogs:      1 << w.Draw("bits in the number of trailing logs", 0, 8) / 2,
		MaxAppendEntries:  w.Draw("entries in a message", 1, 64),
		BatchApply:        w.Draw("batches", 0, 1) == 1,
		PreVote:           w.Draw("pre-vote", 0, 1) == 1,
		Transfers:         w.Draw("leadership transfers", 0, 1) == 1,
		Demoted:           max(0, w.Draw("member whose vote changes", 0, 5)-2),
		HeartbeatTimeout:  time.Duration(w.Draw("heartbeat timeout in ms", 100, 1000)) * time.Millisecond,
		Remove:            w.Draw("removal", 0, 1) == 1,
	}
}

// config returns the configuration of a member.
func (s settings) config(name string) *raft.Config {
	cfg := raft.DefaultConfig()
	cfg.LocalID, cfg.LogOutput = raft.ServerID(name), io.Discard
	cfg.HeartbeatTimeout, cfg.ElectionTimeout = s.HeartbeatTimeout, s.HeartbeatTimeout
	cfg.LeaderLeaseTimeout = s.HeartbeatTimeout / 2
	cfg.SnapshotInterval = 300 * time.Millisecond
	cfg.SnapshotThreshold = uint64(s.SnapshotThreshold)
	cfg.TrailingLogs = uint64(s.TrailingLogs)
	cfg.MaxAppendEntries = s.MaxAppendEntries
	cfg.BatchApplyCh = s.BatchApply
	if f := reflect.ValueOf(cfg).Elem().FieldByName("PreVoteDisabled"); f.IsValid() { // since raft v1.7.0
		f.SetBool(!s.PreVote)
	}
	cfg.ShutdownOnRemove = false // a leader that loses its vote would shut down, and stay a member
	return cfg
}
