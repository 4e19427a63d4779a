package fault

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/kernel/fact"
	"github.com/hmdsefi/faultline/simnet/stream"
)

// Harm is what faults have done to a call of a program. Many faults do the same harm: a partition, a lost
// packet and a slow peer all leave a request without its response.
//
// Harm serves faultline's runner, and may change in any release.
type Harm struct {
	// Kind is [NoAnswer] if the program has given up on a request. It is [Terminate], [Kill] or [PowerLoss]
	// if the process has ended at the call. Otherwise it is the kind of a fault that has changed only this call,
	// or empty.
	Kind      Kind
	Node      string
	Functions string // written as in [Trigger.Site]
	Endpoint  string // of an HTTP request, with * for each part of its path that varies at the same lines
	StruckBy  string // the ID of a fault that was aimed at this very call; may be empty
}

// watchedCall is a call with the harm that it has suffered.
type watchedCall struct {
	kernel.Site
	boot     int
	kind     Kind
	isOver   bool
	isBroken bool // a fault has kept the program from using the answer, even if bytes of it have arrived
}

func (c *watchedCall) lacksAnswer() bool {
	return c.Call.Peer != nil && c.Op != kernel.OpAnswer && (c.Call.Received.Bytes == 0 || c.isBroken)
}

// harmLog follows the calls of a run.
type harmLog struct {
	calls     []*watchedCall
	processes map[string]*watchedProcess // by node
}

// watchedProcess has the calls that faults can still harm.
type watchedProcess struct {
	boot       int
	isSignaled bool
	latest     *watchedCall
	strands    map[kernel.Frame]*watchedCall // the latest call below each outermost function
	dials      map[fact.Connection]*kernel.Call
	requests   map[fact.Connection]*watchedCall // the latest on each of those connections
}

func (l *harmLog) add(site *kernel.Site) {
	p, c := l.processOf(site.Node), &watchedCall{Site: *site, boot: site.Node.Boot()}
	site.Call.Then = append(site.Call.Then, func() { c.isOver = true })
	p.noteAbandoned()
	l.calls, p.latest = append(l.calls, c), c
	if len(site.Call.Code.Stack) > 0 {
		p.strands[outermostFunction(&visit{Site: *site})] = c
	}
	switch conn, _ := site.Call.Conn.(*stream.Conn); {
	case conn == nil:
	case site.Op == kernel.OpConnect:
		p.dials[conn.ID()] = site.Call
	case site.Op == kernel.OpRequest:
		p.requests[conn.ID()] = c
	}
}

func (l *harmLog) processOf(n *kernel.Node) *watchedProcess {
	p := l.processes[n.Name()]
	if p == nil {
		n.Watch(l)
	}
	if p == nil || p.boot != n.Boot() {
		p = &watchedProcess{
			boot:     n.Boot(),
			strands:  map[kernel.Frame]*watchedCall{},
			dials:    map[fact.Connection]*kernel.Call{},
			requests: map[fact.Connection]*watchedCall{},
		}
		l.processes[n.Name()] = p
	}
	return p
}

// noteAbandoned finds the requests whose connections the program has closed without an answer.
func (p *watchedProcess) noteAbandoned() {
	for id, dial := range p.dials {
		if !dial.Closed {
			continue
		}
		if request := p.requests[id]; request != nil && request.lacksAnswer() {
			request.kind = NoAnswer
		}
		delete(p.dials, id)
		delete(p.requests, id)
	}
}

// NodeChanged implements [kernel.Lifecycle].
func (l *harmLog) NodeChanged(n *kernel.Node, change kernel.Change) {
	switch p := l.processOf(n); {
	case change == kernel.Suspended: // a timeout can win although the answer is there
		for _, request := range p.requests {
			request.isBroken = request.lacksAnswer()
		}
	case change == kernel.PowerLost:
		l.end(p, PowerLoss)
	case change == kernel.Killed && p.isSignaled:
		l.end(p, Terminate)
	case change == kernel.Killed:
		l.end(p, Kill)
	}
}

