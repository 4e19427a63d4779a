package failovers

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/fault"
)

// ways has a row for each way to take a server away. A row applies only if the test has a rule for its kind of fault.
// The names are a part of the names of runs, so they never change.
//
// The first round has the order of the rows. It begins with the ways that differ most, and their variants come later.
var ways = []way{
	{name: "cut", kind: fault.Isolate},
	{name: "cut", kind: fault.Partition},
	{name: "outage", kind: fault.Outage, isOperation: true, hits: allServers},
	{name: "pause", kind: fault.Pause, eachProfile: true},
	{name: "kill", kind: fault.Kill},

	{name: "one-way", kind: fault.OneWay},
	{name: "deaf", kind: fault.Clog, isOnlyLong: true},
	{name: "bridge", kind: fault.Bridge},
	{name: "power-loss", kind: fault.PowerLoss},
	{name: "cut-clock-back", kind: fault.ClockStep, least: time.Nanosecond, isBackward: true, during: "cut"}, // a lease then seems to last
	{name: "disk-hang", kind: fault.StallDisk, isOnlyLong: true},

	{name: "clock-ahead", kind: fault.ClockStep, isOperation: true, least: time.Millisecond}, // what it has granted then seems to be over
	{name: "kill-all", kind: fault.Kill, isOperation: true, hits: allServers},
	{name: "upgrade", kind: fault.Upgrade, isOperation: true, hits: eachServerInTurn, eachProfile: true},
	{name: halfUpgrade, kind: fault.Upgrade, isOperation: true, hits: halfOfTheServers, eachProfile: true},
	{name: "new-address", kind: fault.NewAddress, isOperation: true},
	{name: "hours-ahead", kind: fault.ClockOffset, isOperation: true, least: time.Hour},
	{name: "hours-behind", kind: fault.ClockOffset, isOperation: true, least: time.Hour, isBackward: true},
	{name: "start-hours-ahead", kind: fault.ClockStepDown, isOperation: true, least: time.Hour, isBrief: true},
	{name: "start-hours-behind", kind: fault.ClockStepDown, isOperation: true, least: time.Hour, isBrief: true, isBackward: true},
	{name: "small-disk", kind: fault.FullDisk, isOperation: true},
	{name: "wipe", kind: fault.WipeDisk, isOperation: true},
	{name: "cut-wipe", kind: fault.WipeDisk, isOperation: true, isBrief: true, during: "cut"},   // the server starts alone
	{name: "damage", kind: fault.Corrupt, isOperation: true, eachProfile: true, during: "kill"}, // the restart reads the files
	{name: "cut-join", kind: fault.Join, isOperation: true, hits: aSpare, during: "cut"},
	{name: "kill-join", kind: fault.Join, isOperation: true, hits: aSpare, during: "kill"},
}

// halfUpgrade is an upgrade that stops halfway, so that two versions must work together.
const halfUpgrade = "half-upgrade"

// reach says whom the fault of a row hits.
type reach int

const (
	theVictim        reach = iota
	eachServerInTurn       // beginning with the victim
	halfOfTheServers       // likewise
	allServers
	aSpare
)

// way says how the search makes a fault from a rule. By default the fault has the rule's first profile, and its largest
// amount, rate and count.
type way struct {
	name string
	kind fault.Kind
	hits reach

	// least is how far the rule must let the fault move a clock, in the direction of the row. It is 0 for other faults.
	least time.Duration

	isOperation bool   // see [Takedown.IsOperation]
	isBrief     bool   // the fault has the rule's shortest length
	eachProfile bool   // each profile of the rule gets a takedown, which is named after it
	isBackward  bool   // the fault has the rule's lowest amount
	isOnlyLong  bool   // only a long outage or the core step makes a takedown of it
	during      string // the fault comes on top of the takedown with that name, which the rules must allow too
}

