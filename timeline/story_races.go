package timeline

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/kernel/fact"
)

// races is what the story follows of the scheduler.
type races struct {
	switches []*entry        // its unusual decisions
	stalls   []stall         // those that go on
	deadlock []fact.LockWait // with which the run has failed
	waits    []fact.LockWait // those that are not entries yet
}

// maxSwitches is how many decisions of the scheduler a shrunk run can have for its story to have them all.
const maxSwitches = 16

type stall struct {
	*entry
	until kernel.Time
}

// lockWaitsOf returns the waits for locks with which a run has failed.
func lockWaitsOf(a *artifact.Artifact) []fact.LockWait {
	if a.Report.Failure.Kind != "deadlock" {
		return nil
	}
	for r, err := range a.Records() {
		if err != nil {
			break
		}
		if waits, ok := fact.LockWaits.Of(&r); ok {
			return waits
		}
	}
	return nil
}

// readTurns adds what the scheduler did in an event, and which other goroutines ran during a stall.
func (s *story) readTurns(r *kernel.Record) {
	ran, _ := fact.Ran.Of(r)
	s.assign(r, ran)
	later := ran
	for _, decision := range Switches(r) {
		s.addSwitch(r, decision)
		later = later[slices.Index(later, decision.Goroutine)+1:]
	}
	for _, st := range s.stalls {
		if st.Node != shown(r.Node) || s.isHandling(r.Node, st.flow) || s.isHandling(r.Node, s.now.flow) {
			continue // requests say more than the goroutines that serve them
		}
		for _, g := range later {
			told := slices.ContainsFunc(st.with, func(e *entry) bool { return e.goroutine.Started == g.Started })
			if !told && g != st.goroutine && len(st.with) < maxNames {
				st.with = append(st.with, s.addGoroutine(r, g, "runs", ""))
			}
		}
	}
	s.waits = slices.DeleteFunc(s.waits, func(w fact.LockWait) bool {
		mayHaveRun := w.Goroutine.Number == 0 || slices.Contains(ran, w.Goroutine)
		begins := w.Node == r.Node && w.Since == r.Time && mayHaveRun
		if begins {
			s.addLockWait(r, w)
		}
		return begins
	})
}

// addGoroutine adds a step of a goroutine. Its source line may be empty.
func (s *story) addGoroutine(r *kernel.Record, g fact.Goroutine, text, line string) *entry {
	defer s.actAs(r, g, fact.Task{})()
	e := s.add(r, artifact.StepAction, attached, shown(text))
	e.Goroutine, e.named = goroutineName(g), false
	if line != "" {
		e.Source = &artifact.Source{Place: shown(line)}
	}
	return e
}

// addLockWait adds the beginning of a wait that never ends.
func (s *story) addLockWait(r *kernel.Record, w fact.LockWait) {
	text := fmt.Sprint("waits forever for lock ", w.Lock)
	if w.LockedAt != "" {
		text += ", which was locked at " + w.LockedAt
	}
	e := s.addGoroutine(r, w.Goroutine, text, w.LockedAt)
	e.Kind, e.role = artifact.StepSwitch, required
}

// addSwitch adds a decision of the scheduler.
func (s *story) addSwitch(r *kernel.Record, d fact.Switch) {
	e := s.addGoroutine(r, d.Goroutine, d.Text, d.At)
	e.hit, e.serves, e.holdsFor = true, s.flowOf(r.Node, d.For), d.Stall
	s.switches = append(s.switches[max(len(s.switches)-maxSwitches, 0):], e)
	if d.Stall > 0 {
		e.Kind, e.Text = artifact.StepSwitch, strings.Replace(e.Text, d.Stall.String(), rounded(d.Stall).String(), 1)
		s.stalls = append(s.stalls[max(len(s.stalls)-maxSwitches, 0):], stall{e, r.Time.Add(d.Stall)})
	}
	if d.By != nil {
		e.Kind, e.To, e.ToGoroutine = artifact.StepSwitch, e.Node, goroutineName(*d.By)
	}
}

// goroutineName is like "3 (store.go:24)", or "(store.go:24)" if the number is not known.
func goroutineName(g fact.Goroutine) string {
	return strings.TrimSpace(numberOf(g) + " (" + shown(cmp.Or(g.Started, "main")) + ")")
}

// resume returns the flow of the goroutine whose stall a timer ends, or nil.
func (s *story) resume(r *kernel.Record) *flow {
	i := slices.IndexFunc(s.stalls, func(st stall) bool { return st.Node == shown(r.Node) && st.until <= r.Time })
	if i < 0 {
		return nil
	}
	st := s.stalls[i]
	s.stalls, s.now = slices.Delete(s.stalls, i, i+1), thread{flow: st.flow}
	st.with = append(st.with, s.addGoroutine(r, st.goroutine, "continues", ""))
	return st.flow
}

// nameGoroutines says which goroutine takes each step on the nodes that have a race. The first goroutine of a flow on
// a node stands in for an unknown goroutine, as for a log line.
func (s *story) nameGoroutines(chosen []*entry) {
	type work struct {
		node string
		flow *flow
	}
	hasRace, first := map[string]bool{}, map[work]fact.Goroutine{}
	for _, e := range chosen {
		hasRace[e.Node] = hasRace[e.Node] || e.Goroutine != ""
	}
	for _, e := range s.where(func(e *entry) bool { return hasRace[e.Node] && s.isHandling(e.Node, e.flow) }) {
		first[work{e.Node, e.flow}] = cmp.Or(first[work{e.Node, e.flow}], e.goroutine)
	}
	name := func(node string, e *entry) string {
		if g := cmp.Or(e.goroutine, first[work{node, e.flow}]); hasRace[node] && g != (fact.Goroutine{}) {
			return goroutineName(g)
		}
		return ""
	}
	for _, e := range chosen {
		otherEnd := cmp.Or(e.request, e.response, &entry{flow: e.flow})
		e.Goroutine, e.ToGoroutine = cmp.Or(e.Goroutine, name(e.Node, e)), cmp.Or(e.ToGoroutine, name(e.To, otherEnd))
	}
}
