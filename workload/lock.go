package workload

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/check"
	"github.com/hmdsefi/faultline/check/linear"
	"github.com/hmdsefi/faultline/history"
)

// Lock is a lock or a lease that is free at first. Each attempt to acquire it has a new owner, whose name consists of
// letters, digits and hyphens. Any client may release it for that owner.
//
// No two owners may hold it at once, so the level [Eventual] does not apply. At the level [StaleReads], Holder may be stale.
type Lock struct {
	// Acquire tries once to take the lock. If the lock is held, it returns an error that [Refused] has marked. token is the fencing
	// token, which must grow from one owner to the next. It is 0 if the lock has no tokens. Required.
	Acquire func(c Call, owner string) (token int64, err error)
	// Release frees the lock if the owner holds it. It also succeeds if the owner does not. Required.
	Release func(c Call, owner string) error
	// Holder returns the owner, or "" if the lock is free. It may be nil. token must be the same in all reads of
	// one owner's hold, but need not grow. It may be 0.
	Holder func(c Call) (owner string, token int64, err error)
	// Lease is how long an owner may rely on the lock, from its call of Acquire. 0 means until it releases the lock. Subtract
	// what your clients allow for clocks that drift. A lease can end at any later time, so Holder must be nil.
	Lease time.Duration

	mistake error // in the arguments of [HTTP.Lock]
}

var (
	acquireFunction = function{name: "acquire", field: "Lock.Acquire", isWrite: true}
	releaseFunction = function{name: "release", field: "Lock.Release", isWrite: true}
	holderFunction  = function{name: "holder", field: "Lock.Holder"}
)

const ownerPrefix = "owner"

func (l Lock) addTo(c *cluster) error {
	switch err := cmp.Or(l.mistake, required(acquireFunction, releaseFunction, l.Acquire != nil, l.Release != nil)); {
	case err != nil:
		return err
	case c.opt.Level == Eventual:
		return errors.New("a lock cannot have the level Eventual, because two owners must never hold it; use StaleReads")
	case l.Lease < 0:
		return fmt.Errorf("Lock.Lease is %v; it must not be negative", l.Lease)
	case l.Lease > 0 && l.Holder != nil:
		return errors.New("Lock.Holder cannot be checked with a Lock.Lease, which can end at any time; remove Holder")
	}
	return c.addObject(&lock{Lock: l, cluster: c}, "Lock", acquireFunction, releaseFunction)
}

type lock struct {
	Lock
	cluster *cluster
	holder  string   // the owner that clients believe to hold the lock; may be empty
	unsure  []string // owners whose Acquire has an unknown outcome, and so may take effect at any time
	isBusy  bool     // the last Acquire was refused
}

// hold is the output of Holder, and the state of the lock's model.
type hold struct {
	Owner string
	Token int64 `json:",omitempty"`
}

func (h hold) String() string {
	if h.Token == 0 {
		return cmp.Or(h.Owner, "free")
	}
	return fmt.Sprintf("%s with token %d", h.Owner, h.Token)
}

func (l *lock) acquire(id string) operation {
	owner := ownerPrefix + "-" + id
	call := func(c Call) (any, error) {
		token, err := l.Acquire(c, owner)
		return hold{owner, token}, err
	}
	op := operation{object: l, function: acquireFunction, input: input{Value: owner}, call: call}
	if l.Holder != nil {
		op.readBack = new(l.read())
	}
	return op
}

func (l *lock) release(owner string) operation {
	call := withoutOutput(func(c Call) error { return l.Release(c, owner) })
	return operation{object: l, function: releaseFunction, input: input{Value: owner}, call: call}
}

func (l *lock) read() operation {
	return operation{object: l, function: holderFunction, call: func(c Call) (any, error) {
		owner, token, err := l.Holder(c)
		return hold{owner, token}, err
	}}
}

func (l *lock) random(r *rand.Rand, id string) operation {
	switch n := r.IntN(8); {
	case n < 3 && l.Holder != nil:
		return l.read()
	case n < 7:
		return l.acquire(id)
	}
	return l.write(r, id, false)
}

// write releases the lock if some owner may hold it, and acquires it otherwise. A burst only releases it for owners that
// have never held it, because each acquire with an unknown outcome can block the lock.
func (l *lock) write(_ *rand.Rand, id string, isBulk bool) operation {
	switch {
	case isBulk:
		return l.release(ownerPrefix + "-" + id)
	case l.holder != "":
		return l.release(l.holder)
	case l.isBusy && len(l.unsure) > 0:
		last := l.unsure[len(l.unsure)-1]
		l.unsure = slices.Insert(l.unsure[:len(l.unsure)-1], 0, last)
		return l.release(last)
	}
	return l.acquire(id)
}

