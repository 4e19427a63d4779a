package baseline

import (
	"cmp"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/history"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/workload/internal/anomaly"
	"github.com/hmdsefi/faultline/workload/internal/cluster"
	"github.com/hmdsefi/faultline/workload/internal/liveness"
	"github.com/hmdsefi/faultline/workload/internal/ops"
)

// The baseline keeps each server outside of the core, and each pair that the test promises to do without. That tests the promise
// Progress, and shows the takeover. It uses a pause if the test has pauses. Peers notice that fault last, because it resets no connection.

const (
	// largestSmallCluster is up to how many servers the baseline leaves out each one by itself.
	largestSmallCluster = 7
	// longestOptionalTakeover is how long it waits for a takeover that the test has not promised. Only the pace depends on that.
	longestOptionalTakeover = 3 * time.Minute
)

// trial is one core that has not served a workload.
type trial struct {
	workload  string
	outsiders []string
}

// tryCores tries the cores. The first stall is the finding. The later trials wait less, and only complete its advice.
func (r *Run) tryCores() {
	r.awaitShards()
	var stalls []trial
	var first *anomaly.Anomaly
	isMeasuring := r.Spec.Takeover == 0
	for _, outsiders := range r.coreTrials() {
		names := cluster.NamesOf(outsiders)
		var served []string
		r.Simulator(func() { served = r.Served(outsiders) })
		isExplained := func(t trial) bool { return len(cluster.Except(t.outsiders, names)) == 0 || len(names) > 1 }
		switch {
		case r.found != nil:
			return
		case len(served) == 0 && isMeasuring && slices.Contains(r.Servers, outsiders[0]):
			isMeasuring = r.measureOptional(outsiders)
		case len(served) > 0 && !slices.ContainsFunc(stalls, isExplained):
			for _, found := range r.tryCore(outsiders, served, first == nil) {
				first, stalls = cmp.Or(first, found), append(stalls, trial{found.Workload, names})
			}
		}
	}
	if first != nil {
		r.result.Stall = &liveness.Stall{Workload: first.Workload, Outsiders: stalls[0].outsiders, Line: r.lineFor(stalls)}
		r.Find(liveness.WithLine(first, r.result.Stall.Line))
	}
}

// awaitShards writes everywhere while all servers are healthy. A shard may still have its first election, and an administrative
// operation may have caused one.
func (r *Run) awaitShards() {
	p := r.stage.NewPatient(r.Client)
	p.Deadline, p.LeastTimeout = r.patience(), r.Timeout
	for _, w := range r.Workloads {
		if r.found == nil {
			r.Find(p.Write(w))
		}
	}
	r.result.Start = slices.Max(append(p.Waits, r.result.Start))
	for _, w := range r.Workloads {
		if r.found == nil {
			r.Find(r.result.Usual.ObserveTurns(p, w))
		}
	}
}

// coreTrials returns the servers to leave out, trial by trial. Together the trials have each server, and each pair of servers that
// some workload must do without.
func (r *Run) coreTrials() (trials [][]*kernel.Node) {
	r.Simulator(func() {
		servers := slices.DeleteFunc(r.All(), func(n *kernel.Node) bool { return !n.Alive() || len(r.WaysFor(n)) == 0 })
		for _, workload := range r.Cluster.Workloads {
			trials = r.coverPairs(trials, servers, workload)
		}
		var singles [][]*kernel.Node
		for _, server := range servers {
			isCovered := slices.ContainsFunc(trials, func(trial []*kernel.Node) bool { return slices.Contains(trial, server) })
			if len(servers) > 1 && (len(servers) <= largestSmallCluster || !isCovered) {
				singles = append(singles, []*kernel.Node{server})
			}
		}
		trials = append(singles, trials...)
	})
	return trials
}

// coverPairs adds trials until each pair that a workload must do without is in one. Each trial leaves out as many servers as it may.
func (r *Run) coverPairs(trials [][]*kernel.Node, servers []*kernel.Node, workload string) [][]*kernel.Node {
	isCovered := func(a, b *kernel.Node) bool {
		return slices.ContainsFunc(trials, func(trial []*kernel.Node) bool {
			return slices.Contains(trial, a) && slices.Contains(trial, b) && r.Suffices(workload, trial)
		})
	}
	for i, a := range servers {
		for k, b := range servers[i+1:] {
			trial := []*kernel.Node{a, b}
			if !r.Suffices(workload, trial) || isCovered(a, b) {
				continue
			}
			var fresh, others []*kernel.Node
			for _, n := range cluster.Except(slices.Concat(servers[i+k+2:], servers[:i+k+2]), trial) {
				if isCovered(a, n) && isCovered(b, n) {
					others = append(others, n)
				} else {
					fresh = append(fresh, n)
				}
			}
			for _, n := range append(fresh, others...) {
				if r.Suffices(workload, append(slices.Clip(trial), n)) {
					trial = append(trial, n)
				}
			}
			trials = append(trials, trial)
		}
	}
	return trials
}