// end notes the calls at which a process has ended: its latest call, and those that are not over.
func (l *harmLog) end(p *watchedProcess, how Kind) {
	place := func(c *watchedCall) string { return fmt.Sprint(c.Op, c.Name, c.Call.Code.Stack) }
	byPlace := func(a, b *watchedCall) int { return cmp.Compare(place(a), place(b)) }
	for _, c := range slices.SortedFunc(maps.Values(p.strands), byPlace) {
		if c == p.latest || c.lacksAnswer() || c.Call.Peer == nil && !c.isOver {
			l.calls = append(l.calls, &watchedCall{Site: c.Site, kind: how})
		}
	}
	clear(p.dials) // it is not the program that closes them now
}

// noteSignal notes that a node has got SIGTERM. a may be nil.
func (a *activities) noteSignal(n *kernel.Node) {
	if a != nil {
		a.harms.processOf(n).isSignaled = true
	}
}

// Harms returns the calls of a run with what has become of them, each combination once.
// It needs [Injector.WatchActivities].
func (in *Injector) Harms() []Harm {
	if in.activities == nil {
		return nil
	}
	l := in.activities.harms
	for _, p := range l.processes {
		p.noteAbandoned()
	}
	harms := map[Harm]bool{}
	for _, calls := range l.byLines() {
		noteUnsent(calls)
		functions, endpoint := functionsOf(calls[0].Call.Code.Stack), endpointOfAll(calls)
		for _, c := range calls {
			h := Harm{Kind: c.kind, Node: c.Node.Name(), Functions: functions, Endpoint: endpoint}
			if i := slices.IndexFunc(in.planned, func(p *planned) bool { return p.call == c.Call }); i >= 0 {
				h.StruckBy, h.Kind = in.planned[i].ID, cmp.Or(h.Kind, harmOfAimed(in.planned[i].Kind))
			}
			harms[h] = true
		}
	}
	return slices.SortedFunc(maps.Keys(harms), func(a, b Harm) int { return cmp.Compare(fmt.Sprint(a), fmt.Sprint(b)) })
}

// harmOfAimed returns what a kind of fault is known to do to the call at which it is aimed.
func harmOfAimed(k Kind) Kind {
	switch info, _ := k.Info(); {
	case k == CutAnswer:
		return NoAnswer
	case info.Area == AreaCall:
		return k
	}
	return ""
}

// byLines groups the calls by their nodes and their lines.
func (l *harmLog) byLines() map[[2]string][]*watchedCall {
	groups, lines := map[[2]string][]*watchedCall{}, map[*kernel.Code]string{}
	for _, c := range l.calls {
		code := c.Call.Code
		if lines[code] == "" {
			lines[code] = fmt.Sprint(code.Stack)
		}
		key := [2]string{c.Node.Name(), lines[code]}
		groups[key] = append(groups[key], c)
	}
	return groups
}

// noteUnsent finds the HTTP requests of some lines that never got a connection, although a later one did.
func noteUnsent(calls []*watchedCall) {
	var waiting []*watchedCall
	isOvertaken := map[*watchedCall]bool{}
	for _, c := range calls {
		switch last := len(waiting) - 1; {
		case c.Op == kernel.OpHTTP && c.Call.Status == 0:
			waiting = append(waiting, c)
		case c.Op == kernel.OpRequest && last >= 0 && waiting[last].boot == c.boot:
			waiting = waiting[:last]
			for _, earlier := range waiting {
				isOvertaken[earlier] = isOvertaken[earlier] || earlier.boot == c.boot
			}
		}
	}
	for _, c := range waiting {
		if isOvertaken[c] {
			c.kind = NoAnswer
		}
	}
}

// endpointOfAll returns [Harm.Endpoint] for the calls of some lines.
func endpointOfAll(calls []*watchedCall) (pattern string) {
	for _, c := range calls {
		if c.Op != kernel.OpHTTP {
			continue
		}
		endpoint, _, _ := strings.Cut(c.Call.Endpoint, "?")
		if pattern = commonEndpoint(cmp.Or(pattern, endpoint), endpoint); pattern == "" {
			break
		}
	}
	return pattern
}

// commonEndpoint returns a pattern for two endpoints, or "" if their paths differ in length.
func commonEndpoint(a, b string) string {
	parts, others := strings.Split(a, "/"), strings.Split(b, "/")
	if len(parts) != len(others) {
		return ""
	}
	for i := range parts {
		if parts[i] != others[i] {
			parts[i] = "*"
		}
	}
	return strings.Join(parts, "/")
}