func (l *lock) learn(op *history.Operation) {
	owner := inputOf(op).Value
	switch isOK := op.Status == history.OK; {
	case op.Function == acquireFunction.name && isOK:
		l.holder, l.isBusy = owner, false
	case op.Function == acquireFunction.name && op.Status == history.Fail:
		l.isBusy = true
	case op.Function == acquireFunction.name:
		l.unsure = append(l.unsure, owner)
	case op.Function == releaseFunction.name && isOK:
		if l.isBusy = false; owner == l.holder {
			l.holder = ""
		}
	case isOK && l.holder == "" && slices.Contains(l.unsure, outputOf[hold](op).Owner):
		l.holder = outputOf[hold](op).Owner
	}
}

func (l *lock) rehearse(r *rehearsal) error {
	first, second := l.acquire(r.nextID()), l.acquire(r.nextID())
	expectHolder := func(owner, after string) error {
		if l.Holder == nil {
			return nil
		}
		return r.expect(l.read(), fmt.Sprintf("%q %s", owner, after), func(got *history.Operation) bool { return outputOf[hold](got).Owner == owner })
	}
	return inTurn(
		func() error {
			if err := r.succeed(l.release(first.input.Value)); err != nil {
				return fmt.Errorf("%w\nit must also succeed for an owner that does not hold the lock", err)
			}
			return nil
		},
		func() error { return r.succeed(first) },
		func() error { return expectHolder(first.input.Value, "after that owner has acquired the lock") },
		func() error { return r.succeed(l.release(first.input.Value)) },
		func() error { return expectHolder("", "after a release") },
		func() error { return r.succeed(second) },
		func() error { return r.succeed(l.release(second.input.Value)) },
	)
}

func (l *lock) readAll(call func(operation) result) (any, error) {
	if l.Holder == nil {
		return nil, nil
	}
	got := call(l.read())
	return got.Output, got.err
}

// finish releases the lock for every owner that may hold it, and acquires it.
func (l *lock) finish(call func(operation) result, id string) error {
	var owners []string
	l.cluster.simulator(func() { owners = l.possibleHolders() })
	for _, owner := range owners {
		if err := call(l.release(owner)).err; err != nil {
			return err
		}
	}
	return call(l.acquire(id)).err
}

// possibleHolders returns the owners that may hold the lock if it keeps its promise.
func (l *lock) possibleHolders() []string {
	isHeld := map[string]bool{}
	for _, op := range l.cluster.operationsOf(l) {
		if owner := inputOf(op).Value; op.Function == acquireFunction.name && op.Status != history.Fail {
			isHeld[owner] = true
		} else if op.Function == releaseFunction.name && op.Status == history.OK && l.cluster.mustLast(op) && !slices.Contains(l.unsure, owner) {
			delete(isHeld, owner)
		}
	}
	return slices.Sorted(maps.Keys(isHeld))
}

func (l *lock) checkWritten(ops operations) error {
	wrote := func(op *history.Operation) (any, bool) { return inputOf(op).Value, op.Function == acquireFunction.name }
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
		if err := converge(map[string]any{"the first read": other.Output, "the second read": h}); err != nil {
			return fmt.Errorf("one hold has two tokens: %v, but %v", other, op)
		}
	}
	return nil
}

// checkLasting has nothing to check, because a lost hold breaks the order.
func (l *lock) checkLasting(operations, ending) error { return nil }

func (l *lock) checkOrder(ops operations, linearize linearizer) error {
	exclusion := check.Lock{
		Acquired: func(op *history.Operation) (check.Hold, bool) {
			h := outputOf[hold](op)
			return check.Hold{Key: "the lock", Owner: h.Owner, Token: h.Token, Lease: l.Lease}, op.Function == acquireFunction.name
		},
		Released: func(op *history.Operation) (key, owner string, ok bool) {
			return "the lock", inputOf(op).Value, op.Function == releaseFunction.name
		},
	}
	err := exclusion.Check(ops)
	if err == nil && l.Lease == 0 {
		err = linearize(lockModel(ops), ops)
	}
	if err != nil {
		return lockViolation{err}
	}
	return nil
}

// lockViolation marks an error of a lock, which has no level below [StaleReads].
type lockViolation struct{ error }

func (v lockViolation) Unwrap() error { return v.error }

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
			owner := cmp.Or(inputOf(op).Value, outputOf[hold](op).Owner)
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
