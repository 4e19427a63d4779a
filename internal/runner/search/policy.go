package search

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/internal/runner/env"
	"github.com/hmdsefi/faultline/internal/runner/run"
)

// The default budgets.
const (
	SystemBudget    = 20 * time.Second // of a test that calls faultline.Run
	TestBudget      = 2 * time.Second  // of an ordinary test
	statementBudget = 6 * time.Second  // of an ordinary test whose statements overlap
	nearPinsBudget  = 3 * time.Second  // for the schedules near all pins of a test
	mostBudget      = 1000 * time.Hour
)

const (
	// DefaultSeeds is the most seeds that a system gets at the default budget.
	DefaultSeeds = 200
	// LeastSeeds is how many seeds it gets at that budget, however much work they take. A test that asks for fewer
	// seeds wants a quick look, and gets no search of call sites.
	LeastSeeds = 20

	packageBudgets = 30 // the ordinary tests of a package share this many budgets
	leastShare     = 20 // but each test has at least this fraction of a budget
	boundBudgets   = 30 // a bound that the user has asked for may take this many budgets
	raceCost       = 5  // how much slower runs are with the race detector
	leastRunWork   = 100 * time.Microsecond
)

// Settings are the options and the variables that edit a plan.
type Settings struct {
	Budget   time.Duration // 0 for the default
	For      time.Duration // real time that replaces the budget of the seeds and the call sites; 0 for none
	BaseSeed uint64        // shuffles what an unfinished enumeration covers; 0 keeps the natural order

	Given      int                      // how many runs come first, such as pins
	Seed       func(i int) artifact.Run // the list of seeds
	Seeds      int                      // its length
	FixedSeeds bool                     // all of them run, whatever the budget
	Enumerates bool                     // this process makes the systematic runs

	Sites      string // the value of FAULTLINE_SITES
	SeedsFirst bool   // the caller wants a seed that fails
	hasRounds  bool   // see [InRounds]
}

// onlySites reports whether the user has asked for all call sites.
func (s *Settings) onlySites() bool { return s.Sites == env.SitesAll || s.Sites == env.SitesEveryCall }

func (s *Settings) givenRow() row { return row{strategy: &list{length: s.Given}, asked: unlimited} }

// editSeeds applies the settings that replace the budget of the seeds.
func (s *Settings) editSeeds(r *row) {
	if s.FixedSeeds || s.For > 0 {
		r.asked, r.until = unlimited, s.For
	}
}

// seeds returns the strategy for the list of seeds, or for as much of it as a budget can afford.
func (s *Settings) seeds(budget time.Duration, least int) *seeds {
	all := &seeds{at: s.Seed, end: s.Seeds, isOpen: !s.FixedSeeds && s.For == 0}
	if all.isOpen {
		all.end = int(min(int64(all.end), max(int64(budget/leastRunWork), int64(least))))
	}
	return all
}

// ForSystem returns the plan of a test that calls faultline.Run. A new strategy for such tests gets its row here.
func ForSystem(s Settings) *Plan {
	t := newSystemTable(&s, SystemBudget, 50)
	if s.SeedsFirst {
		t.seeds.percent = 0
		return t.plan(t.seeds, t.sites, t.lateSites)
	}
	p := t.plan()
	p.moreRows = func() []row { // the first seed shows what the system is
		if own := t.first.budget; own > 0 && s.Budget == 0 && !s.FixedSeeds {
			p.budget = own
			t.liftSeedLimit(&s)
		}
		if t.failovers.applies() && !t.failovers.cluster().isLeftOut {
			p.enumerated, t.lateSites.percent = strategyPercent, 0
			return append(t.inLaps(&s), t.lateSites)
		}
		// A later seed may have a cluster. And if go test selects one search, that search must run in one piece.
		lateFailovers := row{strategy: t.failovers, percent: strategyPercent, most: s.Seeds, least: t.sites.least, until: s.For}
		return append([]row{t.sites, t.seeds, t.lateSites, lateFailovers}, t.restOfFailovers(&s)...)
	}
	return p
}

