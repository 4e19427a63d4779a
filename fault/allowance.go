package fault

import "slices"

// Allowance is what one rule allows a search that chooses its own victims and times.
type Allowance struct {
	Rule Rule
	// Servers has the working servers that the rule targets.
	Servers []string
	// Victims has those of them that may get its fault. A server that never restarts gets no crash.
	Victims []string
	// PicksOne says that a fault of the rule can hit exactly one of the servers.
	PicksOne bool
	// For is how long the rule lets a fault last. It is zero if the rule sets no limit.
	For Span
	// IsLong says that the rule is one of [LongOutages], so the run may grow to fit the fault.
	IsLong bool
	// IsCore says that the fault keeps its server outside of the core, see [CoreStep].
	IsCore bool `json:",omitempty"`
}

// Allowances lists what some rules allow, in their order. It is empty unless the group "servers" has two or more
// working nodes.
//
// A rule with a trigger or a role allows nothing, and neither does a rule whose faults never end. A fault may outlast
// the For of a rule of [Default] or [Dependency], but stays within a For that was written or changed. A test that has
// shortened one default rule relies on short faults, so all of its rules keep their For.
func (in *Injector) Allowances(rules Rules) (list []Allowance) {
	servers := in.working(in.groups["servers"])
	if len(servers) < 2 {
		return nil
	}
	mayOutlast := !rules.reliesOnShortFaults()
	for _, r := range rules {
		if r.Kind == Join && !r.startsSpares() || len(r.Whens) > 0 || r.Target.Role != "" || r.programs || r.searched || r.neverEnds() {
			continue
		}
		a := Allowance{Rule: r, For: r.For, IsLong: r.long}
		if mayOutlast && !r.long && r.mayBeOutlasted() {
			a.For = Span{}
		}
		if slices.Contains(r.Picks, SameMinority) && !slices.ContainsFunc(r.Picks, func(p Pick) bool { return p == One || p == Minority }) {
			r.Target.Pick = SameMinority // the rule spares the other servers
		}
		for _, n := range servers {
			if !in.reaches(r.Target, n) && !r.startsSpares() {
				continue
			}
			a.Servers = append(a.Servers, n.Name())
			if (!r.Kind.restarts() || !slices.Contains(in.keptUp, n)) && in.mayDestroy(r.Kind, n) {
				a.Victims = append(a.Victims, n.Name())
			}
		}
		a.PicksOne = r.picksOne(len(a.Servers))
		list = append(list, a)
	}
	return list
}

// mayBeOutlasted reports whether a search may let a fault last longer than the rule's For.
func (r *Rule) mayBeOutlasted() bool { return r.outlasts && r.For == r.builtIn.lasts }

// startsSpares reports whether the rule starts spare nodes, which can accompany a fault on any server.
func (r *Rule) startsSpares() bool { return r.Kind == Join && r.Target.Group == "spares" }

// neverEnds reports whether the faults of the rule disturb their nodes for good. An upgrade without a For is only not
// rolled back.
func (r *Rule) neverEnds() bool {
	info, _ := r.Kind.Info()
	return r.For.Max == 0 && !info.Instant && r.Kind != Upgrade
}

// picksOne reports whether a fault of the rule can hit exactly one of this many servers.
func (r *Rule) picksOne(servers int) bool {
	if len(r.Target.Nodes) > 0 {
		return len(r.Target.Nodes) == 1
	}
	isOne := func(p Pick) bool {
		return p == "" || p == One || p == Minority || p == SameMinority || p == Half && servers <= 3
	}
	if len(r.Picks) == 0 {
		return isOne(r.Target.Pick)
	}
	return slices.ContainsFunc(r.Picks, isOne)
}
