package fault

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simdisk"
	"github.com/hmdsefi/faultline/simnet"
)

// source is a part of the system that announces sites. Each is watched only while somebody needs it.
type source uint8

const (
	fromPoints source = iota
	fromDisks
	fromNetwork
	fromCalls
	sources
)

// source returns where the sites of a trigger come from. ok is false for a time and for a state.
func (w Trigger) source() (from source, ok bool) {
	switch {
	case w.Site != "":
		return fromCalls, true
	case w.Point != "":
		return fromPoints, true
	case w.ofMessage():
		return fromNetwork, true
	}
	return fromDisks, w.Op != ""
}

// WatchCalls makes ordinary Go programs announce their calls. [Injector.Arm] does so for faults with a
// [Trigger.Site]. Call WatchCalls before the programs start if such faults are armed later.
func (in *Injector) WatchCalls() { in.watch(fromCalls) }

// watch passes the sites of a source to reach.
func (in *Injector) watch(from source) {
	if in.watched[from] {
		return
	}
	in.watched[from] = true
	switch from {
	case fromPoints:
		in.sys.Sim.OnPoint(func(n *kernel.Node, point string) {
			site := kernel.Site{Node: n, Op: kernel.OpPoint, Name: point}
			in.survey.add(site)
			in.reach(from, &site)
		})
	case fromDisks:
		for _, v := range in.sys.Disks.Volumes() {
			n := v.Node()
			v.OnOp(func(op simdisk.Op, when simdisk.When) {
				in.reach(from, &kernel.Site{Node: n, Op: op.Kind.String(), Name: op.Path, After: when == simdisk.After})
			})
		}
	case fromNetwork:
		in.sys.Net.Watch(in.onMessage)
	case fromCalls:
		in.stopCalls = in.sys.Sim.OnCall(func(site kernel.Site) {
			in.survey.add(site)
			in.reach(from, &site)
			if site.Op != kernel.OpStatement {
				*in.lastCallOf(site.Node) = site
			}
		})
	}
}

func (in *Injector) lastCallOf(n *kernel.Node) *kernel.Site {
	for len(in.lastCalls) <= n.Index() {
		in.lastCalls = append(in.lastCalls, kernel.Site{})
	}
	return &in.lastCalls[n.Index()]
}

// unwatchCalls saves the cost of announcing calls in the quiet phase, where no fault strikes.
func (in *Injector) unwatchCalls() {
	if in.watched[fromCalls] && (in.survey == nil || !in.survey.notesLate) {
		in.stopCalls()
	}
}

func (in *Injector) onMessage(n *kernel.Node, op simnet.Operation, when simnet.When, m simnet.Message) {
	site := kernel.Site{Node: n, Op: opSend, Name: m.Name, After: when == simnet.After, Content: m.Content}
	if op == simnet.Receiving {
		site.Op = opReceive
	}
	if r := in.requests; r != nil {
		outer := r.current // a fault that fires can send messages
		defer func() { r.current = outer }()
		r.current = r.observe(n, op, when, m)
	}
	in.reach(fromNetwork, &site)
}

// reach fires the faults that wait for a site.
func (in *Injector) reach(from source, site *kernel.Site) {
	in.activities.note(from, site, in.sys.Sim.Now())
	for _, p := range in.triggered[from] {
		switch {
		case p.fired || !p.waitsFor(site) || !p.due(site.Node):
		case site.Call != nil:
			in.fireAtCall(p, *site)
		default:
			in.fire(p, site.Node)
		}
	}
}

// waitsFor reports whether a site of the trigger's source matches the trigger.
func (p *planned) waitsFor(site *kernel.Site) bool {
	switch w := &p.When; {
	case site.Call != nil:
		// By default a fault cuts the connection of an HTTP request, and holds the file calls of a statement.
		needsOp := p.Kind == CutAnswer && site.Op == kernel.OpHTTP || site.Op == kernel.OpStatement
		fitsOp := (w.Op == "" && !needsOp || w.Op == site.Op) && p.Kind.canStrike(site)
		return fitsOp && p.site.matches(site.Call.Code.Stack) && matchesFile(w.File, site.Name)
	case w.Point != "":
		return w.Point == site.Name
	case w.After != site.After || w.Op != site.Op:
		return false
	case w.ofMessage():
		return p.fitsMessage(site)
	}
	return matchesFile(p.When.File, site.Name)
}

// inAnyDirectory begins a pattern for the last element of a path.
const inAnyDirectory = "**/"

// matchesFile applies a pattern of [Trigger.File].
func matchesFile(pattern, name string) bool {
	if pattern == "" {
		return true
	}
	if base, ok := strings.CutPrefix(pattern, inAnyDirectory); ok {
		pattern, name = base, path.Base(name)
	}
	ok, _ := path.Match(strings.TrimPrefix(pattern, "/"), name)
	return ok
}

// continuesOnFile reports whether one function makes two different calls on one file.
func continuesOnFile(first, second kernel.Site) bool {
	sameFile := first.Name != "" && first.Name == second.Name
	return sameFile && first.Op != second.Op && first.Call.Code.Stack[0].Function == second.Call.Code.Stack[0].Function
}

