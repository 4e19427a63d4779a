package hashicorpraft

import (
	"encoding/json"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
)

// transport is raft's own, and notes when a request for a vote fails. Raft keeps connections to a
// member that has restarted, and does not repeat a request that fails on such a connection. So a
// candidate can lose an election long after the last fault.
type transport struct {
	*raft.NetworkTransport

	failed atomic.Pointer[time.Time] // nil if no request has failed
}

func (t *transport) RequestVote(id raft.ServerID, to raft.ServerAddress, req *raft.RequestVoteRequest, resp *raft.RequestVoteResponse) error {
	err := t.NetworkTransport.RequestVote(id, to, req, resp)
	if err != nil {
		now := time.Now()
		t.failed.Store(&now)
	}
	return err
}

// serveMissedVotes answers whether a request for a vote has failed lately.
func (t *transport) serveMissedVotes(w http.ResponseWriter, _ *http.Request) {
	at := t.failed.Load()
	_ = json.NewEncoder(w).Encode(at != nil && time.Since(*at) < settled)
}
