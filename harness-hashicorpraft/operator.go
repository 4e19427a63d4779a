package hashicorpraft

import (
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/hashicorp/raft"
)

// administer serves the operators.
func (m *member) administer(w http.ResponseWriter, r *http.Request, what string) {
	name := r.PathValue("member")
	id, address := raft.ServerID(name), raft.ServerAddress(name+raftPort)
	var err error
	switch what {
	case "promote":
		err = m.raft.AddVoter(id, address, 0, enqueue).Error()
	case "demote":
		err = m.raft.DemoteVoter(id, 0, enqueue).Error()
	case "remove":
		err = m.raft.RemoveServer(id, 0, enqueue).Error()
	case "transfer":
		err = m.transfer(id, address)
	case "snapshot":
		if err = m.raft.Snapshot().Error(); errors.Is(err, raft.ErrNothingNewToSnapshot) {
			err = nil
		}
	}
	if err != nil {
		m.refuse(w, r, err)
	}
}

// transferAttempt is a transfer to one member in one term. A transfer that succeeds ends its term.
type transferAttempt struct {
	term   string
	target raft.ServerID
}

// transfer moves the leadership to a member with a vote; raft would take another one otherwise.
func (m *member) transfer(id raft.ServerID, address raft.ServerAddress) error {
	if m.raft.State() != raft.Leader {
		return raft.ErrNotLeader
	}
	voter := raft.Server{Suffrage: raft.Voter, ID: id, Address: address}
	if !slices.Contains(m.raft.GetConfiguration().Configuration().Servers, voter) {
		return fmt.Errorf("%s has no vote", id)
	}
	done := m.raft.LeadershipTransfer
	if !m.bugs.anyTarget {
		done = func() raft.Future { return m.raft.LeadershipTransferToServer(id, address) }
	}
	attempt := transferAttempt{m.raft.Stats()["term"], id}
	if _, isRepeated := m.transfers.LoadOrStore(attempt, true); isRepeated && m.bugs.avoids(stuckTransfer) {
		return fmt.Errorf("a transfer to %s was already tried in this term", id)
	}
	if err := done().Error(); err != nil {
		return err
	}
	if m.settings.ChecksTransfers {
		m.checkNextLeader(id)
	}
	return nil
}

// checkNextLeader waits until this member knows its successor, which must be the target of its transfer.
func (m *member) checkNextLeader(target raft.ServerID) {
	for range 300 {
		time.Sleep(10 * time.Millisecond)
		if _, leader := m.raft.LeaderWithID(); leader != "" && string(leader) != m.name {
			if leader != target {
				m.audit.Fail(transferred, "the transfer to %s has succeeded, and %s is the next leader", target, leader)
			}
			return
		}
	}
}
