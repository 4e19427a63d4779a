package workload

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/history"
	"github.com/hmdsefi/faultline/internal/runner/takeover"
	"github.com/hmdsefi/faultline/kernel"
)

// Lock is a lock or a lease that is free at first. Each attempt to acquire it has a new owner, whose name consists of
// letters, digits and hyphens. Any client may release it for that owner. Some owners hold it throughout a failover.
//
// No two owners may hold it at once, so the level [Eventual] does not apply. At the level [StaleReads], Holder may be stale.
type Lock struct {
	// Acquire tries once to take the lock. If the lock is held, it returns an error that [Refused] has marked. The server may first
	// wait for the lock, until the call ends or for up to 90 seconds. token is the fencing token, which must grow from one owner
	// to the next. It is 0 if the lock has no tokens. Required.
	Acquire func(c Call, owner string) (token int64, err error)
	// Release frees the lock if the owner holds it. It also succeeds if the owner does not. Required.
	Release func(c Call, owner string) error
	// Holder returns the owner, or "" if the lock is free. It may be nil. token must be the same in all reads of
	// one owner's hold, but need not grow. It may be 0.
	Holder func(c Call) (owner string, token int64, err error)
	// Lease is how long an owner may rely on the lock, from its call of Acquire. 0 means until it releases the lock. Subtract
	// what your clients allow for clocks that drift. A lease can end at any later time, so Holder must be nil. Some owners never
	// release their lease. It must last while they rely on it, and must end within 15 minutes after that.
	Lease time.Duration

	source
}

var (
	acquireFunction = function{name: "acquire", field: "Lock.Acquire", isWrite: true, isContended: true}
	releaseFunction = function{name: "release", field: "Lock.Release", isWrite: true}
	holderFunction  = function{name: "holder", field: "Lock.Holder"}
)

const ownerPrefix = "owner"

// noGrant is the harm of a lock that stalls.
const noGrant = "no server grants the lock"

func (l Lock) addTo(c *cluster) error {
	missing := required(acquireFunction, releaseFunction, l.Acquire != nil, l.Release != nil)
	switch err := cmp.Or(l.mistake, missing, checkDuration("Lock.Lease", l.Lease, longestOption)); {
	case err != nil:
		return err
	case c.opt.Level == Eventual:
		return errors.New("a lock cannot have the level Eventual, because two owners must never hold it; use StaleReads")
	case l.Lease > 0 && l.Holder != nil:
		return errors.New("Lock.Holder cannot be checked with a Lock.Lease, which can end at any time; remove Holder")
	}
	c.lease = l.Lease
	outline := fmt.Sprint(l.requests, l.Holder != nil)
	c.lock = &lock{Lock: l, cluster: c, keepers: c.parts.Sim.Stream("workload/lease")}
	return c.addObject(c.lock, outline, acquireFunction, releaseFunction)
}

type lock struct {
	Lock
	cluster *cluster
	keepers kernel.Stream
	holder  string   // the owner that clients believe to hold the lock; may be empty
	unsure  []string // owners whose Acquire has an unknown outcome, and so may take effect at any time; the last is released next
	isBusy  bool     // the last Acquire was refused
}

func (*lock) name() string { return "Lock" }

func (l *lock) checks() []string { return levelChecks(l.cluster.opt.Level) }

func (l *lock) judge(h hearing) verdict { return inWordsOfLock(h.climb(l)) }

func (*lock) isRead(op *history.Operation) bool { return op.Function == holderFunction.name }

// hold is the output of Holder, and the state of the lock's model.
type hold struct {
	Owner string
	Token int64 `json:",omitempty"`
}

func (h hold) values() []string { return strings.Fields(h.Owner) }

func (h hold) String() string {
	if h.Token == 0 {
		return cmp.Or(h.Owner, "free")
	}
	return fmt.Sprintf("%s with token %d", h.Owner, h.Token)
}

func (l *lock) acquire(id string) operation {
	owner := unique(ownerPrefix, id)
	call := func(c Call) (any, error) {
		token, err := l.Acquire(c, owner)
		return hold{owner, token}, err
	}
	op := operation{object: l, function: acquireFunction, args: element(owner), call: call}
	if l.Holder != nil {
		op.readBack = new(l.read())
	}
	return op
}

// release is in vain if its owner does not hold the lock, and clients can seldom rule that out. So only an acquire shows progress.
func (l *lock) release(owner string) operation {
	call := withoutOutput(func(c Call) error { return l.Release(c, owner) })
	return operation{object: l, function: releaseFunction, args: element(owner), call: call, worth: takeover.InVain}
}