// liftSeedLimit lets only the budget end the seeds, as if FAULTLINE_BUDGET were set.
func (t *systemTable) liftSeedLimit(s *Settings) {
	if t.rest.isOpen && s.Enumerates {
		s.Seeds, t.rest.end = env.MaxSeeds, env.MaxSeeds
	}
}

// lapPercents are the shares of the budget that each strategy of a cluster gets, lap by lap. Each lap is as long as
// the laps before it together. So a bug costs at most a fixed multiple of what its own strategy needs.
var lapPercents = [...]int{1, 1, 2, 4, 8, 17}

// strategyPercent is their sum.
const strategyPercent = 33

// inLaps returns the rows in which the seeds, the failovers and the call sites of a cluster take turns. The failovers
// get as many runs as the list has seeds. Unless that number is fixed, they then finish their table if work is left.
func (t *systemTable) inLaps(s *Settings) (rows []row) {
	sum := 0
	for _, percent := range lapPercents {
		sum += percent
		seeds, failovers, sites := t.seeds, row{strategy: t.failovers}, t.sites
		failovers.most = int(max(min(int64(s.Seeds), math.MaxInt32)*int64(sum)/strategyPercent, 1))
		if s.FixedSeeds && s.For == 0 {
			failovers.least = failovers.most
		}
		if sum < strategyPercent {
			seeds.most, seeds.least, sites.least = failovers.most, 0, 0
		}
		for i, r := range []row{seeds, failovers, sites} {
			r.percent = percent
			if s.For > 0 {
				r.asked, r.until = unlimited, max(s.For/100*time.Duration(3*(sum-percent)+(i+1)*percent), 1)
			}
			rows = append(rows, r)
		}
	}
	lastSeeds, lastFailovers := t.seeds, rows[len(rows)-2] // they get what the others have left
	lastSeeds.percent, lastFailovers.percent, lastFailovers.until = 1, 0, s.For
	return slices.Concat(rows, []row{lastSeeds, lastFailovers}, t.restOfFailovers(s))
}

// restOfFailovers returns the row in which the failovers finish their table, or no row.
func (t *systemTable) restOfFailovers(s *Settings) []row {
	if s.FixedSeeds {
		return nil
	}
	return []row{{strategy: firstPass{t.failovers}, until: s.For}}
}

// InRounds returns the plan of a system whose call sites take turns with some trials. usual is the default budget.
func InRounds(s Settings, usual time.Duration, own Trials) *Plan {
	s.hasRounds = true
	t := newSystemTable(&s, usual, 90)
	p := t.plan()
	p.moreRows = func() []row { // the first seed shows whether the system has replicas
		sites, failovers := t.sites, row{strategy: t.failovers, most: s.Seeds, least: t.sites.least}
		if t.failovers.applies() && !t.failovers.cluster().isLeftOut {
			failovers.percent, sites.percent = failoverPercent, sites.percent-failoverPercent
			p.enumerated, sites.until = sites.percent, sites.until/time.Duration(t.percent)*time.Duration(sites.percent)
		}
		if s.For > 0 {
			failovers.asked, failovers.until = unlimited, t.sites.until
		}
		rounds := inRounds(&trials{own, s.Enumerates}, sites)
		// The late call sites come last, because they get the share of the rounds once more.
		return slices.Concat(rounds, []row{failovers, t.seeds}, t.restOfFailovers(&s), []row{t.lateSites})
	}
	return p
}

// failoverPercent is the share of the budget that the rounds leave to the failovers.
const failoverPercent = 20

// systemTable has the rows that the plans of all systems share.
type systemTable struct {
	budget  time.Duration
	percent int // of the budget, for the enumerations

	opening      []row // the given runs and the first seed
	sites, seeds row
	lateSites    row // for a setup that gives only some seeds call sites
	failovers    *failovers
	first, rest  *seeds // the first seed, and the other seeds
}

