package fault

import (
	"slices"
	"time"
)

// quickTakeover is the slowest takeover that the times in this package's rules suit.
const quickTakeover = 1500 * ms

// timing is how often the faults of a rule come, and how long they last.
type timing struct {
	every time.Duration
	lasts Span
}

// paced marks rules that follow [Rules.AtPace] for as long as nobody changes their timing.
func paced(rules Rules) Rules {
	for i, r := range rules {
		rules[i].builtIn = timing{r.Every, r.For}
	}
	return rules
}

// AtPace returns the rules for a system that needs some time to replace a server. The rules of this package get rarer and longer
// in proportion to a takeover beyond 1.5 seconds. So a slow system recovers between its faults as often as a quick one.
//
// A rule stays as it is if the test has written it, or has changed its Every or its For. Faults of disks and clocks keep their
// lengths, because a system tolerates those only up to a fixed time. Like [Redundancy], it may change in any release.
func (r Rules) AtPace(takeover time.Duration) Rules {
	stretch := func(durations ...*time.Duration) {
		for _, d := range durations {
			*d = *d / ms * max(takeover, quickTakeover) / (quickTakeover / ms)
		}
	}
	out, mayOutlast := slices.Clone(r), !r.reliesOnShortFaults()
	for i := range out {
		rule := &out[i]
		if rule.Every == 0 || rule.builtIn != (timing{rule.Every, rule.For}) {
			continue
		}
		stretch(&rule.Every)
		info, _ := rule.Kind.Info()
		if mayOutlast && info.Area != AreaDisk && info.Area != AreaClock && !slices.Contains(rule.Profiles, "stop-clock") {
			stretch(&rule.For.Min, &rule.For.Max)
		}
		if mayOutlast && info.Area == AreaNetwork { // such as the delay of a message
			stretch(&rule.Amount.Min, &rule.Amount.Max)
		}
	}
	return out
}

// reliesOnShortFaults reports whether a test has shortened one of the default rules.
func (r Rules) reliesOnShortFaults() bool {
	return slices.ContainsFunc(r, func(rule Rule) bool { return rule.preset && rule.For.Max < rule.builtIn.lasts.Max })
}