// releaseForNobody releases the lock for an owner that has never held it. It stands in for an acquire while an owner keeps its lease,
// because nothing else can show progress for up to minutes.
func (l *lock) releaseForNobody(id string) operation {
	op := l.release(unique(ownerPrefix, id))
	if l.keeps(l.holder) {
		op.worth = takeover.Telling
	}
	return op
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
func (l *lock) write(r *rand.Rand, id string, isBulk bool) operation {
	if o := l.cluster.outages; l.holder != "" && !l.keeps(l.holder) && o.keepsLock() {
		op := l.challenge(r, id, isBulk)
		if len(l.cluster.objects) == 1 {
			op.worth = takeover.HeldBack
		}
		return op
	}
	switch {
	case isBulk, l.keeps(l.holder):
		return l.challenge(r, id, isBulk)
	case l.holder != "":
		return l.release(l.holder)
	case l.isBusy && len(l.unsure) > 0:
		return l.release(l.unsure[len(l.unsure)-1])
	}
	return l.acquire(id)
}

// challenge returns a write that must not end the present hold.
func (l *lock) challenge(r *rand.Rand, id string, isBulk bool) operation {
	if isBulk || r.IntN(2) == 0 {
		return l.releaseForNobody(id)
	}
	return l.acquire(id)
}

func (l *lock) learn(op *history.Operation) {
	owner := elementOf(op)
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
		if i := slices.Index(l.unsure, owner); i >= 0 {
			l.unsure = slices.Insert(slices.Delete(l.unsure, i, i+1), 0, owner)
		}
	case isOK && l.holder == "" && slices.Contains(l.unsure, outputOf[hold](op).Owner):
		l.holder = outputOf[hold](op).Owner
	}
}

// rehearse acquires the lock first. So the releases that must change nothing reach the server that leads.
func (l *lock) rehearse(r *rehearsal) error {
	first, second := l.acquire(r.nextID()), l.acquire(r.nextID())
	expectHolder := func(owner, after string) {
		if l.Holder != nil {
			r.expectOutput(l.read(), owner, after)
		}
	}
	releaseInVain := func(owner string) {
		if r.mistake != nil {
			return
		}
		if r.expect(l.release(owner), "nil", func([]string) bool { return true }); r.mistake != nil {
			r.mistake = fmt.Errorf("%w\nit must also succeed for an owner that does not hold the lock", r.mistake)
		}
	}
	r.succeed(first)
	expectHolder(first.value(), "after that owner has acquired the lock")
	releaseInVain(unique(ownerPrefix, r.nextID()))
	r.succeed(l.release(first.value()))
	expectHolder("", "after a release")
	releaseInVain(first.value())
	releaseInVain(unique(ownerPrefix, r.nextID()))
	r.succeed(second)
	expectHolder(second.value(), "after that owner has acquired the lock")
	l.measureWait(r, second.value())
	return r.mistake
}

func (l *lock) parts() []part {
	if l.Holder == nil {
		return nil
	}
	return []part{partOf(l.read())}
}

// finish releases the lock for every owner that may hold it, and acquires it. It waits for the end of a lease that is kept.
func (l *lock) finish(a *audit) verdict {
	var err error
	acquire := func() bool {
		err = a.tryWrite(l.acquire)
		return err == nil
	}
	if l.Lease == 0 || !l.contest(a, acquire) {
		a.repeat(func() bool {
			var owners []string
			a.simulator(func() { owners = l.possibleHolders() })
			for _, owner := range owners {
				a.retry(func() bool { return a.callAny(0, l.release(owner)).err == nil })
			}
			a.retry(acquire)
			return err == nil
		})
	}
	if err != nil {
		return a.unwritable(err)
	}
	if a.simulator(func() { err = l.checkExclusion() }); err != nil {
		return inWordsOfLock(disorder(err))
	}
	return verdict{}
}

// possibleHolders returns the owners that may hold the lock if it keeps its promise, and that are willing to release it.
func (l *lock) possibleHolders() []string {
	acquires := map[string]*history.Operation{}
	for _, op := range l.cluster.operationsOf(l) {
		if owner := elementOf(op); op.Function == acquireFunction.name && op.Status != history.Fail {
			acquires[owner] = op
		} else if op.Function == releaseFunction.name && endsHold(op, acquires[owner]) && l.cluster.mustLast(op) {
			delete(acquires, owner)
		}
	}
	if l.keeps(l.holder) {
		delete(acquires, l.holder)
	}
	return slices.Sorted(maps.Keys(acquires))
}

// endsHold reports whether a release has ended a hold for certain. It can overtake an acquire that is not confirmed yet. acquire may be nil.
func endsHold(release, acquire *history.Operation) bool {
	isAfterGrant := acquire != nil && acquire.Status == history.OK && acquire.Return.Event < release.Invoke.Event
	return isAfterGrant && release.Status == history.OK
}
