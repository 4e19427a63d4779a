package raftcheck_test

import (
	"errors"
	"testing"

	"github.com/hmdsefi/faultline/harness-etcdraft/raftcheck"
	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
)

// TestCalls tells a checker of a few calls into a raft that is made up, with
// windows open in which leases promise nothing.
func TestCalls(t *testing.T) {
	follower := raftcheck.Status{Term: 2, Commit: 3, Applied: 3, Role: raft.StateFollower, Lead: 2}
	leader := raftcheck.Status{Term: 2, Commit: 5, Applied: 3, Role: raft.StateLeader, Lead: 1}
	next := raftcheck.Status{Term: 3, Commit: 3, Applied: 3, Role: raft.StateFollower}
	alone := follower
	alone.Lead = raft.None
	forgets := func(n *raftcheck.Node) error { return n.Called(alone) }
	reads := func(index uint64) func(*raftcheck.Node) error {
		return func(n *raftcheck.Node) error {
			n.ReadRequested([]byte("r"))
			return n.Accepted(&raft.Ready{ReadStates: []raft.ReadState{{Index: index, RequestCtx: []byte("r")}}}, leader)
		}
	}
	goesOn := func(kind raftpb.MessageType, term uint64, reject bool) func(*raftcheck.Node) error {
		return func(n *raftcheck.Node) error {
			return n.Stepped(&raftpb.Message{Type: &kind, From: new(uint64(3)), To: new(uint64(1)), Term: &term, Reject: &reject}, next)
		}
	}
	ignores := func(index uint64, voters ...uint64) func(*raftcheck.Node) error {
		return func(n *raftcheck.Node) error {
			s := newSnapshot(index, 2, &raftpb.ConfState{Voters: voters}, nil)
			return n.Stepped(&raftpb.Message{Type: raftpb.MsgSnap.Enum(), From: new(uint64(2)), To: new(uint64(1)), Term: new(uint64(2)), Snapshot: s}, follower)
		}
	}
	stands := func(term uint64) func(*raftcheck.Node) error {
		return func(n *raftcheck.Node) error {
			return n.Stepped(&raftpb.Message{Type: raftpb.MsgTimeoutNow.Enum(), From: new(uint64(2)), To: new(uint64(1)), Term: &term}, candidateIn(3))
		}
	}
	forwards := func(answer error, appended string) func(*raftcheck.Node) error {
		return func(n *raftcheck.Node) error {
			m := &raftpb.Message{Type: raftpb.MsgProp.Enum(), From: new(uint64(2)), To: new(uint64(1)), Entries: []*raftpb.Entry{{Data: []byte("x")}}}
			if err := n.ForwardedProposed(m, answer, leader); err != nil {
				return err
			}
			return n.Accepted(&raft.Ready{Entries: []*raftpb.Entry{{Term: new(uint64(2)), Index: new(uint64(6)), Data: []byte(appended)}}}, leader)
		}
	}
	proposes := func(answer error, appended ...*raftpb.Entry) func(*raftcheck.Node) error {
		return func(n *raftcheck.Node) error {
			return errors.Join(n.EntriesProposed([]*raftpb.Entry{{Data: []byte("x")}}, answer, leader), n.Accepted(&raft.Ready{Entries: appended}, leader))
		}
	}
	proposal := &raftpb.Entry{Term: new(uint64(2)), Index: new(uint64(6)), Data: []byte("x")}
	const fine = raftcheck.Check(0)
	for name, c := range map[string]struct {
		lease bool
		was   raftcheck.Status
		call  func(*raftcheck.Node) error
		wants raftcheck.Check
	}{
		"follower forgets its leader":                 {false, follower, forgets, fine},
		"follower forgets a leader with a lease":      {true, follower, forgets, raftcheck.LeaseReads},
		"leader reads by lease at what is committed":  {true, leader, reads(5), fine},
		"leader reads by lease at what is applied":    {true, leader, reads(3), raftcheck.LeaseReads},
		"leader appends what was forwarded":           {false, leader, forwards(nil, "x"), fine},
		"leader appends something else":               {false, leader, forwards(nil, "y"), raftcheck.LeaderAppendOnly},
		"leader refuses what was forwarded":           {false, leader, forwards(raft.ErrProposalDropped, "y"), fine},
		"leader appends its own proposal":             {false, leader, proposes(nil, proposal), fine},
		"leader loses its own proposal":               {false, leader, proposes(nil), raftcheck.LeaderAppendOnly},
		"leader refuses its own proposal":             {false, leader, proposes(raft.ErrProposalDropped), fine},
		"follower ignores a later term":               {false, follower, getsHeartbeat(3, follower), raftcheck.ElectionRules},
		"follower ignores an earlier term":            {false, follower, getsHeartbeat(1, follower), fine},
		"follower is changed by an earlier term":      {false, follower, getsHeartbeat(1, alone), raftcheck.ElectionRules},
		"follower campaigns a timeout after its vote": {false, alone, votesAndCampaigns(10), fine},
		"follower campaigns too soon after its vote":  {false, alone, votesAndCampaigns(9), raftcheck.ElectionRules},
		"candidate campaigns again after a timeout":   {false, alone, campaignsTwice(10), fine},
		"candidate campaigns again too soon":          {false, alone, campaignsTwice(9), raftcheck.ElectionRules},
		"pre-candidate asks again after a timeout":    {false, alone, asksTwice(10), fine},
		"pre-candidate asks again too soon":           {false, alone, asksTwice(9), raftcheck.ElectionRules},
		"follower hears of a later term":              {false, follower, goesOn(raftpb.MsgAppResp, 3, false), fine},
		"follower is refused in a later term":         {false, follower, goesOn(raftpb.MsgPreVoteResp, 3, true), fine},
		"follower is promised a vote in a later term": {false, follower, goesOn(raftpb.MsgPreVoteResp, 3, false), raftcheck.ElectionRules},
		"follower is refused in its term, and raises": {false, follower, goesOn(raftpb.MsgPreVoteResp, 2, true), raftcheck.ElectionRules},
		"follower is told to stand":                   {false, follower, stands(2), fine},
		"follower was told to stand in an older term": {false, follower, stands(1), raftcheck.ElectionRules},
		"follower ignores an old snapshot":            {false, follower, ignores(3, 1, 2), fine},
		"follower ignores a snapshot of others":       {false, follower, ignores(9, 2, 3), fine},
		"follower ignores a snapshot":                 {false, follower, ignores(9, 1, 2), raftcheck.Liveness},
		"follower raises its term at a tick":          {false, follower, func(n *raftcheck.Node) error { return n.Ticked(next) }, raftcheck.ElectionRules},
	} {
		t.Run(name, func(t *testing.T) {
			n := bootWithStatus(t, c.was, c.lease)
			var v *raftcheck.Violation
			if err := c.call(n); errors.As(err, &v) != (c.wants != fine) || v != nil && v.Check != c.wants {
				t.Errorf("%v, want %v", err, c.wants)
			}
		})
	}
}

