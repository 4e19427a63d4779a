package timeline_test

import (
	"testing"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/timeline"
)

// An older trace has only words for the commands of Redis and for lines of text.
func TestStoryOfOldCommands(t *testing.T) {
	l := &tale{old: true, stored: t}
	l.command("app", "queue", "RPUSH tasks job7", "1")
	l.command("app", "post", `"done with job7"`, "")
	has(t, l.story("", "job7 is lost"), "app → queue RPUSH tasks job7 → 1", `app → post "done with job7"`, "!no response")
}

// The steps of an older report do not say which request a response answers. Their flows do.
func TestLinesOfOldSteps(t *testing.T) {
	request := artifact.Step{Kind: artifact.StepRequest, Node: "a", To: "b", Text: "GET /", Flow: 1}
	for flow, want := range map[int]string{1: "GET / → 200 OK", 2: "GET / | a ← b 200 OK"} {
		response := artifact.Step{Kind: artifact.StepResponse, Node: "b", To: "a", Text: "200 OK", Flow: flow}
		r := &artifact.Report{Result: artifact.Failed, Test: "T", Failure: &artifact.Failure{Kind: "final", Check: "c"}}
		r.Steps = []artifact.Step{request, response}
		has(t, words(timeline.StoryLines(reread(t, r, nil).Report.Steps)), want)
	}
}
