// Package connections finds the call sites whose open connections pile up.
package connections

import (
	"fmt"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/world/machines"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
)

const (
	// manyConnections is how many open connections from one call site are worth a longer look.
	manyConnections = 8
	// overtimes is for how many more lengths of the run their number must grow to be a leak. A pool stops growing.
	overtimes = 3
)

// Watcher follows the connections that the servers of a run dial.
type Watcher struct {
	sim             *kernel.Sim
	machines        *machines.Set
	failOnLeaks     bool
	warn            func(run.Remark)
	dialSites       []*dialSite
	brokeInOvertime bool
}

// Watch begins to follow connections. A leak fails the run if failOnLeaks is set, and is a warning otherwise.
func Watch(m *machines.Set, failOnLeaks bool, warn func(run.Remark)) *Watcher {
	w := &Watcher{sim: m.Sim, machines: m, failOnLeaks: failOnLeaks, warn: warn}
	m.Sim.OnCall(w.noteDial)
	return w
}

// BrokeInOvertime reports whether the run has failed only while [Watcher.Inspect] let it go on.
func (w *Watcher) BrokeInOvertime() bool { return w.brokeInOvertime }

// dialSite is a call site at which one process has dialed.
type dialSite struct {
	node   *kernel.Node
	boot   int
	stack  []kernel.Frame
	dials  []*kernel.Call // whose connections may be open
	times  []kernel.Time  // of those
	counts []int          // of open connections: at the end of the run, and after each overtime
}

// noteDial follows the connections that servers dial.
func (w *Watcher) noteDial(site kernel.Site) {
	if site.Op != kernel.OpConnect || !slices.Contains(w.machines.Group(machines.Servers), w.machines.Of(site.Node)) {
		return
	}
	i := slices.IndexFunc(w.dialSites, func(d *dialSite) bool {
		return d.node == site.Node && d.boot == site.Node.Boot() && slices.Equal(d.stack, site.Call.Code.Stack)
	})
	if i < 0 {
		i = len(w.dialSites)
		added := &dialSite{node: site.Node, boot: site.Node.Boot(), stack: site.Call.Code.Stack}
		w.dialSites = append(w.dialSites, added)
	}
	d := w.dialSites[i]
	d.dials, d.times = append(d.dials, site.Call), append(d.times, w.sim.Now())
}

// openSince counts the open connections that were dialed since a time.
func (d *dialSite) openSince(since kernel.Time) (open int) {
	for i, call := range d.dials {
		if !call.Closed && d.times[i] >= since && d.node.Alive() && d.node.Boot() == d.boot {
			open++
		}
	}
	return open
}

// Inspect reports a call site whose open connections grow with the length of the run. If a site looks
// like that at the end of a run, the run goes on until that is known.
func (w *Watcher) Inspect(length time.Duration) {
	end := w.sim.Now()
	suspects := slices.DeleteFunc(slices.Clone(w.dialSites), func(d *dialSite) bool {
		d.counts = []int{d.openSince(0)}
		return d.counts[0] < manyConnections || d.openSince(end.Add(-length/2)) < manyConnections/4
	})
	if w.sim.Failure() != nil {
		return
	}
	for i := 0; i < overtimes && slices.ContainsFunc(suspects, (*dialSite).grows); i++ {
		if w.sim.RunUntil(w.sim.Now().Add(length)).Reason != kernel.StopTime {
			w.brokeInOvertime = true
			break
		}
		for _, d := range suspects {
			d.counts = append(d.counts, d.openSince(0))
		}
	}
	for _, d := range suspects {
		w.judgeConnections(d, end)
	}
}

// grows reports whether each overtime so far has added connections.
func (d *dialSite) grows() bool {
	for i := 1; i < len(d.counts); i++ {
		if d.counts[i]-d.counts[i-1] < manyConnections/2 {
			return false
		}
	}
	return true
}

// judgeConnections reports a leak, or that the overtime could not tell a leak from a pool.
func (w *Watcher) judgeConnections(d *dialSite, end kernel.Time) {
	open, isLeak := d.counts[len(d.counts)-1], d.grows() && !w.brokeInOvertime
	text := fmt.Sprintf("the connections that %s dials at %v pile up", d.node.Name(), d.stack[0])
	const advice = "; close them, or the bodies of their responses"
	switch stoppedDialing := d.times[len(d.times)-1] <= end && open == d.counts[0]; {
	case isLeak && w.failOnLeaks:
		text += advice + fmt.Sprintf("\n%d were open at %v, and %d when the run had gone on until %v",
			d.counts[0], end, open, w.sim.Now())
		w.sim.Fail(kernel.Failure{Kind: simgo.KindLeak, Check: simgo.KindLeak, Node: d.node.Name(), Message: text})
	case isLeak:
		w.warn(run.Remark{Text: "connection leak: " + text + advice, Times: open, Most: true})
	case d.grows() || stoppedDialing:
		text += ", unless they are a pool; a workload that can go on after the run would tell"
		w.warn(run.Remark{Text: text, Times: open, Most: true})
	}
}