func newSystemTable(s *Settings, usual time.Duration, percent int) *systemTable {
	t := &systemTable{budget: cmp.Or(s.Budget, usual), percent: percent}
	least := int(min(max(t.budget/(usual/LeastSeeds), 1), LeastSeeds))
	first, rest := s.seeds(t.budget, least).split(1)
	sites, lateSites := newSites(s, first), newSites(s, rest)
	lateSites.earlier = sites
	t.first, t.rest = first, rest
	t.failovers = &failovers{settings: s, shownBy: []*seeds{first, rest}}

	// The first seed checks that the test is deterministic, and shows whether it has call sites.
	t.opening = []row{s.givenRow(), {strategy: first, least: 1}}
	t.sites = row{strategy: sites, percent: percent}
	t.seeds = row{strategy: rest, percent: 100 - percent, least: least - 1}

	s.editSeeds(&t.seeds)
	switch {
	case s.onlySites():
		t.sites.asked, t.sites.until, t.seeds.least = unlimited, s.For, 0
		rest.isNeedless = func() bool { return sites.coverage.Runs() > 0 || lateSites.applies() }
	case s.For > 0:
		t.sites.asked, t.sites.until, t.seeds.least = unlimited, s.For-s.For/100*time.Duration(100-percent), 0
	case s.FixedSeeds:
		t.sites.least = s.Seeds
	}
	t.lateSites = t.sites
	t.lateSites.strategy = lateSites
	return t
}

// plan returns the plan in which some rows follow the opening.
func (t *systemTable) plan(rows ...row) *Plan {
	p := newPlan(t.budget, slices.Concat(t.opening, rows))
	p.enumerated = t.percent
	return p
}

// inRounds returns rows that share the limits of the call sites with some trials. Both complete a
// round before either goes on. In each round the trials begin, and then get what the call sites have not used.
func inRounds(trials Strategy, sites row) []row {
	rows := []row{
		{strategy: trials, lastRound: Opening, percent: sites.percent, leaves: 15, until: sites.until / 3},
		{strategy: sites.strategy, lastRound: Opening},
		{strategy: trials, lastRound: FirstRound, leaves: 33, until: sites.until - sites.until/2},
		{strategy: sites.strategy, lastRound: FirstRound, least: sites.least},
		{strategy: trials, lastRound: FirstRound},
		{strategy: trials, leaves: 60, until: sites.until - sites.until/3},
		{strategy: sites.strategy, least: sites.least},
		{strategy: trials},
	}
	for i := range rows {
		rows[i].asked, rows[i].until = sites.asked, cmp.Or(rows[i].until, sites.until)
	}
	return rows
}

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

	share := func(usual, withStatements int) int {
		if t.statementsOverlap() {
			return withStatements
		}
		return usual
	}
	rows := []row{
		s.givenRow(),
		{strategy: newStatements(e), percent: share(0, 60), least: 1},
		{strategy: &defaultSchedule{e}, least: 1},
		{strategy: &orders{enumeration: e}, percent: share(60, 20)},
		{strategy: newStalls(e, inAllOrders)},
		{strategy: newStalls(e, inDefaultOrder), percent: share(25, 10)},
		{strategy: &startTimes{enumeration: e}, percent: share(15, 10)},
		{strategy: &onePreemption{enumeration: e}},
		{strategy: random, least: t.Rounds},
	}

	for i := range rows {
		t.edit(&rows[i], whole)
	}
	s.editSeeds(&rows[len(rows)-1])
	p := newPlan(budget, rows)
	p.spent, p.baseSeed = t.Default.Work(), s.BaseSeed
	return p
}

// edit applies the settings that ask more of an enumeration than its share affords.
func (t *Test) edit(r *row, whole time.Duration) {
	if t.Replays { // whatever the rows above have left this row then
		r.percent = 100
	}
	_, ofStatements := r.strategy.(*statements)
	_, ofGoroutines := r.strategy.(*orders)
	if t.Bound >= 0 && (ofStatements || ofGoroutines && !t.hasStatements()) {
		r.asked = boundBudgets * whole
	}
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
// The test's budget has no effect on it, so a pin has one verdict.
func NearPin(schedules, few, pins int) *Plan {
	return newPlan(nearPinsBudget/time.Duration(pins), []row{{strategy: &list{length: schedules}, percent: 100, least: few}})
}
