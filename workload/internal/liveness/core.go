package liveness

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/workload/internal/anomaly"
	"github.com/hmdsefi/faultline/workload/internal/client"
	"github.com/hmdsefi/faultline/workload/internal/cluster"
)

// Stall is a core that has not served a workload.
type Stall struct {
	Workload  string
	Outsiders []string
	// Line is the argument of Add that declares this behavior.
	Line string
}

// Strike does something to the servers, in an event of its own.
func Strike(me *client.Client, f func()) {
	me.Simulator(func() { me.Parts.Sim.After(0, f) })
	me.Sleep(time.Microsecond)
}

// serveFromCore is the first step. It does nothing in a run that keeps no server outside of the core.
func (s *Stage) serveFromCore(me *client.Client) *anomaly.Anomaly {
	if !me.Spec.Progress {
		return nil
	}
	ownChecksNeed := s.ownChecksNeed()
	me.Process.SleepUntil(kernel.Time(me.Quiet() + ownChecksNeed))
	var served []string
	Strike(me, func() {
		if s.formCore(); len(me.Outsiders()) > 0 {
			served = me.Served(slices.Concat(me.Unfit(), me.Outsiders()))
		}
		s.Note(nil)
	})
	if served == nil {
		return nil
	}
	workloads := slices.DeleteFunc(slices.Clone(s.Workloads), func(w Workload) bool { return !slices.Contains(served, w.Name()) })
	p := s.NewCorePatient(me)
	for _, step := range []func(Workload) *anomaly.Anomaly{p.Read, p.Write} { // a write could hide what a read would show
		for _, w := range workloads {
			if found := step(w); found != nil {
				return found
			}
		}
	}
	s.slowest = slices.Max(append(p.Waits, s.slowest))
	Strike(me, me.Injector().EndCoreStep)
	me.Sleep(ownChecksNeed)
	return nil
}

// formCore keeps servers outside of the core. The schedule or the search names some of them. Whatever they say, some workload
// keeps its quorum.
func (s *Stage) formCore() {
	c := s.clients
	c.Injector().BeginCoreStep(func(f fault.Fault, nodes []*kernel.Node) bool {
		isPromised := f.Kind != fault.StallDisk || slices.ContainsFunc(c.CoreWays(), func(way fault.Allowance) bool { return way.Rule.Kind == f.Kind })
		return isPromised && len(cluster.Except(nodes, c.All())) == 0 && len(c.Served(slices.Concat(c.Unfit(), c.Outsiders(), nodes))) > 0
	})
	if c.Parts.Plan.DrawsCore() {
		s.drawCore(kernel.Seq{Stream: c.Parts.Sim.Again(c.Parts.Sim.Stream("workload/core"))})
	}
}

// drawCore leaves servers out until one workload has just its quorum. Half of the runs have no core, unless they ask for one.
func (s *Stage) drawCore(draws kernel.Seq) {
	c := s.clients
	isScripted := len(c.Parts.Plan.Rules()) == 0
	away := slices.Concat(c.Unfit(), c.Outsiders())
	workloads := c.Served(away)
	if len(workloads) == 0 || draws.Below(2) == 0 && len(c.Outsiders()) == 0 && !isScripted {
		return
	}
	workload, order := workloads[draws.Below(uint64(len(workloads)))], s.drawOrder(&draws, isScripted)
	if stall := s.Suspect; stall != nil && draws.Below(2) == 0 && slices.Contains(workloads, stall.Workload) {
		workload, order = stall.Workload, withFirst(order, stall.Outsiders)
	}
	for _, server := range cluster.Except(order, c.Outsiders()) {
		if ways := c.WaysFor(server); len(ways) > 0 && c.Suffices(workload, append(slices.Clip(away), server)) {
			c.LeaveOut(server, ways[draws.Below(uint64(len(ways)))])
			away = append(away, server)
		}
	}
}

