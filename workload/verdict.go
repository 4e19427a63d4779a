package workload

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/hmdsefi/faultline/check/linear"
	"github.com/hmdsefi/faultline/history"
)

// The names of the checks.
const (
	checkWritten      = "reads return only what was written"
	checkResponds     = "the servers recover"
	checkConverges    = "the replicas converge"
	checkLasts        = "confirmed writes last"
	checkOrdered      = "writes take effect in one order"
	checkLinearizable = "operations are linearizable"
	checkProgress     = "a connected majority makes progress"
)

// checks returns the final checks that the test's promises need, from the weakest to the strongest.
func (c *cluster) checks() []string {
	names := []string{checkWritten, checkResponds}
	if c.opt.promises(Convergence) {
		names = append(names, checkConverges)
	}
	if c.opt.promises(Durability) {
		names = append(names, checkLasts)
	}
	if c.opt.Level <= StaleReads {
		names = append(names, checkOrdered)
	}
	if c.opt.Level == Linearizable {
		names = append(names, checkLinearizable)
	}
	return names
}

// verdict is the weakest promise that a run breaks. The zero value is a pass.
type verdict struct {
	check string
	err   error
}

// linearizer checks that operations are linearizable by a model.
type linearizer func(linear.Model, operations) error

// ending says how the history of an object ends.
type ending struct {
	isFinal  func(*history.Operation) bool // the operation is one of the final reads at one server
	mustLast func(*history.Operation) bool // the write must last if it was confirmed
}

// excuse is for the field Excuse of the checkers.
func (e ending) excuse(_ any, write *history.Operation) string {
	if e.mustLast(write) {
		return ""
	}
	return "a server has restarted since, and Persistence is dropped"
}

// outlook says whether later reads can change a verdict.
type outlook int

const (
	decided     outlook = iota // they cannot
	failsAnyway                // the run fails, but a write that shows late would make a stronger level hold
	open                       // the run can still pass
)

// judge returns the verdict of the history so far. readings are the final reads, and unsettled says what is wrong if there
// are none.
func (c *cluster) judge(readings []reading, unsettled verdict) (verdict, outlook) {
	lateWrite := open
	if c.opt.Level == Linearizable {
		lateWrite = failsAnyway
	}
	if found := c.judgeValues(); found.err != nil {
		return found, decided
	}
	if unsettled.err != nil {
		return unsettled, open
	}
	if err := someReading(readings, c.checkLasting); err != nil {
		return failure(checkLasts, "a confirmed write is lost", noLevel, err), lateWrite
	}
	var stale error
	if c.opt.Level == Linearizable {
		stale = c.checkOrder(func(*history.Operation) bool { return true })
	}
	if c.opt.Level == Eventual || c.opt.Level == Linearizable && stale == nil {
		return verdict{}, decided
	}
	if err := someReading(readings, c.checkOrder); err != nil {
		if c.checkOrder(func(*history.Operation) bool { return false }) != nil {
			lateWrite = decided
		}
		return disorder(fmt.Errorf("%w\na read that may be stale is shown as if it had begun at 0s", err)), lateWrite
	}
	if stale != nil {
		return failure(checkLinearizable, "a read is stale", holds(StaleReads), stale), decided
	}
	return verdict{}, decided
}

// judgeValues demands that each success can be read, and has only what was written.
func (c *cluster) judgeValues() verdict {
	for _, r := range c.records {
		if response, is := r.Output.(unreadable); is {
			return failure(checkWritten, "a success cannot be read", noLevel, fmt.Errorf("%v\n%w", r.Operation, response.why))
		}
	}
	err := c.checkWritten(slices.Values)
	switch {
	case err == nil:
		return verdict{}
	case c.checkWritten(withoutRefusals) != nil:
	case errors.As(err, new(overcount)):
		err = fmt.Errorf("%w\nan increment has taken effect twice, or although it was refused", err)
	default:
		err = fmt.Errorf("%w\nthe test says, with Refused or HTTP.Refusals, that the system promises no effect for such a response", err)
		return failure(checkWritten, "a write that was refused has taken effect", noLevel, err)
	}
	return failure(checkWritten, "a read returns what no write explains", noLevel, err)
}

func failure(check, harm, level string, err error) verdict {
	return verdict{check, fmt.Errorf("%s, so %s\n%w", harm, level, err)}
}

// disorder returns the verdict for writes that have no order.
func disorder(err error) verdict {
	level := holds(Eventual)
	if errors.As(err, new(lockViolation)) {
		level = noLevel
	}
	return failure(checkOrdered, "no order of the writes explains the results", level, err)
}

const noLevel = "no level holds"

func holds(l Level) string { return "the strongest level that holds is " + l.String() }

// someReading returns nil if a check passes with the final reads of some server. Otherwise it returns the first error.
func someReading(readings []reading, check func(isFinal func(*history.Operation) bool) error) (first error) {
	for _, r := range readings {
		err := check(func(op *history.Operation) bool { return slices.Contains(r, op) })
		if err == nil {
			return nil
		}
		first = cmp.Or(first, err)
	}
	return first
}

func (c *cluster) eachObject(check func(object, []*history.Operation) error) error {
	for _, o := range c.objects {
		if err := check(o, c.operationsOf(o)); err != nil {
			return err
		}
	}
	return nil
}

func (c *cluster) checkWritten(view func([]*history.Operation) operations) error {
	return c.eachObject(func(o object, ops []*history.Operation) error { return o.checkWritten(view(ops)) })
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

func (c *cluster) checkLasting(isFinal func(*history.Operation) bool) error {
	if !c.opt.promises(Durability) {
		return nil
	}
	end := ending{isFinal: isFinal, mustLast: c.mustLast}
	return c.eachObject(func(o object, ops []*history.Operation) error { return o.checkLasting(slices.Values(ops), end) })
}

// mustLast reports whether a write must last if it was confirmed.
func (c *cluster) mustLast(write *history.Operation) bool {
	restart := c.outages.lastRestart
	return c.opt.promises(Persistence) || restart == nil || write.Invoke.Event > restart.Event
}

// orderEnd returns the point up to which the order of operations is checked, or nil if that is the whole run.
func (c *cluster) orderEnd() *history.Point {
	if c.opt.promises(Persistence) {
		return nil
	}
	return c.outages.firstCrash
}

// checkOrder checks that the history is linearizable, if the reads that are not fresh may return any earlier state.
func (c *cluster) checkOrder(isFresh func(*history.Operation) bool) error {
	undecided := func(string) { c.isUndecided = true }
	linearize := func(m linear.Model, ops operations) error {
		return linear.Checker{Model: m, Steps: searchSteps, AllowUnknown: true}.CheckExcusing(ops, undecided)
	}
	mayBeStale := func(op *history.Operation) bool { return isRead(op) && !isFresh(op) }
	return c.eachObject(func(o object, ops []*history.Operation) error {
		if crash := c.orderEnd(); crash != nil {
			ops = until(ops, *crash)
		}
		return o.checkOrder(fromTheStart(slices.Values(ops), mayBeStale), linearize)
	})
}

// isRead reports whether an operation has only looked at its object.
func isRead(op *history.Operation) bool {
	switch op.Function {
	case getFunction.name, countFunction.name, readFunction.name, holderFunction.name:
		return true
	case casFunction.name:
		return op.Output == false
	}
	return op.Function == dequeueFunction.name && op.Output == nothing
}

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

// until returns the history as it was at some point.
func until(ops []*history.Operation, end history.Point) (earlier []*history.Operation) {
	for _, op := range ops {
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
