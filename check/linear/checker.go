package linear

import (
	"iter"

	"github.com/hmdsefi/faultline/history"
)

// Order proposes an order in which operations took effect, such as their index in a replicated log.
// place is the position, and ok reports whether the operation has one. Reads need no position. An
// unknown operation without a position counts as having no effect.
type Order func(op *history.Operation) (place int64, ok bool)

// Retries says what a request that a client library sent again may do.
type Retries int

// What a retry may do. The zero value is ExactlyOnce.
const (
	// ExactlyOnce: the system promises that an operation takes effect once,
	// however often it is sent.
	ExactlyOnce Retries = iota
	// AtLeastOnce: the client library retries without deduplication. An operation with n attempts may
	// take effect n times, and the system is not blamed for it.
	AtLeastOnce
)

// Checker checks histories for linearizability with a model. The zero values of
// all fields but Model are useful.
type Checker struct {
	Model Model // what the system promises; required
	// Order is tried first; if it explains the history, nothing is searched.
	Order Order
	// Steps is how many steps of the model a search may make, over all keys; many
	// comparisons of what the search remembers count as one. 0 means
	// [DefaultSteps]. Each key gets a small share first, and the rest goes to those
	// that are hard to decide.
	Steps int
	// Memory is about how many bytes the search may remember. 0 means
	// [DefaultMemory]. When they are used up the search forgets, and goes on.
	Memory int
	// Stop, if not nil, is asked now and then; true ends the search. With it
	// the outcome can depend on the machine.
	Stop func() bool
	// Retries says how often a retried operation may take effect.
	Retries Retries
	// Excuse, if not nil, returns a reason why an operation's result is not held
	// against the system, such as an injected corruption of what it read, or
	// the empty string. It matters only for what cannot be explained otherwise.
	Excuse func(op *history.Operation) (reason string)
	// AllowUnknown lets [Checker.Check] pass when the limits ended the search.
	// Without it that is an error, because nothing was shown.
	AllowUnknown bool
	// Report, if not nil, receives the result of each Check, which shows the
	// excused operations and why Order does not explain the history.
	Report func(r *Result)
}

// Check returns nil if a history is linearizable, and otherwise an error of type
// [*Violation].
func (c Checker) Check(ops iter.Seq[*history.Operation]) error {
	r, err := c.Run(ops)
	if err != nil {
		return err
	}
	if c.Report != nil {
		c.Report(r)
	}
	if r.Verdict == OK || r.Verdict == Unknown && c.AllowUnknown {
		return nil
	}
	return &Violation{r}
}

// Check checks a history with a [Checker] that has only the model.
func (m Model) Check(ops iter.Seq[*history.Operation]) error { return Checker{Model: m}.Check(ops) }

// Run checks a history. The error is about the model or its calls, not about
// the history.
func (c Checker) Run(ops iter.Seq[*history.Operation]) (*Result, error) {
	if err := c.Model.check(); err != nil {
		return nil, err
	}
	parts, err := split(&c.Model, ops)
	if err != nil {
		return nil, err
	}
	l := &limits{most: c.Steps, memory: c.Memory, stop: c.Stop}
	if l.most <= 0 {
		l.most = DefaultSteps
	}
	if l.memory <= 0 {
		l.memory = DefaultMemory
	}
	all := c.judge(parts, l)
	r := worst(all)
	if r == nil {
		r = &Result{Verdict: OK}
		for _, j := range all {
			r.Excused = append(r.Excused, j.excused...)
			if r.Order == "" {
				r.Order = j.result.Order
			}
		}
	}
	r.Model, r.Keys, r.Steps, r.model = c.Model.Name, len(parts), l.steps, &c.Model
	for _, p := range parts {
		r.Operations += len(p.items) + len(p.failed)
	}
	return r, nil
}

// excuse returns the operations with what may be excused left open, and what
// that is.
func (c Checker) excuse(p *part) (lenient []item, excused []Excused) {
	for _, it := range p.items {
		if c.Excuse != nil && !it.optional {
			if reason := c.Excuse(it.op); reason != "" {
				excused = append(excused, Excused{it.op, reason})
				it.excuse = reason
				open := *it.op
				open.Status, open.Output = history.Unknown, nil
				_, it.call = c.Model.Call(&open)
				it.optional, it.ret = true, never
			}
		}
		lenient = append(lenient, it)
		if n := len(it.op.Attempts); c.Retries == AtLeastOnce && n > 1 && !c.Model.readOnly(it.call) {
			reason := retried(it.op)
			excused = append(excused, Excused{it.op, reason})
			open := *it.op
			open.Status, open.Output = history.Unknown, nil
			_, call := c.Model.Call(&open)
			for range n - 1 {
				lenient = append(lenient, item{op: it.op, call: call, inv: it.inv, ret: never, optional: true, excuse: reason})
			}
		}
	}
	return lenient, excused
}
