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
	// Operation is set instead for a named point, and for a disk operation or a message of a callback node.
	Operation string
	// Since is when the node has turned from another activity to this activity.
	Since time.Duration
}

// activities follows the activity of each node.
type activities struct {
	latest     map[*kernel.Node]Activity
	makesCalls map[*kernel.Node]bool // its disk operations and messages only repeat those calls
}

// WatchActivities enables [Injector.Interrupted]. Call it before the programs start.
func (in *Injector) WatchActivities() {
	in.activities = &activities{latest: map[*kernel.Node]Activity{}, makesCalls: map[*kernel.Node]bool{}}
	for from := range sources {
		in.watch(from)
	}
}

// Interrupted returns the latest activity of the nodes that the fault with this ID has hit, at the time when it fired.
func (in *Injector) Interrupted(id string) Activity {
	i := slices.IndexFunc(in.planned, func(p *planned) bool { return p.ID == id })
	if i < 0 {
		return Activity{}
	}
	return in.planned[i].interrupted
}

// note follows a site. A request is also an activity of its peer, which may have no code of the user. a may be nil.
func (a *activities) note(site *kernel.Site, now kernel.Time) {
	if a == nil {
		return
	}
	if site.Call == nil {
		_, isPacket := site.Content.(simnet.Segment)
		if site.Op == kernel.OpPoint || !isPacket && !a.makesCalls[site.Node] {
			a.turnTo(site.Node, Activity{Operation: site.Op + " " + site.Name, Since: now.Sub(0)})
		}
		return
	}
	a.makesCalls[site.Node] = true
	isAnswerOfLibrary := site.Op == kernel.OpAnswer && !site.Call.Code.IsUsers // it has one place for all requests
	if !hasEffect(&visit{Site: *site}) || isAnswerOfLibrary {
		return
	}
	call := Activity{Functions: functionsOf(site.Call.Code.Stack), Since: now.Sub(0)}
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
