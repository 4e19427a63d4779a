package shrinker

import (
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/choice"
	"github.com/hmdsefi/faultline/kernel"
)

// Users name what the setup draws and the points of their code, also like something
// of ours.
func TestEntriesOfNamesLikeOurs(t *testing.T) {
	s := &fault.Schedule{Choices: []kernel.Choice{
		{Point: "setup/log/plain", Value: 3}, {Point: "code/n1/slow/plain", N: 1, Value: 1}, {Point: "setup/delay", Value: 800},
		{Point: choice.OperationPrefix + "c1" + choice.OperationSuffix, N: 2, Value: 5}, {Point: choice.OperationPrefix + "c1" + choice.MinimalSuffix, N: 2, Value: 1},
	}}
	all := itemsOf(s)
	if got := len(scheduleOf(s, all).Choices); len(all) != 5 || got != len(s.Choices) {
		t.Errorf("%d entries that make %d choices, want 5 and %d", len(all), got, len(s.Choices))
	}
	for _, e := range all {
		if e.choice != nil && e.choice.Point == "setup/delay" {
			if weaker := e.weaker(nil); len(weaker) != 2 || weaker[0].choice.Value != 400 || weaker[1].choice.Value != 799 {
				t.Errorf("a number that the setup draws gets weaker as %v", weaker)
			}
		}
	}
}

// The checks of a workload go on beyond the end of a run, and its failure may need their order of goroutines.
func TestChoicesBeyondTheEndHoldAtTheSameLength(t *testing.T) {
	whole := &fault.Schedule{Quiet: time.Second, Duration: 2 * time.Second}
	whole.Choices = []kernel.Choice{{Point: "net/n1/n2/drop", N: 1, Value: 1, Time: kernel.Time(time.Minute)}}
	entries := itemsOf(whole)
	if got := scheduleOf(whole, entries).Choices; len(got) != 1 {
		t.Errorf("the same run has the choices %v, want %v", got, whole.Choices)
	}
	entries[len(entries)-1].shape.resize(time.Second / 2)
	if got := scheduleOf(whole, entries).Choices; len(got) != 0 {
		t.Errorf("a shorter run has the choices %v, want none", got)
	}
}
