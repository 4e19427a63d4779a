// Package sqlnode has what the nodes of real SQL servers share, whatever their protocol: the sources
// of a schema, the faults and delays, the records of the trace, and the queries of checks.
package sqlnode

import (
	"slices"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/kernel"
)

// World is the part of faultline.World that a database needs.
type World interface {
	Sim() *kernel.Sim
	QuietAt() (time.Duration, bool)
	Saved(service string) any
	Final(name string, check func() error)
}

// A database's node has these points. The public packages document them.
const (
	BeforeCommit = "before-commit"
	AfterCommit  = "after-commit"
)

// DefaultFaults returns the random faults of the node with that name.
func DefaultFaults(name string) fault.Rules {
	rules := fault.Dependency(name)
	reset := rules[slices.IndexFunc(rules, func(r fault.Rule) bool { return r.Kind == fault.StreamReset })]
	reset.Weight, reset.Every = 35, 2*time.Second
	for _, r := range []struct{ name, point, profile string }{
		{BeforeCommit, BeforeCommit, ""},
		{AfterCommit, AfterCommit, ""},
		{"close-" + AfterCommit, AfterCommit, "clean"}, // drivers retry after a clean close, and not after a reset
	} {
		// Commits come in bursts, and the next commit is mostly the first of a burst. So half of the faults wait longer.
		next := fault.Trigger{Point: r.point, Node: name}
		later := fault.Trigger{Point: r.point, Node: name, Chance: 125_000}
		reset.Name, reset.Whens, reset.Profiles = name+"-"+r.name, []fault.Trigger{next, later}, []string{r.profile}
		rules = append(rules, reset)
	}
	return rules
}
