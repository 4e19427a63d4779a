package fault

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/kernel"
)

// BeginStep says that the following calls belong to a step of a scenario. Each step gets its own trials at a site,
// or no trials unless it is struck. s may be nil.
func (s *Survey) BeginStep(name string, isStruck bool) {
	if s != nil {
		s.step, s.isSpared = name, !isStruck
	}
}

// EndSteps says that the steps and their background work are over. A site with later calls is periodic work. s may be nil.
func (s *Survey) EndSteps() {
	if s != nil {
		s.stepsAreOver = true
	}
}

// completesStep returns [Trial.CompletesStep].
func (s *Survey) completesStep(v *visit) bool {
	return v.step != "" && (v.Op == kernel.OpAnswer || v == s.lastChangeOf(v.step))
}

// lastChangeOf returns the last visit at which a step is known to change data, or nil. A commit names no data, so it
// counts because it follows a change on its connection.
func (s *Survey) lastChangeOf(step string) *visit {
	if s.lastChanges != nil {
		return s.lastChanges[step]
	}
	s.lastChanges = map[string]*visit{}
	for _, v := range s.visits {
		access, isKnown := s.accessOf(v)
		last := s.lastChanges[v.step]
		mayCommit := !isKnown && last != nil && isAnsweredRequest(v) && v.Call.Conn == last.Call.Conn
		if !v.site.isPeriodic && s.isTested(v.Node) && (access.Changes || isFileChange(v) || mayCommit) {
			s.lastChanges[v.step] = v
		}
	}
	return s.lastChanges[step]
}

// suspectOf returns [Trial.Suspect].
// Answers, periodic work and the calls of other nodes are alike for all steps, so they point at no code.
func (s *Survey) suspectOf(kind Kind, v *visit) string {
	if v.step == "" || v.Call == nil || !s.isTested(v.Node) {
		return ""
	}
	if v.Op == kernel.OpAnswer || v.site.isPeriodic {
		return ""
	}
	return fmt.Sprint(kind, " ", v.site.key)
}

// byStep splits the visits of a site into those of each step.
func byStep(visits []*visit) (groups [][]*visit) {
	for i, v := range visits {
		if i == 0 || v.step != visits[i-1].step {
			groups = append(groups, nil)
		}
		groups[len(groups)-1] = append(groups[len(groups)-1], v)
	}
	return groups
}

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
		if v.step != step || v.Call == nil {
			continue
		}
		if v.Call.Peer == nil {
			f[v.Name] = f[v.Name] || isFileChange(v)
		}
		access, _ := s.accessOf(v)
		for _, object := range access.Objects {
			f[object.Name] = f[object.Name] || access.Changes
		}
	}
	return f
}

// mostHolds is how many calls of one route [Survey.Holds] takes from the start of a loop, and as many from its end.
const mostHolds = 2

// Holds returns a trial for each place at which other work can overtake the surveyed calls, whatever the rules allow.
// Each trial holds a call, or its result, for some time. A trial counts as a read unless its call is known to change something.
func (s *Survey) Holds(length time.Duration) (trials []Trial) {
	hold := func(v *visit, after bool) {
		f := Fault{ID: v.trialID("hold"), Kind: HoldCall, For: length, Target: Target{Nodes: []string{v.Node.Name()}}}
		f.When.After = after
		s.aim(&f, v)
		access, _ := s.accessOf(v)
		changes := !after && v.index > s.firstCall() && (access.Changes || isFileChange(v))
		trials = append(trials, Trial{Fault: f, Name: "hold", Site: v.site.key, Place: placeOf(v.Site), Reads: !changes})
	}
	for _, site := range s.sites {
		for _, calls := range routesOf(site.visits) {
			for i, v := range calls {
				isInLoop := i >= mostHolds && i < len(calls)-mostHolds
				if isInLoop || !s.isTested(v.Node) && !slices.Contains(s.in.groups["clients"], v.Node) {
					continue
				}
				if isHoldable(v) || isLookup(v) {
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
	return slices.IndexFunc(s.visits, func(v *visit) bool { return isHoldable(v) || isLookup(v) })
}

// RestartCleanly sends SIGTERM to the servers that some rule may restart, starts them again, and then calls done.
// That is no fault, so it also works in the quiet phase. It reports whether there are such servers.
// Like [Survey], it may change in any release.
func (in *Injector) RestartCleanly(rules Rules, done func()) bool {
	nodes := slices.DeleteFunc(slices.Clone(in.groups["servers"]), func(n *kernel.Node) bool {
		mayRestart := slices.ContainsFunc(rules, func(r Rule) bool { return r.Kind.restarts() && in.reaches(r.Target, n) })
		return !mayRestart || !n.Alive() || slices.Contains(in.keptUp, n)
	})
	after := func(d time.Duration, f func()) {
		in.sys.Sim.Schedule(in.sys.Sim.Now().Add(d), nil, kernel.Device, kernel.Func(f))
	}
	left := len(nodes) + 1
	back := func() {
		if left--; left == 0 {
			done()
		}
	}
	for _, n := range nodes {
		in.stop(n, DefaultGrace, after, func() {
			in.restart(n)
			back()
		})
	}
	back()
	return len(nodes) > 0
}
