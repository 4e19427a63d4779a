package etcdraft

import (
	"slices"
	"time"

	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/kernel"
	"go.etcd.io/raft/v3/raftpb"
)

// idStride is what the raft ID of a server grows by when it gets a new one: n3 has 3,
// then 1003, then 2003. Raft demands that an ID is used only once, even when its node
// was removed.
const idStride = 1000

// serverOf returns the index of the server that has a raft ID or had it.
func serverOf(id uint64) int { return int(id%idStride) - 1 }

// address returns the name of the server that has a raft ID; false if none does any
// more.
func (c *Cluster) address(id uint64) (string, bool) {
	if i := serverOf(id); i >= 0 && i < len(c.names) && c.raftIDs[i] == id {
		return c.names[i], true
	}
	return "", false
}

// addsRetired reports whether a change adds a raft ID that no server has any more. The
// request may have been on its way for long, or have been repeated by the network.
func (c *Cluster) addsRetired(cc *raftpb.ConfChangeV2) bool {
	return slices.ContainsFunc(cc.GetChanges(), func(ch *raftpb.ConfChangeSingle) bool {
		_, known := c.address(ch.GetNodeId())
		return !known && ch.GetType() != raftpb.ConfChangeRemoveNode
	})
}

// forwardsRetired does the same for a proposal that another node has passed on.
func (c *Cluster) forwardsRetired(m *raftpb.Message) bool {
	for _, e := range m.GetEntries() {
		if e.GetType() == raftpb.EntryNormal {
			continue
		}
		if cc, err := decodeChange(e); err == nil && c.addsRetired(cc.AsV2()) {
			return true
		}
	}
	return false
}

// mayReplace reports whether a server that was removed can become a new member: no
// member needs the vote of the old one any more, also after a restart, and no change
// is on its way that could add it again.
func (c *Cluster) mayReplace(i int) bool {
	if isMember(c.conf, c.raftIDs[i]) || c.nodes[i].State() != kernel.Up {
		return false
	}
	for k, id := range c.raftIDs {
		r, ok := c.server(k)
		if isMember(c.conf, id) && (!ok || min(r.applied, r.sure) < c.confIndex) || ok && r.hasChange(r.log.last()) {
			return false
		}
	}
	return true
}

// replace gives a server that was removed a new raft ID and an empty disk. It is for
// the administrator.
func (c *Cluster) replace(cl *faultline.Client, i int) {
	n := c.nodes[i]
	c.blank[i] = true
	n.PowerLoss()
	for {
		n.Disk().Wipe()
		if err := c.cfg.Store.Format(n, nil); err == nil {
			break
		}
		cl.Sleep(10 * time.Millisecond) // the disk has a fault that passes
	}
	c.blank[i] = false
	c.raftIDs[i] += idStride
	c.members[i] = false
	c.raft.nodes[i] = c.raft.checker.Node(c.raftIDs[i])
	n.Log("new-raft-id", kernel.Int("id", int64(c.raftIDs[i])))
	c.meet(serverReplaced)
	n.PowerLoss() // a fault may have started it meanwhile
	n.Start()
}
