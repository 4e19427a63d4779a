package etcdraft

import (
	"slices"

	"github.com/hmdsefi/faultline/kernel"
	"go.etcd.io/raft/v3/raftpb"
)

// batch holds proposals back for a while, so that raft gets them in one message,
// as applications do that propose a lot. See Mode.Batch.
type batch struct {
	held  []proposal
	timer *kernel.Timer
}

// proposal is an entry that waits: a command of a client, or a change of the
// configuration.
type proposal struct {
	entry       *raftpb.Entry
	change      *raftpb.ConfChangeV2
	client, seq uint64
	from        string
}

// add lets a proposal wait for others.
func (b *batch) add(r *Replica, p proposal) {
	b.held = append(b.held, p)
	if !b.timer.Armed() {
		b.timer.Reset(r.delay(r.mode.Batch))
	}
}

// addChange does the same with a change of the configuration.
func (b *batch) addChange(r *Replica, cc raftpb.ConfChangeI) {
	kind, data, err := raftpb.MarshalConfChange(cc)
	if err != nil {
		r.c.Violated(checkApply, r, "a change of the configuration cannot be encoded: %v", err)
		return
	}
	b.add(r, proposal{entry: &raftpb.Entry{Type: kind.Enum(), Data: data}, change: cc.AsV2()})
}

// flush gives raft what waits, in one message.
func (b *batch) flush(r *Replica) {
	held, changes := b.held[:0], 0
	for _, p := range b.held {
		if p.change != nil {
			if !r.mayChange(p.change) || changes > 0 && r.mode.DisableConfChangeValidation {
				r.c.meetIf(r.mode.DisableConfChangeValidation, changesSerialised)
				continue
			}
			changes++
		}
		held = append(held, p)
	}
	b.held = nil
	if len(held) == 0 {
		return
	}
	entries := make([]*raftpb.Entry, len(held))
	for i := range held {
		entries[i] = held[i].entry
	}
	// Raft puts others in the place of entries that it turns down.
	err := r.rn.Step(&raftpb.Message{Type: raftpb.MsgProp.Enum(), From: new(r.id), Entries: slices.Clone(entries)})
	r.c.meetIf(len(held) > 1, proposedTogether)
	r.c.meetIf(len(held) > 1 && changes > 0, changeInBatch)
	if err == nil && changes > 0 {
		r.changing = r.rn.BasicStatus().GetTerm()
	}
	r.observe(&Event{Kind: BatchProposed, Entries: entries, Err: err})
	for _, p := range held {
		if p.change != nil {
			r.node.Log("conf-proposed", kernel.Str("change", changeText(p.change)), kernel.Bool("taken", err == nil))
		} else {
			r.proposed(p.client, p.seq, p.from, err)
		}
	}
}
