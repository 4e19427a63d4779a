package workload

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"time"

	"github.com/hmdsefi/faultline/history"
	"github.com/hmdsefi/faultline/workload/internal/anomaly"
	"github.com/hmdsefi/faultline/workload/internal/baseline"
	"github.com/hmdsefi/faultline/workload/internal/check"
	"github.com/hmdsefi/faultline/workload/internal/liveness"
	"github.com/hmdsefi/faultline/workload/internal/ops"
	"github.com/hmdsefi/faultline/workload/internal/spec"
	"github.com/hmdsefi/faultline/workload/internal/traffic"
)

// Expiry is a store whose keys have a lifetime. A key is there until its lifetime ends. It is gone afterward, at every server, at
// every level, and after every restart. Its keys differ from those of [Keys].
//
// A level below [Linearizable] lets a read miss a key. Then only the first run and the final reads show that a key ends too early.
type Expiry struct {
	// Put sets a key, and replaces its value and its lifetime. A lifetime is a whole number of seconds. Required.
	Put func(c Call, key, value string, lifetime time.Duration) error
	// Get returns the value of a key, or "" if the key has none. Required.
	Get func(c Call, key string) (value string, err error)

	// Tolerance is how much too early or too late a key may end. Required. The shortest lifetime is twice as long, so keep it small.
	// If faults have moved or slowed clocks, their amounts are added. With [WrongClocks], the jumps of wall clocks are not.
	Tolerance time.Duration
	// FaultsExtend declares that a fault may extend a lifetime, as when a new leader starts each lease again. Only the first
	// run then demands that a key ends in time. In the other runs it must end after the faults, see [Options.Within].
	FaultsExtend bool

	source
}

// Expiry returns a store whose keys have a lifetime. The requests are like those of [HTTP.Keys], and put must also have
// the lifetime as {seconds}.
func (h HTTP) Expiry(put, get string, tolerance time.Duration) Expiry {
	p := h.parser("HTTP.Expiry")
	putRequest, getRequest := p.write(put, "key", "value", "seconds"), p.read(get, "key")
	return Expiry{
		Put: func(c Call, key, value string, lifetime time.Duration) error {
			return putRequest.send(c, "key", key, "value", value, "seconds", strconv.Itoa(int(lifetime/time.Second))).failure()
		},
		Get:       getRequest.readValue,
		Tolerance: tolerance,
		source:    p.source,
	}
}

var (
	expiringPutFunction = &ops.Function{Workload: "Expiry", Name: "put-expiring", Field: "Expiry.Put", IsWrite: true}
	expiringGetFunction = &ops.Function{Workload: "Expiry", Name: "get-expiring", Field: "Expiry.Get"}
)

const longestTolerance = 5 * time.Minute

func (e Expiry) addTo(t *test) error {
	if err := cmp.Or(e.mistake, required(expiringPutFunction, expiringGetFunction, e.Put != nil, e.Get != nil)); err != nil {
		return err
	}
	if e.Tolerance == 0 {
		return errors.New("Expiry.Tolerance is 0; say how much too early or too late a key may end, such as time.Second")
	}
	t.Spec.Tolerance, t.Spec.FaultsExtend = e.Tolerance, e.FaultsExtend
	return cmp.Or(checkDuration("Expiry.Tolerance", e.Tolerance, longestTolerance), t.add(&expiry{Expiry: e, test: t}, row{
		outline: fmt.Sprint(e.requests, e.Tolerance, e.FaultsExtend),
		writes:  []*ops.Function{expiringPutFunction},
		checks:  []string{anomaly.Expires},
	}))
}

// Clients write the keys from firstExpiringKey on, one after the other, so that each has the time to end. All other writes go to busyKey.
const (
	firstExpiringKey = 1001
	expiringKeys     = 24
	recentKeys       = 10 // get most of the reads
	busyKey          = "k1000"
)

type expiry struct {
	Expiry
	test *test

	begun  int           // how many keys have got their value, also for a second time
	nextAt time.Duration // when the next key is due
	// sampledUntil is when the baseline has tried the functions. It has had no fault until then. It is 0 in other runs.
	sampledUntil time.Duration
}

// expiring are the arguments of a put.
type expiring struct {
	ops.Keyed
	Lifetime time.Duration
}

func (a expiring) String() string { return fmt.Sprintf("%v for %v", a.Keyed, a.Lifetime) }

func keyOf(op *history.Operation) string {
	return cmp.Or(ops.ArgumentsOf[expiring](op).Key, ops.KeyOf(op))
}

