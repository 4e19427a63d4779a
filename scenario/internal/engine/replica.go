package engine

import (
	"net/url"

	"github.com/hmdsefi/faultline/kernel"
)

// addReplicasOfAPIs lets each read of an API go to all its replicas.
func (s *Scenario) addReplicasOfAPIs() {
	for _, read := range s.reads {
		for n := 1; read.api != nil && n < len(read.api.replicas); n++ {
			base, _ := url.Parse(read.api.replicas[n]) // Scenario.HTTP has checked it.
			s.addRead(read.onReplica(n, base.Host))
		}
	}
}

// addReplicasOfFunctions does the same for Go functions. nodes has the name of each read's second replica, or "".
func (s *Scenario) addReplicasOfFunctions(nodes []string) {
	for i, node := range nodes {
		if node != "" && i < len(s.reads) {
			s.addRead(s.reads[i].onReplica(1, node))
		}
	}
}

func (a *action) onReplica(index int, name string) action {
	copied := *a
	copied.replica, copied.replicaName = index, name
	return copied
}

func (a *action) nameWithReplica() string {
	if a.replica == 0 {
		return a.name
	}
	return a.name + " on " + a.replicaName
}

// findSecondReplicas returns the server that each Go function reaches only with Call.Replica 1, or "".
func findSecondReplicas(c *client) []string {
	nodes := make([]string, len(c.reads))
	for i, read := range c.reads {
		if read.api != nil || read.fake != nil {
			continue
		}
		if first := c.serverOf(read, 0); first != "" {
			if second := c.serverOf(read, 1); second != first {
				nodes[i] = second
			}
		}
	}
	return nodes
}

// serverOf sends a read, and returns the name of the server that gets it, or "".
func (c *client) serverOf(read *action, replica int) (name string) {
	defer c.system.watchCalls(func(site kernel.Site) {
		if site.Node.Name() == customerNode && c.system.isServer(site.Call.Peer) {
			name = site.Call.Peer.Name()
		}
	})()
	c.call(read, c.session, replica)
	return name
}
