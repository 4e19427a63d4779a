package fault

import (
	"cmp"
	"fmt"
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

// RestartSomeCleanly sends SIGTERM to the servers that some rule may restart and that include selects, starts them again,
// and then calls done. That is no fault, so it also works in the quiet phase. It reports whether there are such servers.
// Like [Survey], it may change in any release.
func (in *Injector) RestartSomeCleanly(rules Rules, include func(*kernel.Node) bool, done func()) bool {
	nodes := slices.DeleteFunc(slices.Clone(in.groups["servers"]), func(n *kernel.Node) bool {
		mayRestart := slices.ContainsFunc(rules, func(r Rule) bool { return r.Kind.restarts() && in.reaches(r.Target, n) })
		return !mayRestart || !include(n) || !n.Alive() || slices.Contains(in.keptUp, n)
	})
	in.stopAll(nodes, in.restart, done)
	return len(nodes) > 0
}

// StopCleanly is like [Injector.RestartSomeCleanly] for the given nodes, and leaves them down.
func (in *Injector) StopCleanly(nodes []*kernel.Node, done func()) {
	running := slices.DeleteFunc(slices.Clone(nodes), func(n *kernel.Node) bool { return !n.Alive() })
	in.stopAll(running, func(*kernel.Node) {}, done)
}

// stopAll sends SIGTERM to nodes. It calls stopped when the process of a node has ended, and done after the last.
func (in *Injector) stopAll(nodes []*kernel.Node, stopped func(*kernel.Node), done func()) {
	left := len(nodes) + 1
	back := func() {
		if left--; left == 0 {
			done()
		}
	}
	for _, n := range nodes {
		in.stop(n, DefaultGrace, in.planEvent, func() {
			stopped(n)
			back()
		})
	}
	back()
}

// planEvent plans an event that belongs to no fault.
func (in *Injector) planEvent(after time.Duration, f func()) {
	in.sys.Sim.Schedule(in.sys.Sim.Now().Add(after), nil, kernel.Device, kernel.Func(f))
}

// GraceOf returns the longest grace period with which some rules send SIGTERM to a node, or 0.
// Like [Survey], it may change in any release.
func (in *Injector) GraceOf(rules Rules, n *kernel.Node) (grace time.Duration) {
	for _, r := range rules.Only(Terminate) {
		if in.reaches(r.Target, n) && !slices.Contains(in.keptUp, n) {
			grace = max(grace, cmp.Or(r.Grace, DefaultGrace))
		}
	}
	return grace
}

// ShutDown sends SIGTERM to a node that is alive, and calls stopped when its process has ended. The
// node stays down until the caller calls start. Like [Survey], it may change in any release.
func (in *Injector) ShutDown(n *kernel.Node, grace time.Duration, stopped func()) (start func()) {
	in.stop(n, grace, in.planEvent, stopped)
	return func() { in.restart(n) }
}