func expiringKey(n int) string { return fmt.Sprint("k", firstExpiringKey+max(n, 0)%expiringKeys) }

func (*expiry) Name() string { return "Expiry" }

// short returns the shortest lifetime. No run waits for the end of a lifetime that is more than twice as long.
func (e *expiry) short() time.Duration {
	return (2*e.Tolerance + time.Second - 1).Truncate(time.Second)
}

// long returns a lifetime that outlasts the wait for a key that is lost.
func (e *expiry) long() time.Duration {
	return 4 * max(e.test.Spec.Deadline(), spec.DefaultDeadline).Truncate(time.Second)
}

func (e *expiry) put(key, id string, lifetime time.Duration) ops.Operation {
	value := ops.Unique(key, id)
	return ops.Operation{
		Function: expiringPutFunction,
		Args:     expiring{ops.Keyed{Key: key, Value: value}, lifetime},
		Call:     e.test.writing(func(c Call) error { return e.Put(c, key, value, lifetime) }),
		ReadBack: new(e.get(key)),
	}
}

func (e *expiry) get(key string) ops.Operation {
	call := e.test.reading(func(c Call) (any, error) { return e.Get(c, key) })
	return ops.Operation{Function: expiringGetFunction, Args: ops.Keyed{Key: key}, Call: call}
}

func (e *expiry) putting(key string, lifetime time.Duration) func(id string) ops.Operation {
	return func(id string) ops.Operation { return e.put(key, id, lifetime) }
}

// Sample shows where a value stands in a response, as for [Keys]. It then reads at every server on both sides of the end of a key.
// Another key has got a longer lifetime by then.
func (e *expiry) Sample(r *baseline.Run) {
	key, renewed, unused := expiringKey(0), expiringKey(1), expiringKey(2)
	get := func(key string) baseline.Next { return baseline.Same(e.get(key)) }
	r.ExpectOutput(get(key), r.Write(e.putting(key, e.long())), "after a put")
	second, other := r.Write(e.putting(key, e.long())), r.Write(e.putting(renewed, e.long()))
	r.ExpectOutput(get(key), second, "after a second put")
	r.ExpectOutput(get(renewed), other, "after a put")
	r.ExpectOutput(get(unused), "", "for a key without a value")
	r.ShowEach(get(unused), "")

	lifetime := 2 * e.short()
	r.Succeed(e.putting(renewed, e.short()))
	r.Succeed(e.putting(renewed, e.long()))
	put := r.Succeed(e.putting(key, lifetime))
	if r.HasFailed() {
		return
	}
	lastMoment := put.Invoke.Time + lifetime - e.Tolerance - lifetime/16
	for _, at := range []time.Duration{put.Return.Time + lifetime/8, lastMoment, put.Return.Time + lifetime + e.Tolerance + time.Millisecond} {
		r.Sleep(max(at-r.Now(), 0))
		for _, node := range r.Names {
			r.Call(0, e.get(key), node)
			r.Call(0, e.get(renewed), node)
		}
	}
	r.Simulator(func() { e.sampledUntil = r.Now() })
}

func (e *expiry) Random(r traffic.Round) ops.Operation {
	switch n := r.IntN(8); {
	case n < 5:
		return e.get(expiringKey(e.begun - 1 - r.IntN(recentKeys)))
	case n == 5:
		return e.get(expiringKey(r.IntN(e.begun + 1)))
	}
	return e.Write(r)
}

// Write gives some keys a second lifetime before their first has ended.
func (e *expiry) Write(r traffic.Round) ops.Operation {
	lifetime, renews := []time.Duration{e.short(), e.short(), 2 * e.short(), e.long()}[r.IntN(4)], r.IntN(4) == 0
	switch {
	case r.IsBulk || e.test.Now() < e.nextAt:
		return e.Touch(r.ID)
	case renews:
		return e.put(expiringKey(e.begun-2), r.ID, lifetime)
	}
	return e.put(expiringKey(e.begun), r.ID, lifetime)
}

func (e *expiry) learn(op *history.Operation) {
	if expiringPutFunction.Is(op) && op.Status != history.Fail && keyOf(op) == expiringKey(e.begun) {
		e.begun, e.nextAt = e.begun+1, e.test.Now()+e.short()/4
	}
}

