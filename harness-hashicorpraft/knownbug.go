package hashicorpraft

import (
	"fmt"
	"io"
	"os"
	"reflect"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
)

// knownBug is a bug of raft or raft-wal that the README lists. A member works around it, as a user of these libraries
// could. So every check stays on, and a search goes on to other bugs.
type knownBug string

const (
	fastHeartbeats  knownBug = "fast-heartbeats"
	stuckTransfer   knownBug = "stuck-transfer"
	snapshotLoop    knownBug = "snapshot-loop"
	compactedPeer   knownBug = "compacted-peer"
	stuckPipeline   knownBug = "stuck-pipeline"
	lateSnapshot    knownBug = "late-snapshot"
	stuckCandidate  knownBug = "stuck-candidate"
	missedPromotion knownBug = "missed-promotion"
	sealedLog       knownBug = "sealed-log"
)

func (b bugs) avoids(known knownBug) bool { return !slices.Contains(b.exposed, known) }

// transport is raft's own, with some workarounds.
type transport struct {
	*raft.NetworkTransport

	bugs      bugs
	voter     string   // a member that never loses its vote; empty if all members keep theirs
	installed sync.Map // the index of the last snapshot that each peer has installed
}

func newTransport(address string, s settings, b bugs) (*transport, error) {
	config := &raft.NetworkTransportConfig{MaxPool: 3, Timeout: time.Second, Logger: hclog.NewNullLogger()}
	if b.avoids(stuckPipeline) { // a pipeline that has failed blocks its sender for good once it is full
		config.MaxRPCsInFlight = 1024
	}
	tcp, err := raft.NewTCPTransportWithConfig(address, nil, config)
	t := &transport{NetworkTransport: tcp, bugs: b}
	if s.Demoted > 0 {
		t.voter = peers[s.Demoted%len(peers)]
	}
	return t, err
}

// Consumer gives each request for a vote the ID of a voter. Raft refuses a candidate that has no vote in the member's own
// configuration, although that may be out of date. The vote goes to the request's address, so the ID decides nothing else.
func (t *transport) Consumer() <-chan raft.RPC {
	received := t.NetworkTransport.Consumer()
	if t.voter == "" || !t.bugs.avoids(missedPromotion) {
		return received
	}
	passed := make(chan raft.RPC)
	go func() {
		for rpc := range received {
			request := reflect.ValueOf(rpc.Command).Elem() // older releases of raft have no pre-vote and no ID
			if id := request.FieldByName("ID"); id.IsValid() && strings.HasSuffix(request.Type().Name(), "VoteRequest") {
				id.SetBytes([]byte(t.voter))
			}
			passed <- rpc
		}
	}()
	return passed
}

// SetHeartbeatHandler leaves heartbeats to raft's main loop. On their fast path they change the term beside that loop,
// so a leader that was replaced can append an entry in its successor's term.
func (t *transport) SetHeartbeatHandler(handle func(raft.RPC)) {
	if !t.bugs.avoids(fastHeartbeats) {
		t.NetworkTransport.SetHeartbeatHandler(handle)
	}
}

// InstallSnapshot ends the process if a peer gets one snapshot again, or has compacted its log beyond that snapshot.
// The next leader begins at the end of its log.
func (t *transport) InstallSnapshot(id raft.ServerID, to raft.ServerAddress, req *raft.InstallSnapshotRequest, resp *raft.InstallSnapshotResponse, data io.Reader) error {
	err := t.NetworkTransport.InstallSnapshot(id, to, req, resp, data)
	if err != nil && strings.Contains(err.Error(), olderSnapshot) && t.bugs.avoids(compactedPeer) {
		os.Exit(1)
	}
	if err != nil || !resp.Success {
		return err
	}
	if before, _ := t.installed.Swap(id, req.LastLogIndex); before == req.LastLogIndex && t.bugs.avoids(snapshotLoop) {
		os.Exit(1)
	}
	return nil
}

// AppendEntries ends the process if a peer rejects the first entries of the log, because it has compacted them.
func (t *transport) AppendEntries(id raft.ServerID, to raft.ServerAddress, req *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) error {
	err := t.NetworkTransport.AppendEntries(id, to, req, resp)
	isRejected := err == nil && !resp.Success && resp.Term <= req.Term
	if isRejected && req.PrevLogEntry == 0 && len(req.Entries) > 0 && t.bugs.avoids(compactedPeer) {
		os.Exit(1)
	}
	return err
}

// olderSnapshot is in the error of [newerSnapshots]. Raft passes an error to the leader as text.
const olderSnapshot = "the snapshot is too old"

// newerSnapshots is the workaround for [lateSnapshot]. It refuses a snapshot that is older than the member's latest snapshot.
type newerSnapshots struct{ raft.SnapshotStore }

// Create implements [raft.SnapshotStore].
func (s newerSnapshots) Create(version raft.SnapshotVersion, index, term uint64, members raft.Configuration, membersIndex uint64, t raft.Transport) (raft.SnapshotSink, error) {
	known, err := s.List()
	if err != nil {
		return nil, err
	}
	if len(known) > 0 && known[0].Index > index {
		return nil, fmt.Errorf("%s: it is at %d, and the member's latest is at %d", olderSnapshot, index, known[0].Index)
	}
	return s.SnapshotStore.Create(version, index, term, members, membersIndex, t)
}

// candidateGuard is the workaround for [stuckCandidate]. It ends the process if a snapshot gives a candidate a leader.
type candidateGuard struct {
	raft.SnapshotStore

	member *atomic.Pointer[raft.Raft] // has nil while the member starts
}

// Create implements [raft.SnapshotStore].
func (g candidateGuard) Create(version raft.SnapshotVersion, index, term uint64, members raft.Configuration, membersIndex uint64, t raft.Transport) (raft.SnapshotSink, error) {
	if r := g.member.Load(); r != nil && r.State() == raft.Candidate {
		if leader, _ := r.LeaderWithID(); leader != "" {
			os.Exit(1)
		}
	}
	return g.SnapshotStore.Create(version, index, term, members, membersIndex, t)
}
