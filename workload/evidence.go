package workload

import (
	"cmp"
	"errors"
	"math"
	"slices"

	"github.com/hmdsefi/faultline/check/linear"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/history"
	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/world/machines"
	"github.com/hmdsefi/faultline/kernel"
)

// This file tells the runner which operations and values contradict each other, so that it can follow those values. It
// reads only the operations that an error blames, and the values that they have sent and got. Only a failed run pays for it.

// blamer is an error that names operations.
type blamer interface{ Blamed() []*history.Operation }

// blame returns an error with the same text that also names some operations.
func blame(err error, ops ...*history.Operation) error { return blamed{err, ops} }

type blamed struct {
	error
	ops []*history.Operation
}

func (b blamed) Unwrap() error { return b.error }

func (b blamed) Blamed() []*history.Operation { return b.ops }

// blamedBy returns the operations that an error and its causes name.
func blamedBy(err error) (ops []*history.Operation) {
	switch e := err.(type) { //nolint:errorlint // it visits each error of the tree
	case blamer:
		ops = slices.Clone(e.Blamed())
	case contradiction:
		ops = append(ops, e.earlier, e.later)
	case *linear.Violation:
		ops = append(ops, e.Op)
	case interface{ Unwrap() []error }:
		for _, joined := range e.Unwrap() {
			ops = append(ops, blamedBy(joined)...)
		}
	}
	if cause := errors.Unwrap(err); cause != nil {
		ops = append(ops, blamedBy(cause)...)
	}
	return slices.DeleteFunc(ops, func(op *history.Operation) bool { return op == nil })
}

// violations returns all that a failed run has broken, beginning with its failure. It returns nil for a failure of another check.
func (a *audit) violations(f *kernel.Failure) []run.Violation {
	switch {
	case f.Check == checkProgress && a.progress != nil:
		return []run.Violation{a.violationOf(a.progress.failure)}
	case f.Check == checkErrors:
		return []run.Violation{a.violationOf(a.unexpected)}
	case f.Check == kernel.KindPanic && a.isOnServer(f):
		return []run.Violation{{Check: f.Check, Message: f.Message, Harm: "a server panics", Damage: finding.Panic, Servers: a.names}}
	case f.Kind == faultline.KindStartup:
		return []run.Violation{{Check: f.Check, Message: f.Message, Harm: "the system does not start", Damage: finding.Outage, Servers: a.names}}
	case f.Kind == faultline.KindFinal && f.Check == a.verdict.check:
		return a.finalViolations()
	}
	return nil
}

// mostForOneObject limits the keys or parts of an object whose values are followed.
const mostForOneObject = 4

// finalViolations returns the verdict of the audit, and all other verdicts that its wait has not mended.
func (a *audit) finalViolations() (all []run.Violation) {
	hasWaited := a.verdict.ahead == open && a.readings != nil
	stands := func(v verdict) bool { return v.err != nil && (v.ahead != open || hasWaited) }
	mayBeBroken := slices.Clone(a.objects)
	if since := a.whenOverdue(); since > 0 { // the runs that explain the failure end there
		mayBeBroken = slices.DeleteFunc(mayBeBroken, func(o object) bool { return !stands(a.hearingOf(o).judge(o)) })
		a.readings = a.overdueReadings
		a.records = slices.DeleteFunc(a.records, func(r record) bool { return r.Invoke.Time > since })
	}
	var others []verdict
	for _, o := range a.objects {
		if slices.Contains(mayBeBroken, o) {
			others = append(others, a.verdictsOf(o, stands)...)
		}
		isOfOther := func(v verdict) bool { return v.object != o }
		if len(slices.DeleteFunc(slices.Clone(a.differing), isOfOther)) > 0 && a.verdict.check == checkConverges {
			parts := slices.DeleteFunc(slices.Clone(a.verdict.differing), isOfOther)
			others = append(others, parts[:min(len(parts), mostForOneObject)]...)
		}
	}
	others = slices.DeleteFunc(others, func(v verdict) bool { return v.err.Error() == a.verdict.err.Error() })
	for _, found := range append([]verdict{a.verdict}, others...) {
		all = append(all, a.violationOf(found))
	}
	return all
}

func (a *audit) hearingOf(o object) hearing {
	return hearing{cluster: a.cluster, ops: a.operationsOf(o), readings: a.readings}
}

