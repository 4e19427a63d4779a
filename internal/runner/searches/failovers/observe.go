package failovers

import (
	"cmp"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/history"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/takeover"
)

// Observation is what the search learns from one of its runs. Workers send it as JSON.
type Observation struct {
	// These fields are for a run without faults.
	Cluster     *run.Cluster `json:",omitempty"`
	Takedowns   []Takedown   `json:",omitempty"`
	HasPrograms bool         `json:",omitempty"`
	// MayCrashAtStart says that a fault may strike a server in its first start.
	MayCrashAtStart bool            `json:",omitempty"`
	Moments         []OperationTime `json:",omitempty"` // one successful operation for each function; empty without a history

	// These fields are for a run with faults.
	Fired bool // all of its faults have happened
	// These fields are what [takeover.Measure] says of the first outage. They are zero if it has waited for a trigger.
	Takeover  time.Duration
	IsStalled bool

	// Played is for a chain. It says for each link that is over whether its moment has come.
	Played []bool `json:",omitempty"`
}

// OperationTime says when an operation has run.
type OperationTime struct {
	IdleAt       time.Duration // a moment before it, at which as few operations as possible were running
	Call, Return time.Duration
}

// Observe implements [run.Experiment].
func (r *Run) Observe(x *run.Result) any {
	h, faults := x.System.History, x.System.Injector.Faults()
	if len(r.Outages) == 0 {
		cluster := x.System.Cluster()
		return &Observation{
			Cluster:     &cluster,
			Takedowns:   takedownsIn(cluster.Allowed, ways),
			HasPrograms: x.System.HasPrograms,
			Moments:     moments(h, cluster),

			// The call sites of a scenario's first round have those crashes.
			MayCrashAtStart: (x.System.HasColdStarts || cluster.Ready == 0) && !cluster.HasListedOperations,
		}
	}
	o := &Observation{Fired: true}
	for n, outage := range r.Outages {
		o.Fired = o.Fired && slices.ContainsFunc(faults, func(f fault.Fault) bool {
			isOwn := f.ID == outage.faultID(n) || outage.isInFirstStart() && run.IsOfStartUp(f)
			return isOwn && (f.Outcome == fault.Fired || f.Outcome == fault.Inert)
		})
	}
	if first := r.Outages[0]; o.Fired && first.Trigger == "" && first.For > 0 {
		away := takeover.Outage{Start: first.At, End: first.At + first.For}
		o.Takeover, o.IsStalled = takeover.Measure(h.All(), away, x.System.Cluster().Writes)
	}
	return o
}

// A system works for its time with faults divided by warmUpDivisor before its first fault, so that it has some state to lose.
const warmUpDivisor = 16

// moments picks the first successful operation of each function, once the system has worked for a while. Of the time from the
// first success to the quiet phase, it leaves half to the faults.
func moments(h *history.History, cluster run.Cluster) (picked []OperationTime) {
	if cluster.HasListedOperations {
		return listedMoments(h, cluster)
	}
	var successes []*history.Operation
	for op := range h.All() {
		isWatched := op.Status == history.OK && cluster.Writes.Group(op) != ""
		if isWatched && op.Invoke.Time > cluster.Ready && op.Return.Time < cluster.Quiet {
			successes = append(successes, op)
		}
	}
	if len(successes) == 0 {
		return nil
	}
	began := successes[0].Return.Time
	successes = slices.DeleteFunc(successes, func(op *history.Operation) bool { return op.Return.Time > (began+cluster.Quiet)/2 })
	earliest := min(began+(cluster.Quiet-began)/warmUpDivisor, successes[len(successes)-1].Invoke.Time)
	var functions []string
	for _, op := range successes {
		if name := cluster.Writes.Group(op); op.Invoke.Time >= earliest && !slices.Contains(functions, name) {
			functions = append(functions, name)
			picked = append(picked, OperationTime{IdleAt: idleBefore(h, op, cluster.Ready), Call: op.Invoke.Time, Return: op.Return.Time})
		}
	}
	slices.SortStableFunc(picked, func(a, b OperationTime) int { return cmp.Compare(a.Call, b.Call) })
	return picked
}

// listedMoments returns all successful operations. The work that an operation leaves behind has had the most time right
// before the next call, so that is the idle moment.
func listedMoments(h *history.History, cluster run.Cluster) (all []OperationTime) {
	for op := range h.All() {
		if idleAt := op.Invoke.Time - time.Millisecond; op.Status == history.OK && idleAt > cluster.Ready && op.Return.Time < cluster.Quiet {
			all = append(all, OperationTime{IdleAt: idleAt, Call: op.Invoke.Time, Return: op.Return.Time})
		}
	}
	return all
}

// idleBefore returns the middle between an operation's call and the latest call or return before it.
func idleBefore(h *history.History, op *history.Operation, ready time.Duration) time.Duration {
	latest := ready
	for other := range h.All() {
		for _, at := range [...]time.Duration{other.Invoke.Time, other.Return.Time} {
			if at < op.Invoke.Time {
				latest = max(latest, at)
			}
		}
	}
	return (latest + op.Invoke.Time) / 2
}
