package faultline

import (
	"fmt"
	"maps"
	"slices"

	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/kernel"
)

const (
	// manyConnections is how many open connections from one call site are worth a longer look.
	manyConnections = 8
	// overtimes is for how many more lengths of the run their number must grow to be a leak. A pool stops growing.
	overtimes = 3
)

// dialSite is a call site at which one process has dialed.
type dialSite struct {
	node  *kernel.Node
	boot  int
	stack []kernel.Frame
	dials []*kernel.Call // whose connections may be open
	times []kernel.Time  // of those
}

// noteDial follows the connections that servers dial.
func (w *World) noteDial(site kernel.Site) {
	if site.Op != kernel.OpConnect || !slices.Contains(w.group("servers"), w.node(site.Node)) {
		return
	}
	i := slices.IndexFunc(w.dialSites, func(d *dialSite) bool {
		return d.node == site.Node && d.boot == site.Node.Boot() && slices.Equal(d.stack, site.Call.Code.Stack)
	})
	if i < 0 {
		i = len(w.dialSites)
		w.dialSites = append(w.dialSites, &dialSite{node: site.Node, boot: site.Node.Boot(), stack: site.Call.Code.Stack})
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

// inspectConnections reports a call site whose open connections grow with the length of the run. If a site looks
// like that at the end of a run, the run goes on until that is known.
func (w *World) inspectConnections() {
	end, length := w.sim.Now(), w.opt.Duration-w.readyAt()
	atEnd := map[*dialSite]int{}
	growing := slices.DeleteFunc(slices.Clone(w.dialSites), func(d *dialSite) bool {
		atEnd[d] = d.openSince(0)
		return atEnd[d] < manyConnections || d.openSince(end.Add(-length/2)) == 0
	})
	before := maps.Clone(atEnd)
	for range overtimes {
		if len(growing) == 0 || w.sim.Failure() != nil || w.sim.RunUntil(w.sim.Now().Add(length)).Reason != kernel.StopTime {
			return
		}
		growing = slices.DeleteFunc(growing, func(d *dialSite) bool {
			added := d.openSince(0) - before[d]
			before[d] += added
			return added < manyConnections/2
		})
	}
	for _, d := range growing {
		text := fmt.Sprintf("the connections that %s dials at %v pile up; close them, or the bodies of their responses",
			d.node.Name(), d.stack[0])
		if w.opt.Leaks != FailOnLeaks {
			w.programs.addRemark(run.Remark{Text: "leak: " + text, Times: before[d], Most: true})
			continue
		}
		text += fmt.Sprintf("\n%d were open at %v, and %d when the run had gone on until %v", atEnd[d], end, before[d], w.sim.Now())
		w.sim.Fail(kernel.Failure{Kind: KindLeak, Check: KindLeak, Node: d.node.Name(), Message: text})
		return
	}
}
