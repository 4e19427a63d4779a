package workload

import (
	"fmt"
	"slices"

	"github.com/hmdsefi/faultline/history"
)

// This file judges the history of a [Set].

// life has the operations on one member that may have taken effect.
type life struct {
	member string
	add    *history.Operation
	remove *history.Operation // may be nil
}

// livesIn returns the members that may have been added, in that order.
func livesIn(ops operations) (all []*life) {
	byMember := map[string]*life{}
	for op := range ops {
		switch member := elementOf(op); {
		case op.Status == history.Fail:
		case op.Function == addFunction.name:
			byMember[member] = &life{member: member, add: op}
			all = append(all, byMember[member])
		case op.Function == removeFunction.name && byMember[member] != nil:
			byMember[member].remove = op
		}
	}
	return all
}

func (s *set) checkWritten(ops operations) error {
	wrote := func(op *history.Operation) (any, bool) { return elementOf(op), op.Function == addFunction.name }
	saw := func(op *history.Operation) (all []any) {
		for _, member := range outputOf[page](op).Members {
			all = append(all, member)
		}
		return all
	}
	return onlyWritten(ops, wrote, saw)
}

// judgePaging demands that each listing ends, and has no member twice.
func (s *set) judgePaging(ops []*history.Operation) verdict {
	for _, op := range ops {
		if op.Status == history.OK && s.isEndless(op) {
			return failure(checkWritten, "a listing does not end", noLevel, fmt.Errorf("it has far more pages than the set has members\n  %v", op))
		}
		if !isLastPage(op) || s.AtLeastOnce {
			continue
		}
		members := slices.Sorted(slices.Values(listingOf(op).members))
		for i := 1; i < len(members); i++ {
			if members[i] == members[i-1] {
				return failure(checkWritten, "a listing has a member twice", noLevel, listingOf(op).repeats(members[i]))
			}
		}
	}
	return verdict{}
}

func (s *set) checkLasting(ops operations, end ending) error {
	for op := range ops {
		if !isLastPage(op) || !end.isFinal(op) {
			continue
		}
		final := listingOf(op)
		for _, l := range livesIn(ops) {
			isThere := slices.Contains(final.members, l.member)
			if !isThere && l.remove == nil && l.add.Status == history.OK && end.mustLast(l.add) {
				return final.lacks(l.member, l.add)
			}
			if isThere && l.remove != nil && l.remove.Status == history.OK && end.mustLast(l.remove) && s.hasSeenAdd(l) {
				return final.stillHas(l.member, l.remove)
			}
		}
	}
	return nil
}

// hasSeenAdd reports whether the server that has removed a member must have known of it.
func (s *set) hasSeenAdd(l *life) bool {
	return s.cluster.opt.Level != Eventual || inputOf(l.add).Node == inputOf(l.remove).Node && s.cluster.mustLast(l.add)
}

// checkOrder checks each member by itself: it appears once, and vanishes at most once.
func (s *set) checkOrder(ops operations, _ linearizer) error {
	var listings []listing
	var has []map[string]bool
	for op := range ops {
		if isLastPage(op) {
			listings = append(listings, listingOf(op))
		}
	}
	for _, l := range listings {
		members := map[string]bool{}
		for _, member := range l.members {
			members[member] = true
		}
		has = append(has, members)
	}
	for _, l := range livesIn(ops) {
		if err := l.check(listings, func(i int) bool { return has[i][l.member] }); err != nil {
			return err
		}
	}
	return nil
}

// check compares the life of a member with the listings. isIn says whether one of them has it.
func (l *life) check(listings []listing, isIn func(i int) bool) error {
	appeared := firstToEnd(nil, l.add)
	for i, list := range listings {
		if isIn(i) {
			appeared = firstToEnd(appeared, list.last)
		}
	}
	vanished := firstToEnd(nil, l.remove)
	for i, list := range listings {
		switch {
		case isIn(i) || !list.follows(appeared):
		case l.remove == nil || l.remove.Invoke.Event > list.last.Return.Event:
			return list.lacks(l.member, appeared)
		default:
			vanished = firstToEnd(vanished, list.last)
		}
	}
	for i, list := range listings {
		if isIn(i) && list.follows(vanished) {
			return list.stillHas(l.member, vanished)
		}
	}
	return nil
}

// firstToEnd returns the operation that has succeeded first, or nil. a has succeeded, unless it is nil.
func firstToEnd(a, b *history.Operation) *history.Operation {
	if b == nil || b.Status != history.OK || a != nil && a.Return.Event <= b.Return.Event {
		return a
	}
	return b
}

// follows reports whether the listing has begun after the end of an operation, which may be nil.
func (l listing) follows(op *history.Operation) bool {
	return op != nil && op.Return.Event < l.began.Event
}

func (l listing) lacks(member string, proof *history.Operation) error {
	return contradiction{fmt.Sprintf("a listing that began at %v lacks %s, which no client had removed", l.began.Time, member), member, proof, l.last}
}

func (l listing) stillHas(member string, proof *history.Operation) error {
	return contradiction{fmt.Sprintf("a listing that began at %v has %s, which was gone by then", l.began.Time, member), member, proof, l.pagesWith(member)[0]}
}

func (l listing) repeats(member string) error {
	pages := l.pagesWith(member)
	c := contradiction{claim: "it has " + member + " twice; set Set.AtLeastOnce if the system allows that", value: member, later: pages[len(pages)-1]}
	if len(pages) > 1 {
		c.earlier = pages[0]
	}
	return c
}
