// Package baseline is the first run of a test. It starts from empty disks, and has one client. That client tries the user's
// functions, learns where values stand in responses, and measures the pace. It then takes the system through the liveness rule.
//
// Its history is judged like any other. Nothing that it sees weakens a check.
package baseline

import (
	"cmp"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/world"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/workload/internal/anomaly"
	"github.com/hmdsefi/faultline/workload/internal/client"
	"github.com/hmdsefi/faultline/workload/internal/liveness"
	"github.com/hmdsefi/faultline/workload/internal/ops"
	"github.com/hmdsefi/faultline/workload/internal/spec"
)

// Workload is what the baseline needs of one workload.
type Workload interface {
	liveness.Workload
	// Sample tries each function. It calls [Run.Fail] if a function is wrong.
	Sample(r *Run)
}

// Config is what the baseline gets.
type Config struct {
	Workloads []Workload
	Admins    []ops.Admin
	// Sizables are the workloads that get large values.
	Sizables []Sizable
	// Liveness has no observations yet.
	Liveness liveness.Config
}

// Result is what the baseline has seen. The other runs only read it.
type Result struct {
	client.Measurements
	// ShardTakeover is how long the slowest shard has needed to do without a server. It is 0 if all have recovered together.
	ShardTakeover time.Duration

	// HasSamples says that each function has been tried. No history can be judged without that.
	HasSamples bool
	Usual      *liveness.Usual // nil if the run has failed before
	Stall      *liveness.Stall // the first one; may be nil

	FirstConfirmer string
	MayShrink      bool // the cluster lets a member go without a replacement
	Capacities     map[string]ops.Capacity
}

// Mute returns the servers that have never responded to a client.
func (r *Result) Mute() []string {
	if r.Usual == nil {
		return nil
	}
	return r.Usual.Mute
}

// Run is the client of the baseline.
type Run struct {
	*client.Client
	Config
	result *Result
	first  *world.Baseline
	stage  *liveness.Stage

	mistake error            // the first one in the test; the later expectations make no calls
	found   *anomaly.Anomaly // the first promise that the system has broken
}

const (
	sampleTimeout = 10 * time.Second // of a call
	shortestPause = 10 * time.Millisecond
)

// Add adds the client to the baseline. The returned verdict says what that client waits for.
func Add(clients *client.Set, first *world.Baseline, result *Result, cfg Config) *liveness.Verdict {
	r := &Run{Config: cfg, result: result, first: first, stage: liveness.New(clients, cfg.Liveness)}
	plan := clients.Parts.Plan
	phase := plan.Quiet - plan.AssumedReady()
	plan.SetLengths(kernel.MaxTime.Sub(0)/4, plan.End) // the client ends the run
	clients.Add("client", func(me *client.Client) {
		r.Client, me.Timeout, me.RetriesFor = me, max(me.Spec.Timeout, sampleTimeout), spec.DefaultDeadline
		me.Simulator(r.watchForHang)
		me.Simulator(func() { first.Mistake = r.CheckFaults() })
		if first.Mistake == nil {
			r.run(phase)
			r.report(r.mistake)
		}
		me.Simulator(r.end)
	})
	return r.stage.Verdict
}

// watchForHang ends the run if a function ignores its timeout.
func (r *Run) watchForHang() {
	err := r.Hang()
	if err == nil {
		r.Parts.Sim.After(r.patience(), r.watchForHang)
		return
	}
	r.first.Mistake = fmt.Errorf("workload: in the first run, %w", err)
	r.Parts.Sim.Stop()
}

// run takes the steps in their order. phase is the time with faults that the test has chosen.
// The steps that can do lasting harm come late.
func (r *Run) run(phase time.Duration) {
	for _, w := range r.Workloads {
		w.Sample(r)
		r.measureLatency(w)
	}
	r.result.HasSamples = r.mistake == nil
	r.first.HasSamples = r.result.HasSamples
	steps := []func(){
		func() { r.checkTimes(phase) },
		r.observe,
		r.tryDigest,
		r.tryAdmins,
		r.tryCores,
		r.tryReplacement,
		r.recover,
		r.trySmallDisk,
		r.trySizes,
		r.tryWindows,
		r.tryLimits,
		r.tryShrinking,
		r.measureOutsideOfTest,
		r.tryPowerLoss,
	}
	for _, step := range steps {
		if r.mistake == nil && (r.found == nil || r.found.Check == anomaly.Progress) { // a system without failover still has a pace
			step()
		}
	}
}