// tryCore returns an anomaly for each of some workloads that does not serve without some servers. It writes first, because
// the first write shows the takeover.
func (r *Run) tryCore(outsiders []*kernel.Node, served []string, isFirst bool) (stalls []*anomaly.Anomaly) {
	p := r.leaveOut(outsiders)
	for _, w := range r.Workloads {
		if !slices.Contains(served, w.Name()) {
			continue
		}
		if !isFirst || len(stalls) > 0 {
			p.Deadline = min(p.Deadline, r.pace().Usual)
		}
		found := p.Write(w)
		if found == nil {
			found = p.Read(w)
		}
		if found != nil && found.Check != anomaly.Progress {
			r.Find(found)
		} else if found != nil {
			stalls = append(stalls, found)
		}
	}
	r.heal(p)
	return stalls
}

// measureOptional measures a takeover that the test has not promised, and reports whether there was one.
func (r *Run) measureOptional(outsiders []*kernel.Node) bool {
	p := r.leaveOut(outsiders)
	p.Deadline = longestOptionalTakeover
	found := p.Write(r.Workloads[0])
	r.heal(p)
	return found == nil || len(p.Waits) > 0
}

// measureOutsideOfTest pauses each server of a test whose faults keep no server away. Other faults can still cause a takeover,
// as an error of the disk does. The system has promised nothing for these pauses, so they come after the verdict.
func (r *Run) measureOutsideOfTest() {
	if r.Spec.Takeover > 0 || len(r.Members.Current) < 2 || len(r.coreTrials()) > 0 {
		return
	}
	r.first.HasLeftTheTest = true
	for _, server := range r.Members.Current[:min(len(r.Members.Current), largestSmallCluster)] {
		if server.Alive() && !r.measureOptional([]*kernel.Node{server}) {
			return
		}
	}
}

// leaveOut keeps some servers outside of the core. The returned client has short timeouts at first, so that a request which hangs
// spoils a measurement only a little.
func (r *Run) leaveOut(outsiders []*kernel.Node) *liveness.Patient {
	liveness.Strike(r.Client, func() {
		r.Pace = r.pace()
		for _, server := range outsiders {
			if ways := r.WaysFor(server); len(ways) > 0 {
				r.LeaveOut(server, ways[0])
			} else if r.first.HasLeftTheTest {
				r.LeaveOut(server, fault.Allowance{Rule: fault.Rule{Kind: fault.Pause}})
			}
		}
		r.stage.Note(nil)
	})
	p := r.stage.NewCorePatient(r.Client)
	p.LeastTimeout = max(shortestPause, 8*r.result.Latency, 2*r.slowestFunction())
	return p
}

// slowestFunction returns the least time that each function has been seen to need.
func (r *Run) slowestFunction() (slowest time.Duration) {
	fastest := map[string]time.Duration{}
	for _, op := range r.History.All {
		if took := op.Return.Time - op.Invoke.Time; op.Status == history.OK && !ops.FunctionOf(op).IsDelivery {
			fastest[op.Function] = min(cmp.Or(fastest[op.Function], took), took)
		}
	}
	for _, took := range fastest {
		slowest = max(slowest, took)
	}
	return slowest
}

// heal notes the waits of a trial, and lets the outsiders catch up.
func (r *Run) heal(p *liveness.Patient) {
	longest := slices.Max(append(p.Waits, 0))
	r.result.Takeover = max(r.result.Takeover, longest)
	if len(p.Waits) > 0 && longest > 2*p.Waits[0]+r.pace().Tick+8*p.LeastTimeout {
		r.result.ShardTakeover = max(r.result.ShardTakeover, longest)
	}
	liveness.Strike(r.Client, func() {
		r.Injector().EndCoreStep()
		r.stage.Note(nil)
	})
	r.Sleep(max(2*longest, time.Second))
}

// lineFor returns the declaration that would allow the stalls of the first workload that has one.
func (r *Run) lineFor(stalls []trial) string {
	first := stalls[0]
	var needed, stalled []string
	for _, t := range stalls {
		if t.workload == first.workload && len(t.outsiders) == 1 {
			needed = append(needed, t.outsiders...)
		}
		if slices.Equal(t.outsiders, first.outsiders) {
			stalled = append(stalled, t.workload)
		}
	}
	workload := first.workload
	if len(stalled) == len(r.Workloads) {
		workload = ""
	}
	if len(cluster.Except(r.Names, needed)) == 0 {
		needed = nil
	}
	return liveness.Line(r.Cluster, workload, needed, len(r.Members.Founders)-len(first.outsiders)+1)
}
