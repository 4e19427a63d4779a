package workload

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/check/isolation"
	"github.com/hmdsefi/faultline/history"
	"github.com/hmdsefi/faultline/internal/runner/world/clients"
)

// Transactions is a store of texts that is empty at first, and that reads and changes several keys at once. Keys and values
// consist of letters, digits and hyphens, and no value is written twice.
//
// Isolation takes the place of [Options.Level]. A session is the calls of one client to one server.
type Transactions struct {
	// Isolation is what the system promises, such as [isolation.Serializable]. Required.
	Isolation isolation.Level
	// Run carries out the steps in their order, in one transaction, and sets the Value of each read. If the transaction has
	// been aborted, it returns an error that [Refused] has marked. It does not try again. [SQL] writes this function for a
	// database. Required.
	Run func(c Call, steps []Step) error
	// Overwrites makes the steps [Write] instead of [Append]. Set it if the system cannot append in one step. Reads then show
	// less of the order, so fewer anomalies are found.
	Overwrites bool
}

// Step is one step of a transaction.
type Step struct {
	Do  Action `json:"do"`
	Key string `json:"key"`
	// Value is what to write or to append. For a read, [Transactions.Run] sets it to the key's text, or leaves it empty if the
	// key has none.
	Value string `json:"value,omitempty"`
}

// Action says what a [Step] does.
type Action string

// The actions.
const (
	// Read returns the text of a key. A system with lists joins their values, without a separator.
	Read Action = "read"
	// Append adds a value to the end of a key's text. A key without a text gets the value.
	Append Action = "append"
	// Write replaces the text of a key.
	Write Action = "write"
)

var (
	transactFunction = function{name: "transact", field: "Transactions.Run", isWrite: true, isContended: true}
	queryFunction    = function{name: "query", field: "Transactions.Run"}
)

const checkIsolated = "transactions are isolated"

func (t Transactions) addTo(c *cluster) error {
	switch {
	case t.Run == nil:
		return errors.New("Transactions.Run is nil; it is required")
	case !slices.Contains(isolation.Levels(), t.Isolation):
		return fmt.Errorf("Transactions.Isolation is %q; use a level of the package check/isolation, such as isolation.Serializable", t.Isolation)
	}
	return c.addObject(&transactions{Transactions: t, cluster: c, used: map[string]bool{}}, fmt.Sprint(t.Overwrites), transactFunction)
}

type transactions struct {
	Transactions
	cluster *cluster
	used    map[string]bool // the keys that may have been written, apart from the large ones

	largeWrites int      // that were planned
	largeKeys   []string // that may have been written
}

func (*transactions) name() string { return "Transactions" }

// steps are the input of a transaction.
type steps []Step

func (all steps) String() string {
	var texts []string
	for _, s := range all {
		texts = append(texts, strings.TrimSpace(fmt.Sprint(s.Do, " ", s.Key, " ", s.Value)))
	}
	return strings.Join(texts, ", ")
}

func (all steps) values() (values []string) {
	for _, s := range all {
		if s.Do != Read {
			values = append(values, s.Value)
		}
	}
	return values
}

// lists is the output of a transaction. It has the values of each read.
type lists []entries

func (l lists) values() []string { return slices.Concat(l...) }

func (l lists) String() string {
	var texts []string
	for _, list := range l {
		texts = append(texts, list.String())
	}
	return cmp.Or(strings.Join(texts, ", "), "committed")
}

// splitText returns the values in the text of a key. Whatever else is there stays a part of them.
// A large value is alone in its key.
func splitText(text string) entries {
	if first, _, _ := strings.Cut(text, valueEnd); sizeOf(first+valueEnd) > 0 {
		return entries{brief(text)}
	}
	return slices.DeleteFunc(strings.SplitAfter(text, valueEnd), func(value string) bool { return value == "" })
}

