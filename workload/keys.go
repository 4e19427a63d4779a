package workload

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/check"
	"github.com/hmdsefi/faultline/check/linear"
	"github.com/hmdsefi/faultline/history"
)

// Keys is a key-value store that is empty at first. Keys and values consist of letters, digits and hyphens, and no
// value is written twice.
type Keys struct {
	// Put sets a key. Required.
	Put func(c Call, key, value string) error
	// Get returns the value of a key, or "" if the key has none. Required.
	Get func(c Call, key string) (value string, err error)
	// Delete removes a key, and also succeeds if the key has no value. It may be nil.
	Delete func(c Call, key string) error
	// CompareAndSwap sets a key if its value is old, which is never "". It may be nil.
	CompareAndSwap func(c Call, key, old, value string) (swapped bool, err error)

	source
}

var (
	putFunction    = function{name: "put", field: "Keys.Put", isWrite: true, isRepeatable: true}
	getFunction    = function{name: "get", field: "Keys.Get"}
	deleteFunction = function{name: "delete", field: "Keys.Delete", isWrite: true, isRepeatable: true, isAnonymous: true}
	// A swap that fails may be only a read, so it shows no progress.
	casFunction = function{name: "cas", field: "Keys.CompareAndSwap"}
)

func (k Keys) addTo(c *cluster) error {
	if err := cmp.Or(k.mistake, required(putFunction, getFunction, k.Put != nil, k.Get != nil)); err != nil {
		return err
	}
	outline := fmt.Sprint(k.requests, k.Delete != nil, k.CompareAndSwap != nil)
	return c.addObject(&keys{Keys: k, seen: map[string]string{"k0": ""}, cluster: c}, outline, putFunction, deleteFunction)
}

// Operations meet on the hot keys. The cold keys are seldom overwritten, so they keep their damage until the final reads.
// Bursts have their own keys, so that they overwrite no damage either.
const (
	hotKeys  = 2
	coldKeys = 8
	bulkKeys = 2
)

type keys struct {
	Keys
	cluster *cluster
	seen    map[string]string // for each key that was called, the value that a client has last seen
}

// keyArguments are the arguments of all functions of [Keys].
type keyArguments struct {
	Key   string
	Value string `json:",omitempty"`
	Old   string `json:",omitempty"`
}

// String is like "k0 = k0-c2-17z".
func (a keyArguments) String() string {
	switch {
	case a.Old != "":
		return fmt.Sprintf("%s = %s if it is %s,", a.Key, a.Value, a.Old)
	case a.Value != "":
		return a.Key + " = " + a.Value
	}
	return a.Key
}

func (a keyArguments) values() []string { return strings.Fields(a.Value + " " + a.Old) }

func keyOf(op *history.Operation) string { return argumentsOf[keyArguments](op).Key }

func (*keys) name() string { return "Keys" }

func (k *keys) checks() []string { return levelChecks(k.cluster.opt.Level) }

func (k *keys) judge(h hearing) verdict { return h.climb(k) }

func (*keys) isRead(op *history.Operation) bool {
	_, isWritten := writtenBy(op)
	return !isWritten
}

func drawKey(r *rand.Rand) string {
	if r.IntN(2) == 0 {
		return fmt.Sprint("k", r.IntN(hotKeys))
	}
	return fmt.Sprint("k", hotKeys+r.IntN(coldKeys))
}

// neverWritten returns a value that a key never has, because rounds count from 1.
func neverWritten(key string) string { return unique(key, "c0-0") }

func (k *keys) put(key, id string) operation {
	value := unique(key, id)
	call := withoutOutput(func(c Call) error { return k.Put(c, key, whole(value)) })
	return operation{object: k, function: putFunction, args: keyArguments{Key: key, Value: value}, call: call, readBack: new(k.get(key))}
}

func (k *keys) get(key string) operation {
	call := func(c Call) (any, error) {
		value, err := k.Get(c, key)
		return brief(value), err
	}
	return operation{object: k, function: getFunction, args: keyArguments{Key: key}, call: call}
}

func (k *keys) delete(key, id string) operation {
	return operation{
		object:     k,
		function:   deleteFunction,
		args:       keyArguments{Key: key},
		call:       withoutOutput(func(c Call) error { return k.Delete(c, key) }),
		readBack:   new(k.get(key)),
		substitute: new(k.put(key, id)),
	}
}

func (k *keys) cas(key, old, id string) operation {
	value := unique(key, id)
	call := func(c Call) (any, error) { return k.CompareAndSwap(c, key, old, value) }
	return operation{object: k, function: casFunction, args: keyArguments{Key: key, Value: value, Old: old}, call: call}
}

