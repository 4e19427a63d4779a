package fault

import (
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/kernel"
)

// Takedown is one way to take one server away from the other servers. The search of failovers tries each.
type Takedown struct {
	// Name says what happens, such as "cut", "kill" or "pause-stop-clock". It is unique for one victim.
	Name string
	// Victim is the name of the server.
	Victim string
	// Fault has the kind, the target, the peers and the profile. It lacks an ID and all times.
	Fault Fault
	// For is how long the rules let the fault last. It is zero if they set no limit.
	For Span
	// IsLong says that the rule is one of [LongOutages], so the run may grow to fit the fault.
	IsLong bool
}

// Takedowns lists what some rules allow, in the order of the rules and then of the servers. It is empty unless the
// group "servers" has two or more working nodes.
//
// A rule with a trigger or a role allows nothing, and neither does a rule whose faults never end. A fault may outlast
// the For of a rule of [Default] or [Dependency], but stays within a For that was written or changed. A test that has
// shortened one default rule relies on short faults, so all of its rules keep their For.
func (in *Injector) Takedowns(rules Rules) (list []Takedown) {
	servers := in.working(in.groups["servers"])
	if len(servers) < 2 {
		return nil
	}
	mayOutlast := !slices.ContainsFunc(rules, func(r Rule) bool { return r.preset && r.For.Max < r.builtInFor.Max })
	for _, r := range rules {
		if len(r.Whens) > 0 || r.Target.Role != "" || r.programs || r.searched || r.For.Max == 0 {
			continue
		}
		if slices.Contains(r.Picks, SameMinority) && !slices.ContainsFunc(r.Picks, func(p Pick) bool { return p == One || p == Minority }) {
			r.Target.Pick = SameMinority // the rule spares the other servers
		}
		targets := slices.DeleteFunc(slices.Clone(servers), func(n *kernel.Node) bool { return !in.reaches(r.Target, n) })
		for i, victim := range targets {
			if r.Kind.restarts() && slices.Contains(in.keptUp, victim) {
				continue
			}
			for _, t := range r.takedowns(slices.Concat(targets[i:], targets[:i])) {
				if mayOutlast && !r.long && r.For == r.builtInFor {
					t.For = Span{}
				}
				list = addTakedown(list, t)
			}
		}
	}
	return list
}

// takedowns returns what a rule allows for the first of the servers that it targets.
func (r *Rule) takedowns(servers []*kernel.Node) (list []Takedown) {
	victim := servers[0].Name()
	add := func(name string, f Fault) {
		t := Takedown{Name: name, Victim: victim, Fault: f, For: r.For, IsLong: r.long}
		if r.long {
			t.Name = "long-" + name
		}
		list = append(list, t)
	}
	f := Fault{Kind: r.Kind, Target: Target{Nodes: []string{victim}}, Peers: r.Peers}
	switch {
	case r.Kind == Bridge && len(servers) >= 3: // the last server reaches both sides
		sides := names(servers[:len(servers)-1])
		half := len(sides) / 2
		add("bridge", Fault{Kind: Partition, Target: Target{Nodes: sides[:half]}, Peers: sides[half:]})
	case !r.picksOne(len(servers)):
	case r.Kind == Isolate, r.Kind == Partition:
		add("cut", f)
	case r.Kind == OneWay:
		f.Count = r.Count.Max
		add("one-way", f)
	case r.Kind == Kill:
		add("kill", f)
	case r.Kind == PowerLoss:
		if len(r.Profiles) > 0 {
			f.Profile = r.Profiles[0]
		}
		add("power-loss", f)
	case r.Kind == Pause && len(r.Profiles) == 0:
		add("pause", f)
	case r.Kind == Pause:
		for _, f.Profile = range r.Profiles {
			add(strings.TrimSuffix("pause-"+f.Profile, "-"), f)
		}
	}
	return list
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

// addTakedown adds a takedown to a list. Of two with one name, the list keeps the preferred one.
func addTakedown(list []Takedown, t Takedown) []Takedown {
	i := slices.IndexFunc(list, func(old Takedown) bool { return old.Name == t.Name && old.Victim == t.Victim })
	switch {
	case i < 0:
		return append(list, t)
	case t.isPreferredTo(list[i]):
		list[i] = t
	}
	return list
}

// isPreferredTo prefers a cut that leaves the victim its clients and takes all of its peers, and then the longer fault.
func (t Takedown) isPreferredTo(other Takedown) bool {
	isAmongServers := func(f Fault) bool { return slices.Contains(f.Peers, "@servers") && f.Count == 0 }
	if mine, theirs := isAmongServers(t.Fault), isAmongServers(other.Fault); mine != theirs {
		return mine
	}
	return other.For.Max != 0 && (t.For.Max == 0 || t.For.Max > other.For.Max)
}
