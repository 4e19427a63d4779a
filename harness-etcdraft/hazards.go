package etcdraft

// Hazards are uses of raft v3.7.0 that go wrong although its documentation does not
// forbid them. Config.Tune turns them on. Only seeds that do not check liveness
// ([Mode].SafetyOnly) draw hazards. Those seeds draw only the hazards that stall a
// cluster: BareElections, StepDown, RemoveLeader and LastVoter. Each field's comment
// says what happens.
type Hazards struct {
	// EagerSnapshots gives raft a snapshot while entries that it has handed out
	// before are still to be applied, and applies those afterwards. Raft
	// switches to the snapshot's configuration at once, so that a configuration
	// change among those entries is applied to the wrong one: raft panics or
	// has another configuration than its log says. The test
	// TestDefectSnapshotBeforeApply of the package raftcheck shows it with the
	// library alone.
	EagerSnapshots bool
	// BareElections allows membership changes without PreVote. A node that missed
	// the changes and has a higher term then never learns of a voter that needs
	// its vote. That voter never learns of the higher term, because raft does not
	// answer a MsgVote of a lower term. Each node therefore campaigns alone. If
	// CheckQuorum is also off, a removed node can raise a learner's term. The
	// learner then silently ignores its leader forever, and cannot campaign.
	// TestDefectLowerTermUnanswered and TestDefectLearnerLeftBehind in package
	// raftcheck show this with the library alone.
	BareElections bool
	// StepDown allows membership changes while StepDownOnRemoval is on. A leader
	// that removes or demotes itself steps down once it has applied the change,
	// and tells nobody. The other nodes still have the old configuration and may
	// need its vote. It refuses that vote if its log extends past the change, so
	// no node can become leader. TestDefectStepDownTellsNobody in package
	// raftcheck shows this with the library alone.
	StepDown bool
	// RemoveLeader lets the administrator remove or demote the leader without
	// handing leadership over before. If the leader crashes when it has applied
	// that and has not told anybody, the same happens as with StepDown. The test
	// TestDefectRemovedLeaderRestarts of the package raftcheck shows it with the
	// library alone. With SingleVoterReads, a removed leader that leaves one voter
	// also answers reads by itself, see TestDefectRemovedLeaderReads there.
	RemoveLeader bool
	// SingleVoterReads asks ReadIndex of a node that is the only voter. It
	// answers as soon as it leads, before it has committed in its term: after a
	// restart its commit index may be behind what it had acknowledged, and the
	// read is stale. Without the hazard such a read goes through the log. The
	// test TestDefectSingleVoterReads of the package raftcheck shows it with the
	// library alone.
	SingleVoterReads bool
	// ForgottenReads does not retry reads that are waiting for a heartbeat
	// response when their leader becomes the only member. No node is left to
	// respond, and raft never revisits the reads. Without the hazard, the leader
	// retries with the same contexts and gets an immediate answer.
	// TestDefectReadsLeftBehind in package raftcheck shows this with the library
	// alone.
	ForgottenReads bool
	// LastVoter lets the administrator shrink a cluster with asynchronous writes to
	// one voter. That voter then replicates entries to learners before they are
	// durable on its own disk. A power loss can erase the commit index of the
	// change. The voter then needs the vote of a former voter that has a longer
	// log, so no node can become leader. TestDefectLastVoterForgets in package
	// raftcheck shows this with the library alone.
	LastVoter bool
	// LostAutoLeave relies on raft alone to leave a joint configuration that has
	// AutoLeave set. If the configuration is applied during a leadership
	// transfer, raft's attempt to leave is dropped. Raft retries only when
	// another entry is applied, so without writes the configuration stays joint.
	// Without the hazard, the leader proposes an empty entry every election
	// timeout while the configuration is joint. TestDefectAutoLeaveLost in
	// package raftcheck shows this with the library alone.
	LostAutoLeave bool
	// MixedOptions lets Mode.Rolling start a node with neither PreVote nor
	// CheckQuorum. If that node's term is ahead, nodes with CheckQuorum refuse
	// it as long as they hear from their leader. The node silently ignores that
	// leader, so it never rejoins. TestDefectMixedOptions in package raftcheck
	// shows this with the library alone.
	MixedOptions bool
	// LongLease trusts raft's own lease with Mode.LeaseReads. Once per election timeout, a
	// leader checks whether it has heard from a quorum since the last check. It therefore
	// answers reads for up to two timeouts after it is partitioned. A late response also
	// counts as a fresh response. The other nodes may elect a leader after one timeout, or
	// immediately if they have restarted or were told to campaign. Reads are then stale even
	// with correct clocks. Without the hazard, the application tracks which messages were
	// answered and when, and allows lease reads only while that lease lasts.
	// TestDefectLeaseOutlivesElection in package raftcheck shows this with the library alone.
	LongLease bool
	// LateTimeoutNow resumes lease reads after raft has abandoned a leadership
	// transfer that timed out. The transfer's MsgTimeoutNow may still be in flight.
	// The target is then elected regardless of any lease, and reads are stale.
	// Without the hazard, there is no lease for the rest of the term.
	// TestDefectLateTimeoutNow in package raftcheck shows this with the library
	// alone.
	LateTimeoutNow bool
	// EarlyCandidate sends vote requests in async mode as soon as raft hands them
	// out, before the candidate's own term and vote are durable. The candidate
	// can then win with the votes of other nodes, crash, and unknowingly lead
	// again in the same term. Two entries then have the same index and term, and
	// nodes apply different commands. Without the hazard, vote requests wait
	// until the storage has everything that raft handed out before them. If the
	// candidate cannot win without its own vote, they wait until its log is
	// durable. TestDefectVoteNotDurable in package raftcheck shows this with the
	// library alone.
	EarlyCandidate bool
	// LateCommit writes the commit index after the entries of a Ready, as raft's documentation
	// says. A crash can then keep both entries of a joint change but lose the commit index
	// that covers the first entry. The node restarts in the old configuration and wins with
	// the votes of former members. It lacks the entries that the new members have committed.
	// Without the hazard, the commit index is written before an entry that changes the
	// membership. TestDefectCommitIndexBehind in package raftcheck shows this with the library
	// alone.
	LateCommit bool
}

// describe adds the hazards that are on to the description of a mode.
func (h Hazards) describe(add func(on bool, format string, args ...any)) {
	add(h.EagerSnapshots, "hazard: eager snapshots")
	add(h.BareElections, "hazard: bare elections")
	add(h.StepDown, "hazard: step down")
	add(h.RemoveLeader, "hazard: remove leader")
	add(h.SingleVoterReads, "hazard: single-voter reads")
	add(h.ForgottenReads, "hazard: forgotten reads")
	add(h.LastVoter, "hazard: last voter")
	add(h.LostAutoLeave, "hazard: lost auto leave")
	add(h.MixedOptions, "hazard: mixed options")
	add(h.LongLease, "hazard: long lease")
	add(h.LateTimeoutNow, "hazard: late MsgTimeoutNow")
	add(h.EarlyCandidate, "hazard: early candidate")
	add(h.LateCommit, "hazard: late commit index")
}
