package workload

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/check"
	"github.com/hmdsefi/faultline/check/linear"
	"github.com/hmdsefi/faultline/history"
)

func (l *lock) checkWritten(ops operations) error {
	wrote := func(op *history.Operation) (any, bool) { return elementOf(op), op.Function == acquireFunction.name }
	saw := func(op *history.Operation) []any {
		if owner := outputOf[hold](op).Owner; owner != "" && op.Function == holderFunction.name {
			return []any{owner}
		}
		return nil
	}
	return cmp.Or(onlyWritten(ops, wrote, saw), checkTokens(ops))
}

// checkTokens demands that all reads of one hold have the same token.
func checkTokens(ops operations) error {
	first := map[string]*history.Operation{}
	for op := range ops {
		h := outputOf[hold](op)
		if op.Function != holderFunction.name || h.Owner == "" {
			continue
		}
		other := cmp.Or(first[h.Owner], op)
		first[h.Owner] = other
		if other.Output != h {
			err := fmt.Errorf("one hold has two tokens: %v, but %v", other, op)
			return lockViolation{blame(err, other, op), "one hold of the lock has two tokens"}
		}
	}
	return nil
}

// checkLasting has nothing to check, because a lost hold breaks the order.
func (l *lock) checkLasting(operations, ending) error { return nil }

func (l *lock) checkOrder(ops operations, linearize linearizer) error {
	if err := l.checkExclusion(); err != nil || l.Lease > 0 {
		return err
	}
	if err := checkReleases(ops); err != nil {
		return lockViolation{err, "an owner holds the lock after its release"}
	}
	if err := linearize(lockModel(ops), ops); err != nil {
		return lockViolation{err, harmOfUnplaced(err)}
	}
	return nil
}

// harmOfUnplaced says what is wrong with the operation that no order explains.
func harmOfUnplaced(err error) string {
	v, ok := errors.AsType[*linear.Violation](err)
	switch {
	case !ok || v.Op == nil:
		return ""
	case v.Op.Function != holderFunction.name:
		return "two owners hold the lock at once"
	case outputOf[hold](v.Op).Owner == "":
		return "the lock is free, although its owner has not released it"
	}
	return "the lock has the wrong owner"
}

// checkReleases demands that no read shows an owner after the confirmed release of its hold. A search for an order finds that too,
// but it needs long to name the release.
func checkReleases(ops operations) error {
	acquires, releases := map[string]*history.Operation{}, map[string]*history.Operation{}
	for op := range ops {
		switch owner := elementOf(op); op.Function {
		case acquireFunction.name:
			acquires[owner] = op
		case releaseFunction.name:
			if releases[owner] == nil && endsHold(op, acquires[owner]) {
				releases[owner] = op
			}
		case holderFunction.name:
			owner = outputOf[hold](op).Owner
			if release := releases[owner]; release != nil && release.Return.Event < op.Invoke.Event {
				return lostRelease{contradiction{owner + " holds the lock after its release", owner, release, op}}
			}
		}
	}
	return nil
}

// lostRelease is the error of [checkReleases].
type lostRelease struct{ contradiction }

func (r lostRelease) Unwrap() error { return r.contradiction }

// Time returns when the run has failed for certain.
func (r lostRelease) Time() time.Duration { return r.later.Return.Time }

// checkExclusion demands that no two owners hold the lock at once, and that the tokens grow. Without the promise
// of persistence, it compares only the holds between one crash or restart and the next.
func (l *lock) checkExclusion() error {
	var breaks []uint64
	if !l.cluster.opt.promises(Persistence) {
		breaks = l.cluster.outages.breaks
	}
	ops := slices.Values(l.cluster.operationsOf(l))
	var from uint64
	for _, to := range append(slices.Clip(breaks), math.MaxUint64) {
		exclusion := check.Lock{
			Acquired: func(op *history.Operation) (check.Hold, bool) {
				h, isWithin := outputOf[hold](op), op.Invoke.Event > from && op.Return.Event < to
				return check.Hold{Key: "the lock", Owner: h.Owner, Token: h.Token, Lease: l.Lease}, op.Function == acquireFunction.name && isWithin
			},
			Released: func(op *history.Operation) (key, owner string, ok bool) {
				return "the lock", elementOf(op), op.Function == releaseFunction.name
			},
		}
		if err := exclusion.Check(ops); err != nil {
			return lockViolation{err, harmOfExclusion(exclusion, ops)}
		}
		from = to
	}
	return nil
}

