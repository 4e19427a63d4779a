package fault

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// name is what a rule is called: by its own name, or by its kind.
func (r *Rule) name() string { return cmp.Or(r.Name, string(r.Kind)) }

// Only returns the rules of these kinds.
func (r Rules) Only(kinds ...Kind) Rules {
	out := r.keep(func(rule *Rule) bool { return slices.Contains(kinds, rule.Kind) })
	for i := range out {
		out[i].callbacks, out[i].programs, out[i].thinned = false, false, false // it was asked for
		out[i].refines = nil
	}
	return out
}

// Without returns the rules that are not of these kinds. Without [Kill] it also removes the rule of [Default] for
// [ClockStepDown], which kills its node. [Rules.WithoutCrashes] removes all kinds of crashes.
func (r Rules) Without(kinds ...Kind) Rules {
	return r.keep(func(rule *Rule) bool {
		needsKill := rule.preset && rule.Kind == ClockStepDown
		if needsKill && slices.Contains(kinds, Kill) {
			return false
		}
		return !slices.Contains(kinds, rule.Kind)
	})
}

// WithoutCrashes returns the rules that end no process without a warning. It is for a service that saves its state at
// SIGTERM. [Terminate] stays, and still kills a process that outlasts its grace period.
func (r Rules) WithoutCrashes() Rules {
	return r.keep(func(rule *Rule) bool {
		warns := slices.Contains([]Kind{Terminate, Signal, NewAddress, Upgrade}, rule.Kind)
		return warns || !rule.Kind.restarts()
	})
}

// WithoutRules removes rules by name. A rule's name is [Rule.Name], or its kind if that is empty.
// [Rules.Without], in contrast, removes all rules of a kind. The other rules draw the same faults
// as before. [Plan] reports an unknown name as an error.
func (r Rules) WithoutRules(names ...string) Rules {
	out := r.keep(func(rule *Rule) bool { return !slices.Contains(names, rule.name()) })
	for _, name := range names {
		if !slices.ContainsFunc(r, func(rule Rule) bool { return rule.name() == name }) {
			out = append(out, Rule{Name: name, wrong: fmt.Errorf("WithoutRules: there is no rule of that name; the rules are %s", r.names())})
		}
	}
	return out
}

// keep returns the rules that are wanted, and the mistakes that were made before.
func (r Rules) keep(want func(rule *Rule) bool) Rules {
	var out Rules
	for _, rule := range r {
		if rule.wrong != nil || want(&rule) {
			out = append(out, rule)
		}
	}
	return out
}

func (r Rules) names() string {
	var names []string
	for _, rule := range r {
		if rule.wrong == nil {
			names = append(names, rule.name())
		}
	}
	return strings.Join(names, ", ")
}
