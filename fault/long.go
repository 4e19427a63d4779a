package fault

import (
	"cmp"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/kernel"
)

// LongOutages returns rules for outages of one to three minutes: a server is cut off, paused or down, or one
// connection of an ordinary Go program hangs. Such an outage outlasts long timeouts and periodic work, such as a
// snapshot that is taken every minute. Add the rules to the others:
//
//	w.Faults(fault.Default())
//	w.Faults(fault.LongOutages())
//
// Up to one seed in five has one long outage, and its run grows by the length of that outage. The search of failovers
// tries the outages of servers too. The rules are not among [Default], because a liveness bound may assume short faults.
func LongOutages() Rules {
	servers := Target{Group: "servers"}
	rules := Rules{
		{Name: "long-cut", Kind: Isolate, Target: servers, Peers: []string{"@servers"}},
		{Name: "long-pause", Kind: Pause, Target: servers},
		{Name: "long-kill", Kind: Kill, Target: servers},
		{
			Name:     "long-hang",
			Kind:     HoldCall,
			Target:   Target{Group: "servers", Pick: Self},
			Whens:    []Trigger{{Site: "*", Op: kernel.OpRequest}},
			Nth:      Range{1, 10},
			programs: true,
		},
	}
	for i := range rules {
		rules[i].Weight, rules[i].For, rules[i].long = longWeight, longLasts(), true
	}
	return rules
}

// longWeight is the percentage of seeds with a long outage.
const longWeight = 20

func longLasts() Span { return Span{time.Minute, 3 * time.Minute} }

// Outlasting returns the rules with long outages that last at least as long as a bound on progress. Without them, a system that
// never replaces a server would keep that bound. Each kind of outage that the rules have for the servers gets a long
// form, also a cut in only one direction. several says how many servers one further kill takes, unless it is empty.
//
// Outlasting serves faultline's runner, and may change in any release.
func (r Rules) Outlasting(bound time.Duration, several Pick) Rules {
	among := []string{"@servers"}
	rules := slices.Clone(r)
	for _, form := range []struct {
		Rule
		like []Kind
	}{
		{Rule{Name: "long-cut", Kind: Isolate, Peers: among}, []Kind{Isolate, Partition, Flap, Ring, Bridge, Partial}},
		{Rule{Name: "long-pause", Kind: Pause}, []Kind{Pause}},
		{Rule{Name: "long-kill", Kind: Kill}, []Kind{Kill, PowerLoss, CrashLoop, CrashRecovery, Outage}},
		{Rule{Name: "long-kill", Kind: Terminate}, []Kind{Terminate}}, // a server may rely on its last moments
		{Rule{Name: "long-one-way", Kind: OneWay, Peers: among}, []Kind{OneWay}},
		{Rule{Name: "long-deaf", Kind: Clog, Peers: among, Profiles: []string{"in"}}, []Kind{OneWay, Clog}},
		{Rule{Name: "long-disk-hang", Kind: StallDisk}, []Kind{StallDisk}},
	} {
		i := slices.IndexFunc(r, func(short Rule) bool { return slices.Contains(form.like, short.Kind) && short.takesOutAnyServer() })
		if i >= 0 && !slices.ContainsFunc(rules, func(other Rule) bool { return other.Name == form.Name }) {
			form.File = r[i].File
			form.Target, form.Weight, form.For, form.long = r[i].oneTarget(), longWeight, longLasts(), true
			rules = append(rules, form.Rule)
		}
	}
	isKillOfAny := func(r Rule) bool { return r.long && r.Kind == Kill && r.Target.Role == "" && r.Target.Pick == "" }
	if i := slices.IndexFunc(rules, isKillOfAny); i >= 0 && several != "" {
		form := rules[i]
		form.Name, form.Target.Pick = "long-kill-several", several
		rules = append(rules, form)
	}
	for i, rule := range rules {
		if rule.long && !rule.programs {
			rules[i].For = Span{max(rule.For.Min, bound), max(rule.For.Max, bound)}
		}
	}
	return rules
}

// takesOutAnyServer reports whether the rule draws its victims among the servers, and lets them return.
func (r *Rule) takesOutAnyServer() bool {
	return r.Target.Group == "servers" && len(r.Target.Nodes) == 0 && r.Target.Pick != Self && r.For.Max > 0 && !r.searched
}

// oneTarget returns a target for one of the servers that the rule can hit.
func (r *Rule) oneTarget() Target {
	target := Target{Group: r.Target.Group, Role: r.Target.Role}
	if r.Target.Pick == SameMinority || len(r.Picks) > 0 && !slices.ContainsFunc(r.Picks, func(p Pick) bool { return p != SameMinority }) {
		target.Pick = SameMinority
	}
	return target
}

// HasLongOutages reports whether some of the rules are from [LongOutages].
func (r Rules) HasLongOutages() bool {
	return slices.ContainsFunc(r, func(rule Rule) bool { return rule.long })
}

// AddLongOutage completes the result of [Plan], which leaves out the rules of [LongOutages]. It draws one of those
// rules, and that rule's Weight decides whether the seed gets its fault. The faults after the outage's start are
// postponed, so that they meet the catch-up. phase says when faults are on. It must grow by the returned length, which is 0 without an outage.
func AddLongOutage(from kernel.Stream, rules Rules, planned []Fault, phase Span, known Known) (faults []Fault, growth time.Duration) {
	rules = slices.DeleteFunc(slices.Clone(rules), func(r Rule) bool { return !r.long || r.programs })
	if len(rules) == 0 || phase.Max <= phase.Min {
		return planned, 0
	}
	q := kernel.Seq{Stream: from.Derive("long-outage")}
	r := rules[q.Below(uint64(len(rules)))]
	if int(q.Below(100)) >= cmp.Or(r.Weight, 100) {
		return planned, 0
	}
	at := Span{phase.Min, (phase.Min + phase.Max) / 2}.draw(&q).Truncate(time.Microsecond)
	outage := r.draw(r.name()+"#1", at, at+r.For.Max, known, kernel.Seq{Stream: q.Stream.Derive(r.name())})
	faults = slices.Clone(planned)
	for i := range faults {
		if faults[i].At >= at {
			faults[i].At += outage.For
		}
	}
	faults = append(faults, outage)
	sortByTime(faults)
	return faults, outage.For
}
