package faultline

import (
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/artifact"
)

// An event that never ends is told with its virtual time, its node and its proc.
func TestHangIsTold(t *testing.T) {
	o := runScenario(t, "channel-alone")
	o.wants(t, "faultline: timeout at 1s, event 3, node c1", `event 3 in the proc "main" has`, " not ended after 300ms")
	r := o.report(t)
	if story := strings.Join(r.Story, "\n"); !strings.Contains(story, "1.000s  timeout on c1:\n        event 3 in the proc \"main\" has") {
		t.Errorf("the story is %s", story)
	}
	if r.Failure.Time != artifact.Duration(time.Second) || r.Failure.Node != "c1" || r.Run.Time != artifact.Duration(time.Second) {
		t.Errorf("report.json says %+v, %+v", r.Failure, r.Run)
	}
}

// What breaks in a program is told as that, and the stack begins in the user's code.
func TestBrokenProgramIsTold(t *testing.T) {
	for scenario, c := range map[string]struct{ told, frame string }{
		"panic-proc":    {"s  panic on bad:", "github.com/hmdsefi/faultline/faultline.panicScenarios.func"},
		"fatal-proc":    {"s  fatal on bad:", "github.com/hmdsefi/faultline/faultline.panicScenarios.func"},
		"panic-handler": {"", "github.com/hmdsefi/faultline/faultline."},
		"unknown-proc":  {"s  misuse on bad:", ""},
	} {
		o := runScenario(t, scenario)
		if story := strings.Join(o.report(t).Story, "\n"); !strings.Contains(story, c.told) {
			t.Errorf("%s: the story is\n%s", scenario, story)
		}
		stack := o.report(t).Failure.Stack
		if lines := strings.Split(stack, "\n"); c.frame != "" && (len(lines) < 2 || !strings.HasPrefix(lines[0], "goroutine ") || !strings.HasPrefix(lines[1], c.frame)) {
			t.Errorf("%s: the stack is\n%s", scenario, stack)
		}
	}
}
