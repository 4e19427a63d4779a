package shrinker

import (
	"slices"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/history"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/kernel"
)

// An operation takes the place of the stalls that held it up.
func TestBeginLater(t *testing.T) {
	op := func(at int64) item {
		return item{choice: &kernel.Choice{Point: "work/c/op", N: 1, Value: at, Time: kernel.Time(at)}}
	}
	stall := item{choice: &kernel.Choice{Point: "go/n1/stall", N: 1, Value: 3}} // 8 µs
	begins := func(lists [][]item) (out [][]time.Duration) {
		for _, list := range lists {
			var all []time.Duration
			for _, e := range list {
				if e.isOperation() {
					all = append(all, time.Duration(e.choice.Value))
				}
			}
			out = append(out, all)
		}
		return out
	}
	first, second := op(10), op(20)
	rest := []item{first, second, stall}
	got := begins(beginLater([]item{stall, stall}, rest))
	if want := [][]time.Duration{{16_010, 20}, {10, 16_020}}; !slices.EqualFunc(got, want, slices.Equal) {
		t.Errorf("without two stalls operations begin at %v, want %v", got, want)
	}
	for name, lists := range map[string][][]item{
		"nothing is gone":       beginLater(nil, rest),
		"an operation is gone":  beginLater([]item{stall, first}, rest),
		"there are many others": beginLater([]item{stall}, slices.Repeat(rest, maxLater)),
	} {
		if lists != nil {
			t.Errorf("%s: %v", name, begins(lists))
		}
	}
	if first.choice.Value != 10 {
		t.Error("the operation itself was changed")
	}
}

// Without an operation, the next one begins when it did after that one, and a fault hits a call.
func TestMoveToTimesOfRun(t *testing.T) {
	const late, called = 50 * time.Millisecond, 80 * time.Millisecond
	recorded := &fault.Schedule{Duration: 10 * time.Second, Choices: []kernel.Choice{
		{Point: "work/c/op", N: 1, Value: 1, Time: 1},
		{Point: "work/c/op", N: 2, Value: int64(time.Millisecond), Time: kernel.Time(late)}, // the first one took so long
	}}
	h := history.New(func() (time.Duration, uint64) { return called, 1 })
	h.Invoke("c", "get", nil)
	runs := 0
	s := New(Config{Schedule: recorded, Run: func(*fault.Schedule, RunOptions) *run.Result {
		runs++
		return &run.Result{System: &run.System{Schedule: func() *fault.Schedule { return recorded }, History: h}}
	}})
	crash := item{fault: &fault.Fault{ID: "crash#1", At: time.Millisecond}}
	first, second := item{choice: &recorded.Choices[0], index: 1}, item{choice: &recorded.Choices[1], index: 2}

	lists := s.beginAsBefore(recorded, []item{first}, []item{crash, second})
	if len(lists) != 1 || time.Duration(lists[0][1].choice.Value) != late {
		t.Errorf("without the first operation the second one does not begin at %v: %v", late, lists)
	}
	var begins []time.Duration
	for _, list := range s.hitCalls(recorded, []item{first}, []item{crash, second}) {
		begins = append(begins, list[0].fault.At-called)
	}
	if want := []time.Duration{1e6, 2e6, 4e6, 8e6}; !slices.Equal(begins, want) {
		t.Errorf("the fault begins %v after the call, want %v", begins, want)
	}
	if runs != 1 {
		t.Errorf("%d runs to learn the times of one", runs)
	}
	recorded.Choices = append(recorded.Choices, kernel.Choice{Point: "work/d/op", N: 7, Value: int64(time.Second), Time: kernel.Time(time.Second)})
	h.Invoke("d", "get", nil)
	h.Invoke("e", "sign in", nil)              // in no operation
	h.All()(func(op *history.Operation) bool { // that of d is the last
		if op.Process == "d" {
			op.Invoke.Time = 3 * time.Second
		}
		return true
	})
	stall := item{choice: &kernel.Choice{Point: "go/n1/stall", N: 1, Value: 3}, index: 4}
	third := item{choice: &recorded.Choices[2], index: 3}
	begins = nil
	for _, list := range s.callTogether(recorded, []item{first}, []item{second, third, stall}) {
		begins = append(begins, time.Duration(list[0].choice.Value))
	}
	const together = time.Millisecond + 3*time.Second - called
	if want := []time.Duration{together, together - 1e6, together - 2e6, together - 4e6, together - 8e6}; !slices.Equal(begins, want) {
		t.Errorf("to call together, operations begin at %v, want %v", begins, want)
	}
	if lists := s.callTogether(recorded, []item{crash}, []item{second, third, stall}); len(lists) != len(begins) {
		t.Errorf("%d ways to call together without a fault, and %d without an operation", len(lists), len(begins))
	}
	waits := item{fault: &fault.Fault{When: fault.Trigger{Op: "sync", Nth: 1}}}
	if s.beginAsBefore(recorded, []item{crash}, []item{first, second}) != nil || s.hitCalls(recorded, []item{first}, []item{waits, second}) != nil {
		t.Error("something else is moved too")
	}
}
