package baseline

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/history"
	"github.com/hmdsefi/faultline/internal/runner/world/machines"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/workload/internal/anomaly"
	"github.com/hmdsefi/faultline/workload/internal/cluster"
	"github.com/hmdsefi/faultline/workload/internal/liveness"
	"github.com/hmdsefi/faultline/workload/internal/ops"
	"github.com/hmdsefi/faultline/workload/internal/spec"
)

// This file tries the promises that no other run has the time for, and the functions that change the cluster for good.

// tryReplacement demands that a spare can join, and that a server can be removed.
func (r *Run) tryReplacement() {
	m := &r.Members
	if len(m.Spares) > 0 {
		r.Enlist(m.Spares[0])
		liveness.Strike(r.Client, m.Spares[0].Start)
		r.finishChange()
	}
	if founders := r.Removable(r.result.Mute()); m.Remove != nil && len(founders) > 0 && !r.HasFailed() {
		r.Simulator(func() { m.Begin(cluster.Change{Server: founders[len(founders)-1], Removes: true}) })
		r.finishChange()
		r.result.MayShrink = len(m.Spares) == 0
	}
}

func (r *Run) finishChange() {
	r.Await(func(waited time.Duration) error {
		if got, isDone := r.askForChange(); !isDone {
			const format = "%s fails at every server; this is its last call after %v:\n\t%v"
			return fmt.Errorf(format, ops.FunctionOf(got).Field, waited, got)
		}
		return nil
	})
}

// askForChange asks the servers for the pending change. It returns the last call.
func (r *Run) askForChange() (last *history.Operation, isDone bool) {
	var change *cluster.Change
	r.Simulator(func() { change = r.Members.Unfinished() })
	got := r.CallAny(0, r.Members.OperationOf(change))
	if got.IsOK() {
		r.Simulator(func() { r.Confirm(change, 0) })
	}
	return got.Operation, got.IsOK()
}

// tryShrinking removes one more server from a cluster that has its first size. A system with a fixed number of copies may refuse.
// A cluster that confirms the removal must go on working.
func (r *Run) tryShrinking() {
	m := &r.Members
	founders := r.Removable(r.result.Mute())
	hasQuorum := slices.ContainsFunc(r.Cluster.Workloads, func(workload string) bool { return r.Spec.NeedOf(workload).Quorum > 0 })
	if m.Remove == nil || len(m.Spares) == 0 || len(founders) < 2 || hasQuorum {
		return
	}
	r.Simulator(func() { m.Begin(cluster.Change{Server: founders[0], Removes: true}) })
	for began := r.Now(); r.Now()-began <= r.Pace.Usual; r.Sleep(time.Second) {
		if _, r.result.MayShrink = r.askForChange(); r.result.MayShrink {
			r.recover()
			return
		}
	}
}

// tryWindows repeats a request of each workload that deduplicates, shortly before the system may forget it. The shortest window comes first.
func (r *Run) tryWindows() {
	windowOf := func(w *ops.Sent) time.Duration { return cmp.Or(r.Spec.Windows[w.Function.Workload], spec.Forever) }
	var sent []*ops.Sent
	for _, w := range r.Workloads {
		if _, deduplicates := r.Spec.Windows[w.Name()]; !deduplicates {
			continue
		}
		if r.Succeed(w.Touch); !r.HasFailed() {
			sent = append(sent, r.History.Sent[len(r.History.Sent)-1])
			r.Succeed(w.Touch) // a repeat that takes effect again then replaces a later write
		}
	}
	slices.SortStableFunc(sent, func(a, b *ops.Sent) int { return cmp.Compare(windowOf(a), windowOf(b)) })
	for _, w := range sent {
		margin, ok := r.AwaitEndOf(w.First, r.Spec.Windows[w.Function.Workload], "the window of Deduplicated")
		if !ok {
			return
		}
		until := min(w.First.Invoke.Time+windowOf(w)-margin/4, r.Now()+spec.DefaultDeadline)
		mayRepeat := func() bool {
			isInMemory := !r.Spec.Persistence && !r.History.FollowsLastRestart(w.First)
			return r.Now()+r.Timeout < until && !isInMemory
		}
		r.Timeout = min(r.Pace.Timeout, margin/4)
		for node := r.Accepting(); mayRepeat() && !r.Repeat(0, w, node).IsOK(); node = r.After(node) {
			r.Sleep(max(r.Pace.Tick, margin/64))
		}
	}
	if r.Timeout = max(r.Spec.Timeout, sampleTimeout); len(sent) == 0 || r.HasFailed() {
		return
	}
	r.recover()
	for _, w := range r.Workloads {
		if _, isSubscribed := w.(Subscribed); isSubscribed && r.found == nil {
			r.Find(r.read(w, r.Write(w.Touch)))
		}
	}
	if r.found != nil {
		r.found.Err = fmt.Errorf("%w\na client has repeated a request, because the workload is Deduplicated; "+
			"if the system needs an ID for that, send {id} or Call.RequestID", r.found.Err)
	}
}

