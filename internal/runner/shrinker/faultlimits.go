package shrinker

import (
	"slices"

	"github.com/hmdsefi/faultline/fault"
)

// picks are the ways to pick nodes of a group, the fewest first.
var picks = [...]fault.Pick{"", fault.One, fault.Minority, fault.Half, fault.Majority, fault.All}

// pickRank returns the index of a pick in picks.
func pickRank(p fault.Pick) int { return slices.Index(picks[:], p) }

// maxPick returns the rank of the widest pick for a kind of fault that the system must tolerate,
// by the test's rules and the schedule. Unrestricted faults may hit all nodes.
func (s *Shrinker) maxPick(kind fault.Kind) int {
	if s.Unrestricted {
		return pickRank(fault.All)
	}
	most := 0
	for _, r := range s.Rules {
		if r.Kind == kind {
			most = max(most, pickRank(r.Target.Pick))
			for _, p := range r.Picks {
				most = max(most, pickRank(p))
			}
		}
	}
	for _, f := range s.Schedule.Faults {
		if f.Kind == kind {
			most = max(most, pickRank(f.Target.Pick))
		}
	}
	return most
}

// profiles returns the profiles from which the test's rules draw for a kind of fault.
func (s *Shrinker) profiles(kind fault.Kind) (out []string) {
	for _, r := range s.Rules {
		if r.Kind == kind {
			out = append(out, r.Profiles...)
		}
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// nodesHit returns the nodes that faults of a kind hit in the original schedule.
func (s *Shrinker) nodesHit(kind fault.Kind) (nodes []string) {
	for _, f := range s.Schedule.Faults {
		if f.Kind == kind {
			nodes = append(nodes, f.Nodes...)
		}
	}
	slices.Sort(nodes)
	return slices.Compact(nodes)
}

// allowed reports whether the system must tolerate a kind of fault on that many nodes at once.
func (s *Shrinker) allowed(kind fault.Kind, nodes int) bool {
	if nodes <= 1 && slices.ContainsFunc(s.Rules, func(r fault.Rule) bool { return r.Kind == kind }) {
		return true
	}
	return s.maxPick(kind) == pickRank(fault.All) || slices.ContainsFunc(s.Schedule.Faults, func(f fault.Fault) bool {
		return f.Kind == kind && len(f.Nodes) >= nodes
	})
}
