package search

import (
	"cmp"
	"time"

	"github.com/hmdsefi/faultline/internal/runner/run"
)

// The default budgets.
const (
	TestBudget      = 2 * time.Second // of an ordinary test
	statementBudget = 6 * time.Second // of an ordinary test whose statements overlap
	nearPinsBudget  = 3 * time.Second // for the schedules near all pins of a test
	mostBudget      = 1000 * time.Hour
)

const (
	packageBudgets = 30 // the ordinary tests of a package share this many budgets
	leastShare     = 20 // but each test has at least this fraction of a budget
	boundBudgets   = 30 // a bound that the user has asked for may take this many budgets
	raceCost       = 5  // how much slower runs are with the race detector
)

// Test has the further settings of an ordinary test.
type Test struct {
	Default *run.Result // of the default schedule, which has run before the plan

	Tests   int // how many tests share the budget of the package; 0 if that is not known
	Ordinal int // how many tests of the package have begun, if Tests is 0
	Rounds  int // multiplies the budget; at least 1

	Bound        int           // the preemptions that the enumeration must complete; -1 for none
	MaxDelay     time.Duration // the limit on stalls
	VaryStart    bool          // runs vary the start time
	RaceDetector bool
	Replays      bool // the plan has to reach a run that another plan has reached
}

// ForTest returns the plan of an ordinary test.
func ForTest(s Settings, t Test) *Plan {
	whole, budget := t.Budget(s.Budget)
	if t.RaceDetector && !t.statementsOverlap() { // the detector does not slow down a database
		whole, budget = whole/raceCost, budget/raceCost
	}
	e := &enumeration{Test: t, budget: budget, baseSeed: s.BaseSeed, isOver: !s.Enumerates}
	random := &usefulSeeds{seeds: s.seeds(budget, t.Rounds), of: e, scale: t.Rounds * int(max(whole/TestBudget, 1))}

	rows := []row{s.givenRow()}
	for _, turn := range []struct {
		strategy              Strategy
		usual, withStatements int // percentages of the budget
		least                 int
	}{
		{newStatements(e), 0, 60, 1},
		{&defaultSchedule{e}, 0, 0, 1},
		{&orders{enumeration: e}, 60, 20, 0},
		{newStalls(e, inAllOrders), 0, 0, 0},
		{newStalls(e, inDefaultOrder), 25, 10, 0},
		{&startTimes{enumeration: e}, 15, 10, 0},
		{&onePreemption{enumeration: e}, 0, 0, 0},
		{random, 0, 0, t.Rounds},
	} {
		r := row{strategy: turn.strategy, share: percentOf(budget, turn.usual), least: turn.least}
		if t.statementsOverlap() {
			r.share = percentOf(budget, turn.withStatements)
		}
		rows = append(rows, r)
	}
	for i := range rows {
		if t.Replays { // whatever the rows above have left this row then
			rows[i].share = percentOf(budget, 100)
		}
		if t.mustComplete(rows[i].strategy) {
			rows[i].asked = boundBudgets * whole
		}
	}
	if seeds := &rows[len(rows)-1]; s.FixedSeeds || s.For > 0 {
		seeds.asked, seeds.until = unlimited, s.For
	}
	p := newPlan(budget, rows)
	p.spent, p.baseSeed = t.Default.Work(), s.BaseSeed
	return p
}

// mustComplete reports whether the user has given a strategy a bound, which it completes whatever its share is.
func (t *Test) mustComplete(s Strategy) bool {
	_, ofStatements := s.(*statements)
	_, ofGoroutines := s.(*orders)
	return t.Bound >= 0 && (ofStatements || ofGoroutines && !t.hasStatements())
}

// Budget returns a whole budget and the test's share of it. given is the user's budget, or 0.
//
// If the number of tests is not known, the earlier tests get a whole budget. The shares of the later tests fall so fast
// that they add up to the other half of the package's budget.
func (t *Test) Budget(given time.Duration) (whole, share time.Duration) {
	whole = cmp.Or(given, TestBudget)
	if t.statementsOverlap() {
		whole = cmp.Or(given, statementBudget)
	}
	const half = packageBudgets / 2
	switch n := time.Duration(t.Ordinal); {
	case t.Tests > 0:
		share = packageBudgets * whole / time.Duration(t.Tests)
	case n > half:
		share = whole * half / n * half / n
	default:
		share = whole
	}
	share = min(max(share, whole/leastShare), whole)
	return whole, share * min(time.Duration(t.Rounds), mostBudget/share)
}

// LargestRun returns the most work that one run of an existing test may take. given is the user's budget, or 0.
// Even a tiny budget affords a run of a few seconds, because one run already finds leaks and deadlocks.
func LargestRun(given time.Duration) time.Duration {
	const budgets, least = 5, 5 * time.Second
	return max(budgets*cmp.Or(given, TestBudget), least)
}

// hasStatements reports whether the default schedule sends statements to a local server.
func (t *Test) hasStatements() bool {
	system := t.Default.System
	return system != nil && system.Statements != nil && system.Statements.Varied
}

// statementsOverlap reports whether those statements could have had another order.
func (t *Test) statementsOverlap() bool {
	return t.hasStatements() && len(t.Default.System.Statements.Forks) > 0
}

// NearPin returns the plan for the schedules near one of a test's pins. The first few schedules always run.
// A test with a long default budget, such as that of a workload, has slow runs, so its pins get a share of that budget.
// FAULTLINE_BUDGET has no effect, so a pin has one verdict.
func NearPin(schedules, few, pins int, defaultBudget time.Duration) *Plan {
	const share = 12
	budget := max(nearPinsBudget, defaultBudget/share) / time.Duration(pins)
	return newPlan(budget, []row{{strategy: &list{length: schedules}, share: percentOf(budget, 100), least: few}})
}
