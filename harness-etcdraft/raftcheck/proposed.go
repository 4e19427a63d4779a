package raftcheck

import (
	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
)

// proposed is what a leader was asked for since the last Ready. The configuration
// changes among it may be handed out when the change before is applied, as without
// async writes, where the next Ready waits for Advance.
type proposed struct {
	changes int
	early   int     // of them, while one in its log was not applied
	taken   []taken // what raft has accepted of its own application, in order
	term    uint64  // in which it has
}

// taken is an entry that raft has accepted.
type taken struct {
	kind raftpb.EntryType
	data []byte
}

// ChangeProposed records a call to ProposeConfChange.
func (n *Node) ChangeProposed(s Status) error {
	n.asksForChange()
	return n.observe(s, callOther)
}

// EntriesProposed records entries that were proposed in one step, and raft's result.
// The step is a call to Propose or the node's own MsgProp. Unlike [Node.Proposed] and
// [Node.ChangeProposed], it also checks that a leader's next Ready contains the
// accepted entries. The data must not change until then.
func (n *Node) EntriesProposed(entries []*raftpb.Entry, err error, s Status) error {
	n.asksForChanges(entries)
	n.takes(entries, err, &s)
	return n.Proposed(err, s)
}

// ForwardedProposed records a call to Step with another node's MsgProp, and raft's result. Unlike
// [Node.Stepped], it also checks that a leader's next Ready contains the accepted entries. The
// data must not change until then.
func (n *Node) ForwardedProposed(m *raftpb.Message, err error, s Status) error {
	n.takes(m.GetEntries(), err, &s)
	return n.Stepped(m, s)
}

// takes notes the entries that a leader has accepted.
func (n *Node) takes(entries []*raftpb.Entry, err error, s *Status) {
	if err != nil || n.last.Role != raft.StateLeader || s.Role != raft.StateLeader || s.Term != n.last.Term {
		return
	}
	p := &n.proposed
	if p.term != s.Term {
		p.taken, p.term = p.taken[:0], s.Term
	}
	for _, e := range entries {
		p.taken = append(p.taken, taken{e.GetType(), e.GetData()})
	}
}

// appendsAsked is P5 on the entries of a Ready: all that the leader has accepted
// are among them, in order.
func (n *Node) appendsAsked(entries []*raftpb.Entry) error {
	p := &n.proposed
	if len(p.taken) == 0 || n.last.Role != raft.StateLeader || n.last.Term != p.term {
		return nil
	}
	next := 0
	for _, e := range entries {
		if next < len(p.taken) && p.taken[next].in(e) {
			next++
		}
	}
	if next == len(p.taken) {
		return nil
	}
	return n.fail(LeaderAppendOnly, "is leader and has accepted %d proposed entries since its last Ready; the next one does not append number %d of them, %q", len(p.taken), next+1, p.taken[next].data)
}

// in reports whether the log holds the entry there. Raft puts an empty one in the
// place of a configuration change that it turns down.
func (t *taken) in(e *raftpb.Entry) bool {
	if t.kind == e.GetType() && string(t.data) == string(e.GetData()) {
		return true
	}
	return t.kind != raftpb.EntryNormal && e.GetType() == raftpb.EntryNormal && len(e.GetData()) == 0
}

// asksForChanges notes the changes among proposed entries. Raft has put
// something else in the place of those that it turned down.
func (n *Node) asksForChanges(entries []*raftpb.Entry) {
	for _, e := range entries {
		if isChange(e) {
			n.asksForChange()
		}
	}
}

func (n *Node) asksForChange() {
	if n.last.Role != raft.StateLeader || n.fresh {
		return
	}
	n.proposed.changes++
	if n.lastChange() > n.last.Applied {
		n.proposed.early++
	}
}

// askedEarly is P15 on a change that a leader appends: not all that it was asked
// for came too early. Raft itself asks for an empty one.
func (n *Node) askedEarly(e *raftpb.Entry) error {
	p := &n.proposed
	if len(e.GetData()) == 0 || p.early == 0 || p.early < p.changes || n.cfg.unguarded {
		return nil
	}
	return n.fail(ConfChangeGuard, "is leader and appends the configuration change %d; when it was proposed, the one before was not applied yet", e.GetIndex())
}