func (t *transactions) transact(planned ...Step) operation {
	op := operation{object: t, function: queryFunction, args: steps(planned)}
	op.call = func(c Call) (any, error) {
		done := slices.Clone(planned)
		for i := range done {
			done[i].Value = whole(done[i].Value)
		}
		err := t.Run(c, done)
		seen := lists{}
		for i, s := range planned {
			if s.Do == Read {
				seen = append(seen, splitText(done[i].Value))
			}
		}
		return seen, err
	}
	op.accesses = func(output any, hasCommitted bool) []history.Access {
		return t.accesses(planned, output.(lists), hasCommitted)
	}
	var written []string
	for _, s := range planned {
		if s.Do != Read && !slices.Contains(written, s.Key) {
			written = append(written, s.Key)
		}
	}
	if len(written) > 0 {
		op.function, op.readBack = transactFunction, new(t.query(written...))
	}
	return op
}

func (t *transactions) query(keys ...string) operation {
	var reads []Step
	for _, key := range keys {
		reads = append(reads, Step{Do: Read, Key: key})
	}
	return t.transact(reads...)
}

// change returns a step that writes. place tells the steps of one transaction apart.
func (t *transactions) change(key, id string, place int) Step {
	return t.changeTo(key, unique(key, fmt.Sprint(id, "-", place+1)))
}

func (t *transactions) changeTo(key, value string) Step {
	if t.Overwrites {
		return Step{Do: Write, Key: key, Value: value}
	}
	return Step{Do: Append, Key: key, Value: value}
}

// Transactions meet on a few keys. Half of those keys retire with each takeover that passes, so their texts stay short.
const (
	activeKeys = 4
	mostSteps  = 4
	// The keys of bursts have numbers of their own, and are many, so that a burst does not only wait for locks.
	firstBulkKey, transactionBulkKeys = 1_000_000, 16
	// Each large value gets a key that nothing else changes. A text at the limit of the system could not grow any more.
	firstLargeKey = 2_000_000
)

// drawKey returns one of the first active keys.
func (t *transactions) drawKey(r *rand.Rand, among int) string { return t.activeKey(r.IntN(among)) }

func (t *transactions) activeKey(i int) string {
	retired := int(t.cluster.now()/max(t.cluster.times.takeover, shortestTakeover)) * activeKeys / 2
	return fmt.Sprint("t", retired+i)
}

// draw returns a transaction on some of the active keys. Half of its writes follow a read of their key, as an application's do.
func (t *transactions) draw(r *rand.Rand, id string, keys int) operation {
	var planned []Step
	for range 1 + r.IntN(mostSteps) {
		key, kind := t.drawKey(r, keys), r.IntN(4)
		if kind < 3 {
			planned = append(planned, Step{Do: Read, Key: key})
		}
		if kind >= 2 {
			planned = append(planned, t.change(key, id, len(planned)))
		}
	}
	return t.transact(planned...)
}

func (t *transactions) random(r *rand.Rand, id string) operation { return t.draw(r, id, activeKeys) }

// write changes two keys, so that a fault can tear the transaction.
func (t *transactions) write(r *rand.Rand, id string, isBulk bool) operation {
	if isBulk {
		return t.transact(t.change(fmt.Sprint("t", firstBulkKey+r.IntN(transactionBulkKeys)), id, 0))
	}
	return t.transact(t.change(t.drawKey(r, activeKeys), id, 0), t.change(t.drawKey(r, activeKeys), id, 1))
}

// writeLarge also changes an active key, so that a system which splits large transactions can tear it.
func (t *transactions) writeLarge(id string) operation {
	key := fmt.Sprint("t", firstLargeKey+t.largeWrites)
	t.largeWrites++
	op := t.transact(t.changeTo(key, unique(key, id)), t.change(t.activeKey(0), id, 1))
	op.readBack = nil
	return op
}

// shows reads a second key with the large one, so the other runs need no longer response than this run has got.
func (t *transactions) shows(r *rehearsal, write operation) (isShown bool) {
	r.retry(func() bool {
		isShown = r.callAny(0, t.query(write.args.(steps)[0].Key, "t0")).err == nil
		return isShown
	})
	return isShown
}

