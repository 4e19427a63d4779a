package hashicorpraft

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/hashicorp/raft"
)

// settled is the time without faults after which a leadership transfer must do what it says.
const settled = 5 * time.Second

// operator is the program of a client that moves the leadership, and demotes or removes a
// member for a time.
type operator struct {
	client

	audit    *audit
	settings settings
}

func (o *operator) main() {
	quiet, _ := o.audit.QuietAt()
	for range o.Operations() {
		o.Sleep(time.Duration(300+o.Rand().IntN(1200)) * time.Millisecond)
		if o.settings.Demoted > 0 && o.settings.Remove && time.Duration(o.Sim().Now()) >= quiet {
			// A removed member cannot catch up. Adding it once is not enough: that can fail, or a
			// delayed removal can undo it.
			o.do("promote", peers[o.settings.Demoted-1])
			continue
		}
		target := peers[o.Rand().IntN(len(peers))]
		if o.settings.Demoted > 0 && (!o.settings.Transfers || o.Rand().IntN(2) != 0) {
			change, member := "demote", peers[o.settings.Demoted-1]
			if o.settings.Remove {
				change = "remove"
			}
			o.do(change, member)
			o.Sleep(time.Duration(o.Rand().IntN(3000)) * time.Millisecond)
			o.do("promote", member)
			continue
		}
		calm := time.Duration(o.Sim().Now()) > quiet+settled // faults can take the leadership away again
		leader := o.do("transfer", target)
		missedTarget := leader != "" && leader != target
		if calm && missedTarget && !o.missedVotes(target) && !o.audit.sealedLog.Load() {
			o.audit.Fail(transferred, "the transfer to %s has succeeded, and %s is the next leader", target, leader)
		}
	}
}

// missedVotes reports whether a member has lately failed to ask another one for its vote.
func (o *operator) missedVotes(member string) bool {
	body, err := o.post("/missed-votes", nil, member)
	return err == nil && strings.TrimSpace(string(body)) == "true"
}

// do has the leader do something with a member. It returns who leads then, or "" after an error.
func (o *operator) do(what, member string) (leader string) {
	op := o.Invoke(what, member)
	body, err := o.post("/"+what+"/"+member, nil, peers[0])
	if err != nil {
		op.Unknown(err.Error())
		return ""
	}
	op.OK(string(body))
	return string(body)
}

// administer serves the operator.
func (m *member) administer(w http.ResponseWriter, r *http.Request) {
	name := r.PathValue("member")
	id, address := raft.ServerID(name), raft.ServerAddress(name+raftPort)
	var err error
	switch r.PathValue("what") {
	case "promote":
		err = m.raft.AddVoter(id, address, 0, enqueue).Error()
	case "demote":
		err = m.raft.DemoteVoter(id, 0, enqueue).Error()
	case "remove":
		err = m.raft.RemoveServer(id, 0, enqueue).Error()
	case "transfer":
		err = m.transfer(id, address)
	}
	if err != nil {
		m.refuse(w, err)
		return
	}
	_, leader := m.raft.LeaderWithID()
	_, _ = io.WriteString(w, string(leader))
}

// transfer moves the leadership to a member with a vote; raft would take another one otherwise. It
// waits until this member knows the next leader.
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
	if err := done().Error(); err != nil {
		return err
	}
	for range 300 {
		time.Sleep(10 * time.Millisecond)
		if _, leader := m.raft.LeaderWithID(); leader != "" && string(leader) != m.name {
			return nil
		}
	}
	if m.raft.State() != raft.Leader {
		return errors.New("there is no new leader")
	}
	return nil
}
