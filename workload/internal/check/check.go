// Package check is the last stage of a workload. It judges a history by what the test has declared, and calls no server.
package check

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/hmdsefi/faultline/history"
	"github.com/hmdsefi/faultline/workload/internal/anomaly"
	"github.com/hmdsefi/faultline/workload/internal/ops"
	"github.com/hmdsefi/faultline/workload/internal/spec"
)

// Model says which histories of one workload are right.
type Model interface {
	Name() string
	// Judge returns the weakest promise that the workload's operations break, or nil.
	Judge(Input) *anomaly.Anomaly
}

// Divisible is a model whose history can be judged without a part of it.
type Divisible interface {
	// Without returns the operations that have nothing to do with a blamed operation.
	Without(all []*history.Operation, blamed *history.Operation) []*history.Operation
}

// Checker judges the history of one run.
type Checker struct {
	Spec    *spec.Spec
	History *ops.History
	Models  []Model

	// IsUndecided says that a search for an order has reached its limit.
	IsUndecided bool
}

// strength has the checks, from the weakest to the strongest.
var strength = []string{
	anomaly.Written,
	anomaly.Expires,
	anomaly.Progress,
	anomaly.Recovery,
	anomaly.Convergence,
	anomaly.Durability,
	anomaly.Ordered,
	anomaly.Linearizable,
	anomaly.Isolated,
	anomaly.InOrder,
	anomaly.CatchUp,
	anomaly.Restores,
	anomaly.Cleanup,
}

// Names returns the checks that a test makes at the end of a run, from the weakest to the strongest. own has those of its workloads.
func Names(declared *spec.Spec, own []string) []string {
	isMade := map[string]bool{
		anomaly.Written:     true,
		anomaly.Progress:    declared.Progress,
		anomaly.Recovery:    true,
		anomaly.Convergence: declared.Convergence,
		anomaly.Durability:  declared.Durability,
		anomaly.Cleanup:     declared.Cleanup,
	}
	return slices.DeleteFunc(slices.Clone(strength), func(name string) bool { return !isMade[name] && !slices.Contains(own, name) })
}

// Weakest returns the weakest promise that the history so far breaks, or nil. readings are the final reads. unsettled is what
// is wrong if there are none.
func (c *Checker) Weakest(readings []ops.Reading, unsettled *anomaly.Anomaly) *anomaly.Anomaly {
	weakest := unsettled
	if unsettled != nil {
		readings = nil
	}
	for _, m := range c.Models {
		found := c.InputOf(m, readings).judge(m)
		if found != nil && (weakest == nil || slices.Index(strength, found.Check) < slices.Index(strength, weakest.Check)) {
			weakest = found
		}
	}
	return weakest
}

// All returns up to most anomalies of one workload, for as long as they stand. Keys and changes can have different causes, so
// it judges the workload again without the part that was to blame.
func (c *Checker) All(m Model, readings []ops.Reading, most int, stands func(*anomaly.Anomaly) bool) (all []*anomaly.Anomaly) {
	parts, isDivisible := m.(Divisible)
	for in := c.InputOf(m, readings); len(all) < most; {
		found := in.judge(m)
		if found == nil || !stands(found) {
			break
		}
		all = append(all, found)
		blamed := found.Blamed()
		if !isDivisible || len(blamed) == 0 {
			break
		}
		in.Ops = parts.Without(in.Ops, blamed[0])
	}
	return all
}

// Unexpected returns the anomaly of a call whose error no fault excuses.
func Unexpected(op *history.Operation) *anomaly.Anomaly {
	const harm = "a server responds with an unexpected error"
	err := anomaly.Blame(fmt.Errorf("%s\n%v", harm, op), op)
	return &anomaly.Anomaly{Workload: ops.FunctionOf(op).Workload, Check: anomaly.Errors, Harm: harm, Err: err}
}

// Input is what the verdict on one workload rests on.
type Input struct {
	*Checker
	Ops      []*history.Operation
	Readings []ops.Reading // one for each server; nil unless the servers have converged
}

// InputOf returns the input for a model.
func (c *Checker) InputOf(m Model, readings []ops.Reading) Input {
	return Input{Checker: c, Ops: c.History.Of(m.Name()), Readings: readings}
}

func (in Input) judge(m Model) *anomaly.Anomaly {
	found := in.judgeReadable()
	if found == nil {
		found = m.Judge(in)
	}
	if found != nil {
		found.Workload = m.Name()
	}
	return found
}

// judgeReadable demands that each success can be read.
func (in Input) judgeReadable() *anomaly.Anomaly {
	for _, op := range in.Ops {
		if response, is := op.Output.(ops.Unreadable); is {
			return anomaly.New(anomaly.Written, "a success cannot be read", anomaly.NoLevel, anomaly.Blame(fmt.Errorf("%v\n%w", op, response.Why), op))
		}
	}
	return nil
}

// someReading returns nil if a check passes with the final reads of some server. Otherwise it returns the first error.
func (in Input) someReading(check func(isFinal func(*history.Operation) bool) error) (first error) {
	for _, r := range in.Readings {
		err := check(func(op *history.Operation) bool { return slices.Contains(r, op) })
		if err == nil {
			return nil
		}
		first = cmp.Or(first, err)
	}
	return first
}

// JudgeLasting demands that the final reads of some server pass a check for lost writes.
func (in Input) JudgeLasting(check func(ops.Seq, Ending) error) *anomaly.Anomaly {
	if !in.Spec.Durability {
		return nil
	}
	err := in.someReading(func(isFinal func(*history.Operation) bool) error {
		return check(slices.Values(in.Ops), Ending{Checker: in.Checker, IsFinal: isFinal})
	})
	if err == nil {
		return nil
	}
	found := anomaly.New(anomaly.Durability, "a confirmed write is lost", anomaly.NoLevel, err)
	found.Outlook = anomaly.Open
	return found
}

// Ordered returns the history as far as its order is checked.
func (in Input) Ordered() (earlier []*history.Operation) {
	end := in.OrderEnd()
	if end == nil {
		return in.Ops
	}
	for _, op := range in.Ops {
		if op.Invoke.Event >= end.Event {
			break
		}
		if op.Return.Event >= end.Event && op.Status != history.Fail {
			pending := *op
			pending.Status, pending.Output, pending.Return = history.Pending, nil, history.Point{}
			op = &pending
		}
		earlier = append(earlier, op)
	}
	return earlier
}

// OrderEnd returns the point up to which the order of operations is checked, or nil if that is the whole run.
func (c *Checker) OrderEnd() *history.Point {
	if c.Spec.Persistence {
		return nil
	}
	return c.History.FirstCrash
}

// MustLast reports whether a write must last if it was confirmed.
func (c *Checker) MustLast(write *history.Operation) bool {
	return c.Spec.Persistence || c.History.FollowsLastRestart(write)
}

// Ending says how the history of a workload ends.
type Ending struct {
	*Checker
	// IsFinal reports whether an operation is one of the final reads at one server.
	IsFinal func(*history.Operation) bool
}

// Excuse is for the field of that name in the checkers.
func (e Ending) Excuse(_ any, write *history.Operation) string {
	if e.MustLast(write) {
		return ""
	}
	return "a server has restarted since, and Persistence is dropped"
}
