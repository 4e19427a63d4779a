package shrinker

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/kernel"
)

// Hundreds of disturbances must not hide the fault and the operations of a failure.
func TestEventsShowWhatTellsMost(t *testing.T) {
	s := &fault.Schedule{Faults: []fault.Fault{{Kind: fault.Kill, At: 7 * time.Second, Target: fault.Target{Nodes: []string{"n1"}}}}}
	for n := range uint64(100) {
		s.Choices = append(s.Choices, kernel.Choice{Point: "net/a>b/lost", N: n, Value: 1, Time: kernel.Time(n) * kernel.Time(time.Millisecond)})
	}
	for n := range uint64(20) {
		s.Choices = append(s.Choices, kernel.Choice{Point: "work/c1/op", N: n + 1, Value: int64(n+1) * int64(100*time.Millisecond)})
	}
	lines, left := (&Result{After: s, Run: &run.Result{}}).Events(8)
	text := strings.Join(lines, "\n")
	if len(lines) != 8 || left != 113 || !strings.Contains(text, "7s kill") || strings.Count(text, "c1: ") != 5 || !strings.Contains(text, "2s c1: ") {
		t.Errorf("%d are left out of\n%s", left, text)
	}
	if !slices.IsSortedFunc(lines, func(a, b string) int { return int(seconds(t, a) - seconds(t, b)) }) {
		t.Errorf("not in order of time:\n%s", text)
	}
	if lines, left := (&Result{After: s, Run: &run.Result{}}).Events(200); len(lines) != 121 || left != 0 {
		t.Errorf("%d lines, and %d are left out", len(lines), left)
	}
}

// Another failure of the check that fails is told apart from it.
func TestOtherChecksAreToldApart(t *testing.T) {
	r := &Result{Run: &run.Result{Failure: &kernel.Failure{Check: "a", Message: "1"}}, Others: []*kernel.Failure{{Check: "a", Message: "2"}, {Check: "b"}, {Check: "b", Message: "3"}}}
	if got, want := r.OtherChecks(), []string{`"a" with another message`, `"b"`}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func seconds(t *testing.T, line string) time.Duration {
	t.Helper()
	at, _, _ := strings.Cut(line, " ")
	d, err := time.ParseDuration(at)
	if err != nil {
		t.Error(err)
	}
	return d
}
