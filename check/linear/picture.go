package linear

import (
	"bytes"
	"slices"
	"time"

	"github.com/anishathalye/porcupine"
)

const (
	// mostDrawn is how many operations a picture shows.
	mostDrawn = 400
	// drawTime is how long porcupine may look for what it draws.
	drawTime = 2 * time.Second
)

// Picture returns porcupine's visualization, or nil if the verdict is ok. It shows the key's last
// operations up to the first that cannot be placed.
func (r *Result) Picture() ([]byte, error) {
	if r.Verdict == OK {
		return nil, nil
	}
	drawn, init := r.window()
	model := r.model.Porcupine(nil)
	model.Init = func() any { return init }
	model.Step = func(state, in, _ any) (bool, any) {
		it := in.(*item)
		next, ok := r.model.Step(state, it.call)
		if !ok && it.optional { // then it has no effect
			return true, state
		}
		return ok, next
	}
	model.DescribeOperation = func(in, _ any) string { return in.(*item).op.String() } // shown as text
	_, info := porcupine.CheckOperationsVerbose(model, operations(drawn, r.until), drawTime)
	var b bytes.Buffer
	if err := porcupine.Visualize(model, info, &b); err != nil {
		return nil, err
	}
	return b.Bytes(), nil
}

// Artifacts returns the files that show the violation: porcupine's page.
func (v *Violation) Artifacts() map[string][]byte {
	page, err := v.Picture()
	if err != nil || page == nil {
		return nil
	}
	return map[string][]byte{"linearizability.html": page}
}

// window returns the items to draw, and the state before them.
func (r *Result) window() ([]item, any) {
	all := r.called()
	if len(all) <= mostDrawn {
		return all, r.model.Init()
	}
	before := slices.Clone(all)
	for i := range before { // all but what cannot be placed
		before[i].optional = before[i].optional || before[i].ret == r.until
	}
	s := newFastestSearcher(r.model, before, &limits{most: DefaultSteps, memory: DefaultMemory})
	if s.run() != found {
		return all[len(all)-mostDrawn:], r.model.Init()
	}
	path := s.path()
	state := r.model.Init()
	drop := map[int32]bool{}
	for _, i := range path[:max(0, len(path)-mostDrawn/2)] {
		state, _ = r.model.Step(state, before[i].call)
		drop[i] = true
	}
	var out []item
	for i, it := range all {
		if !drop[int32(i)] && (!it.optional || it.ret > r.until && len(out) < mostDrawn) {
			out = append(out, it)
		}
	}
	return out, state
}

// operations returns items for porcupine.
func operations(items []item, until int32) []porcupine.Operation {
	clients := map[string]int{}
	var out []porcupine.Operation
	for i := range items {
		it := &items[i]
		id := client(clients, it.op)
		ret := int64(min(it.ret, until))
		if it.optional {
			ret = int64(until) + 1
		}
		out = append(out, porcupine.Operation{ClientId: id, Input: it, Call: int64(it.inv), Return: ret})
	}
	return out
}
