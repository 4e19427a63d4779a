package story

import (
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/timeline/internal/phrase"
)

// minCopies is from how many copies of a request a story counts them. A race has only two at once.
const minCopies = 3

// findCopies returns the operations of a scenario's burst, or of its series of repeats. It returns nil for any
// other run.
func findCopies(rn *run) []*entry {
	isBurst := rn.isRace
	if !isBurst && !rn.isTrial || rn.a.Report.Failure == nil || len(rn.fired) > 0 || rn.needsRestart() {
		return nil
	}
	operations := rn.where(func(e *entry) bool { return e.invokes && e.Node == phrase.ScenarioClient })
	for i, first := range operations {
		copies := slices.DeleteFunc(slices.Clone(operations[i:]), func(e *entry) bool {
			return e.topic != first.topic || isBurst && !isOpenAt(first, e)
		})
		if len(copies) >= minCopies && (!rn.failsOnClient() || namesStep(rn.a.Report.Failure.Check, first.flow)) {
			return copies
		}
	}
	return nil
}

// tellCopies returns the story of many copies of a request. It has each call of the servers once, with its count.
// The counts show where the requests stop, and what they never give back.
func tellCopies(rn *run, copies []*entry) []artifact.Step {
	first, name := copies[0], phrase.Shown(copies[0].flow.function)
	label, _, _ := strings.Cut(name, " ")
	request := first.Step
	request.For, request.Text, request.Note = label, name, human.Plural(len(copies), "time")
	steps := []artifact.Step{request}

	var calls []*entry
	counts := map[*entry]int{}
	for _, e := range rn.entries {
		isCall := len(e.lines) > 0 && e.Kind != artifact.StepResponse && !e.standsAlone() && !rn.node(e.Node).client
		if !isCall || e.order < first.order || e.owner() == nil || e.owner().function != first.flow.function {
			continue
		}
		i := slices.IndexFunc(calls, func(other *entry) bool {
			return slices.Equal(other.lines, e.lines) && other.hasFailed() == e.hasFailed()
		})
		if i < 0 {
			i, calls = len(calls), append(calls, e)
		}
		counts[calls[i]]++
	}
	for _, e := range calls[max(len(calls)-shownCalls, 0):] {
		e.showCallers()
		step := e.Step
		step.For, step.Text, step.Note = label, e.topic, human.Plural(counts[e], "time")
		if e.hasFailed() {
			step.Note = "fails " + step.Note
		}
		steps = append(steps, step)
	}
	if more := len(calls) - shownCalls; more > 0 {
		text := "left out: " + human.Plural(more, "earlier call")
		steps = append(steps, artifact.Step{Kind: artifact.StepSummary, Text: text})
	}
	return append(steps, verdictOf(rn))
}
