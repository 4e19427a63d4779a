package timeline

import (
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/kernel/fact"
)

// flowOf returns the flow of a request that a node's handler has got, or nil.
func (s *story) flowOf(node string, t fact.Task) *flow {
	if known := s.tasks.get(t.Number); known != nil || t.Number == 0 {
		return known
	}
	endpoint, _, _ := strings.Cut(shown(t.Text), "?")
	for _, e := range slices.Backward(s.pending) {
		mayCarry := e.connection == t.Connection || e.connection == fact.Connection{} // as with HTTPS
		if mayCarry && !e.hasTask && e.To == shown(node) && strings.HasPrefix(e.Text, endpoint) {
			e.hasTask = true
			s.tasks.set(t.Number, e.flow)
			return e.flow
		}
	}
	return nil
}

// owner returns the flow of the request for which a step is taken. It returns nil for a job.
func (e *entry) owner() *flow {
	if e = e.head(); e.serves != nil || e.background {
		return e.serves
	}
	return e.flow
}

// setLines says which lines of the user's code have taken a step, the innermost first.
func (e *entry) setLines(lines []string) {
	if e.lines = lines; len(lines) > 0 {
		e.Source = &artifact.Source{Place: shown(lines[0])}
	}
}

// showCallers gives a step its line, and the most telling of the lines that have led there.
func (e *entry) showCallers() {
	if e.setLines(e.lines); len(e.lines) > 0 {
		e.Callers = shown(strings.Join(kernel.BriefStack(e.lines)[1:], calledBy))
	}
}

// isCallOfServer reports whether a step is a call that known lines of a server have made.
func (s *story) isCallOfServer(e *entry) bool {
	return len(e.lines) > 0 && e.Kind != artifact.StepResponse && !e.standsAlone() && !s.node(e.Node).client
}

// showLines says where the steps of a scenario's servers come from.
func (s *story) showLines(chosen []*entry) {
	for _, e := range chosen {
		if s.isCallOfServer(e) {
			e.lines = slices.CompactFunc(slices.Clone(e.lines), inSameFile)
			e.showCallers()
		}
	}
}

// nameOwners names the request or the job of those steps, wherever that changes from one step to the next.
func (s *story) nameOwners(chosen []*entry) {
	var last *flow
	for _, e := range chosen {
		if s.node(e.Node).client && e.Kind != artifact.StepResponse {
			last = e.flow
		}
		if !s.isCallOfServer(e) {
			continue
		}
		switch owner := e.owner(); {
		case owner == last:
		case owner == nil && e.flow.boot == 0:
			e.note("in a job")
		case owner != nil && owner.function != "":
			e.note("for " + human.Shorten(shown(owner.function), maxPollText))
		}
		last = e.owner()
	}
}

func inSameFile(line, other string) bool {
	file, _, _ := strings.Cut(line, ":")
	return strings.HasPrefix(other, file+":")
}
