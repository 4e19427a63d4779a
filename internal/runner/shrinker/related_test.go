package shrinker

import (
	"fmt"
	"testing"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/choice"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/kernel"
)

// Operations on other keys than that of the failure go in one run, if the failure does not need
// them.
func TestKeepRelated(t *testing.T) {
	f := &kernel.Failure{Kind: failure.KindFinal, Check: "kept", Message: "key x.7: get 5 is wrong"}
	texts := operationTexts{}
	schedule := &fault.Schedule{Choices: []kernel.Choice{{Point: choice.Clients, Value: int64(choice.LoadListed)}, {Point: "net/a>b/lost", Value: 1}}}
	for n := range uint64(100) {
		texts[choice.Operation{Client: "c1", N: n}] = fmt.Sprintf("get x.%d 5", n%10)
		schedule.Choices = append(schedule.Choices, kernel.Choice{Point: choice.OperationPrefix + "c1" + choice.OperationSuffix, N: n, Value: 1})
	}
	for _, c := range []struct {
		name         string
		needs        int // entries without which it does not fail
		texts        operationTexts
		left, asking int
	}{
		{"on another key", 12, texts, 12, 2}, // ten operations, the lost message and the shape; a second run tests the cause
		{"needed all the same", 100, texts, 102, 1},
		{"not known", 12, nil, 102, 0},
	} {
		runs := 0
		s := New(Config{Failure: f, Schedule: schedule, given: leads{texts: c.texts}, Run: func(s *fault.Schedule, _ RunOptions) *run.Result {
			runs++
			if len(itemsOf(s)) < c.needs {
				return &run.Result{}
			}
			return &run.Result{Failure: f}
		}})
		if left := s.keepRelated(schedule, f, itemsOf(schedule)); len(left) != c.left || runs != c.asking {
			t.Errorf("operations %s: %d entries are left after %d runs, want %d after %d", c.name, len(left), runs, c.left, c.asking)
		}
	}
}

// Operations that the schedule does not list say nothing of those that it does.
func TestRelatedFailsWithoutOthers(t *testing.T) {
	f := &kernel.Failure{Kind: failure.KindFinal, Check: "kept", Message: "key x.7: get 5 is wrong"}
	texts := operationTexts{}
	schedule := &fault.Schedule{Choices: []kernel.Choice{{Point: choice.Clients, Value: int64(choice.LoadListedThenFree)}}}
	for n := range uint64(10) {
		texts[choice.Operation{Client: "c1", N: n}] = fmt.Sprintf("get x.%d 5", n)
		schedule.Choices = append(schedule.Choices, kernel.Choice{Point: choice.OperationPrefix + "c1" + choice.OperationSuffix, N: n, Value: 1})
	}
	whole := itemsOf(schedule)
	s := New(Config{Failure: f, Schedule: schedule, given: leads{texts: texts}, Run: func(s *fault.Schedule, _ RunOptions) *run.Result {
		if choice.LoadModeOf(s) != choice.LoadListedThenFree && len(itemsOf(s)) < len(whole) {
			return &run.Result{}
		}
		return &run.Result{Failure: f}
	}})
	if left := s.keepRelated(schedule, f, whole); len(left) != len(whole) {
		t.Errorf("%d of %d entries are left, but the run fails without them only because of operations that are not listed", len(left), len(whole))
	}
}
