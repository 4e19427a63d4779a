package growth

import (
	"slices"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/workload/internal/cluster"
)

// outage is what a soak run repeats.
type outage struct {
	way fault.Allowance
	// among has the servers of the victim's kind.
	among []*kernel.Node
	// hitsLeader says that the victim is the server which has last confirmed a write. Otherwise it is always the same other server.
	hitsLeader bool
}

// kinds are the faults that a soak run can repeat. Those that differ most come first.
var kinds = []fault.Kind{fault.Isolate, fault.Kill, fault.Pause, fault.Clog}

// outagesOf returns the outages that the test's faults allow. Neighbors differ in their fault and in their victim, because
// a budget may afford only the first few.
func outagesOf(c *cluster.Cluster, mute []string) (all []outage) {
	if !c.Spec.Cleanup || !c.Parts.Programs.Any() || c.HasCallbacks || len(c.All()) < 2 {
		return nil
	}
	ways := slices.DeleteFunc(c.CoreWays(), func(way fault.Allowance) bool {
		return !slices.Contains(kinds, way.Rule.Kind) || way.Rule.Target.Role != ""
	})
	slices.SortStableFunc(ways, func(a, b fault.Allowance) int {
		return slices.Index(kinds, a.Rule.Kind) - slices.Index(kinds, b.Rule.Kind)
	})
	groups := c.Kinds(mute)
	victims := []outage{{among: groups[0], hitsLeader: true}}
	for _, group := range groups {
		victims = append(victims, outage{among: group})
	}
	for shift := range ways {
		for i, o := range victims {
			o.way = ways[(i+shift)%len(ways)]
			o.among = slices.DeleteFunc(slices.Clone(o.among), func(n *kernel.Node) bool { return !slices.Contains(o.way.Victims, n.Name()) })
			// A restart of each leader in turn would clean up after all of them.
			if len(o.among) > 0 && (!o.hitsLeader || len(o.among) > 1 && o.way.Rule.Kind != fault.Kill) {
				all = append(all, o)
			}
		}
	}
	return all
}

// Count returns how many outages the soak runs of a test can repeat. mute has the servers that clients call in vain.
func Count(c *cluster.Cluster, mute []string) int { return len(outagesOf(c, mute)) }

// victim returns the server that the next outage hits. previous is nil for the first.
func (o outage) victim(previous *kernel.Node, confirmer string) *kernel.Node {
	leader := slices.IndexFunc(o.among, func(n *kernel.Node) bool { return n.Name() == confirmer })
	switch {
	case o.hitsLeader && leader >= 0:
		return o.among[leader]
	case previous != nil:
		return previous
	}
	return o.among[(leader+1)%len(o.among)]
}

// describe is like "pauses of the leader".
func (o outage) describe(victim *kernel.Node) string {
	what := map[fault.Kind]string{fault.Isolate: "cuts", fault.Kill: "kills", fault.Pause: "pauses", fault.Clog: "slow spells"}
	if o.hitsLeader {
		return what[o.way.Rule.Kind] + " of the leader"
	}
	return what[o.way.Rule.Kind] + " of " + victim.Name()
}
