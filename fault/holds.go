package fault

import (
	"maps"
	"slices"
	"time"
)

// Footprint has the tables, keys and files that some calls have touched, and says of each whether they have changed it.
// Like [Survey], it may change in any release.
type Footprint map[string]bool

// Conflicts reports whether one footprint changes something that the other has.
func (f Footprint) Conflicts(other Footprint) bool {
	return slices.ContainsFunc(slices.Sorted(maps.Keys(f)), func(name string) bool {
		changes, isShared := other[name]
		return isShared && (changes || f[name])
	})
}

// Footprint returns what the calls of a step have touched. It needs a run with a full trace.
func (s *Survey) Footprint(step string) Footprint {
	f := Footprint{}
	for _, v := range s.visits {
		if v.step == step && v.Call != nil {
			s.addTo(f, v)
		}
	}
	return f
}

// addTo adds what a call touches to a footprint.
func (s *Survey) addTo(f Footprint, v *visit) {
	if isFileCall(&v.Site) { // a database's files count too, because joins, views and triggers reach further tables
		f[v.Name] = f[v.Name] || isFileChange(v)
	}
	access, _ := s.accessOf(v)
	for _, object := range access.Objects {
		f[object.Name] = f[object.Name] || access.Changes
	}
}

// mostHolds is how many calls of one route [Survey.Holds] takes from the start of a loop, and as many from its end.
const mostHolds = 2

// Holds returns a trial for each place at which other work can overtake the surveyed calls, whatever the rules allow.
// Each trial holds a call, or its result, for some time. A trial counts as a read unless its call begins a change.
// It is likely if its call conflicts with the other side, see [Survey.SetRival].
func (s *Survey) Holds(length time.Duration) (trials []Trial) {
	ranks, lastRead := s.rankHolds()
	hold := func(v *visit, after bool) {
		f := Fault{ID: v.trialID("hold"), Kind: HoldCall, For: length, Target: Target{Nodes: []string{v.Node.Name()}}}
		f.When.After = after
		s.aim(&f, v)
		changes := !after && v.index > s.firstCall() && s.beginsChange(v)
		trial := Trial{Fault: f, Name: "hold", Site: v.site.key, Place: placeOf(v.Site), Reads: !changes, Rank: elsewhere}
		if !after || v == lastRead {
			trial.Rank = ranks[v.index]
		}
		trial.IsLikely = trial.Rank != elsewhere
		trials = append(trials, trial)
	}
	for _, site := range s.sites {
		for _, calls := range s.routesOf(site.visits) {
			for i, v := range calls {
				isInLoop := i >= mostHolds && i < len(calls)-mostHolds
				if isInLoop || !s.isTested(v.Node) && !slices.Contains(s.in.groups["clients"], v.Node) {
					continue
				}
				if canBeOvertaken(v) {
					hold(v, false)
				}
				if hasResult(v) {
					hold(v, true)
				}
			}
		}
	}
	return trials
}

// firstCall returns the index of the first visit that can be held. Nothing has happened yet that could be overtaken there.
func (s *Survey) firstCall() int {
	return slices.IndexFunc(s.visits, canBeOvertaken)
}

func canBeOvertaken(v *visit) bool { return isHoldable(v) || isLookup(v) || statementOf(v) != nil }

// beginsChange reports whether a visit is about to change data that others can still change first. A database within the
// process is locked while it writes its files. In a transaction it is locked after the first change at the latest, and
// may be so from the beginning.
func (s *Survey) beginsChange(v *visit) bool {
	statement := statementOf(v)
	if statement == nil || statement.Transaction == 0 {
		access, _ := s.accessOf(v)
		return access.Changes || isFileChange(v) && !v.Call.InDatabase
	}
	isWithin := func(other *visit) bool {
		return statementOf(other) != nil && statementOf(other).Transaction == statement.Transaction
	}
	isChange := func(other *visit) bool { return isWithin(other) && statementOf(other).Access.Changes }
	begin, change := slices.IndexFunc(s.visits, isWithin), slices.IndexFunc(s.visits, isChange)
	return change >= 0 && (v.index == begin || v.index == change)
}