func (e *expiry) Parts() (parts []liveness.Part) {
	byKey := groupByKey(e.test.clients.History.Of(e.Name()))
	byKey[busyKey] = nil
	for _, key := range slices.Sorted(maps.Keys(byKey)) {
		parts = append(parts, liveness.PartOf(e.get(key)))
	}
	return parts
}

// Goals writes keys of its own, so that the final reads see the others as the faults have left them.
func (e *expiry) Goals(bool) []liveness.Goal {
	return []liveness.Goal{liveness.Write(e.Touch), liveness.Write(e.putting(fmt.Sprint("k", firstExpiringKey+expiringKeys), e.long()))}
}

func (e *expiry) Touch(id string) ops.Operation { return e.put(busyKey, id, e.short()) }

// SettlesAt implements [liveness.Timed]. It returns when all short lifetimes have ended.
func (e *expiry) SettlesAt() (at time.Duration) {
	for _, op := range e.test.clients.History.Of(e.Name()) {
		if lifetime := ops.ArgumentsOf[expiring](op).Lifetime; lifetime > 0 && lifetime < e.long() && op.Status != history.Fail {
			at = max(at, op.Return.Time+lifetime)
		}
	}
	return at + e.Tolerance + e.test.ClockErrors().By(e.test.Now()) + time.Millisecond
}

func groupByKey(all []*history.Operation) map[string][]*history.Operation {
	byKey := map[string][]*history.Operation{}
	for _, op := range all {
		byKey[keyOf(op)] = append(byKey[keyOf(op)], op)
	}
	return byKey
}

func (e *expiry) Judge(in check.Input) *anomaly.Anomaly {
	wrote := func(op *history.Operation) (any, bool) {
		put := ops.ArgumentsOf[expiring](op)
		return keyValue{put.Key, put.Value}, put.Value != ""
	}
	saw := func(op *history.Operation) []any {
		if value := ops.OutputOf[string](op); value != "" {
			return []any{keyValue{ops.KeyOf(op), value}}
		}
		return nil
	}
	if err := check.OnlyWritten(slices.Values(in.Ops), wrote, saw); err != nil {
		return check.Unwritten(err)
	}
	byKey, clocks := groupByKey(in.Ops), e.test.ClockErrors()
	var lives []keyLife
	for _, key := range slices.Sorted(maps.Keys(byKey)) {
		tolerance := func(read *history.Operation) time.Duration { return e.Tolerance + clocks.By(read.Return.Time) }
		l := keyLife{expiry: e, in: in, all: byKey[key], tolerance: tolerance}
		if found := cmp.Or(l.judgeLateReads(), l.judgeEarlyReads()); found != nil {
			return found
		}
		lives = append(lives, l)
	}
	return in.JudgeLasting(func(_ ops.Seq, end check.Ending) (err error) {
		for _, l := range lives {
			if i := slices.IndexFunc(l.all, end.IsFinal); i >= 0 {
				err = cmp.Or(err, l.checkPresent(l.all[i], end.MustLast))
			}
		}
		return err
	})
}

// keyLife is the history of one key.
type keyLife struct {
	*expiry
	in        check.Input
	all       []*history.Operation
	tolerance func(read *history.Operation) time.Duration
}

func isEmptyRead(op *history.Operation) bool {
	return expiringGetFunction.Is(op) && op.Output == ops.Nothing
}

// isFresh reports whether a read must show all that has taken effect before it.
func (l keyLife) isFresh(read *history.Operation) bool {
	end := l.in.OrderEnd()
	return l.in.Spec.Level == spec.Linearizable && (end == nil || read.Return.Event < end.Event)
}

// judgeLateReads demands that no read shows a value after its end.
func (l keyLife) judgeLateReads() *anomaly.Anomaly {
	puts := map[string]*history.Operation{}
	proofs := map[string]*history.Operation{} // for each value, the first response which shows that its put has taken effect
	for _, op := range l.all {
		value := ops.OutputOf[string](op)
		if expiringPutFunction.Is(op) {
			value = ops.ValuesIn(op)[0]
			puts[value] = op
		}
		if proof := proofs[value]; op.Status == history.OK && (proof == nil || op.Return.Event < proof.Return.Event) {
			proofs[value] = op
		}
	}
	for _, read := range l.all {
		if value := ops.OutputOf[string](read); value != "" {
			if found := cmp.Or(l.judgeAge(read, puts[value], proofs[value]), l.judgeReturn(read, proofs[value])); found != nil {
				return found
			}
		}
	}
	return nil
}