// harmOfExclusion says whether the holds or only their tokens fail a check.
func harmOfExclusion(failed check.Lock, ops operations) string {
	withoutTokens := failed
	withoutTokens.Acquired = func(op *history.Operation) (check.Hold, bool) {
		h, ok := failed.Acquired(op)
		h.Token = 0
		return h, ok
	}
	if withoutTokens.Check(ops) != nil {
		return "two owners hold the lock at once"
	}
	return "the fencing token does not grow"
}

// lockViolation marks an error of a lock, which has no level below [StaleReads].
type lockViolation struct {
	error
	harm string // may be empty
}

func (v lockViolation) Unwrap() error { return v.error }

// inWordsOfLock replaces the harm of a verdict with what has become of the lock. A stale read stays a stale read.
func inWordsOfLock(found verdict) verdict {
	if v, ok := errors.AsType[lockViolation](found.err); ok && found.check != checkLinearizable {
		return found.withHarm(cmp.Or(v.harm, found.harm))
	}
	return found
}

// lockModel is a lock whose state is its owner. It leaves out the operations of owners that nothing shows to have held the lock,
// because those operations explain nothing and make the search large.
func lockModel(ops operations) linear.Model {
	hasHeld := map[string]bool{}
	for op := range ops {
		hasHeld[outputOf[hold](op).Owner] = true
	}
	type call struct {
		function, owner string
		isKnown         bool
	}
	return linear.Model{
		Name: "lock",
		Call: func(op *history.Operation) (string, any) {
			owner := cmp.Or(elementOf(op), outputOf[hold](op).Owner)
			if owner != "" && !hasHeld[owner] {
				return "", nil
			}
			return "", call{op.Function, owner, op.Status == history.OK}
		},
		Init: func() any { return "" },
		Step: func(state, next any) (any, bool) {
			switch c := next.(call); {
			case c.function == holderFunction.name:
				return state, !c.isKnown || state == c.owner
			case c.function == acquireFunction.name:
				return c.owner, state == ""
			case state == c.owner:
				return "", true
			}
			return state, true
		},
		ReadOnly: func(c any) bool { return c.(call).function == holderFunction.name },
		State:    func(state any) string { return hold{Owner: state.(string)}.String() },
	}
}

// failedReleases returns the last call at each server for the last owner that no server has released.
func (l *lock) failedReleases() (calls []*history.Operation) {
	latest := map[string][]*history.Operation{} // by owner, since its last confirmed release
	for _, op := range l.cluster.operationsOf(l) {
		if op.Function != releaseFunction.name || !op.Done() {
			continue
		}
		owner := elementOf(op)
		isOutdated := func(old *history.Operation) bool { return inputOf(old).Node == inputOf(op).Node }
		if latest[owner] = append(slices.DeleteFunc(latest[owner], isOutdated), op); op.Status == history.OK {
			delete(latest, owner)
		}
	}
	for _, owner := range l.possibleHolders() {
		if len(latest[owner]) > 0 {
			return latest[owner]
		}
	}
	return nil
}

// lastChange returns the confirmed release of the last owner that clients have seen. Without one, it returns the last confirmed
// acquire. It may return nil.
func (l *lock) lastChange() (change *history.Operation) {
	var grant *history.Operation // an acquire, or a read that shows an owner
	ops := l.cluster.operationsOf(l)
	for _, op := range ops {
		if outputOf[hold](op).Owner == "" {
			continue
		}
		if grant == nil || outputOf[hold](op).Owner != outputOf[hold](grant).Owner {
			grant = op
		}
		if op.Function == acquireFunction.name {
			change = op
		}
	}
	for _, op := range ops {
		if grant != nil && op.Function == releaseFunction.name && elementOf(op) == outputOf[hold](grant).Owner && endsHold(op, grant) {
			return op
		}
	}
	return change
}