// bootWithStatus starts member 1 of three, with a log up to index 5.
func bootWithStatus(t *testing.T, status raftcheck.Status, lease bool) *raftcheck.Node {
	t.Helper()
	check := raftcheck.New(raftcheck.Config{LeaseReads: lease})
	check.LeaseWindow(true)
	n := check.Node(1)
	conf, term := &raftpb.ConfState{Voters: []uint64{1, 2, 3}}, uint64(2)
	err := n.Boot(&raftcheck.Boot{
		Number: 1, Config: &raft.Config{ElectionTick: 10, CheckQuorum: true}, Status: status, Conf: conf, Applied: 3,
		State: &raftpb.HardState{Term: &term, Commit: &status.Commit}, Snapshot: newSnapshot(3, term, conf, nil),
		Entries: []*raftpb.Entry{{Term: &term, Index: new(uint64(4))}, {Term: &term, Index: new(uint64(5))}},
	})
	if err != nil {
		t.Fatal(err)
	}
	return n
}

func getsHeartbeat(term uint64, after raftcheck.Status) func(*raftcheck.Node) error {
	return func(n *raftcheck.Node) error {
		return n.Stepped(&raftpb.Message{Type: raftpb.MsgHeartbeat.Enum(), From: new(uint64(3)), To: new(uint64(1)), Term: &term}, after)
	}
}

func votesAndCampaigns(ticks int) func(*raftcheck.Node) error {
	return func(n *raftcheck.Node) error {
		voted := raftcheck.Status{Term: 3, Vote: 3, Commit: 3, Applied: 3, Role: raft.StateFollower}
		m := &raftpb.Message{Type: raftpb.MsgVote.Enum(), From: new(uint64(3)), To: new(uint64(1)), Term: &voted.Term, LogTerm: new(uint64(2)), Index: new(uint64(5))}
		return errors.Join(n.Stepped(m, voted), stays(n, voted, ticks-1), n.Ticked(candidateIn(4)))
	}
}

func campaignsTwice(ticks int) func(*raftcheck.Node) error {
	return func(n *raftcheck.Node) error {
		return errors.Join(stays(n, candidateIn(3), ticks), n.Ticked(candidateIn(4)))
	}
}

func asksTwice(ticks int) func(*raftcheck.Node) error {
	return func(n *raftcheck.Node) error {
		s := raftcheck.Status{Term: 2, Commit: 3, Applied: 3, Role: raft.StatePreCandidate}
		ask := []*raftpb.Message{{Type: raftpb.MsgPreVote.Enum(), From: new(uint64(1)), To: new(uint64(2)), Term: new(uint64(3)), LogTerm: &s.Term, Index: new(uint64(5))}}
		first := &raft.Ready{SoftState: &raft.SoftState{RaftState: s.Role}, Messages: ask}
		return errors.Join(n.Ticked(s), n.Accepted(first, s), n.Advanced(s), stays(n, s, ticks), n.Accepted(&raft.Ready{Messages: ask}, s))
	}
}

func candidateIn(term uint64) raftcheck.Status {
	return raftcheck.Status{Term: term, Vote: 1, Commit: 3, Applied: 3, Role: raft.StateCandidate}
}

// stays reports ticks after each of which the node has the same status.
func stays(n *raftcheck.Node, s raftcheck.Status, ticks int) error {
	for range ticks {
		if err := n.Ticked(s); err != nil {
			return err
		}
	}
	return nil
}
