package cluster

import (
	"fmt"
	"slices"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/workload/internal/spec"
)

// groups returns the groups of servers that each need a quorum. They follow from the setup alone.
//
// The first group has the present members, and the replicas of those that clients call. Any other servers that one call of the
// setup has added are a group, and so are all other single servers together.
func (c *Cluster) groups() [][]*kernel.Node {
	m := &c.Members
	first := c.withReplicas(m.Founders)
	groups := [][]*kernel.Node{slices.Concat(Except(first, Except(m.Founders, m.Current)), Except(m.Current, m.Founders))}
	var singles []*kernel.Node
	for _, pool := range c.Parts.Machines.Pools() {
		if rest := c.working(Except(pool, first)); len(rest) > 1 {
			groups = append(groups, rest)
		} else {
			singles = append(singles, rest...)
		}
	}
	if len(singles) > 0 {
		groups = append(groups, singles)
	}
	return groups
}

// All returns the servers of the system as it is now, also those that clients do not call.
func (c *Cluster) All() []*kernel.Node { return slices.Concat(c.groups()...) }

func minorityOf(servers int) int { return (servers - 1) / 2 }

// tolerated returns how many of some members a workload must do without. More members than at first raise only the quorum.
func (c *Cluster) tolerated(need spec.Need, members int) int {
	if need.Quorum == 0 {
		return minorityOf(members)
	}
	return max(min(members, len(c.withReplicas(c.Members.Founders)))-need.Quorum, 0)
}

// Suffices reports whether a workload must serve without some servers. Without the promise Progress it may need them all.
func (c *Cluster) Suffices(workload string, away []*kernel.Node) bool {
	need := c.Spec.NeedOf(workload)
	for i, group := range c.groups() {
		healthy, tolerated := Except(group, away), minorityOf(len(group))
		if i == 0 {
			tolerated = c.tolerated(need, len(group))
		}
		if missing := len(group) - len(healthy); missing > 0 && (missing > tolerated || !c.Spec.Progress) {
			return false
		}
	}
	isNeeded := func(n *kernel.Node) bool { return slices.Contains(need.Servers, n.Name()) }
	return !slices.ContainsFunc(away, isNeeded) && len(Except(c.Members.Current, away)) > 0
}

// Served returns the workloads that must serve without some servers.
func (c *Cluster) Served(away []*kernel.Node) []string {
	return slices.DeleteFunc(slices.Clone(c.Workloads), func(workload string) bool { return !c.Suffices(workload, away) })
}

// Unfit returns the servers that cannot belong to a core. A server that has lost data may be unable to help.
func (c *Cluster) Unfit() []*kernel.Node {
	return slices.DeleteFunc(c.All(), func(n *kernel.Node) bool {
		return n.Boot() > 0 && !c.IsGone(n) && !slices.Contains(c.Injector().Destroyed(), n)
	})
}

// Needed returns the servers that some workload cannot do without.
func (c *Cluster) Needed() (names []string) {
	for _, server := range c.All() {
		if len(c.Served([]*kernel.Node{server})) < len(c.Workloads) {
			names = append(names, server.Name())
		}
	}
	return names
}

// Outsiders returns the servers that a fault keeps outside of the core now.
func (c *Cluster) Outsiders() (servers []*kernel.Node) {
	for _, f := range c.Injector().Active() {
		for _, name := range f.Nodes {
			if f.IsOutsideCore() {
				servers = append(servers, c.Parts.Sim.Node(name))
			}
		}
	}
	return servers
}

// CoreWays returns the ways in which the test lets a server stay outside of the core. They follow from its rules and its script.
func (c *Cluster) CoreWays() []fault.Allowance {
	rules := slices.Clone(c.Parts.Plan.Rules())
	for _, f := range c.Parts.Plan.Script() {
		rules = append(rules, fault.Rule{Kind: f.Kind, Target: f.Target, File: f.File, For: fault.Span{Max: spec.DefaultDeadline}})
	}
	if !c.mustReplaceHungServer() {
		rules = rules.Without(fault.StallDisk)
	}
	return c.Injector().CoreAllowances(rules)
}

// SearchedWays returns those of the [Cluster.CoreWays] that a search may use for any victim that it chooses.
func (c *Cluster) SearchedWays() (ways []fault.Allowance) {
	for _, way := range c.CoreWays() {
		way.Victims = slices.DeleteFunc(way.Victims, func(name string) bool {
			server := c.Parts.Sim.Node(name)
			return !slices.Contains(c.All(), server) || len(c.Served([]*kernel.Node{server})) == 0
		})
		if way.Rule.Target.Role == "" {
			ways = append(ways, way)
		}
	}
	return ways
}

// WaysFor returns those of the [Cluster.CoreWays] that can hit a server now.
func (c *Cluster) WaysFor(server *kernel.Node) []fault.Allowance {
	return slices.DeleteFunc(c.CoreWays(), func(way fault.Allowance) bool { return !c.Injector().MayLeaveOut(way, server) })
}

// LeaveOut keeps a server outside of the core, until [fault.Injector.EndCoreStep].
func (c *Cluster) LeaveOut(server *kernel.Node, way fault.Allowance) {
	c.outsides++
	c.Injector().LeaveOut(fmt.Sprintf("core/%s#%d", way.Rule.Kind, c.outsides), way, server)
}

// mustReplaceHungServer reports whether the test promises HungDisk, or has written such a fault itself.
func (c *Cluster) mustReplaceHungServer() bool {
	isOwnHang := func(r fault.Rule) bool {
		return r.Kind == fault.StallDisk && r.Every > 0 && r.For.Max > spec.LongestDiskStall
	}
	return c.Spec.HungDisk || c.hasRule(isOwnHang) || slices.ContainsFunc(c.Parts.Plan.Script(), IsDiskHang)
}

// IsDiskHang reports whether a fault stalls a disk for longer than the usual faults last.
func IsDiskHang(f fault.Fault) bool {
	return f.Kind == fault.StallDisk && (f.For == 0 || f.For > spec.LongestDiskStall)
}

// mayLose reports whether a correct system survives if these servers lose their data. No client can see when a server has
// all of its data again, so the limit holds for the whole run. A change of the members would change the majority.
func (c *Cluster) mayLose(servers []*kernel.Node) bool {
	left := len(servers)
	for i, group := range c.groups() {
		most := minorityOf(len(group))
		if i == 0 && len(group) > 1 { // the test has promised that for at least one server, whatever its quorum is
			most = max(min(most, c.leastTolerated()), 1)
		}
		left -= min(most, len(group)-len(Except(group, servers)))
	}
	return left == 0 && !c.Members.HasChanged
}

// leastTolerated returns how many members all workloads must do without.
func (c *Cluster) leastTolerated() int {
	least := len(c.groups()[0])
	for _, workload := range c.Workloads {
		least = min(least, c.tolerated(c.Spec.NeedOf(workload), len(c.groups()[0])))
	}
	return least
}