// Limited is a workload with promises that last only up to a limit.
type Limited interface {
	// TryLimits takes the system close to those limits.
	TryLimits(r *Run)
}

func (r *Run) tryLimits() {
	for _, w := range r.Workloads {
		if limited, ok := w.(Limited); ok {
			limited.TryLimits(r)
		}
	}
}

// AwaitEndOf waits until a margin before the end of a call's lifetime, and reports whether it could. A lifetime of 0 means
// forever. name says where the test has set it.
//
// Hours of heartbeats would cost minutes, so it pauses all servers for a long wait. Their clocks go on.
func (r *Run) AwaitEndOf(call *history.Operation, lifetime time.Duration, name string) (margin time.Duration, ok bool) {
	const longestCheapWait = time.Minute
	if r.HasFailed() {
		return 0, false
	}
	age := cmp.Or(lifetime, spec.Forever)
	margin = min(age/2, max(age/16, 16*r.result.Latency, 16*r.result.Slowest)) // for a call, and for clocks that drift
	at := call.Invoke.Time + age - margin
	switch wait := at - r.Now(); {
	case r.HasFaults(fault.Pause):
		if wait > max(longestCheapWait, 2*r.Pace.Usual) {
			r.pauseAll(wait - r.Pace.Usual) // they must recover, because their timers have all expired
		}
	case wait > spec.DefaultDeadline && lifetime > 0:
		const format = "%s is %v, and no run can test that, because the servers would have to be paused for that time; " +
			"add a rule for fault.Pause, or let the system and the test have a limit of at most %v"
		r.Fail(fmt.Errorf(format, name, lifetime, spec.DefaultDeadline))
		return 0, false
	case wait > spec.DefaultDeadline: // the system promises no end, so any age tests something
		return margin, true
	}
	r.Sleep(max(at-r.Now(), 0))
	return margin, true
}

// pauseAll pauses the servers that run for some time.
func (r *Run) pauseAll(d time.Duration) {
	var paused []*kernel.Node
	liveness.Strike(r.Client, func() {
		paused = slices.DeleteFunc(r.All(), func(n *kernel.Node) bool { return n.State() != kernel.Up })
		for _, server := range paused {
			server.Pause()
		}
	})
	r.Sleep(d)
	liveness.Strike(r.Client, func() {
		for _, server := range paused {
			server.Resume()
		}
	})
}

// tryPowerLoss finds callback servers that keep their data outside the simulation, where no fault can reach it.
func (r *Run) tryPowerLoss() {
	var holders []*machines.Machine
	if r.Simulator(func() { holders = r.disklessMachines() }); len(holders) == 0 {
		return
	}
	for _, w := range r.Workloads {
		r.Succeed(w.Touch)
	}
	r.first.HasLeftTheTest = true
	for _, m := range holders {
		liveness.Strike(r.Client, m.PowerLoss)
	}
	for _, m := range holders {
		liveness.Strike(r.Client, m.Start)
	}
	known := len(r.History.All)
	for _, w := range r.Workloads {
		r.look(w, r.Pace.Usual)
	}
	for _, read := range r.History.All[known:] {
		values := ops.ValuesOf(read.Output)
		hasWritten := func(op *history.Operation) bool { return slices.Contains(ops.ValuesIn(op), values[0]) }
		if len(values) > 0 && values[0] != "0" && !slices.ContainsFunc(r.History.All[known:], hasWritten) {
			r.Fail(fmt.Errorf("data has survived a power loss of all servers, although no simulated disk was written: %v\n"+
				"no fault reaches real files or the test's variables; store the data with Node.Disk, and run faultline vet to find real files", read))
		}
	}
}

// look reads each part of a workload at some server, also a part that a read consumes. It waits that long for each.
func (r *Run) look(w liveness.Workload, deadline time.Duration) *anomaly.Anomaly {
	var goals []liveness.Goal
	r.Simulator(func() {
		for _, part := range w.Parts() {
			goals = append(goals, liveness.Goal{Next: part.Read, Harm: "no server serves reads"})
		}
	})
	p := r.stage.NewPatient(r.Client)
	p.Deadline = deadline
	return p.Reach(w.Name(), goals...)
}

// disklessMachines returns the machines other than clients, if the test's faults let them crash, and none has written to its disk.
func (r *Run) disklessMachines() (all []*machines.Machine) {
	mayCrash := slices.ContainsFunc([]fault.Kind{fault.Kill, fault.PowerLoss, fault.Outage}, r.HasFaults)
	if !mayCrash || !r.HasCallbacks || !r.Spec.Persistence {
		return nil
	}
	for _, m := range r.Parts.Machines.All() {
		switch {
		case m == nil || slices.Contains(r.Parts.Machines.Group(machines.Clients), m) || !m.Alive():
		case m.Kind != machines.Callback || m.IsKeptUp || m.HasWritten():
			return nil
		default:
			all = append(all, m)
		}
	}
	return all
}