func (c *cluster) isOnServer(f *kernel.Failure) bool {
	return slices.ContainsFunc(c.parts.Machines.Group(machines.Servers), func(m *machines.Machine) bool { return m.Name() == f.Node })
}

// divisible is an object whose history can be judged without a part of it.
type divisible interface {
	// without returns the operations that have nothing to do with a blamed operation.
	without(ops []*history.Operation, blamed *history.Operation) []*history.Operation
}

// verdictsOf returns the verdict of an object, if it stands. Keys and changes can have different causes, so it
// judges the object again without the part that was to blame.
func (a *audit) verdictsOf(o object, stands func(verdict) bool) (all []verdict) {
	parts, isDivisible := o.(divisible)
	for h := a.hearingOf(o); len(all) < mostForOneObject; {
		found := h.judge(o)
		if !stands(found) {
			break
		}
		all = append(all, found)
		ops := blamedBy(found.err)
		if !isDivisible || len(ops) == 0 {
			break
		}
		h.ops = parts.without(h.ops, ops[0])
	}
	return all
}

// damages has the harm behind each check. Other checks have the words of their verdicts.
var damages = map[string]finding.Damage{
	checkWritten:      finding.WrongResponse,
	checkErrors:       finding.ServerError,
	checkResponds:     finding.Outage,
	checkProgress:     finding.Outage,
	checkConverges:    finding.Divergence,
	checkLasts:        finding.LostWrite,
	checkOrdered:      finding.LostWrite,
	checkLinearizable: finding.StaleResponse,
}

func (c *cluster) violationOf(found verdict) run.Violation {
	v := run.Violation{Check: found.check, Message: found.err.Error(), Harm: found.harm, Servers: c.names, Members: c.fewestMembers()}
	v.Damage = cmp.Or(damages[found.check], finding.Damage(found.harm))
	d := c.newDossier(found)
	if d.object != nil {
		v.Workload = d.object.name()
	}
	v.Controls = d.controls()
	if v.Damage == finding.Outage {
		v.Others = d.calls(d.failedCalls())
		v.LastSuccess = d.call(d.lastSuccess(v.Others))
		d.addSamples(&v)
		return v
	}
	for _, pool := range c.pools[1:] {
		var names []string
		for _, server := range pool {
			names = append(names, server.Name())
		}
		v.Backends = append(v.Backends, names)
	}
	if found.check == checkErrors { // no value is involved
		v.Witness = d.call(d.blamed[0])
	} else if t, ok := d.findTear(found); ok {
		d.takeTear(&v, t)
	} else if c, ok := errors.AsType[contradiction](found.err); ok {
		d.takeContradiction(&v, c)
	} else if witness := d.witness(found.check); witness != nil {
		d.deriveContradiction(&v, witness)
	}
	d.addRepeat(&v)
	d.addGists(&v)
	v.Neighbors = d.calls(d.neighborsOf(cmp.Or(v.Missed, v.Shown)))
	v.Rivals = d.calls(d.rivalsOf(v.Missed))
	d.addSamples(&v)
	return v
}

// addSamples gives the calls of a violation their [run.Call.Sample].
func (d *dossier) addSamples(v *run.Violation) {
	samples := d.loneCalls()
	calls := []*run.Call{v.Witness, v.Missed, v.Shown}
	for i := range v.Others {
		calls = append(calls, &v.Others[i])
	}
	for _, c := range calls {
		if c != nil && !c.IsDelivery {
			c.Sample = d.call(samples[c.Function])
		}
	}
}

// loneCalls returns, for each function, the first success that overlaps no other call of its client.
func (d *dossier) loneCalls() map[string]*history.Operation {
	lone, busyUntil := map[string]*history.Operation{}, map[string]uint64{}
	candidates := map[string]*history.Operation{} // the latest call of each client, if that client was idle before it
	for _, r := range d.cluster.records {
		isIdle := busyUntil[r.Process] < r.Invoke.Event
		if before := candidates[r.Process]; before != nil && isIdle && before.Status == history.OK {
			lone[before.Function] = cmp.Or(lone[before.Function], before)
		}
		if candidates[r.Process] = nil; isIdle {
			candidates[r.Process] = r.Operation
		}
		if busyUntil[r.Process] = max(busyUntil[r.Process], r.Return.Event); !r.Done() {
			busyUntil[r.Process] = math.MaxUint64
		}
	}
	return lone
}