// end stops the run, with the finding if there is one.
func (r *Run) end() {
	if r.found != nil && r.mistake == nil {
		r.first.HasLeftTheTest, r.stage.Current = false, r.found
		r.Parts.Sim.Fail(kernel.Failure{Kind: failure.KindFinal, Check: r.found.Check, Message: r.found.Err.Error()})
	}
	r.Parts.Sim.Stop()
}

// Fail says what is wrong with the test, unless err is nil.
func (r *Run) Fail(err error) { r.mistake = cmp.Or(r.mistake, err) }

// HasFailed reports whether something is wrong with the test.
func (r *Run) HasFailed() bool { return r.mistake != nil }

// Explain adds a line to what is wrong with the test.
func (r *Run) Explain(line string) { r.mistake = fmt.Errorf("%w\n%s", r.mistake, line) }

// Find notes a promise that the system has broken, unless found is nil.
func (r *Run) Find(found *anomaly.Anomaly) { r.found = cmp.Or(r.found, found) }

// report says what stops the test if the run ends now. A busy system can reach the limit of events before the client's patience ends.
func (r *Run) report(err error) {
	if err != nil {
		err = fmt.Errorf("workload: in the first run, %w", err)
	}
	if err != nil && !r.HasCallbacks {
		err = fmt.Errorf("%w\nFAULTLINE_LOGS=live shows the output of the servers", err)
	}
	r.Simulator(func() { r.first.Mistake = err })
}

// patience returns how long the client waits for a function to work. A bound of the test is about faults, and not about a first start.
func (r *Run) patience() time.Duration {
	return max(r.Spec.Within, spec.DefaultDeadline) + spec.LeasesPerTakeover*r.Spec.Lease
}

// pace returns the pace as far as it has been measured.
func (r *Run) pace() client.Pace { return client.PaceOf(r.Spec, r.result.Measurements) }

// measureLatency makes some writes, one after the other.
func (r *Run) measureLatency(w Workload) {
	const writes = 8
	var took time.Duration
	for range writes {
		if got := r.Succeed(w.Touch); !r.HasFailed() {
			took += got.Took()
		}
	}
	r.result.Latency = max(r.result.Latency, took/writes)
}

// checkTimes demands that the test's own times let operations succeed.
func (r *Run) checkTimes(phase time.Duration) {
	if timeout := r.Spec.Timeout; timeout > 0 && timeout < r.result.Latency {
		r.Fail(fmt.Errorf("a write takes %v, and Options.Timeout is only %v; raise it, or remove it", r.result.Latency, timeout))
	}
	tick := max(r.Spec.Takeover, client.ShortestTakeover) / client.TicksPerTakeover
	if needed := r.result.Start + 2*tick; !r.Parts.Plan.IsDefault && phase < needed {
		r.Fail(fmt.Errorf("clients need %v for their first writes, and faultline.Options gives the faults only %v; raise Duration, or remove it",
			needed.Round(time.Millisecond), phase))
	}
}

// observe sees how each server responds.
func (r *Run) observe() {
	r.result.FirstConfirmer = r.History.Confirmer
	usual, err := liveness.Observe(r.Client, r.Liveness.Workloads)
	if r.Fail(err); err == nil {
		r.result.Usual, r.stage.Usual, r.result.Slowest = usual, usual, usual.Slowest
	}
}

// recover makes the last step of the liveness rule, which also judges the history so far.
func (r *Run) recover() {
	r.Simulator(func() { r.Pace = r.pace() })
	r.Find(r.stage.Recover(r.Client))
}

// tryDigest demands that Options.State is the same for all servers once they are idle.
func (r *Run) tryDigest() {
	if r.Liveness.Digest == nil {
		return
	}
	r.Await(func(waited time.Duration) error {
		switch failed, differing := liveness.CompareDigests(r.Client, *r.Liveness.Digest); {
		case failed != nil:
			return fmt.Errorf("Options.State fails %v after the last write: %w", waited, failed)
		case differing != nil:
			return fmt.Errorf("Options.State does not return the same for all servers, %v after the last write: %w", waited, differing)
		}
		return nil
	})
}

// tryAdmins demands that each administrative operation succeeds for some target.
func (r *Run) tryAdmins() {
	for _, a := range r.Admins {
		r.Await(func(time.Duration) error {
			var last []string
			for _, target := range r.Targets() {
				got := r.CallAny(0, a.Do(target))
				last = append(last, Describe(got))
				if a.Undo != nil {
					r.Succeed(Same(a.Undo(target)))
				}
				if got.Err == nil || r.HasFailed() {
					return nil
				}
			}
			r.Sleep(time.Second)
			return errors.New(a.Do("").Function.Field + " fails for every target; these are its last calls:\n" + strings.Join(last, "\n"))
		})
	}
}
