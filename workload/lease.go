package workload

import (
	"slices"
	"time"

	"github.com/hmdsefi/faultline/history"
	"github.com/hmdsefi/faultline/kernel"
)

// keeps reports whether an owner never releases its lease. It relies on the lease to its end, and then abandons it. Half of the
// runs have no such owner, because a long lease lets little else happen. Neither has the rehearsal, which measures the takeover.
func (l *lock) keeps(owner string) bool {
	if l.Lease == 0 || owner == "" || l.cluster.outages == nil {
		return false
	}
	return l.keepers.Below(0, 2) == 0 && l.keepers.Below(kernel.KeyOf(owner), 4) == 0
}

// contest tries to acquire a lease that is kept, ever closer to its end. It reports whether that has succeeded. Otherwise it gives the
// lease the time to expire.
func (l *lock) contest(a *audit, acquire func() bool) bool {
	var ends time.Duration
	a.simulator(func() {
		ops := a.operationsOf(l)
		isGrant := func(op *history.Operation) bool { return outputOf[hold](op).Owner == l.holder }
		if l.keeps(l.holder) {
			ends = ops[slices.IndexFunc(ops, isGrant)].Invoke.Time + l.Lease
		}
	})
	for ends-a.now() > time.Millisecond {
		a.client.Sleep((ends - a.now()) * 3 / 4)
		if acquire() {
			return true
		}
	}
	a.deadline = a.now() + max(a.bound(), patience) // no bound of the test is about the length of a lease
	return false
}