// addClients adds rivals. Most anomalies need no fault, but transactions that overlap on the same keys.
func (t *transactions) addClients() {
	const mostRivals = 6
	c := t.cluster
	pace := c.outages.newPace("rivals")
	c.addRole("client-rivals", role{
		demand: func() int {
			if pace.rounds() == 0 || pace.oneIn(2*fullSpeed) == 0 {
				return 0
			}
			return int(c.parts.Sim.Again(pace.ticks.Derive("number")).Between(uint64(c.now()), 2, mostRivals))
		},
		plan: func(r *rand.Rand, id string) task {
			op, node := t.draw(r, id, activeKeys/2), c.drawServer(r)
			if c.outages.refuses[slices.Index(c.names, node)] || c.standings[node] == evasive {
				node = c.accepting()
			}
			return func(me *caller, round int) { me.call(round, op, node) }
		},
	})
}

func (t *transactions) learn(op *history.Operation) {
	for _, s := range argumentsOf[steps](op) {
		switch {
		case s.Do == Read:
		case sizeOf(s.Value) == 0:
			t.used[s.Key] = true
		case !slices.Contains(t.largeKeys, s.Key):
			t.largeKeys = append(t.largeKeys, s.Key)
		}
	}
}

// accesses returns what a transaction has read and written. Its reads count only if it has committed.
func (t *transactions) accesses(planned steps, seen lists, hasCommitted bool) (all []history.Access) {
	for _, s := range planned {
		switch {
		case s.Do != Read:
			all = append(all, history.Access{Type: history.AccessType(s.Do), Key: s.Key, Value: s.Value})
		case !hasCommitted:
		case t.Overwrites:
			all, seen = append(all, history.Access{Type: history.AccessRead, Key: s.Key, Value: orNil(strings.Join(seen[0], ""))}), seen[1:]
		default:
			all, seen = append(all, history.Access{Type: history.AccessRead, Key: s.Key, Value: []string(seen[0])}), seen[1:]
		}
	}
	return all
}

func recordAccesses(op clients.Op, all []history.Access) {
	for _, a := range all {
		switch a.Type {
		case history.AccessRead:
			op.Read(a.Key, a.Value)
		case history.AccessWrite:
			op.Write(a.Key, a.Value)
		case history.AccessAppend:
			op.Append(a.Key, a.Value)
		}
	}
}

// rehearse accepts a repeated value, which the other runs explain better.
func (t *transactions) rehearse(r *rehearsal) error {
	const key, otherKey = "t0", "t1"
	expect := func(read operation, after string, want ...string) {
		r.expect(read, fmt.Sprintf("%q %s", want, after), func(values []string) bool {
			return slices.Equal(slices.Compact(slices.Clone(values)), want)
		})
	}
	expect(t.query(key), "for a key without a text")
	first, other, second := t.change(key, r.nextID(), 0), t.change(otherKey, r.nextID(), 0), t.change(key, r.nextID(), 0)
	r.succeed(t.transact(first, other))
	expect(t.query(key, otherKey), "after a transaction that has changed both keys", first.Value, other.Value)
	r.succeed(t.transact(Step{Do: Read, Key: otherKey}, second))
	if t.Overwrites {
		expect(t.query(key), "after a second write", second.Value)
	} else {
		expect(t.query(key), "after a second append", first.Value, second.Value)
	}
	return r.mistake
}

func (t *transactions) parts() (parts []part) {
	const keysPerPart = 8
	for keys := range slices.Chunk(slices.Sorted(maps.Keys(t.used)), keysPerPart) {
		parts = append(parts, partOf(t.query(keys...)))
	}
	for _, key := range t.largeKeys {
		parts = append(parts, partOf(t.query(key)))
	}
	return parts
}

// finish changes each key again, because a transaction that a fault has interrupted may have left it locked.
func (t *transactions) finish(a *audit) (found verdict) {
	const keysPerWrite = 8
	var all []string
	a.simulator(func() { all = slices.Sorted(maps.Keys(t.used)) })
	for keys := range slices.Chunk(all, keysPerWrite) {
		found = a.insist(func(id string) operation {
			var planned []Step
			for i, key := range keys {
				planned = append(planned, t.change(key, id, i))
			}
			return t.transact(planned...)
		})
		if found.err != nil {
			break
		}
	}
	return found
}

