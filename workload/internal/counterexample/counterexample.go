// Package counterexample tells the runner which operations and values of an anomaly contradict each other, so that it can follow
// those values. It never decides whether a run fails, and only a failed run pays for it.
package counterexample

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/history"
	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/workload/internal/anomaly"
	"github.com/hmdsefi/faultline/workload/internal/check"
	"github.com/hmdsefi/faultline/workload/internal/client"
	"github.com/hmdsefi/faultline/workload/internal/cluster"
	"github.com/hmdsefi/faultline/workload/internal/ops"
)

// Blocker is a model whose outages have an explanation in its history.
type Blocker interface {
	// LastChange returns the confirmed write after which nothing has succeeded, or nil.
	LastChange() *history.Operation
}

// Tear is a transaction of which one write shows, and another does not.
type Tear struct {
	Txn            *history.Operation
	Kept, Missing  string             // its values
	Shows, Witness *history.Operation // have read the kept value, and the key of the missing value; they may be the same
}

// Tearable is a model with transactions. Its checker sees a torn transaction as a cycle, or as a lost write.
type Tearable interface {
	// FindTear returns the first torn transaction among some operations, or nil.
	FindTear(blamed []*history.Operation) *Tear
}

// Source is the run that the anomalies are from.
type Source struct {
	*client.Set
	Models []check.Model
	// Mute has the servers that clients call in vain.
	Mute []string
}

// damages has the harm behind each check. Other checks have the words of their anomalies.
var damages = map[string]finding.Damage{
	anomaly.Written:      finding.WrongResponse,
	anomaly.Errors:       finding.ServerError,
	anomaly.Recovery:     finding.Outage,
	anomaly.Progress:     finding.Outage,
	anomaly.Convergence:  finding.Divergence,
	anomaly.Durability:   finding.LostWrite,
	anomaly.Ordered:      finding.LostWrite,
	anomaly.Linearizable: finding.StaleResponse,
}

// Of returns the counterexample of an anomaly.
func (s Source) Of(found *anomaly.Anomaly) run.Violation {
	d := s.newFinder(found)
	v := s.OfServers(found.Check, found.Err.Error(), found.Harm, cmp.Or(damages[found.Check], finding.Damage(found.Harm)))
	v.Workload, v.Members, v.Controls = d.workload, s.Members.Fewest(), d.controls()
	if withFiles, ok := errors.AsType[artifacts](found.Err); ok {
		v.Files = withFiles.Artifacts
	}
	if advised, ok := errors.AsType[anomaly.Advised](found.Err); ok {
		v.Advice = advised.Line()
	}
	if v.Damage == finding.Outage {
		v.Others = d.calls(d.failedCalls())
		v.LastSuccess = d.call(d.lastSuccess(v.Others))
		d.addSamples(&v)
		return v
	}
	for _, kind := range s.Kinds(s.Mute)[1:] {
		v.Backends = append(v.Backends, cluster.NamesOf(kind))
	}
	if found.Check == anomaly.Errors { // no value is involved
		v.Witness = d.call(d.blamed[0])
	} else if t := d.findTear(found.Check); t != nil {
		d.takeTear(&v, t)
	} else if c, ok := errors.AsType[anomaly.Contradiction](found.Err); ok {
		d.takeContradiction(&v, c)
	} else if witness := d.witness(found.Check); witness != nil {
		d.deriveContradiction(&v, witness)
	}
	d.addRepeat(&v)
	d.addGists(&v)
	v.Neighbors = d.calls(d.neighborsOf(cmp.Or(v.Missed, v.Shown)))
	v.Rivals = d.calls(d.rivalsOf(v.Missed))
	d.addSamples(&v)
	return v
}

// OfServers returns a violation that no operation shows, such as a panic.
func (s Source) OfServers(check, message, harm string, damage finding.Damage) run.Violation {
	v := run.Violation{Check: check, Message: message, Harm: harm, Damage: damage, Servers: s.Names}
	for _, op := range s.History.Admin {
		if _, hasTarget := ops.InputOf(op).Args.(ops.Target); hasTarget && op.Invoke.Time < s.Quiet() {
			v.Admin = append(v.Admin, run.Call{Operation: op, Node: ops.NodeOf(op), Text: textOf(op)})
		}
	}
	return v
}

// artifacts is an error that comes with files, such as a page.
type artifacts interface {
	error
	Artifacts() map[string][]byte
}

// finder has the operations that an anomaly is about.
type finder struct {
	Source
	workload string // empty if the anomaly is about the whole system
	blamed   []*history.Operation
	records  map[int]*history.Operation    // by ID
	sources  map[string]*history.Operation // the operation that has first sent each value
}