// drawOrder returns the servers in the order in which they are left out. The leader often comes first. The server that was
// away usually comes last, so that the core needs it. A script's last outage goes on instead.
func (s *Stage) drawOrder(draws *kernel.Seq, isScripted bool) []*kernel.Node {
	c := s.clients
	order := c.All()
	for i := range order {
		k := draws.Below(uint64(i + 1))
		order[i], order[k] = order[k], order[i]
	}
	if draws.Below(2) == 0 {
		order = withFirst(order, []string{c.History.Confirmer})
	}
	wasAway := s.lastVictims()
	switch {
	case isScripted:
		return withFirst(order, wasAway)
	case draws.Below(4) > 0:
		return withFirst(order, cluster.Except(cluster.NamesOf(order), wasAway))
	}
	return order
}

// lastVictims returns the servers that the latest outage has hit.
func (s *Stage) lastVictims() []string {
	var last fault.Fault
	for _, f := range s.clients.Injector().Faults() {
		if f.Outcome == fault.Fired && f.Kind.TakesOut() && !f.IsOutsideCore() && f.At+f.For >= last.At+last.For {
			last = f
		}
	}
	return last.Nodes
}

// withFirst moves the servers with some names to the front.
func withFirst(servers []*kernel.Node, names []string) []*kernel.Node {
	others := slices.DeleteFunc(slices.Clone(servers), func(n *kernel.Node) bool { return slices.Contains(names, n.Name()) })
	return append(cluster.Except(servers, others), others...)
}

// NewCorePatient returns the patient client for a core.
func (s *Stage) NewCorePatient(me *client.Client) *Patient {
	p := &Patient{Client: me, Deadline: me.Spec.Deadline(), LeastTimeout: me.Pace.Timeout, Verdict: s.Verdict}
	p.Complain = func(workload string, g Goal, waited time.Duration, err error) *anomaly.Anomaly {
		harm := "no write succeeds"
		if g.isRead {
			harm = "no read succeeds"
		}
		harm = cmp.Or(g.Harm, harm) + ", although enough servers are connected"
		var outsiders []string
		me.Simulator(func() { outsiders = cluster.NamesOf(me.Outsiders()) })
		err = fmt.Errorf("%s\nthe other servers have had %v to do without %s; these are the last calls:\n%w",
			harm, waited.Round(time.Second), strings.Join(outsiders, " and "), err)
		return &anomaly.Anomaly{Check: anomaly.Progress, Harm: harm, Err: anomaly.Declarable(err, s.lineFor(workload, outsiders)), Outlook: anomaly.Open}
	}
	return p
}

// WithLine returns the anomaly of a stall with other advice.
func WithLine(found *anomaly.Anomaly, line string) *anomaly.Anomaly {
	changed := *found
	changed.Err = anomaly.Declarable(errors.Unwrap(found.Err), line)
	return &changed
}

// lineFor returns the declaration that would allow a stall. The baseline knows best, because it has tried other cores too.
func (s *Stage) lineFor(workload string, outsiders []string) string {
	switch c := s.clients; {
	case s.Suspect != nil && s.Suspect.Workload == workload && s.Suspect.Line != "":
		return s.Suspect.Line
	case len(outsiders) == 1 && !c.Members.HasChanged:
		return Line(c.Cluster, workload, outsiders, 0)
	default:
		return Line(c.Cluster, workload, nil, len(c.Members.Current)-len(outsiders)+1)
	}
}

// Line returns the argument of Add which says that a workload needs some servers, or else a quorum. workload is empty for all.
func Line(c *cluster.Cluster, workload string, servers []string, quorum int) string {
	field := fmt.Sprint("Quorum: ", min(max(quorum, 1), len(c.Members.Founders)))
	if len(servers) > 0 {
		quoted := make([]string, len(servers))
		for i, name := range servers {
			quoted[i] = strconv.Quote(name)
		}
		field = "Servers: []string{" + strings.Join(quoted, ", ") + "}"
	}
	if workload != "" && len(c.Workloads) > 1 {
		field += ", For: workload." + workload + "{}"
	}
	return "workload.Needs{" + field + "}"
}