func (*transactions) checks() []string { return []string{checkIsolated} }

func (t *transactions) judge(h hearing) verdict {
	anomaly := t.judgeIsolation(h)
	lost := h.judgeLasting(t.checkLasting)
	if lost.err == nil {
		return anomaly
	}
	if anomaly.err != nil {
		lost.ahead = failsAnyway
	}
	return lost
}

func (t *transactions) judgeIsolation(h hearing) verdict {
	var all []*history.Operation
	for _, op := range h.ordered() {
		txn := *op
		txn.Process = op.Process + " at " + inputOf(op).Node
		if !op.Done() { // it has not told its writes yet
			txn.Txn = t.accesses(argumentsOf[steps](op), nil, false)
		}
		all = append(all, &txn)
	}
	err := t.Isolation.Check(slices.Values(all))
	violation, isViolation := errors.AsType[*isolation.Violation](err)
	if !isViolation {
		h.isUndecided = h.isUndecided || err != nil
		return verdict{}
	}
	return failure(checkIsolated, "transactions break "+string(t.Isolation), strongestIsolation(violation), anomalies{violation})
}

// strongestIsolation says which level still holds.
func strongestIsolation(v *isolation.Violation) string {
	for _, level := range slices.Backward(isolation.Levels()[:slices.Index(isolation.Levels(), v.Level)]) {
		if v.Holds(level) {
			return "the strongest level that holds is " + string(level)
		}
	}
	return noLevel
}

// anomalies shows the transactions of the worst anomaly, and names the other anomalies.
type anomalies struct{ *isolation.Violation }

func (a anomalies) forbidden() []isolation.Found {
	return slices.DeleteFunc(slices.Clone(a.Found), func(f isolation.Found) bool {
		return (&isolation.Result{Found: []isolation.Found{f}}).Holds(a.Level)
	})
}

func (a anomalies) Error() string {
	all := a.forbidden()
	var others []string
	for _, f := range all[1:] {
		others = append(others, f.Kind.String())
	}
	if len(others) == 0 {
		return all[0].String()
	}
	return fmt.Sprintf("%v\nthe run also shows: %s", &all[0], strings.Join(others, ", "))
}

// Blamed returns the transactions of the worst anomaly.
func (a anomalies) Blamed() []*history.Operation { return a.forbidden()[0].Txns }

func (a anomalies) Unwrap() error { return a.Violation }

// checkLasting demands that the final reads have each confirmed append. A confirmed write may have been overwritten, but not by
// nothing, and not by the value that its own transaction had read.
func (t *transactions) checkLasting(ops operations, end ending) error {
	finalReads, final := map[string]*history.Operation{}, map[string]entries{}
	for op := range ops {
		if seen := outputOf[lists](op); seen != nil && end.isFinal(op) {
			for i, s := range argumentsOf[steps](op) {
				finalReads[s.Key], final[s.Key] = op, seen[i]
			}
		}
	}
	for op := range ops {
		if op.Status != history.OK || !end.mustLast(op) {
			continue
		}
		for _, s := range argumentsOf[steps](op) {
			if s.Do != Read && finalReads[s.Key] != nil && t.isLost(s, op, final[s.Key]) {
				return contradiction{fmt.Sprintf("%s is not in the final read of %s", s.Value, s.Key), s.Value, op, finalReads[s.Key]}
			}
		}
	}
	return nil
}

// isLost reports whether the final values of a key show that a step of a confirmed transaction has had no effect.
func (t *transactions) isLost(s Step, txn *history.Operation, final entries) bool {
	switch {
	case !t.Overwrites:
		return !slices.Contains(final, s.Value)
	case len(final) == 0:
		return true
	}
	return slices.Contains(outputOf[lists](txn).values(), final[0]) && !slices.Contains(valuesIn(txn), final[0])
}
