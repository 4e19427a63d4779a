package workload

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/history"
	"github.com/hmdsefi/faultline/internal/runner/world/machines"
	"github.com/hmdsefi/faultline/kernel"
)

// topology is what the first run has seen of how the servers share the work. It does not say which server has which key,
// because other seeds may place the keys elsewhere.
type topology struct {
	// hasResponded says for each server that the first run has called whether it has ever responded.
	hasResponded map[string]bool

	// shardTakeover is how long the slowest piece has needed to do without a server. It is 0 if all pieces have recovered together.
	shardTakeover time.Duration
	// tolerated is how many servers of one pool may be away at once, if each piece has only some of them. Otherwise it is 0.
	tolerated int
	// hasSoleOwners says that some piece is kept by one server alone, while other pieces work without that server.
	hasSoleOwners bool
	// hasStalled says that some piece has stopped with one server, although it has no sole owner.
	hasStalled bool
	// forwards says that several servers confirm the writes of such a piece, so no client can tell its owner.
	forwards bool
	// mayShrink says that the cluster works with one member fewer than it has at first.
	mayShrink bool
}

// piece is a part of the state that may have servers of its own: one key, or a whole object of another type.
type piece struct {
	object object
	key    string // may be empty
}

func (p piece) isLock() bool {
	_, isLock := p.object.(*lock)
	return isLock
}

func (p piece) String() string {
	if p.key != "" {
		return "the key " + p.key
	}
	return p.object.name()
}

// pieces returns the pieces whose writes a healthy system confirms.
func (c *cluster) pieces() (all []piece) {
	for _, o := range c.objects {
		if _, isKeys := o.(*keys); !isKeys {
			all = append(all, piece{object: o})
			continue
		}
		for i := range hotKeys + coldKeys {
			all = append(all, piece{o, fmt.Sprint("k", i)})
		}
	}
	return all
}

// writeOf returns a new write of a piece other than a lock, which needs [lock.reclaim].
func (c *caller) writeOf(p piece, id string) (op operation) {
	if k, isKey := p.object.(*keys); isKey {
		return k.put(p.key, id)
	}
	c.simulator(func() { op = p.object.write(c.process.Rand, id, true) })
	return op
}

// noteResponder takes a call of the first run.
func (t *topology) noteResponder(r result) {
	node := inputOf(r.Operation).Node
	t.hasResponded[node] = t.hasResponded[node] || r.Status == history.OK || r.isAnswered
}

// findPools divides the servers by their jobs. The first pool has the servers that respond to clients, and their replicas, such
// as standbys. The other servers are coordinators or the like. Those that one call of the setup has added are a pool.
func (c *cluster) findPools() [][]*kernel.Node {
	all := c.parts.Machines
	servers := except(all.Group(machines.Servers), c.parts.Programs.Jobs())
	for _, server := range except(c.servers, machines.Nodes(slices.Concat(servers, all.Spares()))) {
		servers = append(servers, all.Of(server))
	}
	responds := func(m *machines.Machine) bool {
		hasResponded, wasCalled := c.lessons.topology.hasResponded[m.Name()] // this seed may have drawn more servers
		return slices.Contains(c.servers, m.Node) && (hasResponded || !wasCalled)
	}
	pools, index := make([][]*kernel.Node, 1), map[string]int{}
	for _, m := range servers {
		if responds(m) && m.Pool != "" {
			index[m.Pool] = 0
		}
	}
	for _, m := range servers {
		i, isKnown := index[m.Pool]
		switch {
		case responds(m):
			i = 0
		case !isKnown || m.Pool == "":
			i, index[m.Pool], pools = len(pools), len(pools), append(pools, nil)
		}
		pools[i] = append(pools[i], m.Node)
	}
	return pools
}

// toleratedOf returns how many servers of a pool may be away while writes must succeed. With [Members], pool may be
// any list of members.
func (c *cluster) toleratedOf(pool []*kernel.Node) int {
	isCalled := slices.ContainsFunc(pool, func(n *kernel.Node) bool {
		return slices.Contains(c.pools[0], n) || slices.Contains(c.roster.spares, n)
	})
	minority := (len(pool) - 1) / 2
	switch limit := c.lessons.topology.tolerated; {
	case isCalled && c.opt.Quorum > 0:
		return max(min(len(pool), len(c.pools[0]))-c.opt.Quorum, 0)
	case limit > 0:
		return min(limit, minority)
	}
	return minority
}

// suffices reports whether some healthy servers must confirm writes. Each pool needs its quorum. During a change of the members,
// that holds for the old members and for the new members. A server that has lost data may be unable to help.
func (c *cluster) suffices(healthy []*kernel.Node) bool {
	healthy = except(healthy, c.injector().Destroyed())
	removed, joined := except(c.roster.founders, c.roster.current), except(c.roster.current, c.roster.founders)
	members := slices.Concat(except(c.pools[0], removed), joined)
	for _, pool := range slices.Concat(c.pools[1:], [][]*kernel.Node{members, c.roster.pending.applyTo(members)}) {
		if len(except(pool, healthy)) > c.toleratedOf(pool) {
			return false
		}
	}
	return slices.ContainsFunc(healthy, func(n *kernel.Node) bool { return slices.Contains(c.roster.current, n) })
}

// describeExcuses returns a line that says when the first run has shown that writes may stop. It may be empty.
func (c *cluster) describeExcuses() string {
	var excuses []string
	for _, pool := range c.pools[1:] {
		if c.toleratedOf(pool) == 0 {
			excuses = append(excuses, fmt.Sprintf("while %s is away, which serves no client and has no majority of replicas", pool[0].Name()))
		}
	}
	if t := c.lessons.topology; t.hasSoleOwners {
		excuses = append(excuses, "for a shard whose only server is away")
	} else if t.tolerated > 0 {
		excuses = append(excuses, fmt.Sprintf("while more than %d of the servers are away, because a shard has only some of them", t.tolerated))
	}
	if len(excuses) == 0 {
		return ""
	}
	return "progress was not checked " + strings.Join(excuses, ", or ")
}
