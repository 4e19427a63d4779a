package etcdraft

import (
	"io/fs"

	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/harness-etcdraft/wal"
	"github.com/hmdsefi/faultline/kernel"
	"go.etcd.io/raft/v3/raftpb"
)

// Store holds a node's persistent state. [wal.WAL] implements it; set
// Config.Store to test another implementation. All methods return immediately and
// report their result later, on the simulator's stack. An error crashes the node.
type Store interface {
	// Save writes a batch and calls done when the batch is written, or durable
	// if it asks for that. Batches complete in call order. A batch's snapshot
	// must be durable before anything that refers to it.
	Save(b wal.Batch, done func(error))
	// SaveSnapshot makes a snapshot of the node's own state durable. The log is
	// not changed.
	SaveSnapshot(s *raftpb.Snapshot, done func(error))
	// SaveCheckpoint durably saves a checkpoint of the state machine, from which
	// a restart may resume; see [wal.Recovered]. The log is not changed.
	SaveCheckpoint(s *raftpb.Snapshot, done func(error))
	// Compact may forget the entries up to index; a durable snapshot covers
	// them.
	Compact(index uint64)
}

// StoreOpener prepares and opens stores.
type StoreOpener interface {
	// Format durably creates a node's store on an empty disk. The store holds the
	// cluster's initial snapshot, or is empty if the snapshot is nil. Format is called
	// during setup, and when a removed server gets a new disk.
	Format(n *faultline.Node, first *raftpb.Snapshot) error
	// Open recovers the store of a node that starts, in a proc of the node. What
	// it returns must be durable. A [wal.CorruptError] keeps the node down;
	// after any other error the node crashes and tries again.
	Open(p *kernel.Proc, n *faultline.Node, m *Mode, b Bugs) (Store, *wal.Recovered, error)
	// Inspect returns what Open would recover from the files, which are the
	// current contents of the device. It is called occasionally to verify that
	// data reported as durable really is durable.
	Inspect(files fs.FS) (*wal.Summary, error)
}

// walOpener is the default.
type walOpener struct{ seen map[fs.FS]*wal.Inspector }

// Format formats the node's disk.
func (walOpener) Format(n *faultline.Node, first *raftpb.Snapshot) error {
	return wal.Format(n.Disk(), first)
}

// Open opens the log on the node's disk.
func (walOpener) Open(p *kernel.Proc, n *faultline.Node, m *Mode, b Bugs) (Store, *wal.Recovered, error) {
	w, r, err := wal.Open(p, n.Disk(), wal.Options{SegmentSize: m.SegmentSize, CommitLast: m.Hazards.LateCommit, Flaws: b.flaws()})
	if err != nil {
		return nil, nil, err
	}
	return w, r, nil
}

// Inspect reads a log and changes nothing.
func (o walOpener) Inspect(files fs.FS) (*wal.Summary, error) {
	p := o.seen[files]
	if p == nil {
		p = &wal.Inspector{}
		o.seen[files] = p
	}
	return p.Inspect(files)
}
