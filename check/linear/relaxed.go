package linear

import (
	"cmp"

	"github.com/hmdsefi/faultline/history"
)

// refuteRegister looks for a violation in a register with deletes or swaps, to which each other value is written once.
func refuteRegister(items []item) refutation {
	z, ok := newZones(relax(items))
	if !ok {
		return refutation{}
	}
	if at, why := z.first(); at >= 0 {
		return refutation{at, why}
	}
	return cmp.Or(refuteSwaps(items), refuteAbsence(items))
}

// deletion stands for the value that one delete writes.
type deletion struct{ item int }

func (deletion) String() string { return "nothing" }

// relax returns reads and writes that are linearizable if the items are. A swap becomes a read and a write, and
// each delete writes a value of its own. The reads of no value and the swaps that have lost are left out.
func relax(items []item) (plain []item) {
	add := func(it item, c Call) {
		it.call = &c
		plain = append(plain, it)
	}
	for i, it := range items {
		c := it.call.(*Call)
		if value, ok := needs(&it); ok && value != nil {
			add(it, Call{kind: read, result: value})
		}
		if mayWrite(&it) {
			add(it, Call{kind: write, value: cmp.Or(c.value, any(deletion{i}))})
		}
	}
	return plain
}

// mayWrite reports whether an operation of a register can have changed it.
func mayWrite(it *item) bool {
	c := it.call.(*Call)
	return c.kind == write || c.kind == swap && (it.optional || c.result == true)
}

// refuteSwaps finds two swaps that have replaced the same value.
func refuteSwaps(items []item) refutation {
	replacers := map[any]*item{}
	for i := range items {
		it := &items[i]
		if old, ok := needs(it); ok && old != nil && mayWrite(it) {
			if other := replacers[old]; other != nil {
				return refute(lastToReturn(it, other), "two swaps have replaced %s: %v and %v", history.Text(old), other.op, it.op)
			}
			replacers[old] = it
		}
	}
	return refutation{}
}

// refuteAbsence finds a read of no value that follows a value, although no delete can have come between them.
func refuteAbsence(items []item) refutation {
	for i := range items {
		absent := &items[i]
		if value, ok := needs(absent); !ok || value != nil {
			continue
		}
		deleted := int32(-1) // the last moment at which a delete can have taken effect
		var present *item    // the operation that is called last, among those that have returned with a value
		for k := 0; k < len(items) && items[k].inv < absent.ret; k++ {
			it := &items[k]
			switch c := it.call.(*Call); {
			case mayWrite(it) && c.value == nil:
				deleted = max(deleted, it.ret)
			case it.ret < absent.inv && (mayWrite(it) || c.kind == read && c.result != nil):
				present = it
			}
		}
		if present != nil && deleted < present.inv {
			return refute(absent, "no delete can have come between it and %v", present.op)
		}
	}
	return refutation{}
}
