package sweep

import (
	"cmp"
	"fmt"
	"os"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/cputime"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/runner/env"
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

	// A test that computes much does work that is not counted. The watchdog ends its search when it has
	// used this many times its budget of CPU time, and at least a second.
	budgetWatchdog = 5
	// A run that accepts failures waits this many times longer, so that it gets as far as later runs on a faster machine.
	acceptWatchdog = 3
	mostBudget     = 1000 * time.Hour
)

// ordinalVariable holds how many ordinary tests have begun in a package. Each continues in a process of its own.
const ordinalVariable = protocol.Variable + "_ORDINAL"

// counting guards that variable.
var counting sync.Mutex

// CountOrdinary counts an ordinary test. Call it before the test continues in another process.
func CountOrdinary() {
	counting.Lock()
	defer counting.Unlock()
	_ = os.Setenv(ordinalVariable, strconv.Itoa(ordinal()+1)) // the name is valid
}

func ordinal() int {
	n, _ := strconv.Atoi(os.Getenv(ordinalVariable))
	return n
}

// budget is the work that an ordinary test may do.
type budget struct {
	whole    time.Duration // of a test in a small package
	total    time.Duration // of this test
	loan     time.Duration // what its seeds can borrow: a second share, up to a whole budget in all
	searched time.Duration // work besides that of the seeds
	perRun   time.Duration // work of each run that its Work does not count
	rounds   int           // how many seeds run in any case; it also multiplies the limit on seeds
	heavy    bool          // one run takes the whole budget
	watchdog time.Duration // the most CPU time
	began    time.Duration // CPU time of the process before the test
	runCPU   time.Duration // of a run in this process
	shown    time.Time     // when progress was last shown
}

// newBudget gives a test its share of the budget of its package. faultline test knows how many tests
// share it. Otherwise the earlier tests have their whole budget, and the shares of later tests fall so
// fast that they add up to the other half of the package's budget.
func (s *Sweep) newBudget(o *Ordinary) *budget {
	whole := cmp.Or(s.env.Budget, defaultBudget)
	share := whole
	if n := time.Duration(ordinal()); n > packageShare/2 {
		share = whole * (packageShare / 2) / n * (packageShare / 2) / n
	}
	if o.Shares > 0 {
		share = packageShare * whole / time.Duration(o.Shares)
	}
	rounds := max(o.Rounds, 1)
	share = min(max(share, whole/leastShare), whole)
	var loan time.Duration
	if o.Shares > 0 {
		loan = min(share, whole-share)
	}
	times := min(time.Duration(rounds), mostBudget/share)
	share, loan = times*share, times*loan
	b := &budget{
		whole:    whole,
		total:    share,
		loan:     loan,
		rounds:   rounds,
		watchdog: max(budgetWatchdog*share, time.Second),
		began:    cputime.Used(),
		shown:    time.Now(),
	}
	if o.Accepting {
		b.watchdog *= acceptWatchdog
	}
	if s.hasRaceDetector() {
		b.whole, b.total, b.loan = whole/raceCost, share/raceCost, loan/raceCost
	}
	return b
}

func (s *Sweep) hasRaceDetector() bool { return slices.Contains(s.test.Flags, "-race") }

// Tests that are covered leave most of their shares, and each other test borrows once from that. The amounts do not depend
// on how many tests are covered, because otherwise a change of one test would change the verdict of another.

// borrow returns the work that a systematic search may do beyond the share of its test, and extends the watchdog.
func (b *budget) borrow() time.Duration {
	extra := max(b.whole, b.total)
	b.watchdog += b.watchdog * (extra/max(b.total, 1) + 1)
	b.loan = 0
	return extra
}

// borrowForSeeds adds the loan to the share of a test, unless the test has borrowed already.
func (b *budget) borrowForSeeds() {
	if b.loan > 0 {
		b.total, b.loan, b.watchdog = b.total+b.loan, 0, 2*b.watchdog
	}
}

// spent returns the work of the test so far.
func (s *Sweep) spent() time.Duration {
	return s.budget.searched + s.summary.Work + time.Duration(s.summary.Runs)*s.budget.perRun
}

// budgetIsUsed reports whether an ordinary test has run enough seeds.
func (s *Sweep) budgetIsUsed(seeds int) bool {
	switch {
	case seeds < s.budget.rounds: // the pins and one seed always run
		return false
	case s.spent() >= s.budget.total, s.summary.Failed > 0 && seeds >= DefaultSeeds:
		return true
	}
	s.showProgress(seeds)
	s.stopped = s.overtime()
	return s.stopped
}

// overtime reports whether the watchdog ends the search of an ordinary test. Runs in workers count as much as
// the runs before them.
func (s *Sweep) overtime() bool {
	b, runs := s.budget, time.Duration(s.enumerated+s.summary.Runs)
	if s.workers == nil {
		b.runCPU = (cputime.Used() - b.began) / max(runs, 1)
	}
	if s.bound >= 0 { // that search has its own limit
		runs = time.Duration(s.summary.Runs)
	}
	return runs*b.runCPU >= b.watchdog
}

// showProgress says on the terminal how far a long search has come.
func (s *Sweep) showProgress(schedules int) {
	if b := s.budget; time.Since(b.shown) >= 2*progressEvery && env.WorkerOf == "" {
		b.shown = time.Now()
		_, _ = fmt.Fprintf(testbinary.Terminal(), "faultline: %s: %s schedules so far, %d%% of its budget\n",
			s.t.Name(), human.Grouped(s.enumerated+schedules), 100*s.spent()/b.total)
	}
}
