package workload

import (
	"errors"
	"fmt"
	"slices"

	"github.com/hmdsefi/faultline/check/linear"
	"github.com/hmdsefi/faultline/history"
)

// leveled is an object whose reads follow [Options.Level].
type leveled interface {
	// isRead reports whether an operation has only looked at the object.
	isRead(op *history.Operation) bool
	// checkWritten checks that reads return only what was written.
	checkWritten(ops operations) error
	// checkLasting checks that the final reads have every write that must last.
	checkLasting(ops operations, end ending) error
	// checkOrder checks that the operations are linearizable.
	checkOrder(ops operations, linearize linearizer) error
}

// linearizer checks that operations are linearizable by a model.
type linearizer func(linear.Model, operations) error

const (
	checkOrdered      = "writes take effect in one order"
	checkLinearizable = "operations are linearizable"
)

// levelChecks returns the checks that a level adds.
func levelChecks(l Level) []string {
	return []string{checkOrdered, checkLinearizable}[:Eventual-l]
}

// climb judges an object by each level in turn, up to the level that the test promises.
func (h hearing) climb(o leveled) verdict {
	if found := h.judgeValues(o); found.err != nil || h.readings == nil {
		return found
	}
	found := h.judgeLasting(o.checkLasting)
	if found.err == nil && h.opt.Level != Eventual {
		found = h.judgeOrder(o)
	}
	if found.ahead == open && h.opt.Level == Linearizable {
		found.ahead = failsAnyway
	}
	return found
}

// judgeValues demands that reads return only what was written.
func (h hearing) judgeValues(o leveled) verdict {
	err := o.checkWritten(slices.Values(h.ops))
	switch {
	case err == nil:
		return verdict{}
	case o.checkWritten(withoutRefusals(h.ops)) != nil:
	case errors.As(err, new(overcount)):
		err = fmt.Errorf("%w\nan increment has taken effect twice, or although it was refused", err)
	default:
		return refusedButDone(err)
	}
	return unwritten(err)
}

func unwritten(err error) verdict {
	return failure(checkWritten, "a read returns what no write explains", noLevel, err)
}

func refusedButDone(err error) verdict {
	err = fmt.Errorf("%w\nthe test says, with Refused or HTTP.Refusals, that the system promises no effect for such a response", err)
	return failure(checkWritten, "a write that was refused has taken effect", noLevel, err)
}

// judgeOrder demands that the writes have one order, and at the level [Linearizable] that no read is stale.
func (h hearing) judgeOrder(o leveled) verdict {
	var stale error
	if h.opt.Level == Linearizable {
		if stale = h.checkOrder(o, func(*history.Operation) bool { return true }); stale == nil {
			return verdict{}
		}
	}
	err := h.someReading(func(isFinal func(*history.Operation) bool) error { return h.checkOrder(o, isFinal) })
	switch {
	case err != nil:
		found := disorder(explainEarlyReads(err))
		if h.checkOrder(o, func(*history.Operation) bool { return false }) == nil { // only the final reads are to blame
			found.ahead = open
		}
		return found
	case stale != nil:
		return failure(checkLinearizable, "a read is stale", holds(StaleReads), stale)
	}
	return verdict{}
}

// checkOrder checks that the history is linearizable, if the reads that are not fresh may return any earlier state.
func (h hearing) checkOrder(o leveled, isFresh func(*history.Operation) bool) error {
	undecided := func(string) { h.isUndecided = true }
	linearize := func(m linear.Model, ops operations) error {
		return linear.Checker{Model: m, Steps: searchSteps, AllowUnknown: true}.CheckExcusing(ops, undecided)
	}
	mayBeStale := func(op *history.Operation) bool { return o.isRead(op) && !isFresh(op) }
	return o.checkOrder(fromTheStart(slices.Values(h.ordered()), mayBeStale), linearize)
}

// disorder returns the verdict for writes that have no order.
func disorder(err error) verdict {
	level := holds(Eventual)
	if errors.As(err, new(lockViolation)) {
		level = noLevel
	}
	return failure(checkOrdered, "no order of the writes explains the results", level, err)
}

func holds(l Level) string { return "the strongest level that holds is " + l.String() }

// searchSteps limits a search for an order to about the CPU time of ten runs. Direct checks decide almost all histories long before.
const searchSteps = 3_000_000

// fromTheStart returns a history in which some reads have begun when the run began. So they may return any earlier state.
func fromTheStart(ops operations, mayBeStale func(*history.Operation) bool) operations {
	var stale, others []*history.Operation
	for op := range ops {
		if !mayBeStale(op) {
			others = append(others, op)
			continue
		}
		early := *op
		early.Invoke = history.Point{}
		stale = append(stale, &early)
	}
	return slices.Values(append(stale, others...))
}

// explainEarlyReads is for an error that quotes the operations of [fromTheStart].
func explainEarlyReads(err error) error {
	return fmt.Errorf("%w\na read that may be stale is shown as if it had begun at 0s", err)
}

// withoutRefusals returns a history in which the operations that were refused have an unknown outcome.
func withoutRefusals(ops []*history.Operation) operations {
	return asUnknown(slices.Values(ops), func(op *history.Operation) bool { return op.Status == history.Fail })
}

// asUnknown returns a history in which some operations have an unknown outcome.
func asUnknown(ops operations, matches func(*history.Operation) bool) operations {
	all := slices.Collect(ops)
	for i, op := range all {
		if matches(op) {
			unsure := *op
			unsure.Status = history.Unknown
			all[i] = &unsure
		}
	}
	return slices.Values(all)
}
