package etcdraft

import (
	"github.com/hmdsefi/faultline/harness-etcdraft/wal"
	"github.com/hmdsefi/faultline/kernel"
	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
)

// ready is the Ready that is being worked on in the sync mode. Steps, ticks and
// proposals go on meanwhile; the next Ready waits for Advance.
type ready struct {
	busy    bool
	current raft.Ready
	later   *kernel.Timer
}

// takeSync takes a Ready and makes it durable.
func (r *Replica) takeSync() {
	q := &r.ready
	q.current, q.busy = r.rn.Ready(), true
	rd := &q.current
	answers := r.believed(rd.ReadStates)
	r.observeReady(rd)
	rd.ReadStates = answers
	r.noteRole(rd.SoftState)
	if r.c.cfg.Bugs.SendBeforePersist {
		r.sendReady(rd)
	}
	if r.c.cfg.Bugs.ApplyBeforeDurable {
		r.applyEntries(rd.CommittedEntries)
	}
	if r.c.cfg.Bugs.ApplyConfAtAppend {
		r.applyConfNow(rd.Entries)
	}
	if raft.IsEmptyHardState(rd.HardState) && len(rd.Entries) == 0 && raft.IsEmptySnap(rd.Snapshot) {
		r.finishReady()
		return
	}
	b := wal.Batch{State: rd.HardState, Entries: rd.Entries, Sync: rd.MustSync}
	if !raft.IsEmptySnap(rd.Snapshot) {
		b.Snapshot, b.Sync = rd.Snapshot, true
	}
	r.store.Save(b, r.stored)
}

// saved goes on when the Ready is durable, or written if that is enough.
func (r *Replica) saved() {
	rd := &r.ready.current
	r.noteStored(rd.HardState, rd.Entries, rd.Snapshot, rd.MustSync || !raft.IsEmptySnap(rd.Snapshot))
	if err := r.log.append(rd.Entries); err != nil {
		r.contract(checkStorage, r.check().StorageFailed(err))
		return
	}
	r.finishReady()
	r.pump()
}

// noteStored tells of a batch that the store has done, and takes its state and its snapshot into the log.
func (r *Replica) noteStored(state *raftpb.HardState, entries []*raftpb.Entry, s *raftpb.Snapshot, durable bool) {
	if !raft.IsEmptyHardState(state) {
		r.log.state = state
	}
	kind := Written
	if durable {
		kind, r.sure = Durable, r.log.state.GetCommit()
	}
	r.observe(&Event{Kind: kind, State: state, Entries: entries, Snapshot: s})
	if !raft.IsEmptySnap(s) {
		r.log.reset(s)
	}
}

// finishReady does what may be done when everything is durable.
func (r *Replica) finishReady() {
	rd := &r.ready.current
	if !r.c.cfg.Bugs.SendBeforePersist {
		r.sendReady(rd)
	}
	r.takeReadStates(rd.ReadStates)
	if !raft.IsEmptySnap(rd.Snapshot) {
		r.install(rd.Snapshot)
	}
	if !r.c.cfg.Bugs.ApplyBeforeDurable {
		r.applyEntries(rd.CommittedEntries)
	}
	if len(rd.CommittedEntries) > 0 && r.mode.ApplyDelay > 0 {
		r.ready.later.Reset(r.delay(r.mode.ApplyDelay))
		return
	}
	r.advance()
}

// advance tells raft that the Ready is done.
func (r *Replica) advance() {
	if !r.node.Alive() {
		return
	}
	r.rn.Advance(r.ready.current)
	r.ready.current, r.ready.busy = raft.Ready{}, false
	r.observeCall(Advanced)
	held := r.held
	r.held = nil
	for _, m := range held {
		r.step(m)
	}
	r.afterApply()
}

func (r *Replica) sendReady(rd *raft.Ready) {
	for _, m := range rd.Messages {
		r.send(m)
	}
}