func (k *keys) random(r *rand.Rand, id string) operation {
	key := drawKey(r)
	switch n := r.IntN(8); {
	case n < 4:
		return k.get(key)
	case n == 7 && k.Delete != nil:
		return k.delete(key, id)
	case n >= 5 && k.CompareAndSwap != nil && k.seen[key] != "":
		return k.cas(key, k.seen[key], id)
	case n == 5 && k.CompareAndSwap != nil:
		return k.cas(key, neverWritten(key), id)
	}
	return k.put(key, id)
}

func (k *keys) write(r *rand.Rand, id string, isBulk bool) operation {
	if isBulk {
		return k.put(fmt.Sprint("b", r.IntN(bulkKeys)), k.cluster.bulkID(k, id))
	}
	return k.put(drawKey(r), id)
}

func (k *keys) canDelete() bool { return k.Delete != nil }

func (k *keys) deletion(r *rand.Rand, id string) operation { return k.delete(drawKey(r), id) }

// writeLarge has a key of its own, which only the final reads show.
func (k *keys) writeLarge(id string) operation {
	op := k.put(fmt.Sprint("b", bulkKeys), id)
	op.readBack = nil
	return op
}

func (k *keys) shows(r *rehearsal, _ operation) bool { return r.look(k) != nil }

func (k *keys) learn(op *history.Operation) {
	in := argumentsOf[keyArguments](op)
	value, isWritten := writtenBy(op)
	switch {
	case op.Status == history.OK && op.Function == getFunction.name:
		k.seen[in.Key] = outputOf[string](op)
	case op.Status == history.OK && isWritten:
		k.seen[in.Key] = value
	default:
		k.seen[in.Key] += ""
	}
}

// writtenBy returns the value that an operation writes if it takes effect. A delete writes "".
func writtenBy(op *history.Operation) (value string, isWritten bool) {
	isRead := op.Function == getFunction.name || op.Output == false
	return argumentsOf[keyArguments](op).Value, !isRead
}

// rehearse reads a value that is neither the first of its key nor the latest of the store. So the responses show
// which of their values is the current one.
func (k *keys) rehearse(r *rehearsal) error {
	const key, otherKey, unusedKey, noValue = "k0", "k1", "k2", "for a key without a value"
	first, second, other := k.put(key, r.nextID()), k.put(key, r.nextID()), k.put(otherKey, r.nextID())
	r.succeed(first)
	r.expectOutput(k.get(key), first.value(), "after a put")
	r.expectOutput(k.get(unusedKey), "", noValue)
	r.succeed(second)
	r.succeed(other)
	r.expectOutput(k.get(key), second.value(), "after a second put")
	r.expectOutput(k.get(otherKey), other.value(), "after a put")
	r.expectOutput(k.get(unusedKey), "", noValue)
	r.sampleEachServer(k.get(unusedKey), "")
	if k.CompareAndSwap != nil {
		k.rehearseSwap(r, key, second.value())
		r.sample(k.cas(unusedKey, first.value(), r.nextID()), false)
	}
	if k.Delete != nil {
		r.succeed(k.delete(key, r.nextID()))
		r.expectOutput(k.get(key), "", "after a delete")
		r.succeed(k.delete(key, r.nextID()))
	}
	if k.Delete != nil && k.CompareAndSwap != nil {
		r.sample(k.cas(key, first.value(), r.nextID()), false)
	}
	return r.mistake
}

// rehearseSwap lets the swap that wins go first. It finds the server of the key, so that no other server shows what a loss looks like.
func (k *keys) rehearseSwap(r *rehearsal, key, value string) {
	swap := k.cas(key, value, r.nextID())
	r.expectOutput(swap, true, "for the right old value")
	r.expectOutput(k.get(key), swap.value(), "after a swap")
	r.succeed(k.put(key, r.nextID()))
	r.expectOutput(k.cas(key, neverWritten(key), r.nextID()), false, "for a wrong old value")
}

func (k *keys) parts() (parts []part) {
	for _, key := range slices.Sorted(maps.Keys(k.seen)) {
		parts = append(parts, part{read: func(v *visit) (any, error) {
			got := v.call(k.get(key))
			return keyValue{key, outputOf[string](got.Operation)}.String(), got.err
		}})
	}
	return parts
}

func (k *keys) finish(a *audit) verdict {
	var names []string
	a.simulator(func() { names = slices.Sorted(maps.Keys(k.seen)) })
	for _, key := range names {
		if found := a.insist(func(id string) operation { return k.put(key, id) }); found.err != nil {
			return found
		}
	}
	if k.CompareAndSwap != nil {
		if err := k.finishSwap(a, names[0]); err != nil {
			return a.unwritable(err)
		}
	}
	if k.Delete == nil {
		return verdict{}
	}
	return a.insist(func(id string) operation { return k.delete(names[0], id) })
}

