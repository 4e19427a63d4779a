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

// races is what the story follows of goroutines. The trace numbers a goroutine only in a decision of the
// scheduler; otherwise it says only where the goroutine was started. The story tells the goroutines that
// serve requests apart by their flows.
type races struct {
	switches []*entry                // the scheduler's unusual decisions
	stalls   []stall                 // those that go on
	deadlock []fact.LockWait         // with which the run has failed
	waits    []fact.LockWait         // those that are not entries yet
	waiting  []handler               // those that have begun such a wait
	handlers recent[handler, string] // where the goroutine that serves a request was started
}

// maxSwitches is how many decisions of the scheduler a shrunk run can have for its story to have them all.
const maxSwitches = 16

type handler struct {
	node string
	flow *flow
}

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
	return oldLockWaits(a.Report.Failure)
}

// isOwn reports whether the program itself has started a goroutine, and not the standard library.
func isOwn(started string) bool { return started == "main" || strings.Contains(started, ":") }

// readTurns adds what the scheduler did in an event, and which other goroutines ran during a stall.
func (s *story) readTurns(r *kernel.Record) {
	ran := factOr(fact.Ran, r, oldRan)
	var names []string
	for _, name := range ran {
		if isOwn(name) {
			names = append(names, shown(name))
		}
	}
	own := handler{shown(r.Node), s.now.flow}
	if i := slices.IndexFunc(names, func(name string) bool { return name != "main" }); i >= 0 && s.handlers.get(own) == "" && s.serves(own) {
		s.handlers.set(own, names[i])
	}
	for _, decision := range Switches(r) {
		e := s.addSwitch(r, decision)
		names = names[slices.Index(names, e.Goroutine)+1:]
	}
	for _, st := range s.stalls {
		for _, name := range names {
			told := slices.ContainsFunc(st.with, func(e *entry) bool { return e.Goroutine == name })
			if st.Node == own.node && !told && name != st.Goroutine && s.handlers.get(own)+s.handlers.get(handler{st.Node, st.flow}) == "" && len(st.with) < maxNames {
				st.with = append(st.with, s.addGoroutine(r, name, "runs", ""))
			}
		}
	}
	s.waits = slices.DeleteFunc(s.waits, func(w fact.LockWait) bool {
		begins := w.Node == r.Node && w.Since == r.Time && slices.Contains(ran, w.Started)
		if begins && (s.handlers.get(own) == "" || !slices.Contains(s.waiting, own)) { // a retry would wait on the same lifeline
			s.waiting = append(s.waiting, own)
			s.addLockWait(r, w)
		}
		return begins
	})
}

// serves reports whether a node has got a request of a flow, and not answered it.
func (s *story) serves(h handler) bool {
	return slices.ContainsFunc(s.pending, func(e *entry) bool { return e.To == h.node && e.flow == h.flow && e.arrived })
}

// addGoroutine adds a step of the goroutine that was started at a place. Its source line may be empty.
func (s *story) addGoroutine(r *kernel.Record, started, text, line string) *entry {
	e := s.add(r, artifact.StepAction, attached, shown(text))
	e.Goroutine, e.named = started, false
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
	e := s.addGoroutine(r, shown(w.Started), text, w.LockedAt)
	e.Kind, e.role = artifact.StepSwitch, required
}

// addSwitch adds a decision of the scheduler.
func (s *story) addSwitch(r *kernel.Record, d fact.Switch) *entry {
	e := s.addGoroutine(r, shown(cmp.Or(d.Started, "main")), d.Text, d.At)
	e.hit, e.number = true, numberOf(d.Goroutine)
	s.switches = append(s.switches[max(len(s.switches)-maxSwitches, 0):], e)
	if d.Stall > 0 {
		e.Kind, e.Text = artifact.StepSwitch, strings.Replace(e.Text, d.Stall.String(), rounded(d.Stall).String(), 1)
		s.stalls = append(s.stalls[max(len(s.stalls)-maxSwitches, 0):], stall{e, r.Time.Add(d.Stall)})
	}
	if d.By != nil {
		e.Kind, e.To = artifact.StepSwitch, e.Node
		e.ToGoroutine = goroutineName(numberOf(*d.By), shown(cmp.Or(d.By.Started, "main")))
	}
	return e
}

// goroutineName is like "3 (store.go:24)", or "(store.go:24)" if the number is not known.
func goroutineName(number, started string) string {
	return strings.TrimSpace(number + " (" + started + ")")
}

// resume returns the flow of the goroutine whose stall a timer ends, or nil.
func (s *story) resume(r *kernel.Record) *flow {
	i := slices.IndexFunc(s.stalls, func(st stall) bool { return st.Node == shown(r.Node) && st.until <= r.Time })
	if i < 0 {
		return nil
	}
	st := s.stalls[i]
	s.stalls, s.now = slices.Delete(s.stalls, i, i+1), thread{flow: st.flow}
	e := s.addGoroutine(r, st.Goroutine, "continues", "")
	e.number, st.with = st.number, append(st.with, e)
	return st.flow
}

// nameGoroutines says which goroutine takes each step on the nodes that have a race. A goroutine that serves
// a request and has no number gets a letter.
func (s *story) nameGoroutines(chosen []*entry) {
	races, serving := map[string]bool{}, map[handler]string{}
	numbered := map[lifeline][]string{} // the names of the goroutines that were started at a place
	note := func(node, name string) {
		_, started, _ := strings.Cut(strings.TrimSuffix(name, ")"), "(")
		if at := (lifeline{node, started}); !slices.Contains(numbered[at], name) {
			numbered[at] = append(numbered[at], name)
		}
	}
	for _, e := range chosen {
		races[e.Node] = races[e.Node] || e.Goroutine != ""
		if e.number != "" {
			name, h := goroutineName(e.number, e.Goroutine), handler{e.Node, e.flow}
			if note(e.Node, name); serving[h] == "" && s.handlers.get(h) == e.Goroutine {
				serving[h] = name
			}
		}
		if e.ToGoroutine != "" {
			note(e.To, e.ToGoroutine)
		}
	}
	letters := 0
	name := func(node, started string, f *flow) string {
		h := handler{node, f}
		switch handler, known := s.handlers.get(h), numbered[lifeline{node, started}]; {
		case races[node] && handler != "" && (started == "" || started == handler):
			if serving[h] == "" {
				serving[h] = goroutineName(string(rune('A'+letters%26)), handler)
				letters++
			}
			return serving[h]
		case started == "":
			return ""
		case len(known) == 1:
			return known[0]
		}
		return goroutineName("", started)
	}
	for _, e := range chosen {
		if e.number != "" {
			e.Goroutine = goroutineName(e.number, e.Goroutine)
		} else {
			e.Goroutine = name(e.Node, e.Goroutine, e.flow)
		}
		e.ToGoroutine = cmp.Or(e.ToGoroutine, name(e.To, "", e.flow))
	}
}
