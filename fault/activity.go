package fault

import (
	"slices"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simnet"
)

// Activity is what a node has last done to its disk or to another node. It gives a place to a fault that has no
// call site. It is zero if the node has done nothing yet.
//
// Activity serves faultline's runner, and may change in any release.
type Activity struct {
	// Functions are those of a call, written as in [Trigger.Site].
	Functions string
	// AnsweredBy has the functions of the peer that have answered the call. Only [Injector.Moments] sets it.
	AnsweredBy string
	// Operation is set instead for a named point, and for a disk operation or a message of a callback node. In
	// [Injector.Moments], an HTTP request has its endpoint here.
	Operation string
	// Since is when the node has turned from another activity to this activity, or the time of a moment.
	Since time.Duration
}

// activities follows the activity of each node.
type activities struct {
	latest     map[*kernel.Node]Activity
	makesCalls map[*kernel.Node]bool // its disk operations and messages only repeat those calls
	moments    *momentLog
	harms      *harmLog
}

// WatchActivities enables [Injector.Interrupted], [Injector.Moments] and [Injector.Harms].
// Call it before the programs start.
func (in *Injector) WatchActivities() {
	in.activities = &activities{
		latest:     map[*kernel.Node]Activity{},
		makesCalls: map[*kernel.Node]bool{},
		moments:    newMomentLog(in.sys.Sim),
		harms:      &harmLog{processes: map[string]*watchedProcess{}},
	}
	for from := range sources {
		in.watch(from)
	}
}

// Interrupted returns the latest activity of the nodes that the fault with this ID has hit, at the time when it fired.
func (in *Injector) Interrupted(id string) Activity { return in.plannedWith(id).interrupted }

// FiredAt returns when the fault with this ID has fired, or 0.
func (in *Injector) FiredAt(id string) time.Duration { return in.plannedWith(id).firedAt }

// plannedWith returns an empty fault if no fault has the ID.
func (in *Injector) plannedWith(id string) *planned {
	i := slices.IndexFunc(in.planned, func(p *planned) bool { return p.ID == id })
	if i < 0 {
		return &planned{}
	}
	return in.planned[i]
}

// note follows a site. a may be nil.
func (a *activities) note(from source, site *kernel.Site, now kernel.Time) {
	if a == nil || site.Op == kernel.OpStatement { // its calls to files follow
		return
	}
	_, isPacket := site.Content.(simnet.Segment)
	switch {
	case from == fromCalls:
		a.noteCall(site, now)
	case from == fromPoints, !isPacket && !a.makesCalls[site.Node]:
		operation := Activity{Operation: site.Op + " " + site.Name, Since: now.Sub(0)}
		a.moments.add(moment{Activity: operation, node: site.Node})
		a.turnTo(site.Node, operation)
	case from == fromDisks:
		a.moments.addDiskOperation(site.Node)
	}
}

// noteCall follows a call. A request is also an activity of its peer, which may have no code of the user.
func (a *activities) noteCall(site *kernel.Site, now kernel.Time) {
	a.makesCalls[site.Node] = true
	if site.Op == kernel.OpAnswer && !site.Call.Code.IsUsers { // a library answers all requests from one place
		return
	}
	call := Activity{Functions: functionsOf(site.Call.Code.Stack), Since: now.Sub(0)}
	a.moments.addCall(site, call)
	a.harms.add(site)
	if !hasEffect(&visit{Site: *site}) {
		return
	}
	a.turnTo(site.Node, call)
	if site.Op == kernel.OpRequest {
		a.turnTo(site.Call.Peer, call)
	}
}

func (a *activities) turnTo(n *kernel.Node, next Activity) {
	if last := a.latest[n]; last.Functions != next.Functions || last.Operation != next.Operation {
		a.latest[n] = next
	}
}

// latestOf returns the activity that has begun last on any of the nodes. a may be nil.
func (a *activities) latestOf(nodes []*kernel.Node) (latest Activity) {
	if a == nil {
		return latest
	}
	for _, n := range nodes {
		if own, ok := a.latest[n]; ok && own.Since >= latest.Since {
			latest = own
		}
	}
	return latest
}

func functionsOf(stack []kernel.Frame) string {
	names := make([]string, len(stack))
	for i, f := range stack {
		names[i] = f.Function
	}
	return strings.Join(names, calledBy)
}