// finishSwap demands that a swap can still win at some server.
func (k *keys) finishSwap(a *audit, key string) (err error) {
	var old string // "" if the value is not known
	var put operation
	newPut := func(id string) operation {
		put = k.put(key, id)
		return put
	}
	a.repeat(func() bool {
		if old == "" {
			if err = a.tryWrite(newPut); err != nil {
				return false
			}
			old = put.value()
		}
		mayHaveWon := false
		for _, node := range a.survivors() {
			got := a.call(0, k.cas(key, old, a.nextID()), node)
			if err = errors.New(got.String()); got.Output == true {
				err = nil
				return true
			}
			mayHaveWon = mayHaveWon || got.Status == history.Unknown && !got.isIdle
		}
		if mayHaveWon {
			old = ""
		}
		return false
	})
	return err
}

// keyValue is a value under a key.
type keyValue struct{ key, value string }

func (kv keyValue) String() string { return kv.key + " = " + cmp.Or(kv.value, nothing.String()) }

func (*keys) without(ops []*history.Operation, blamed *history.Operation) []*history.Operation {
	return slices.DeleteFunc(slices.Clone(ops), func(op *history.Operation) bool { return keyOf(op) == keyOf(blamed) })
}

func (k *keys) checkWritten(ops operations) error {
	wrote := func(op *history.Operation) (any, bool) {
		value, isWritten := writtenBy(op)
		return keyValue{keyOf(op), value}, isWritten && value != ""
	}
	saw := func(op *history.Operation) []any {
		if value := outputOf[string](op); value != "" {
			return []any{keyValue{keyOf(op), value}}
		}
		return nil
	}
	return onlyWritten(ops, wrote, saw)
}

// onlyWritten checks that reads see only items whose write may have taken effect. It does not look for lost items.
func onlyWritten(ops operations, wrote func(*history.Operation) (any, bool), saw func(*history.Operation) []any) error {
	mayExist := map[any]bool{}
	for op := range ops {
		if item, ok := wrote(op); ok {
			mayExist[item] = op.Status != history.Fail
		}
	}
	return check.Durability{Wrote: wrote, Saw: saw, Kept: func(item any) bool { return mayExist[item] }}.Check(ops)
}

// checkLasting demands that each confirmed write is the final value, or may have been overwritten by the final value.
func (k *keys) checkLasting(ops operations, end ending) error {
	byKey := map[string][]*history.Operation{}
	for op := range ops {
		byKey[keyOf(op)] = append(byKey[keyOf(op)], op)
	}
	for _, key := range slices.Sorted(maps.Keys(byKey)) {
		all := byKey[key]
		i := slices.IndexFunc(all, end.isFinal)
		if i < 0 { // no write can have taken effect
			continue
		}
		final := all[i]
		durability := check.Durability{
			Wrote: func(op *history.Operation) (any, bool) {
				_, isWritten := writtenBy(op)
				return keyWrite{op}, isWritten && op.Status == history.OK
			},
			Kept:   func(item any) bool { return k.mayGiveWay(item.(keyWrite).op, outputOf[string](final), all) },
			Excuse: end.excuse,
		}
		if err := durability.Check(slices.Values(all)); err != nil {
			return fmt.Errorf("%w\nthe final read is %v", err, final)
		}
	}
	return nil
}

// keyWrite stands for a put, a swap or a delete.
type keyWrite struct{ op *history.Operation }

func (w keyWrite) String() string { return cmp.Or(argumentsOf[keyArguments](w.op).Value, "a delete") }

// mayGiveWay reports whether a key can end with a value after a confirmed write. Some write of that value must not
// be known to come before the confirmed write. ops are all operations on the key.
func (k *keys) mayGiveWay(write *history.Operation, final string, ops []*history.Operation) bool {
	// The stronger levels order the writes of all servers. The check of the order covers that, unless it ends at a crash.
	hasOneOrder := k.cluster.opt.Level != Eventual && k.cluster.orderEnd() != nil
	comesBefore := func(op *history.Operation) bool {
		isOrdered := hasOneOrder || inputOf(op).Node == inputOf(write).Node
		return op.Status == history.OK && isOrdered && op.Return.Event < write.Invoke.Event
	}
	hasServedFinal := func(op *history.Operation) bool {
		return op.Function == getFunction.name && comesBefore(op) && outputOf[string](op) == final
	}
	if final != "" && slices.ContainsFunc(ops, hasServedFinal) {
		return false
	}
	return slices.ContainsFunc(ops, func(op *history.Operation) bool {
		value, isWritten := writtenBy(op)
		return isWritten && value == final && op.Status != history.Fail && !comesBefore(op)
	})
}

func (k *keys) checkOrder(ops operations, linearize linearizer) error {
	return linearize(linear.Register(func(op *history.Operation) linear.Call {
		switch in := argumentsOf[keyArguments](op); op.Function {
		case getFunction.name:
			return linear.Read(in.Key, orNil(outputOf[string](op)))
		case casFunction.name:
			return linear.CompareAndSwap(in.Key, in.Old, in.Value, outputOf[bool](op))
		default:
			return linear.Write(in.Key, orNil(in.Value))
		}
	}), ops)
}
