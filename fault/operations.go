package fault

import (
	"slices"

	"github.com/hmdsefi/faultline/kernel"
)

// Operations returns rules for two events that every cluster meets in production: a disk hangs for one to three minutes, and
// all servers are killed at once while their machines keep running. A workload has these rules by default. Add them if
// your setup chooses its own:
//
//	w.Faults(fault.Default().Without(fault.PowerLoss, fault.Outage))
//	w.Faults(fault.Operations())
//
// The hang is a long outage, see [LongOutages].
func Operations() Rules {
	return paced(Rules{
		{Name: "long-disk-hang", Kind: StallDisk, Weight: longWeight, For: longLasts(), Target: Target{Group: "servers"}, long: true},
		{Name: "kill-all", Kind: Kill, Weight: 20, Every: 6 * sec, For: Span{20 * ms, sec}, Target: Target{Group: "servers", Pick: All}, thinned: true},
	})
}

// Redundancy says how much of a cluster the budget lets faults take. The zero value takes a minority out of service, and
// sets no limit on lost data.
//
// Redundancy serves faultline's runner, and may change in any release.
type Redundancy struct {
	// Tolerated is how many servers the cluster can do without. The budget allows a minority in any case.
	Tolerated int
	// MayLose reports whether the cluster survives if all these servers lose their data in one run. It may be nil.
	MayLose func(servers []*kernel.Node) bool
}

// SetRedundancy sets what the budget allows. Like [Redundancy], it may change in any release.
func (in *Injector) SetRedundancy(r Redundancy) { in.redundancy = r }

// DestroysData reports whether faults of the kind damage or remove what a disk holds durably.
func (k Kind) DestroysData() bool {
	info, _ := k.Info()
	return info.Effects&(DamagesFiles|EmptiesDisk|ExchangesDisks) != 0
}

// Destroyed returns the nodes that a fault has hit whose kind [Kind.DestroysData].
func (in *Injector) Destroyed() []*kernel.Node { return in.destroyed }

// mayDestroy reports whether the budget lets a kind of fault hit some nodes, in addition to those that have lost data before.
func (in *Injector) mayDestroy(k Kind, nodes ...*kernel.Node) bool {
	mayLose := in.redundancy.MayLose
	return mayLose == nil || !k.DestroysData() || mayLose(slices.Concat(in.destroyed, without(nodes, in.destroyed)))
}

// isOverBudget reports whether a fault on some nodes would be more than a correct cluster survives. A kill of all
// servers does not count, because they return together.
func (p *planned) isOverBudget(nodes []*kernel.Node) bool {
	killsAll := p.Kind == Kill && p.Target.Pick == All
	return p.info.takesOut && !killsAll && p.in.exhausted(p.in.taken(p, nodes)) || !p.in.mayDestroy(p.Kind, nodes...)
}

// Admit lets faults treat a spare node as one of the servers from now on. Like [Redundancy], it may change in any release.
func (in *Injector) Admit(n *kernel.Node) { in.admitted = append(in.admitted, n) }

// Retire kills a server that the cluster has removed. Nothing starts it again, and faults no longer count it among the servers.
// Like [Redundancy], it may change in any release.
func (in *Injector) Retire(n *kernel.Node) {
	in.retired, in.gone[n] = append(in.retired, n), lost
	if n.Alive() {
		n.Kill()
	}
}

// IsRetired reports whether [Injector.Retire] was called for a node.
func (in *Injector) IsRetired(n *kernel.Node) bool { return slices.Contains(in.retired, n) }

// members returns the nodes that a group has now.
func (in *Injector) members(group string) []*kernel.Node {
	if group != "servers" || len(in.admitted)+len(in.retired) == 0 {
		return in.groups[group]
	}
	return without(slices.Concat(in.groups[group], in.admitted), in.retired)
}

// Ungroup takes a node out of a group.
func (in *Injector) Ungroup(name string, n *kernel.Node) {
	in.groups[name] = without(in.groups[name], []*kernel.Node{n})
}