func (s Source) newFinder(found *anomaly.Anomaly) *finder {
	d := &finder{Source: s, workload: found.Workload, records: map[int]*history.Operation{}, sources: map[string]*history.Operation{}}
	for _, op := range s.History.All {
		d.records[op.ID] = op
		for _, value := range ops.ValuesIn(op) {
			d.sources[value] = cmp.Or(d.sources[value], op)
		}
	}
	for _, op := range found.Blamed() {
		if original, ok := d.records[op.ID]; ok { // a checker may have got a changed copy
			op, d.workload = original, cmp.Or(d.workload, ops.FunctionOf(original).Workload)
		}
		if !slices.Contains(d.blamed, op) {
			d.blamed = append(d.blamed, op)
		}
	}
	return d
}

func (d *finder) isOwn(op *history.Operation) bool { return ops.FunctionOf(op).Workload == d.workload }

// model returns nil if the anomaly is about the whole system.
func (d *finder) model() check.Model {
	if i := slices.IndexFunc(d.Models, func(m check.Model) bool { return m.Name() == d.workload }); i >= 0 {
		return d.Models[i]
	}
	return nil
}

func (d *finder) findTear(failed string) *Tear {
	if m, ok := d.model().(Tearable); ok && (failed == anomaly.Isolated || failed == anomaly.Durability) {
		return m.FindTear(d.blamed)
	}
	return nil
}

func (d *finder) takeTear(v *run.Violation, t *Tear) {
	v.Damage, v.Harm = finding.Torn, "a transaction is torn"
	v.Witness, v.Missed, v.Kept = d.call(t.Witness), d.call(t.Txn), d.call(t.Txn)
	v.Missed.Value, v.Kept.Value = t.Missing, t.Kept
	if t.Shows != t.Witness {
		v.Others = []run.Call{*d.call(t.Shows)}
	}
}

// addRepeat adds the latest repeat of the write that a wrong response shows, because that may have taken effect again.
func (d *finder) addRepeat(v *run.Violation) {
	i := slices.IndexFunc(d.History.Sent, func(w *ops.Sent) bool { return v.Shown != nil && w.First.ID == v.Shown.ID })
	if i < 0 || v.Witness == nil {
		return
	}
	for _, repeat := range slices.Backward(d.History.Sent[i].Repeats) {
		if repeat.Status != history.Fail && repeat.Invoke.Event < v.Witness.Return.Event {
			v.Others = slices.Insert(v.Others, 0, *d.call(repeat))
			return
		}
	}
}

// failedCalls returns the blamed calls of an outage. It leaves out those at a server outside of the core, which is right to refuse.
func (d *finder) failedCalls() []*history.Operation {
	outsiders := cluster.NamesOf(d.Outsiders())
	inside := slices.DeleteFunc(slices.Clone(d.blamed), func(op *history.Operation) bool { return slices.Contains(outsiders, ops.NodeOf(op)) })
	if len(inside) > 0 {
		return inside
	}
	return d.blamed
}

// lastSuccess returns the last confirmed write, if it has returned before the failed calls of an outage began. Otherwise
// some writes still succeed, as in another shard, and it returns nil.
func (d *finder) lastSuccess(failed []run.Call) (write *history.Operation) {
	for _, op := range d.History.All {
		if ops.ShowsTakeover(op) && (write == nil || byReturn(op, write) > 0) {
			write = op
		}
	}
	if m, ok := d.model().(Blocker); ok {
		write = m.LastChange()
	}
	if write == nil || slices.ContainsFunc(failed, func(c run.Call) bool { return c.Invoke.Event < write.Return.Event }) {
		return nil
	}
	return write
}

// call returns nil for nil.
func (d *finder) call(op *history.Operation) *run.Call {
	if op == nil {
		return nil
	}
	c := &run.Call{
		Operation:  op,
		Node:       ops.NodeOf(op),
		Text:       textOf(op),
		Value:      d.valueOf(op),
		Since:      d.awaitedSince(op),
		IsTimedOut: op.Return.Time-op.Invoke.Time >= d.Pace.Timeout,
		IsRedirect: d.History.Redirects[op.ID] != "",
		IsDelivery: ops.FunctionOf(op).IsDelivery,
	}
	if c.IsDelivery {
		c.Delivered = strings.Join(ops.ValuesOf(op.Output), " ")
	}
	return c
}

func (d *finder) calls(all []*history.Operation) (calls []run.Call) {
	for _, op := range all {
		calls = append(calls, *d.call(op))
	}
	return calls
}

// textOf is like "put(k4 = k4-c3-11z)".
func textOf(op *history.Operation) string {
	arguments := ""
	if args := ops.InputOf(op).Args; args != nil {
		arguments = strings.TrimSuffix(args.String(), ",")
	}
	return fmt.Sprintf("%s(%s)", op.Function, arguments)
}
