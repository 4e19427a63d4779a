package workload

import (
	"fmt"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/history"
	"github.com/hmdsefi/faultline/internal/runner/world"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/workload/internal/baseline"
	"github.com/hmdsefi/faultline/workload/internal/check"
	"github.com/hmdsefi/faultline/workload/internal/client"
	"github.com/hmdsefi/faultline/workload/internal/growth"
	"github.com/hmdsefi/faultline/workload/internal/liveness"
	"github.com/hmdsefi/faultline/workload/internal/ops"
	"github.com/hmdsefi/faultline/workload/internal/traffic"
)

// A run is a pipeline of three stages: traffic, liveness and check. Only the history and the declarations pass between them.
// This file joins the stages, and declares them to the runner. The baseline has a client of its own in place of the traffic.

// assemble adds the stages to the world.
func (t *test) assemble() {
	first, isBaseline := t.Parts.Baseline(fmt.Sprint(t.outline, len(t.Servers), len(t.sizables()) > 0))
	t.isBaseline = isBaseline
	if t.lessons, _ = first.Lessons.(*lessons); t.lessons == nil { // the baseline comes next, or this is it
		t.lessons = &lessons{Result: baseline.Result{Capacities: map[string]ops.Capacity{}}, formats: newFormats()}
	}
	t.clients = client.NewSet(t.Cluster, client.PaceOf(t.Spec, t.lessons.Measurements))
	t.checker = &check.Checker{Spec: t.Spec, History: t.clients.History, Models: each[check.Model](t.objects)}
	t.clients.OnReturn(t.learn)
	t.AllowFaults()

	v := &verdict{test: t}
	t.clients.OnReturn(v.checkError)
	t.OnExit = v.checkExit
	if isBaseline {
		v.waiting = t.addBaseline(first)
	} else {
		t.addStages(v)
	}
	t.declare(v)
}

// each returns those of some objects that implement an interface.
func each[T any](objects []object) (all []T) {
	for _, o := range objects {
		if one, ok := o.(T); ok {
			all = append(all, one)
		}
	}
	return all
}

// learn tells an object of its call.
func (t *test) learn(op ops.Operation, r client.Result) {
	if i := slices.Index(t.Workloads, op.Function.Workload); i >= 0 && op.Repeats == nil {
		if o, ok := t.objects[i].(learner); ok {
			o.learn(r.Operation)
		}
	}
}

// sizables returns the objects that get large values in this run. A small seed has none.
func (t *test) sizables() []baseline.Sizable {
	if t.Parts.Plan.IsSmall {
		return nil
	}
	return each[baseline.Sizable](t.objects)
}

func (t *test) livenessConfig() liveness.Config {
	cfg := liveness.Config{Workloads: each[liveness.Workload](t.objects), Judge: t.checker.Weakest, Usual: t.lessons.Usual, Suspect: t.lessons.Stall}
	if t.backups != nil {
		cfg.Converged = t.backups.verify
	}
	if state := t.opt.State; state != nil {
		cfg.Digest = &ops.Operation{
			Function: &ops.Function{Name: "state", Field: "Options.State"},
			Call:     t.reading(func(c Call) (any, error) { return state(c) }),
		}
	}
	return cfg
}

func (t *test) addBaseline(first *world.Baseline) *liveness.Verdict {
	first.Lessons = t.lessons
	return baseline.Add(t.clients, first, &t.lessons.Result, baseline.Config{
		Workloads: each[baseline.Workload](t.objects),
		Admins:    t.admins,
		Sizables:  t.sizables(),
		Liveness:  t.livenessConfig(),
	})
}

// addStages adds the stages of a run with faults.
func (t *test) addStages(v *verdict) {
	seen, pace := t.lessons, t.clients.Pace
	t.Enlist(t.Members.Spares...)
	if t.Parts.Plan.IsDefault {
		t.Parts.Plan.SetOwnLengths(pace.FaultPhase, pace.Takeover)
	}
	for _, w := range t.sizables() {
		if room, isKnown := seen.Capacities[w.Name()]; isKnown && baseline.DescribeCapacity(w.Name(), room, t.Spec) != "" {
			t.Note(baseline.DescribeCapacity(w.Name(), room, t.Spec))
		}
	}
	v.traffic = traffic.Add(t.clients, traffic.Config{
		Workloads:      each[traffic.Workload](t.objects),
		Admins:         t.admins,
		Capacities:     seen.Capacities,
		FirstConfirmer: seen.FirstConfirmer,
		Mute:           seen.Mute(),
		HasOpenWrites:  seen.Usual != nil && seen.Usual.HasOpenWrites,
		MayShrink:      seen.MayShrink,
	})
	if t.backups != nil {
		t.backups.addClient(v.traffic)
	}
	cfg := t.livenessConfig()
	cfg.Finally = growth.Stage(t.Cluster, cfg.Workloads, seen.Mute())
	v.addChecks(liveness.Add(t.clients, cfg))
}

// declare tells the runner what it needs to know.
func (t *test) declare(v *verdict) {
	d, seen, pace := &t.declared, t.lessons, t.clients.Pace
	d.Budget, d.Promises = defaultBudget, t.demands()
	d.MayStall, d.ShardTakeover, d.ClientPause = !t.Spec.Progress, seen.ShardTakeover, traffic.FullSpeed*pace.Tick
	d.FirstWrite, d.Takeover, d.Needed = seen.Start, pace.Takeover, t.Needed
	if plan := t.Parts.Plan; !plan.IsDefault { // a run that the test has made short still gets its faults
		d.Takeover = min(d.Takeover, (plan.Quiet-plan.AssumedReady())/client.TakeoversPerRun)
	}
	d.Rules = func() fault.Rules {
		rules := t.RequestedRules(pace.FaultPhase, pace.Takeover)
		if v.traffic != nil {
			rules = append(rules, v.traffic.InterruptingRules()...)
		}
		return rules
	}
	d.OnReturn = func(f func(*history.Operation)) {
		t.clients.OnReturn(func(_ ops.Operation, r client.Result) { f(r.Operation) })
	}
	d.CoreAllowances = t.SearchedWays
	d.Soaks = func() int { return growth.Count(t.Cluster, seen.Mute()) }
	d.Unsettled, d.Violations = v.unsettled, v.violations
	d.OverdueSince = func() time.Duration {
		if v.stage == nil {
			return 0
		}
		return v.stage.OverdueSince()
	}
	kinds := t.Kinds(seen.Mute())
	t.Parts.Plan.Kinds = func() [][]*kernel.Node { return kinds }
	t.Parts.Declare(d)
}
