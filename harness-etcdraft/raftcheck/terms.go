package raftcheck

import (
	"fmt"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
)

// obeysTerms is P19 on the term of a message, which raft looks at before anything
// else: an earlier one changes nothing, and a later one is adopted at once. s is
// what the node is after the message.
func (n *Node) obeysTerms(m *raftpb.Message, s *Status) error {
	old, term := &n.last, m.GetTerm()
	switch {
	case term == 0 || term == old.Term:
		return nil
	case term > old.Term:
		if s.Term >= term || n.mayKeepTerm(m, old) {
			return nil
		}
		return n.fail(ElectionRules, "gets a %v of term %d from node %d and stays in term %d", m.GetType(), term, m.GetFrom(), s.Term)
	case *s == *old:
		return nil
	}
	applied := *old
	if m.GetSnapshot() != nil { // the append worker has installed it: it is committed in all terms
		applied.Applied = s.Applied
	}
	if *s == applied {
		return nil
	}
	return n.fail(ElectionRules, "gets a %v of the earlier term %d from node %d, and goes from %s to %s", m.GetType(), term, m.GetFrom(), old.String(), s.String())
}

// mayKeepTerm reports whether a message of a later term leaves a node in its own:
// a pre-vote is about a term that may never come, and a vote that is asked for may
// be refused while the lease of the leader may last. What a node answers that is
// no member does not get to raft at all; a snapshot may have changed the members.
func (n *Node) mayKeepTerm(m *raftpb.Message, old *Status) bool {
	switch m.GetType() {
	case raftpb.MsgPreVote:
		return true
	case raftpb.MsgPreVoteResp:
		if !m.GetReject() {
			return true
		}
	case raftpb.MsgVote:
		return n.mayRefuse(m, old)
	}
	return raft.IsResponseMsg(m.GetType()) && (n.elections.appended || !n.conf.member(m.GetFrom()))
}

// String describes the status in a few words.
func (s *Status) String() string {
	text := fmt.Sprintf("(%v, term %d, vote %d, commit %d, applied %d", roles[s.Role], s.Term, s.Vote, s.Commit, s.Applied)
	if s.Lead != raft.None {
		text += fmt.Sprintf(", leader %d", s.Lead)
	}
	if s.Transferee != raft.None {
		text += fmt.Sprintf(", handing over to %d", s.Transferee)
	}
	return text + ")"
}

var roles = map[raft.StateType]string{
	raft.StateFollower: "follower", raft.StatePreCandidate: "pre-candidate", raft.StateCandidate: "candidate", raft.StateLeader: "leader",
}
