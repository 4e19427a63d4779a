package scenario

import (
	"slices"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/scenario/internal/state"
)

// defaultSettle is how long background work may take, unless Options.QuietFor says otherwise.
const defaultSettle = 10 * time.Second

// model is what runs without faults have shown of a service. Every process of a test learns the same model.
type model struct {
	settle      time.Duration // how long background work may take
	leastFaults time.Duration // the length of the fault phase that the options ask for

	scenario     *Scenario // of the first run
	hasChecks    bool      // the test has written checks too
	hasSequences bool      // a service generates IDs, and can start them elsewhere
	steps        []stepModel
	mask         *state.Mask
	counters     []state.Field // that steps change and a restart resets
	pairs        []*pair       // the most promising first
	references   map[string]*reference
	failure      string // of a run without faults; then little else is known
}

// stepModel is what is known of one step.
type stepModel struct {
	answer  *answer       // nil until it is known
	begins  time.Duration // after the system is ready
	pause   time.Duration // after which its background work is over
	hasJob  bool          // the state keeps changing after its answer
	effects []state.Field
	data    fault.Footprint
}

func (s *stepModel) changes(f state.Field) bool { return slices.ContainsFunc(s.effects, f.Overlaps) }

// timeout returns how long the customer waits for an answer.
func (m *model) timeout() time.Duration { return 2 * max(m.settle, defaultSettle) }

// lateness returns how long a fault can delay the retry of a step.
func (m *model) lateness() time.Duration { return max(m.timeout(), m.faultPhase()) + 2*m.settle }

// patience returns how long the service may take to recover. By default it outlasts a lease of a minute.
func (m *model) patience() time.Duration { return 9 * max(m.settle, defaultSettle) }

// faultPhase returns how long faults strike. They go on after the steps, so that timeouts of a few seconds can fire.
func (m *model) faultPhase() time.Duration {
	return max(m.lengthOf(inOrder(len(m.steps)))+6*time.Second, m.leastFaults)
}

// phasesOf returns the lengths of the phases of a run in which a pair races. Only written checks need a quiet phase.
func (m *model) phasesOf(p *pair) (faults, quiet time.Duration) {
	faults = m.lengthOf(p.course(0, 1)) + 2*time.Second
	if m.hasChecks {
		return faults, m.settle
	}
	return faults, moment
}

// lengthOf returns about how long a course takes.
func (m *model) lengthOf(c course) (length time.Duration) {
	for _, i := range c.all() {
		length += m.steps[i].pause
		if got := m.steps[i].answer; got != nil {
			length += got.took
		}
	}
	return length.Round(time.Second)
}

// statusOf returns the HTTP status with which a step succeeds, or 0.
func (m *model) statusOf(step *Step) int {
	if usual := m.steps[slices.Index(step.of.steps, step)].answer; usual != nil {
		return usual.status
	}
	return 0
}

// lastToChange returns the last of the first n steps that changes a field, or none.
func (m *model) lastToChange(f state.Field, n int) int {
	for i := n - 1; i >= 0; i-- {
		if m.steps[i].changes(f) {
			return i
		}
	}
	return none
}
