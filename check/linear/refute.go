package linear

import "fmt"

// A search that finds no order must try all orders, so it seldom ends for a long history that is broken. Unique values
// allow direct checks. Each model that has such a check asks it when its search has used up a first share of the steps.

// refutation names an operation that no order explains. The zero value names none.
type refutation struct {
	at  int32 // the return of that operation
	why string
}

func refute(it *item, format string, args ...any) refutation {
	return refutation{it.ret, fmt.Sprintf(format, args...)}
}

// writersOf returns the item that writes each value with one kind of call. ok is false if a value is written twice.
func writersOf(items []item, writes kind) (writers map[any]*item, ok bool) {
	writers = map[any]*item{}
	for i := range items {
		if c := items[i].call.(*Call); c.kind == writes {
			if writers[c.value] != nil {
				return nil, false
			}
			writers[c.value] = &items[i]
		}
	}
	return writers, true
}

func lastToReturn(a, b *item) *item {
	if a.ret > b.ret {
		return a
	}
	return b
}
