package workload

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/hmdsefi/faultline/history"
)

// The names of the checks that all workloads have.
const (
	checkWritten   = "reads return only what was written"
	checkResponds  = "the servers recover"
	checkConverges = "the replicas converge"
	checkLasts     = "confirmed writes last"
	checkProgress  = "a connected majority makes progress"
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
	for _, o := range c.objects {
		for _, name := range o.checks() {
			if !slices.Contains(names, name) {
				names = append(names, name)
			}
		}
	}
	return names
}

// verdict is a promise that a run breaks. The zero value is a pass.
type verdict struct {
	object object // nil if the promise is about the whole system
	check  string
	harm   string // such as "a read is stale"
	err    error  // the whole message; it wraps the checker's error
	ahead  outlook

	differing []verdict // for each part on which the servers differ, if they have not settled
}

// outlook says whether later reads can change a verdict.
type outlook int

const (
	decided     outlook = iota // they cannot
	failsAnyway                // the run fails, but a write that shows late would make a stronger level hold
	open                       // the run can still pass
)

// failure returns a verdict whose message begins with the harm, and with what still holds.
func failure(check, harm, level string, err error) verdict {
	return verdict{check: check, harm: harm, err: fmt.Errorf("%s, so %s\n%w", harm, level, err)}
}

// withHarm gives a verdict other words for its findings. Its message stays, because pins and accepted entries store that.
func (v verdict) withHarm(harm string) verdict {
	v.harm = harm
	return v
}

const noLevel = "no level holds"

// judge returns what the history so far breaks, the weakest promise first. Each object has one verdict at most. readings are the
// final reads, and unsettled says what is wrong if there are none.
func (c *cluster) judge(readings []reading, unsettled verdict) (all []verdict) {
	if unsettled.err != nil {
		all, readings = append(all, unsettled), nil
	}
	for _, o := range c.objects {
		h := hearing{cluster: c, ops: c.operationsOf(o), readings: readings}
		if found := h.judge(o); found.err != nil {
			all = append(all, found)
		}
	}
	checks := c.checks()
	slices.SortStableFunc(all, func(a, b verdict) int { return slices.Index(checks, a.check) - slices.Index(checks, b.check) })
	return all
}

// weakest returns the first of the verdicts of [cluster.judge], or a pass.
func weakest(all []verdict) verdict {
	if len(all) == 0 {
		return verdict{}
	}
	return all[0]
}

// hearing is what the verdict of one object rests on.
type hearing struct {
	*cluster
	ops      []*history.Operation
	readings []reading // nil unless the servers have settled
}

// judge returns the weakest promise that the operations of an object break.
func (h hearing) judge(o object) verdict {
	found := h.checkReadable()
	if found.err == nil {
		found = o.judge(h)
	}
	found.object = o
	return found
}

// checkReadable demands that each success can be read.
func (h hearing) checkReadable() verdict {
	for _, op := range h.ops {
		if response, is := op.Output.(unreadable); is {
			return failure(checkWritten, "a success cannot be read", noLevel, blame(fmt.Errorf("%v\n%w", op, response.why), op))
		}
	}
	return verdict{}
}

// someReading returns nil if a check passes with the final reads of some server. Otherwise it returns the first error.
func (h hearing) someReading(check func(isFinal func(*history.Operation) bool) error) (first error) {
	for _, r := range h.readings {
		err := check(func(op *history.Operation) bool { return slices.Contains(r, op) })
		if err == nil {
			return nil
		}
		first = cmp.Or(first, err)
	}
	return first
}

// judgeLasting demands that the final reads of some server pass a check for lost writes.
func (h hearing) judgeLasting(check func(operations, ending) error) verdict {
	if !h.opt.promises(Durability) {
		return verdict{}
	}
	err := h.someReading(func(isFinal func(*history.Operation) bool) error {
		return check(slices.Values(h.ops), ending{isFinal: isFinal, mustLast: h.mustLast})
	})
	if err == nil {
		return verdict{}
	}
	found := failure(checkLasts, "a confirmed write is lost", noLevel, err)
	found.ahead = open
	return found
}

// ordered returns the history as far as its order is checked.
func (h hearing) ordered() []*history.Operation {
	if crash := h.orderEnd(); crash != nil {
		return until(h.ops, *crash)
	}
	return h.ops
}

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

// mustLast reports whether a write must last if it was confirmed.
func (c *cluster) mustLast(write *history.Operation) bool {
	if c.opt.promises(Persistence) || c.outages == nil {
		return true
	}
	restart := c.outages.lastRestart
	return restart == nil || write.Invoke.Event > restart.Event
}

// orderEnd returns the point up to which the order of operations is checked, or nil if that is the whole run.
func (c *cluster) orderEnd() *history.Point {
	if c.opt.promises(Persistence) {
		return nil
	}
	return c.outages.firstCrash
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