// Takedown is one way to take one server away from the other servers.
type Takedown struct {
	// Name says what happens, such as "cut", "kill" or "pause-stop-clock". It is unique for one victim.
	Name   string
	Victim string
	Way    string // the name of its row, which has no profile and no length
	// Faults begin together, and the first takes the victim away. They lack only their IDs and their start. The For of
	// each is the longest that it may last.
	Faults []fault.Fault
	// For, IsLong and IsCore are those of the first fault's [fault.Allowance].
	For    fault.Span
	IsLong bool
	IsCore bool `json:",omitempty"`
	// IsOperation says that it is more than the absence of the victim. So it measures no takeover, and follows no other fault.
	IsOperation bool `json:",omitempty"`
}

func (t Takedown) kind() fault.Kind { return t.Faults[0].Kind }

// isPlain reports whether it only takes the victim away, and fits into a run of the usual length.
func (t Takedown) isPlain() bool { return !t.IsLong && !t.IsCore && !t.IsOperation }

// hitsAll reports whether the victim makes no difference, apart from the moment.
func (t Takedown) hitsAll() bool { return isAll(t.kind(), t.Faults[0].Target) }

// isAll reports whether a kind of fault hits the whole group of its target.
func isAll(kind fault.Kind, t fault.Target) bool {
	return t.Pick == fault.All || kind == fault.Outage && t.Pick == "" && t.Group != ""
}

// takedownsIn returns what some rows make of what the rules allow, in the order of the rules and then of the servers.
// Combined takedowns come last.
func takedownsIn(allowed []fault.Allowance, rows []way) (list []Takedown) {
	each := func(isCombined bool, add func(way, Takedown)) {
		for _, a := range allowed {
			for _, w := range rows {
				if w.kind != a.Rule.Kind || (w.during != "") != isCombined || w.isOnlyLong && !a.IsLong && !a.IsCore {
					continue
				}
				for _, t := range w.takedowns(a) {
					add(w, t)
				}
			}
		}
	}
	each(false, func(_ way, t Takedown) { list = withTakedown(list, t) })
	each(true, func(w way, t Takedown) {
		if i := indexOf(list, w.during, t.Victim); i >= 0 {
			t.Faults, t.For = slices.Concat(list[i].Faults, t.Faults), list[i].For
			list = withTakedown(list, t)
		}
	})
	return list
}

// takedowns returns what a row makes of one rule.
func (w way) takedowns(a fault.Allowance) (list []Takedown) {
	profiles := a.Rule.Profiles
	if len(profiles) == 0 {
		profiles = []string{""}
	}
	if !w.eachProfile {
		profiles = profiles[:1]
	}
	for _, victim := range a.Victims {
		for _, profile := range profiles {
			if f, ok := w.fault(a, victim, profile); ok {
				list = append(list, Takedown{
					Name:        w.nameOf(a, profile),
					Victim:      victim,
					Way:         w.name,
					Faults:      []fault.Fault{f},
					For:         a.For,
					IsLong:      a.IsLong,
					IsCore:      a.IsCore,
					IsOperation: w.isOperation,
				})
			}
		}
	}
	return list
}

// fault returns the fault of a row for one victim. ok is false if the rule allows none.
func (w way) fault(a fault.Allowance, victim, profile string) (f fault.Fault, ok bool) {
	r := &a.Rule
	f = fault.Fault{
		Kind:    r.Kind,
		Target:  fault.Target{Nodes: []string{victim}},
		Peers:   r.Peers,
		Profile: profile,
		Amount:  r.Amount.Max,
		Rate:    r.Rate.Max,
		Count:   r.Count.Max,
		File:    r.File,
		Message: r.Message,
		Grace:   r.Grace,
	}
	if r.For.Max > 0 {
		f.For = cmp.Or(a.For.Max, math.MaxInt64)
	}
	distance := f.Amount
	if w.isBackward {
		f.Amount, distance = r.Amount.Min, -r.Amount.Min
	}
	switch {
	case w.least > 0 && distance < w.least:
		return f, false
	case a.IsCore:
		f.When.State = fault.CoreStep
	case r.Kind == fault.Bridge:
		return bridge(a.Servers, victim, f.For)
	case w.isBrief:
		f.For = max(r.For.Min, min(f.For, time.Millisecond))
	}
	f.Target, ok = w.hits.target(a, victim)
	return f, ok
}

