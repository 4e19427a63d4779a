package linear

import (
	"cmp"
	"slices"

	"github.com/hmdsefi/faultline/history"
)

// proposeLog returns an order of items that may explain a log, or nil: values are in
// the order of the longest list that somebody saw, and those that nobody saw come
// last. What may not have been appended is there only if somebody saw it.
func proposeLog(items []item) []int32 {
	longest := []any{}
	appends := map[any][]int32{}
	var lists []int32
	for i := range items {
		switch c := items[i].call.(*Call); {
		case c.kind == appendTo:
			appends[c.value] = append(appends[c.value], int32(i))
		case !items[i].optional:
			lists = append(lists, int32(i))
			if len(c.list) > len(longest) {
				longest = c.list
			}
		}
	}
	var order []int32
	placed := make([]bool, len(items))
	slices.SortStableFunc(lists, func(a, b int32) int {
		return cmp.Compare(len(items[a].call.(*Call).list), len(items[b].call.(*Call).list))
	})
	see := func(n int) {
		for len(lists) > 0 && len(items[lists[0]].call.(*Call).list) == n {
			order, lists = append(order, lists[0]), lists[1:]
		}
	}
	see(0)
	for n, v := range longest {
		if len(appends[v]) == 0 {
			return nil
		}
		i := appends[v][0]
		order, placed[i], appends[v] = append(order, i), true, appends[v][1:]
		see(n + 1)
	}
	for i := range items {
		if it := &items[i]; it.call.(*Call).kind == appendTo && !it.optional && !placed[i] {
			order = append(order, int32(i))
		}
	}
	return order
}

// refuteLog decides a log to which each value is appended once. The longest list gives all operations their order, so
// only the times of the calls can contradict it.
func refuteLog(items []item) refutation {
	appends, isUnique := writersOf(items, appendTo)
	if !isUnique {
		return refutation{}
	}
	var lists []*item
	for i := range items {
		if it := &items[i]; !it.optional && it.call.(*Call).kind == readList {
			lists = append(lists, it)
		}
	}
	listOf := func(it *item) []any { return it.call.(*Call).list }
	slices.SortStableFunc(lists, func(a, b *item) int { return cmp.Compare(len(listOf(a)), len(listOf(b))) })
	var longest *item
	var seen []any
	for _, it := range lists {
		if !slices.Equal(listOf(it)[:len(seen)], seen) {
			return refute(lastToReturn(it, longest), "neither list begins with the other: %v, and %v", longest.op, it.op)
		}
		for _, value := range listOf(it)[len(seen):] {
			if appends[value] == nil {
				return refute(it, "it has %s more often than that was appended", history.Text(value))
			}
			delete(appends, value)
		}
		longest, seen = it, listOf(it)
	}
	return refuteOrder(items, proposeLog(items))
}

// refuteOrder checks the times of the only order that the results allow.
func refuteOrder(items []item, order []int32) refutation {
	var lastCalled *item
	for _, i := range order {
		it := &items[i]
		if lastCalled != nil && it.ret < lastCalled.inv {
			why := "the lists put %v before %v, which had returned before that call"
			if lastCalled.optional {
				return refute(it, why, lastCalled.op, it.op)
			}
			return refute(lastCalled, why, lastCalled.op, it.op)
		}
		if lastCalled == nil || it.inv > lastCalled.inv {
			lastCalled = it
		}
	}
	return refutation{}
}