// judgeAge judges a read of a value. Its lifetime has begun by the time of proof.
func (l keyLife) judgeAge(read, put, proof *history.Operation) *anomaly.Anomaly {
	args := ops.ArgumentsOf[expiring](put)
	late := read.Invoke.Time - proof.Return.Time - args.Lifetime
	mayBeExtended := l.FaultsExtend && read.Invoke.Time > l.sampledUntil
	isFinal := func(r ops.Reading) bool { return slices.Contains(r, read) }
	if late <= l.tolerance(read) || mayBeExtended && !slices.ContainsFunc(l.in.Readings, isFinal) {
		return nil
	}
	claim := fmt.Sprintf("%s is there %v after its end, and the tolerance is %v", args.Key, late.Round(time.Millisecond), l.tolerance(read))
	var err error = anomaly.Contradicts(claim, args.Value, put, read)
	switch {
	case mayBeExtended:
		found := anomaly.New(anomaly.Expires, "a key does not expire", anomaly.NoLevel, err)
		found.Outlook = anomaly.Open
		return found
	case read.Invoke.Time > l.sampledUntil:
		err = anomaly.Advised{Err: err, Advice: "raise Expiry.Tolerance, or set Expiry.FaultsExtend"}
	default:
		err = anomaly.Advised{Err: err, Advice: "raise Expiry.Tolerance"}
	}
	return anomaly.New(anomaly.Expires, "a key outlives its lifetime", anomaly.NoLevel, err)
}

// judgeReturn demands that a value which was gone stays gone, even if faults may extend its lifetime.
func (l keyLife) judgeReturn(read, proof *history.Operation) *anomaly.Anomaly {
	for _, gone := range l.all {
		if isEmptyRead(gone) && l.isFresh(read) && gone.Invoke.Event > proof.Return.Event && gone.Return.Time+2*l.tolerance(read) < read.Invoke.Time {
			err := anomaly.Contradicts(ops.KeyOf(read)+" was gone, and has its value again", ops.OutputOf[string](read), gone, read)
			return anomaly.New(anomaly.Expires, "an expired key returns", anomaly.NoLevel, err)
		}
	}
	return nil
}

// judgeEarlyReads demands that no read misses the key before its end, unless that read may be stale.
func (l keyLife) judgeEarlyReads() *anomaly.Anomaly {
	for _, read := range l.all {
		isDemanded := func(put *history.Operation) bool {
			hasShown := func(op *history.Operation) bool {
				return op.Output == ops.ValuesIn(put)[0] && ops.NodeOf(op) == ops.NodeOf(read) && op.Return.Event < read.Invoke.Event
			}
			return l.isFresh(read) || read.Return.Time <= l.sampledUntil && slices.ContainsFunc(l.all, hasShown)
		}
		if err := l.checkPresent(read, isDemanded); err != nil {
			return anomaly.New(anomaly.Expires, "a key is gone before its lifetime ends", anomaly.NoLevel, err)
		}
	}
	return nil
}

// checkPresent returns an error if a read misses the key, although no put that may have been the last can have ended. isDemanded
// says whether the read must know of a confirmed put.
func (l keyLife) checkPresent(read *history.Operation, isDemanded func(put *history.Operation) bool) error {
	if !isEmptyRead(read) {
		return nil
	}
	var last *history.Operation
	for _, op := range l.all {
		if expiringPutFunction.Is(op) && op.Status == history.OK && op.Return.Event < read.Invoke.Event {
			last = op
		}
	}
	if last == nil || !isDemanded(last) {
		return nil
	}
	endOf := func(put *history.Operation) time.Duration {
		return put.Invoke.Time + ops.ArgumentsOf[expiring](put).Lifetime
	}
	mayHaveEnded := func(put *history.Operation) bool {
		isOrdered := !l.test.isEventual() || ops.NodeOf(put) == ops.NodeOf(last)
		isReplaced := put.Status == history.OK && isOrdered && put.Return.Event < last.Invoke.Event
		return expiringPutFunction.Is(put) && put.Status != history.Fail && !isReplaced && endOf(put)-l.tolerance(read) <= read.Return.Time
	}
	if slices.ContainsFunc(l.all, mayHaveEnded) {
		return nil
	}
	early := (endOf(last) - read.Return.Time).Round(time.Millisecond)
	claim := fmt.Sprintf("%s is gone %v before its end, and the tolerance is %v", ops.KeyOf(read), early, l.tolerance(read))
	return anomaly.Contradicts(claim, ops.ValuesIn(last)[0], last, read)
}
