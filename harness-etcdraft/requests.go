package etcdraft

import (
	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
)

// Path says how a read is answered.
type Path uint8

const (
	// ByLog proposes the read and answers it when it is applied.
	ByLog Path = iota
	// ByReadIndex calls raft's ReadIndex, and answers once the node has applied
	// that index. The mode decides whether the read is safe or lease-based.
	ByReadIndex
)

// Request is a client's request to a node. The client resends it, to the
// same node or another node, until it gets an answer.
type Request struct {
	Client uint64 // number of the session
	Seq    uint64 // number of the request in the session
	Read   bool   // a query; else a command
	Path   Path   // how a query is answered
	Data   string // for the state machine
}

// Kind returns the message's name in the trace: "request", "read-by-log" or "read-index".
func (q Request) Kind() string {
	switch {
	case !q.Read:
		return "request"
	case q.Path == ByLog:
		return "read-by-log"
	}
	return "read-index"
}

// Answer is a node's response to a [Request].
type Answer struct {
	Seq    uint64 // the request's sequence number
	Done   bool   // the request was executed; if false, it was not accepted, so try another node
	Result string // the state machine's result
	Leader string // who leads, as far as the node knows
}

// Kind returns "answer", the message's name in the trace.
func (Answer) Kind() string { return "answer" }

// requests are the commands and reads that wait in a node for their entry to
// be applied: the newest of each client.
type requests map[uint64]waiting

type waiting struct {
	seq  uint64
	from string
}

// onRequest takes up a request of a client.
func (r *Replica) onRequest(from string, q Request) {
	if q.Read && r.c.cfg.Bugs.StaleReads && r.role == raft.StateLeader {
		r.serve(&read{client: q.Client, seq: q.Seq, from: from, query: []byte(q.Data)}, nil)
		return
	}
	if q.Read && q.Path == ByReadIndex && r.mayReadIndex() {
		r.askRead(from, q)
		return
	}
	cmd := Command{Client: q.Client, Seq: q.Seq, Read: q.Read, Data: []byte(q.Data)}
	data := cmd.encode()
	if r.mode.Batch > 0 {
		r.batch.add(r, proposal{entry: &raftpb.Entry{Data: data}, client: q.Client, seq: q.Seq, from: from})
		return
	}
	err := r.rn.Propose(data)
	r.observe(&Event{Kind: Proposed, Data: data, Err: err})
	r.proposed(q.Client, q.Seq, from, err)
}

// proposed lets a client wait for its command to be applied, or turns it away if
// raft has.
func (r *Replica) proposed(client, seq uint64, from string, err error) {
	if err != nil {
		r.c.meetIf(r.role == raft.StateLeader, proposalDropped)
		r.turnAway(from, seq)
		return
	}
	if r.requests[client].seq <= seq {
		r.requests[client] = waiting{seq, from}
	}
}

// mayReadIndex reports whether raft's ReadIndex is safe here; see
// Hazards.SingleVoterReads and [lease].
func (r *Replica) mayReadIndex() bool {
	if r.ownLease() && r.status.Role == raft.StateLeader && !r.holdsLease() {
		return false
	}
	alone := len(r.conf.GetVoters()) == 1 && len(r.conf.GetVotersOutgoing()) == 0
	return !alone || r.mode.Hazards.SingleVoterReads
}

// turnAway tells a client that its request was not taken up.
func (r *Replica) turnAway(from string, seq uint64) {
	r.node.Send(from, Answer{Seq: seq, Leader: r.leaderName()})
}

// leaderName returns who leads, empty if the node does not know.
func (r *Replica) leaderName() string {
	name, _ := r.c.address(r.lead)
	return name
}

// answer tells the client whose command was applied, if it waits at this node.
func (q requests) answer(r *Replica, cmd *Command, result []byte) {
	w, ok := q[cmd.Client]
	if !ok || w.seq != cmd.Seq {
		return
	}
	delete(q, cmd.Client)
	r.node.Send(w.from, Answer{Seq: cmd.Seq, Done: true, Result: string(result), Leader: r.leaderName()})
}
