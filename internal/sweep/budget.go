package sweep

import (
	"cmp"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/hmdsefi/faultline/internal/gotest/env"
	"github.com/hmdsefi/faultline/internal/human"
	"github.com/hmdsefi/faultline/internal/suite"
	"github.com/hmdsefi/faultline/simgo/testbinary"
)

// An ordinary test runs until it has done an amount of simulated work. Work is an estimate of CPU time
// that counts what runs do, so a test has the same runs on every machine.
const (
	defaultBudget = 2 * time.Second
	packageShare  = 30 // a package has the budget of this many tests
	leastShare    = 20 // but each test has at least this fraction of the budget
	raceCost      = 5  // how much slower runs are with the race detector
	leastRunWork  = 100 * time.Microsecond

	// A test that computes much does work that is not counted. The watchdog ends its search after this many
	// times the default budget of a test, in real time.
	budgetWatchdog = 10
)

// packageWork is the work of all ordinary tests of this process, in nanoseconds.
var packageWork atomic.Int64 //faultline:allow package-var it changes no run, and is about the whole process

// budget is the work that an ordinary test may do.
type budget struct {
	whole    time.Duration // of a test in a small package
	total    time.Duration // of this test
	searched time.Duration // work besides that of the seeds
	perRun   time.Duration // work of each run that its Work does not count
	seeds    int           // more random schedules are not worth their time; 0 means no limit
	shown    time.Time     // when progress was last shown
}

// newBudget gives a test its share of the budget of its package. faultline test knows how many tests
// share it. Otherwise the earlier tests have their whole budget, and the later tests get the rest.
func (s *Sweep) newBudget() *budget {
	whole := cmp.Or(s.env.Budget, defaultBudget)
	if slices.Contains(s.test.Flags, "-race") {
		whole /= raceCost
	}
	share := packageShare*whole - time.Duration(packageWork.Load())
	if tests := suite.Tests(); tests > 0 {
		share = packageShare * whole / time.Duration(tests)
	}
	return &budget{whole: whole, total: min(max(share, whole/leastShare), whole), shown: time.Now()}
}

// spent returns the work of the test so far.
func (s *Sweep) spent() time.Duration {
	return s.budget.searched + s.summary.Work + time.Duration(s.summary.Runs)*s.budget.perRun
}

// budgetIsUsed reports whether an ordinary test has run enough seeds.
func (s *Sweep) budgetIsUsed(seeds int) bool {
	b := s.budget
	s.showProgress(seeds)
	return seeds > 0 && (s.spent() >= b.total || seeds == b.seeds || s.summary.Failed > 0 && seeds >= DefaultSeeds || s.overtime())
}

// overtime reports whether the watchdog ends the search of an ordinary test, and takes back its claim if so.
func (s *Sweep) overtime() bool {
	limit := budgetWatchdog * max(s.budget.total, defaultBudget)
	if s.bound >= 0 || time.Since(s.start) < limit {
		return false
	}
	s.summary.Schedules = &suite.Schedules{Why: fmt.Sprintf("stopped after %v of real time", limit)}
	return true
}

// showProgress says on the terminal how far a long search has come.
func (s *Sweep) showProgress(schedules int) {
	if b := s.budget; time.Since(b.shown) >= 2*progressEvery && env.WorkerOf == "" {
		b.shown = time.Now()
		_, _ = fmt.Fprintf(testbinary.Terminal(), "faultline: %s: %s schedules so far, %d%% of its budget\n",
			s.t.Name(), human.Grouped(s.enumerated+schedules), 100*s.spent()/b.total)
	}
}