// fireAtCall fires a fault before a call, or when the call is over.
func (in *Injector) fireAtCall(p *planned, site kernel.Site) {
	p.fired, p.call, p.place = true, site.Call, placeOf(site)
	if last := *in.lastCallOf(site.Node); continuesOnFile(last, site) {
		p.place.Previous = last.Op
	}
	fire := func() {
		if in.endsBeforeQuiet(0) {
			p.outlastTimeout()
			in.fire(p, site.Node)
		}
	}
	if p.place.After = p.When.After; p.When.After {
		site.Call.Then = append(site.Call.Then, fire)
		return
	}
	if p.Kind == Kill && p.Amount > 0 {
		site.Call.Hold = func(resume func()) {
			in.sys.Sim.After(p.Amount, func() {
				fire()
				resume()
			})
		}
		return
	}
	fire()
}

// keepOld makes all disks keep what a stale sector holds.
func (in *Injector) keepOld() {
	for _, v := range in.sys.Disks.Volumes() {
		v.KeepOld()
	}
}

// ofMessage reports whether the trigger waits for a message.
func (w Trigger) ofMessage() bool { return w.Op == opSend || w.Op == opReceive }

// The operations on messages.
const (
	opSend    = "send"
	opReceive = "receive"
)

// anyMessage is the pattern for all messages.
const anyMessage = "*"

func (w Trigger) afterReceive() bool { return w.Op == opReceive && w.After }

// spelledOut returns the trigger of a script or a rule as a schedule has it. It then also matches packets that have
// arrived, and a file's name in any directory. In a schedule the short spellings match neither.
func (w Trigger) spelledOut() Trigger {
	if _, err := path.Match(w.File, ""); err == nil && w.File != "" && !strings.Contains(w.File, "/") {
		w.File = inAnyDirectory + w.File
	}
	if w.afterReceive() && w.Message == "" {
		w.Message = anyMessage
	}
	return w
}

// fitsMessage reports whether the trigger names a message that a node sends or receives.
func (p *planned) fitsMessage(site *kernel.Site) bool {
	switch p.When.Message {
	case "":
		_, isPacket := site.Content.(simnet.Segment)
		return !isPacket || !p.When.afterReceive() // see spelledOut
	case anyMessage:
		return true
	case NewRequest, BackgroundRequest, RecoveryRequest:
		return p.in.requests.fits(site.Node, &p.Fault)
	}
	ok, _ := path.Match(p.When.Message, site.Name)
	return ok
}

// state is a named predicate over the cluster.
type state struct {
	name  string
	holds func() bool
}

// State names a predicate over the cluster, such as "two leaders", for triggers. It is called after
// every event while a fault waits for it, so it should be cheap. It must have no side effects.
func (in *Injector) State(name string, holds func() bool) {
	switch {
	case !in.canName("a state", name):
		return
	case holds == nil:
		in.sys.Sim.Misuse(fmt.Errorf("fault: the state %q has no function that says when it holds", name))
		return
	}
	in.states = append(in.states, state{name, holds})
}

// onEvent fires the faults whose state has become true.
func (in *Injector) onEvent(*kernel.Node) {
	for _, s := range in.states {
		asked, holds := false, false
		for _, p := range in.waiting {
			if p.fired || p.When.State != s.name || in.sys.Sim.Now() < kernel.Time(p.At) {
				continue
			}
			if !asked {
				asked, holds = true, s.holds()
			}
			rises := holds && !p.holds
			p.holds = holds
			if rises && p.due(nil) {
				in.fire(p, nil)
			}
		}
	}
}

// due counts a match of the trigger on node n, nil for none, and reports
// whether it is the one at which the fault fires.
func (p *planned) due(n *kernel.Node) bool {
	switch {
	case p.fired || p.in.sys.Sim.Now() < kernel.Time(p.At):
		return false
	case p.When.Node != "" && (n == nil || p.When.Node != n.Name()):
		return false
	case p.Target.Pick == Self && len(p.Fault.Nodes) == 0:
		return p.dueOn(n)
	}
	return p.match()
}

// match counts a match, and reports whether it is the one that the trigger waits for.
func (p *planned) match() bool {
	p.matches++
	if p.When.Chance > 0 {
		return p.stream.Derive("chance").PPM(uint64(p.matches), uint32(p.When.Chance))
	}
	return p.matches == max(p.When.Nth, 1)
}

// dueOn is due for a fault that hits the node of its match. Who may be hit
// depends on the moment, so the trigger is recorded as the match on that node:
// a replay counts those alone.
func (p *planned) dueOn(n *kernel.Node) bool {
	if n == nil {
		return false
	}
	if p.seen == nil {
		p.seen = map[*kernel.Node]int{}
	}
	p.seen[n]++
	if !slices.Contains(p.in.members(p.Target.Group), n) || !p.in.eligible(p, n) || !p.match() {
		return false
	}
	p.When.Node, p.When.Nth, p.When.Chance = n.Name(), p.seen[n], 0
	return true
}
