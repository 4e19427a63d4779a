package timeline

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/kernel"
)

// races is what the story follows of goroutines. The trace numbers a goroutine only in a decision of the
// scheduler; otherwise it says only where the goroutine was started. The story tells the goroutines that
// serve requests apart by their flows.
type races struct {
	switches []*entry                // the scheduler's unusual decisions
	stalls   []stall                 // those that go on
	waits    []wait                  // of a deadlock, that are not entries yet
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

// wait is the beginning of a goroutine's wait that never ends.
type wait struct {
	node, goroutine, text string
	since                 kernel.Time
}

var (
	stallsFor   = regexp.MustCompile(`^stalls for (\S+)`)
	switchPlace = regexp.MustCompile(` (?:at|after) (` + placePattern + `)`)
	preemptedBy = regexp.MustCompile(`^(is preempted.* by (?:another goroutine|goroutine (\d+)))(?: \(started at (.+)\))?$`)
	waitsSince  = regexp.MustCompile(`^(?:the main|the|a) goroutine of (\S+)(?: started at (.+?))? has waited for (.+?) since ([\d.]+s)(?:;.* has locked it at (` + placePattern + `).*)?$`)
)

// waitsIn returns the waits that the message of a deadlock lists.
func waitsIn(f *artifact.Failure) (waits []wait) {
	for line := range strings.SplitSeq(withoutStacks(f), "\n") {
		m := waitsSince.FindStringSubmatch(line)
		if m == nil {
			continue
		}
		since, _ := time.ParseDuration(m[4]) // the pattern has checked it
		text := "waits forever for " + m[3]
		if m[5] != "" {
			text += ", which was locked at " + m[5]
		}
		waits = append(waits, wait{m[1], shown(cmp.Or(m[2], "main")), shown(text), kernel.Time(since)})
	}
	return waits
}

// readTurns adds what the scheduler did in an event, and which other goroutines ran during a stall.
func (s *story) readTurns(r *kernel.Record) {
	ran, _ := r.Get("goroutines")
	var names []string // of the goroutines that the program itself has started
	for name := range strings.SplitSeq(ran.Text, ", ") {
		if name, _, _ = strings.Cut(name, " ×"); name == "main" || strings.Contains(name, ":") {
			names = append(names, shown(name))
		}
	}
	own := handler{shown(r.Node), s.now.flow}
	if i := slices.IndexFunc(names, func(name string) bool { return name != "main" }); i >= 0 && s.handlers.get(own) == "" && s.serves(own) {
		s.handlers.set(own, names[i])
	}
	decisions, _ := r.Get("interleaving")
	for decision := range strings.SplitSeq(decisions.Text, "; ") {
		if m := goroutineDoes.FindStringSubmatch(decision); m != nil {
			e := s.addSwitch(r, shown(cmp.Or(m[2], "main")), shown(m[3]))
			e.number = strings.TrimPrefix(strings.TrimPrefix(m[1], "goroutine"), " ")
			names = names[slices.Index(names, e.Goroutine)+1:]
		}
	}
	for _, st := range s.stalls {
		for _, name := range names {
			told := slices.ContainsFunc(st.with, func(e *entry) bool { return e.Goroutine == name })
			if st.Node == own.node && !told && name != st.Goroutine && s.handlers.get(own)+s.handlers.get(handler{st.Node, st.flow}) == "" && len(st.with) < maxNames {
				st.with = append(st.with, s.addGoroutine(r, artifact.StepAction, name, "runs"))
			}
		}
	}
	s.waits = slices.DeleteFunc(s.waits, func(w wait) bool {
		begins := w.node == r.Node && w.since == r.Time && strings.Contains(ran.Text, w.goroutine)
		if begins && (s.handlers.get(own) == "" || !slices.Contains(s.waiting, own)) { // a retry would wait on the same lifeline
			s.waiting = append(s.waiting, own)
			s.addGoroutine(r, artifact.StepSwitch, w.goroutine, w.text).role = required
		}
		return begins
	})
}

// serves reports whether a node has got a request of a flow, and not answered it.
func (s *story) serves(h handler) bool {
	return slices.ContainsFunc(s.pending, func(e *entry) bool { return e.To == h.node && e.flow == h.flow && e.arrived })
}

// addGoroutine adds a step of the goroutine that was started at a place. Its source is the first place in the text.
func (s *story) addGoroutine(r *kernel.Record, kind artifact.StepKind, goroutine, text string) *entry {
	e := s.add(r, kind, attached, text)
	e.Goroutine, e.named = goroutine, false
	if m := switchPlace.FindStringSubmatch(text); m != nil {
		e.Source = &artifact.Source{Place: m[1]}
	}
	return e
}

// addSwitch adds a decision of the scheduler.
func (s *story) addSwitch(r *kernel.Record, goroutine, text string) *entry {
	e := s.addGoroutine(r, artifact.StepAction, goroutine, text)
	e.hit = true
	s.switches = append(s.switches[max(len(s.switches)-maxSwitches, 0):], e)
	if m := stallsFor.FindStringSubmatch(text); m != nil {
		d, _ := time.ParseDuration(m[1]) // 0 if it is none
		e.Kind, e.Text = artifact.StepSwitch, strings.Replace(text, m[1], rounded(d).String(), 1)
		s.stalls = append(s.stalls[max(len(s.stalls)-maxSwitches, 0):], stall{e, r.Time.Add(d)})
	}
	if m := preemptedBy.FindStringSubmatch(text); m != nil {
		e.Kind, e.Text, e.To, e.ToGoroutine = artifact.StepSwitch, m[1], e.Node, goroutineName(m[2], cmp.Or(m[3], "main"))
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
	e := s.addGoroutine(r, artifact.StepAction, st.Goroutine, "continues")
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
