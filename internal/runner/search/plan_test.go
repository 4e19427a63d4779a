package search

import (
	"slices"
	"testing"
	"time"
)

// runsOf makes all runs of a table whose runs take a second each, and returns how many each row has made.
func runsOf(budget time.Duration, rows ...row) []int {
	runs := make([]int, len(rows))
	for p := newPlan(budget, rows); p.Next() != nil; p.Learn(&Outcome{Work: time.Second}) {
		runs[p.current]++
	}
	return runs
}

func TestPlanDividesTheBudget(t *testing.T) {
	upTo := func(n int) Strategy { return &list{length: n} }
	for name, c := range map[string]struct {
		first row
		want  []int
	}{
		"each row has its share":      {row{strategy: upTo(99), share: 6 * time.Second}, []int{6, 4}},
		"unused work passes down":     {row{strategy: upTo(2), share: 6 * time.Second}, []int{2, 8}},
		"required runs are paid for":  {row{strategy: upTo(99), share: 6 * time.Second, least: 9}, []int{9, 1}},
		"asked runs spare later rows": {row{strategy: upTo(99), share: 6 * time.Second, asked: 30 * time.Second}, []int{30, 4}},
		"asked work does not pass":    {row{strategy: upTo(1), share: 6 * time.Second, asked: unlimited}, []int{1, 9}},
	} {
		if got := runsOf(10*time.Second, c.first, row{strategy: upTo(99), share: 4 * time.Second}); !slices.Equal(got, c.want) {
			t.Errorf("%s: the rows make %v runs, want %v", name, got, c.want)
		}
	}
}

func TestRetryRepeatsARunAndPaysForIt(t *testing.T) {
	p := newPlan(2*time.Second, []row{{strategy: &list{length: 9}, share: 2 * time.Second}})
	for range 2 {
		if r := p.Next(); r == nil || r.Index != 0 {
			t.Fatalf("the next run is %+v, want the first", r)
		}
		p.Retry(&Outcome{Work: time.Second, Failed: true})
	}
	if r := p.Next(); r != nil {
		t.Errorf("the budget is spent, but %+v follows", r)
	}
}

func TestCutSparesRequiredRuns(t *testing.T) {
	p := newPlan(time.Hour, []row{{strategy: &list{length: 9}, share: time.Hour, least: 1}})
	if p.Next(); p.Cut() {
		t.Fatal("the required run is canceled")
	}
	p.Learn(new(Outcome))
	if p.Next(); !p.Cut() || p.Next() != nil {
		t.Error("the row goes on after a cut")
	}
}
