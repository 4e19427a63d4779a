package state

import (
	"encoding/json"
	"iter"
	"maps"
	"slices"
	"strconv"
)

// A value is nil, a string, a bool, a json.Number, a []any, a map[string]any, a record, a block, an entry
// or Routes.

// ValueTypes returns an example of each of those types.
func ValueTypes() []any {
	return []any{"", false, json.Number(""), []any{}, map[string]any{}, record{}, block{}, entry{}, Routes{}}
}

// block is an element of a page whose lines belong together, such as a row of a table. The lines before its first
// cell count as cell 0.
type block []cell

type cell struct {
	lines   []any
	heading string // of its column; may be empty
}

// at returns the cell to which a step leads, or nil.
func (b block) at(s step) *cell {
	if n, _ := strconv.Atoi(s.key); s.kind == toCell && n < len(b) && b[n].heading == s.name {
		return &b[n]
	}
	return nil
}

// entry is a member of an object whose keys are IDs. Such an object counts as a list of entries.
type entry struct {
	key   string
	value any
}

// kind is the shape of a value.
type kind uint8

const (
	empty kind = iota // null, an absent member, or an empty string, list or object; encoders differ in those
	scalar
	list
	object // also a record, a block or an entry
)

func kindOf(value any) kind {
	switch v := value.(type) {
	case nil:
	case []any:
		if len(v) > 0 {
			return list
		}
	case map[string]any:
		if len(v) > 0 {
			return object
		}
	case record, block, entry, Routes:
		return object
	default:
		if v != "" {
			return scalar
		}
	}
	return empty
}

func textOf(value any) string {
	switch v := value.(type) {
	case string:
		return v
	case json.Number:
		return string(v)
	case bool:
		return strconv.FormatBool(v)
	}
	return ""
}

func itemsOf(value any) []any {
	items, _ := value.([]any)
	return items
}

// keysOf returns the sorted keys of all values that are objects.
func keysOf(values ...any) (keys []string) {
	for _, value := range values {
		members, _ := value.(map[string]any)
		keys = slices.AppendSeq(slices.Grow(keys, len(members)), maps.Keys(members))
	}
	slices.Sort(keys)
	return slices.Compact(keys)
}

// childrenOf returns the values that are directly within a value, in a fixed order.
func childrenOf(value any) iter.Seq2[step, any] {
	return func(yield func(step, any) bool) {
		for _, item := range itemsOf(value) {
			if !yield(step{kind: toItem}, item) {
				return
			}
		}
		for _, s := range stepsOf(value) {
			if !yield(s, childOf(value, s)) {
				return
			}
		}
	}
}

// stepsOf returns the steps into a value of the kind object.
func stepsOf(value any) (steps []step) {
	switch v := value.(type) {
	case map[string]any:
		steps = make([]step, 0, len(v))
		for _, key := range keysOf(v) {
			steps = append(steps, memberStep(key))
		}
	case record:
		for n, name := range v.names {
			steps = append(steps, step{toColumn, strconv.Itoa(n), name})
		}
	case block:
		for n := range v {
			steps = append(steps, step{toCell, strconv.Itoa(n), v[n].heading})
		}
	case Routes:
		for _, route := range slices.Sorted(maps.Keys(v)) {
			steps = append(steps, step{kind: toRoute, key: route})
		}
	case entry:
		steps = []step{{kind: toKey}, {kind: toValue}}
	}
	return steps
}

// union returns the distinct steps of two lists, sorted.
func union(a, b []step) []step {
	steps := slices.Concat(a, b)
	slices.SortFunc(steps, step.compare)
	return slices.Compact(steps)
}

// childOf takes a step into a value of the kind object. It returns nil if nothing is there.
func childOf(value any, s step) any {
	switch v := value.(type) {
	case map[string]any:
		if s.kind == toMember {
			return v[s.key]
		}
	case record:
		if n, _ := strconv.Atoi(s.key); s.kind == toColumn && n < len(v.names) && v.names[n] == s.name {
			return v.values[n]
		}
	case block:
		if c := v.at(s); c != nil {
			return c.lines
		}
	case Routes:
		return v[s.key]
	case entry:
		switch s.kind {
		case toKey:
			return v.key
		case toValue:
			return v.value
		}
	}
	return nil
}
