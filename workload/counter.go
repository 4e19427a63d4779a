package workload

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"

	"github.com/hmdsefi/faultline/check"
	"github.com/hmdsefi/faultline/check/linear"
	"github.com/hmdsefi/faultline/history"
)

// Counter is a counter that is 0 at first.
type Counter struct {
	// Increment adds 1. Required.
	Increment func(c Call) error
	// Get returns the count. Required.
	Get func(c Call) (int64, error)

	source
}

var (
	incrementFunction = function{name: "increment", field: "Counter.Increment", isWrite: true, isRepeatable: true, isAnonymous: true}
	countFunction     = function{name: "count", field: "Counter.Get"}
)

func (n Counter) addTo(c *cluster) error {
	if err := cmp.Or(n.mistake, required(incrementFunction, countFunction, n.Increment != nil, n.Get != nil)); err != nil {
		return err
	}
	return c.addObject(&counter{n, c}, n.requests, incrementFunction)
}

type counter struct {
	Counter
	cluster *cluster
}

func (*counter) name() string { return "Counter" }

func (n *counter) checks() []string { return levelChecks(n.cluster.opt.Level) }

func (n *counter) judge(h hearing) verdict { return h.climb(n) }

func (*counter) isRead(op *history.Operation) bool { return isCount(op) }

func isCount(op *history.Operation) bool { return op.Function == countFunction.name }

func (n *counter) increment() operation {
	get := n.get()
	return operation{object: n, function: incrementFunction, call: withoutOutput(n.Increment), readBack: &get, substitute: &get}
}

func (n *counter) get() operation {
	return operation{object: n, function: countFunction, call: func(c Call) (any, error) { return n.Get(c) }}
}

func (n *counter) random(r *rand.Rand, _ string) operation {
	if r.IntN(2) == 0 {
		return n.get()
	}
	return n.increment()
}

func (n *counter) write(*rand.Rand, string, bool) operation { return n.increment() }

func (n *counter) learn(*history.Operation) {}

// rehearse reads several counts, because a response may have other small numbers.
func (n *counter) rehearse(r *rehearsal) error {
	r.expect(n.get(), "0 before the first increment", func(values []string) bool { return len(values) == 0 || values[0] == "0" })
	confirmed := 0
	for _, increments := range []int{2, 5} {
		for range increments {
			r.succeed(n.increment())
		}
		confirmed += increments
		least, most := confirmed, len(slices.DeleteFunc(r.operationsOf(n), func(op *history.Operation) bool {
			return isCount(op) || op.Status == history.Fail
		}))
		r.expect(n.get(), fmt.Sprintf("%d after %[1]d increments", confirmed), func(values []string) bool {
			count, err := strconv.Atoi(strings.Join(values, " "))
			return err == nil && count >= least && count <= most
		})
	}
	return r.mistake
}

func (n *counter) parts() []part { return []part{partOf(n.get())} }

func (n *counter) finish(a *audit) verdict {
	return a.insist(func(string) operation { return n.increment() })
}

// bounds returns the checker for the counts that isChecked selects.
func bounds(isChecked func(*history.Operation) bool) check.Counter {
	return check.Counter{
		Add:  func(op *history.Operation) (int64, bool) { return 1, !isCount(op) },
		Read: func(op *history.Operation) (int64, bool) { return outputOf[int64](op), isChecked(op) },
	}
}

func (n *counter) checkWritten(ops operations) error {
	if err := bounds(isCount).Check(fromTheStart(ops, isCount)); err != nil {
		return overcount{explainEarlyReads(err)}
	}
	return nil
}

// overcount marks a count that is too high. It does not show which increment is to blame.
type overcount struct{ error }

func (o overcount) Unwrap() error { return o.error }

func (n *counter) checkLasting(ops operations, end ending) error {
	checker := bounds(end.isFinal)
	if err := checker.Check(demandingOnly(ops, end.mustLast)); err != nil || n.cluster.opt.Level != Eventual {
		return err
	}
	// The increments that have survived a restart can hide the loss of later increments. A count shows how many have
	// survived. At the stronger levels an election may still discard them.
	all := slices.Collect(ops)
	base := strongestBase(all, end)
	if base == nil || end.mustLast(all[0]) {
		return nil
	}
	checker.Initial = outputOf[int64](base)
	followsBase := func(op *history.Operation) bool { return op.Invoke.Event > base.Return.Event }
	if err := checker.Check(demandingOnly(ops, followsBase)); err != nil {
		return fmt.Errorf("%w\nthat includes only the increments after %v, and no server has restarted since", err, base)
	}
	return nil
}

// demandingOnly returns a history in which the confirmed increments that are not demanded have an unknown outcome.
func demandingOnly(ops operations, isDemanded func(*history.Operation) bool) operations {
	return asUnknown(ops, func(op *history.Operation) bool { return op.Status == history.OK && !isCount(op) && !isDemanded(op) })
}

// strongestBase returns the count after the last restart that demands the most, with the confirmed increments that follow
// it. It returns nil if there is no such count.
func strongestBase(ops []*history.Operation, end ending) (base *history.Operation) {
	var most int64
	for i, read := range ops {
		if !isCount(read) || read.Status != history.OK || !end.mustLast(read) || end.isFinal(read) {
			continue
		}
		demanded := outputOf[int64](read)
		for _, later := range ops[i:] {
			if !isCount(later) && later.Status == history.OK && later.Invoke.Event > read.Return.Event {
				demanded++
			}
		}
		if base == nil || demanded > most {
			base, most = read, demanded
		}
	}
	return base
}

func (n *counter) checkOrder(ops operations, linearize linearizer) error {
	if err := bounds(isCount).Check(ops); err != nil { // it is much faster than a search that finds no order
		return err
	}
	return linearize(linear.Counter(func(op *history.Operation) linear.Call {
		if isCount(op) {
			return linear.Count("", outputOf[int64](op))
		}
		return linear.Add("", 1)
	}), ops)
}
