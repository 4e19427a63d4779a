package linear

import (
	"cmp"
	"slices"

	"github.com/hmdsefi/faultline/history"
)

// stay is the time that a value spends in a queue.
type stay struct {
	put, take *item // take is nil if no client has got the value
	begun     int32 // by then the value is in the queue
	// ender returns first, among the takes that show that the value has left. It may be nil.
	ender *item
}

// refuteQueue looks for a violation in a queue into which each value is put once. A value must leave before each value
// that was put after it, and before the queue is empty (Henzinger, Sezgin, Vafeiadis: Aspect-Oriented Linearizability
// Proofs, CONCUR 2013). A take with an unknown outcome can remove one value, from its call on.
func refuteQueue(items []item) refutation {
	puts, isUnique := writersOf(items, enqueue)
	if !isUnique {
		return refutation{}
	}
	takes := map[*item]*item{} // by the put
	var empties, unknown []*item
	for i := range items {
		it := &items[i]
		c := it.call.(*Call)
		switch put := puts[c.result]; {
		case c.kind != dequeue:
		case it.optional:
			unknown = append(unknown, it)
		case c.result == nil:
			empties = append(empties, it)
		case put == nil || it.ret < put.inv:
			return refute(it, "nobody had put %s by then", history.Text(c.result))
		case takes[put] != nil:
			return refute(lastToReturn(it, takes[put]), "%s was taken twice: by %v and by %v", history.Text(c.result), takes[put].op, it.op)
		default:
			takes[put] = it
		}
	}
	stays := staysOf(items, takes)
	return cmp.Or(refuteOvertaking(stays), refuteLosses(stays, unknown), refuteEmpties(stays, empties, unknown))
}

// staysOf returns the stays of the values that were certainly put, in the order in which they have begun.
func staysOf(items []item, takes map[*item]*item) (stays []stay) {
	// enders[i] returns first among the takes of nothing and the takes of the puts that are called from item i on.
	enders := make([]*item, len(items)+1)
	for i := len(items) - 1; i >= 0; i-- {
		it, ender := &items[i], takes[&items[i]]
		if c := it.call.(*Call); c.kind == dequeue && !it.optional && c.result == nil {
			ender = it
		}
		if enders[i] = enders[i+1]; ender != nil && (enders[i] == nil || ender.ret < enders[i].ret) {
			enders[i] = ender
		}
	}
	for i := range items {
		s := stay{put: &items[i], take: takes[&items[i]], begun: items[i].ret}
		if s.take != nil {
			s.begun = min(s.begun, s.take.ret)
		}
		if s.put.call.(*Call).kind == enqueue && s.begun != never {
			later, _ := slices.BinarySearchFunc(items, s.begun, func(it item, at int32) int { return cmp.Compare(it.inv, at) })
			s.ender = enders[later]
			stays = append(stays, s)
		}
	}
	slices.SortFunc(stays, func(a, b stay) int { return cmp.Compare(a.begun, b.begun) })
	return stays
}

// refuteOvertaking finds a value that is taken although it must have left before.
func refuteOvertaking(stays []stay) refutation {
	for _, s := range stays {
		if s.take != nil && s.ender != nil && s.ender.ret < s.take.inv {
			return refute(s.ender, "an earlier value is still in the queue: %v, taken only by %v", s.put.op, s.take.op)
		}
	}
	return refutation{}
}

// refuteLosses finds a value that has left, although no take can have removed it. unknown is in the order of the calls.
func refuteLosses(stays []stay, unknown []*item) refutation {
	for _, s := range stays { // their enders return in this order too
		switch {
		case s.take != nil || s.ender == nil:
		case len(unknown) == 0 || s.ender.ret < unknown[0].inv:
			return refute(s.ender, "an earlier value is still in the queue, because no take can have removed it: %v", s.put.op)
		default:
			unknown = unknown[1:]
		}
	}
	return refutation{}
}

// refuteEmpties finds a take of nothing during which the queue always has some value.
func refuteEmpties(stays []stay, empties, unknown []*item) refutation {
	var holder *item // the put of the value that stays longest so far
	until := int32(-1)
	for _, empty := range empties {
		for ; len(stays) > 0 && stays[0].begun < max(empty.inv, until); stays = stays[1:] {
			leaves := int32(never)
			if s := stays[0]; s.take != nil {
				leaves = s.take.inv
			} else if len(unknown) > 0 {
				leaves, unknown = unknown[0].inv, unknown[1:]
			}
			if leaves > until {
				holder, until = stays[0].put, leaves
			}
		}
		if until > empty.ret {
			return refute(empty, "the queue has a value all the time, such as that of %v", holder.op)
		}
	}
	return refutation{}
}
