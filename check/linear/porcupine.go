package linear

import (
	"cmp"
	"context"
	"html"
	"math"
	"slices"

	"github.com/anishathalye/porcupine"
	"github.com/hmdsefi/faultline/history"
)

// FromPorcupine makes a Model of a porcupine model. The input and the output of an operation are
// what the history has; an unknown operation has a nil output, which the model's Step must accept
// as any result. Operations that failed are left out. key, which may be nil, says which operations
// belong together, in place of the model's own Partition or PartitionEvent.
func FromPorcupine(name string, m porcupine.Model, key func(op *history.Operation) string) Model {
	type call struct{ in, out any }
	model := Model{
		Name: name,
		Call: func(op *history.Operation) (string, any) {
			k := ""
			if key != nil {
				k = key(op)
			}
			return k, call{op.Input, op.Output}
		},
		Init:  m.Init,
		State: m.DescribeState,
	}
	if step := m.StepContext; step != nil { // porcupine prefers it, too
		model.Step = func(state, c any) (any, bool) {
			ok, next := step(context.Background(), state, c.(call).in, c.(call).out)
			return next, ok
		}
	} else if m.Step != nil {
		model.Step = func(state, c any) (any, bool) {
			ok, next := m.Step(state, c.(call).in, c.(call).out)
			return next, ok
		}
	}
	if m.Equal != nil {
		model.Equal, model.Hash = m.Equal, m.Hash
		if m.Hash == nil {
			model.Hash = func(any) uint64 { return 0 }
		}
	}
	switch {
	case key != nil:
	case m.Partition != nil:
		model.partition = func(items []item) [][]int32 { return byOperations(m.Partition, items) }
	case m.PartitionEvent != nil:
		model.partition = func(items []item) [][]int32 { return byEvents(m.PartitionEvent, items) }
	}
	return model
}

// byOperations returns the places of the items of each partition. The call of an
// operation tells which one it is.
func byOperations(partition func([]porcupine.Operation) [][]porcupine.Operation, items []item) [][]int32 {
	clients, byCall := map[string]int{}, map[int64]int32{}
	ops := make([]porcupine.Operation, len(items))
	for i := range items {
		it := &items[i]
		ops[i] = porcupine.Operation{ClientId: client(clients, it.op), Input: it.op.Input, Output: it.op.Output, Call: int64(it.inv), Return: returned(it)}
		byCall[int64(it.inv)] = int32(i)
	}
	var out [][]int32
	for _, list := range partition(ops) {
		var places []int32
		for _, op := range list {
			if i, ok := byCall[op.Call]; ok {
				places = append(places, i)
			}
		}
		out = append(out, places)
	}
	return out
}

// byEvents is byOperations for models that sort events.
func byEvents(partition func([]porcupine.Event) [][]porcupine.Event, items []item) [][]int32 {
	type timed struct {
		at int64
		porcupine.Event
	}
	clients := map[string]int{}
	ends := make([]timed, 0, 2*len(items))
	for i := range items {
		it := &items[i]
		id := client(clients, it.op)
		ends = append(ends,
			timed{int64(it.inv), porcupine.Event{ClientId: id, Kind: porcupine.CallEvent, Value: it.op.Input, Id: i}},
			timed{returned(it), porcupine.Event{ClientId: id, Kind: porcupine.ReturnEvent, Value: it.op.Output, Id: i}})
	}
	slices.SortStableFunc(ends, func(a, b timed) int { return cmp.Compare(a.at, b.at) })
	events := make([]porcupine.Event, len(ends))
	for i := range ends {
		events[i] = ends[i].Event
	}
	var out [][]int32
	for _, list := range partition(events) {
		var places []int32
		for _, e := range list {
			if e.Kind == porcupine.CallEvent && e.Id >= 0 && e.Id < len(items) {
				places = append(places, int32(e.Id))
			}
		}
		out = append(out, places)
	}
	return out
}

// returned is when an item returned, for porcupine.
func returned(it *item) int64 {
	if it.ret == never {
		return math.MaxInt64
	}
	return int64(it.ret)
}

// client returns the number of the process of an operation.
func client(numbers map[string]int, op *history.Operation) int {
	id, ok := numbers[op.Process]
	if !ok {
		id = len(numbers)
		numbers[op.Process] = id
	}
	return id
}

// Porcupine returns the model as one of porcupine's, whose operations have a
// [Model.Call] value as input and no output. Describe, if not nil, names a call.
func (m Model) Porcupine(describe func(call any) string) porcupine.Model {
	out := porcupine.Model{
		Init: m.Init,
		Step: func(state, in, _ any) (bool, any) {
			next, ok := m.Step(state, in)
			return ok, next
		},
		Equal: m.Equal,
		Hash:  m.Hash,
		// porcupine's page takes the description of a state for markup.
		DescribeState: func(state any) string { return html.EscapeString(m.describe(state)) },
	}
	if describe != nil {
		out.DescribeOperation = func(in, _ any) string { return describe(in) }
	}
	return out
}
