package etcdraft

import (
	"github.com/hmdsefi/faultline/harness-etcdraft/raftcheck"
	"github.com/hmdsefi/faultline/harness-etcdraft/wal"
	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
)

// Observer is told of everything that happens on the nodes, as it happens: one
// event right after each call into raft, and one for each thing that the
// application around it has done. Checks are observers, so that their cost
// grows with what changed. Report what is wrong with [Cluster.Violated].
type Observer interface {
	// Observe must not change anything and must not keep e, which is reused.
	// What e points to may be kept but not changed.
	Observe(e *Event)
}

// Selective is an [Observer] that receives only some kinds of events. Four
// kinds account for most events of a run, so an observer that skips those
// kinds costs nothing.
type Selective interface {
	Observer
	// Kinds returns the kinds of events to receive. It is called once, during setup.
	Kinds() []EventKind
}

// EventKind says what happened.
type EventKind uint8

// The kinds of event. The comment says which fields of [Event] are set beside
// Kind, Replica and Status.
const (
	// Started: the node has recovered and made its RawNode. Recovered, Index
	// (where it was told that the state machine is), Conf (the configuration
	// that raft was given).
	Started EventKind = iota

	// The calls into raft. Message and Err where there are such.

	Ticked           // RawNode.Tick
	Stepped          // RawNode.Step of a message from the network: Message (as raft got it), Err
	StoredStep       // RawNode.Step of a response of a local worker, in async mode: Message, Err
	Proposed         // RawNode.Propose: Data, Err
	ConfAsked        // RawNode.ProposeConfChange: Change, Err
	ReadAsked        // RawNode.ReadIndex: Data (the context)
	Campaigned       // RawNode.Campaign: Err
	Transferred      // RawNode.TransferLeader: Index (the raft ID of the target)
	Forgot           // RawNode.ForgetLeader: Err
	Reported         // RawNode.ReportUnreachable: Index (the raft ID of the peer)
	SnapshotReported // RawNode.ReportSnapshot: Index (the raft ID of the peer)
	ConfApplied      // RawNode.ApplyConfChange: Entry, Change, Conf (the result)
	Readied          // RawNode.Ready: Ready
	Advanced         // RawNode.Advance

	// What the application did.

	// Sent: a message leaves for another node: Message. A snapshot leaves in
	// pieces afterwards.
	Sent
	// Durable: State, Entries and Snapshot (each may be empty) are durable, in
	// the order in which raft handed them out. Everything handed out before is
	// durable too.
	Durable
	// Written: State was written without a sync. A crash may lose it.
	Written
	// Applied: the entry of Index went into the state machine: Entry; Command
	// when it holds one, Executed when that was not a repetition, Data (the
	// result).
	Applied
	// SnapshotMade: Snapshot was made of the node's own state. It was asked
	// for by raft, or is on its way to the disk.
	SnapshotMade
	// SnapshotSaved: Snapshot, of the node's own state, is durable.
	SnapshotSaved
	// SnapshotInstalled: the state machine was replaced by Snapshot, which is
	// durable.
	SnapshotInstalled
	// Compacted: the entries up to Index are being deleted.
	Compacted
	// ReadReady: raft has answered a ReadIndex: Data (the context), Index.
	ReadReady
	// ReadServed: a client was answered a read: Data (the context, nil if raft
	// was not asked), Index (what raft had answered).
	ReadServed
	// BatchProposed: RawNode.Step of a MsgProp of the node's own clients: Entries, Err.
	BatchProposed
)

// eventNames are the kinds in words.
var eventNames = [...]string{
	"started", "tick", "step", "storage response", "propose", "propose conf change", "read index", "campaign",
	"transfer leader", "forget leader", "report unreachable", "report snapshot", "apply conf change", "ready", "advance", "sent", "durable",
	"written", "applied", "snapshot made", "snapshot saved", "snapshot installed", "compacted", "read ready", "read served", "propose batch",
}

// String returns the kind in words.
func (k EventKind) String() string { return eventNames[k] }

// isCall reports whether this is a call into raft, not what the application did.
func (k EventKind) isCall() bool { return k < Sent || k == BatchProposed }

// Status is raft's BasicStatus without pointers. See [raftcheck.Status] for its fields.
type Status raftcheck.Status

// Status returns raft's current status.
func (r *Replica) Status() Status { return Status(raftcheck.StatusOf(r.rn)) }

// Event is one thing that happened on a node.
type Event struct {
	Kind    EventKind // what happened; it says which of the fields below are set
	Replica *Replica  // the replica where it happened, identified by Node, ID and Boot
	Status  *Status   // raft's status after the last call into raft; the next call changes it

	Message   *raftpb.Message    // the message that was passed to raft or sent
	Ready     *raft.Ready        // what raft has handed out
	State     *raftpb.HardState  // the hard state that was written; nil or empty if unchanged
	Entries   []*raftpb.Entry    // the entries that were written or proposed
	Entry     *raftpb.Entry      // the entry that was applied
	Snapshot  *raftpb.Snapshot   // the snapshot that was made, saved or installed
	Change    raftpb.ConfChangeI // the change that was proposed or applied
	Conf      *raftpb.ConfState  // the configuration from then on
	Recovered *wal.Recovered     // what was on the disk at a start
	Command   *Command           // the entry's command, or nil
	Executed  bool               // the command was not a duplicate
	Index     uint64             // an index of the log, or a raft ID, see the kinds
	Data      []byte             // a proposal, a context or a result, see the kinds
	Err       error              // the error that raft returned
}

// observe tells the observers of an event. The one that they see is reused.
func (r *Replica) observe(e *Event) {
	d := &r.c.event
	*d = *e
	r.tell(d, e.Kind)
	*d = Event{}
}

// observeCall and observeMessage do the same for the events that make up most
// of a run: writing the few fields that are not empty is much faster than
// writing all of them.
func (r *Replica) observeCall(k EventKind) { r.tell(&r.c.event, k) }

func (r *Replica) observeMessage(k EventKind, m *raftpb.Message, err error) {
	d := &r.c.event
	d.Message, d.Err = m, err
	r.tell(d, k)
	d.Message, d.Err = nil, nil
}

func (r *Replica) observeReady(rd *raft.Ready) {
	d := &r.c.event
	d.Ready = rd
	r.tell(d, Readied)
	d.Ready = nil
}

func (r *Replica) tell(d *Event, k EventKind) {
	if !r.node.Alive() {
		return
	}
	if k.isCall() && k != Readied { // it may have changed raft
		r.status = r.Status()
		if r.status.Transferee != raft.None {
			r.lease.moved = r.status.Term
		}
	}
	d.Kind, d.Replica, d.Status = k, r, &r.status
	for _, o := range r.c.observers[k] {
		o.Observe(d)
	}
}

// observers are who is told of each kind of event.
type observers [len(eventNames)][]Observer

func (s *observers) add(o Observer) {
	if some, ok := o.(Selective); ok {
		for _, k := range some.Kinds() {
			s[k] = append(s[k], o)
		}
		return
	}
	for k := range s {
		s[k] = append(s[k], o)
	}
}
