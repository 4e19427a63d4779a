package timeline

import (
	"slices"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/human"
)

// screenLines is how long the story of a scenario may be. Its message and its commands need the rest of a screen.
const screenLines = 35

// fitScreen shortens the story of a scenario that is too long. It leaves out needless log lines, repeated
// callers and the middle of long IDs. The last of the steps are those of the chosen entries.
func (s *story) fitScreen(steps []artifact.Step, chosen []*entry) []artifact.Step {
	if len(StoryLines(steps)) <= screenLines {
		return steps
	}
	summaries := steps[:len(steps)-len(chosen)]
	var kept []artifact.Step
	isTold := map[string]bool{}
	for _, e := range chosen {
		if s.isNeedlessLog(e, chosen) {
			continue
		}
		step, source := e.Step, sourceOf(e.Step)
		if isTold[source] {
			step.Callers = ""
		}
		isTold[source] = true
		if e.transaction != nil && e.Kind != artifact.StepResponse {
			step.Text = abridged(step.Text, storyWidth, s.verdict().Note)
		}
		kept = append(kept, step)
	}
	if n := len(chosen) - len(kept); n > 0 {
		text := "left out: " + human.Plural(n, "log line")
		summaries = append(summaries, artifact.Step{Kind: artifact.StepSummary, Text: text})
	}
	return append(summaries, kept...)
}

// isNeedlessLog reports whether an entry is a log line, and the other steps tell enough without it. They do
// not if a program exits, or if a request fails although none of its calls has failed.
func (s *story) isNeedlessLog(e *entry, chosen []*entry) bool {
	if e.Kind != artifact.StepLog || e.final || e.role == required {
		return false
	}
	tellsWhy := func(call *entry) bool {
		return call.flow == e.flow && len(call.head().lines) > 0 && (call.hit || call.hasFailed())
	}
	hasFailed := e.flow != nil && (e.flow.failed || e.flow == s.failing)
	return !hasFailed || slices.ContainsFunc(chosen, tellsWhy)
}