// target returns whom a fault hits. ok is false if the rule allows no such target.
func (r reach) target(a fault.Allowance, victim string) (_ fault.Target, ok bool) {
	picksAll := isAll(a.Rule.Kind, a.Rule.Target) && len(a.Rule.Picks) == 0
	switch {
	case r == halfOfTheServers:
		return fault.Target{Nodes: beginningWith(victim, a.Victims)[:len(a.Victims)/2]}, picksAll && len(a.Victims) > 1
	case r == eachServerInTurn && picksAll:
		return fault.Target{Nodes: beginningWith(victim, a.Victims)}, true
	case r == allServers:
		return a.Rule.Target, picksAll
	case r == aSpare:
		return a.Rule.Target, true
	}
	return fault.Target{Nodes: []string{victim}}, a.PicksOne
}

// beginningWith returns the servers, rotated so that one of them comes first.
func beginningWith(first string, servers []string) []string {
	i := slices.Index(servers, first)
	return slices.Concat(servers[i:], servers[:i])
}

// bridge returns a partition in which only the server before the victim reaches both sides. A fault of the kind
// [fault.Bridge] would draw those sides.
func bridge(servers []string, victim string, longest time.Duration) (_ fault.Fault, ok bool) {
	sides := beginningWith(victim, servers)[:len(servers)-1]
	half := len(sides) / 2
	return fault.Fault{Kind: fault.Partition, Target: fault.Target{Nodes: sides[:half]}, Peers: sides[half:], For: longest}, half > 0
}

// These prefixes begin the name of a takedown that lasts for minutes, and of one that keeps its victim outside of the core.
const (
	longPrefix = "long-"
	corePrefix = "core-"
)

// nameOf returns the name of a takedown. A profile can be the name of a version, so its other characters are escaped.
func (w way) nameOf(a fault.Allowance, profile string) string {
	name := w.name
	switch {
	case a.IsLong:
		name = longPrefix + name
	case a.IsCore:
		name = corePrefix + name
	}
	if !w.eachProfile || profile == "" {
		return name
	}
	name += "-"
	for _, c := range []byte(profile) {
		if 'a' <= c && c <= 'z' || '0' <= c && c <= '9' || c == '-' {
			name += string(c)
		} else {
			name += fmt.Sprintf("x%02x", c)
		}
	}
	return name
}

func indexOf(list []Takedown, name, victim string) int {
	return slices.IndexFunc(list, func(t Takedown) bool { return t.Name == name && t.Victim == victim })
}

// withTakedown adds a takedown to a list. Of two with one name, the list keeps the preferred one.
func withTakedown(list []Takedown, t Takedown) []Takedown {
	switch i := indexOf(list, t.Name, t.Victim); {
	case i < 0:
		return append(list, t)
	case t.isPreferredTo(list[i]):
		list[i] = t
	}
	return list
}

// isPreferredTo prefers a cut that leaves the victim its clients and takes all of its peers, and then the longer fault.
func (t Takedown) isPreferredTo(other Takedown) bool {
	isAmongServers := func(f fault.Fault) bool { return slices.Contains(f.Peers, "@servers") && f.Count == 0 }
	if mine, theirs := isAmongServers(t.Faults[0]), isAmongServers(other.Faults[0]); mine != theirs {
		return mine
	}
	return t.Faults[0].For > other.Faults[0].For
}

// serversOf returns the victims of some takedowns, each once.
func serversOf(takedowns []Takedown) (names []string) {
	for _, t := range takedowns {
		names = append(names, t.Victim)
	}
	slices.Sort(names)
	return slices.Compact(names)
}
