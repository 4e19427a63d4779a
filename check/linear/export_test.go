package linear

import (
	"iter"

	"github.com/hmdsefi/faultline/history"
)

// RunPruned judges the history of one register with the pruned search alone.
func RunPruned(m Model, ops iter.Seq[*history.Operation]) *Result {
	r := &Result{Verdict: OK}
	parts, _ := split(&m, ops)
	for _, p := range parts {
		r.resume(p, newPrunedSearcher(&m, p.items, &limits{most: DefaultSteps, memory: DefaultMemory}))
	}
	return r
}

// Refute asks only the direct checks of a model. It returns what they have found, or "".
func Refute(m Model, ops iter.Seq[*history.Operation]) string {
	parts, _ := split(&m, ops)
	for _, p := range parts {
		if wrong := m.refute(p.items); wrong.why != "" {
			return wrong.why
		}
	}
	return ""
}
