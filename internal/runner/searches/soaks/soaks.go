// Package soaks is the search for leaks in a cluster. Each of its runs repeats one outage for as long as something in the servers
// grows with it. The workload knows the outages, and judges the growth.
package soaks

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/internal/runner/report"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/search"
	"github.com/hmdsefi/faultline/internal/runner/searches/failovers"
)

// Search is the search for leaks.
var Search = &search.Search{Name: name, Parse: parse, Example: "soak.1", Fits: fits, New: newStrategy}

const (
	name       = "soak runs"
	namePrefix = "soak."

	// ampleBudget is a budget beside which one soak run costs little.
	ampleBudget = 20 * time.Second
)

// fits demands failovers too, because this search has its share in their table.
func fits(index int, s *run.System) bool {
	return index < search.LeastSeeds && s.Workload != nil && s.Workload.Soaks() > 0 && failovers.Search.Fits(index, s)
}

// Run is a [run.Experiment] that repeats one outage.
type Run struct {
	Number int // of that outage, from 1
}

func parse(name string) run.Experiment {
	digits, isOwn := strings.CutPrefix(name, namePrefix)
	if number, err := strconv.Atoi(digits); isOwn && err == nil && number > 0 {
		return &Run{number}
	}
	return nil
}

// Name implements [run.Experiment].
func (r *Run) Name() string { return namePrefix + strconv.Itoa(r.Number) }

// Conditions implements [run.Experiment].
func (r *Run) Conditions() run.Conditions { return run.Conditions{EndsHalfway: true, Soak: r.Number} }

// Arm implements [run.Experiment]. The workload causes the outages, because their number depends on what it sees.
func (*Run) Arm(run.Stage) (run.Armed, error) { return run.Armed{}, nil }

// Observe implements [run.Experiment]. It returns how many outages there are to repeat.
func (*Run) Observe(x *run.Result) any {
	if x.System.Workload == nil {
		return new(int)
	}
	return new(x.System.Workload.Soaks())
}

// Aim implements [run.Experiment]. An outage strikes no call.
func (*Run) Aim() run.Aim { return run.Aim{Complexity: 1} }

// strategy proposes each outage once, with the first seed that fits.
type strategy struct {
	seed       uint64
	isRequired bool // the first run is made even if the other searches have used up the budget

	made, failed int
	all          int // at least 1, until a run has shown the number
}

func newStrategy(settings search.Settings, first int) search.Foreseeing {
	if settings.OnlySites() {
		return nil
	}
	isRequired := settings.HasDefaultSize() || settings.Budget >= ampleBudget
	return &strategy{seed: settings.Seed(first).Seed, isRequired: isRequired, all: 1}
}

func (s *strategy) Next(time.Duration) *search.Run {
	if s.Waiting() == 0 {
		return nil
	}
	return s.Ahead(0)
}

// Waiting is 0 after a failure, because most other outages would show the same leak, and each takes long to confirm it.
func (s *strategy) Waiting() int {
	if s.failed > 0 {
		return 0
	}
	return max(s.all-s.made, 0)
}

func (s *strategy) Ahead(n int) *search.Run {
	r := search.RunOf(s.seed, &Run{s.made + n + 1})
	r.IsRequired = s.isRequired && s.made+n == 0
	return r
}

func (s *strategy) Learn(o *search.Outcome) {
	if s.made++; o.Failed && !o.IsAccepted {
		s.failed++
	}
	if all := search.Observed[int](o); all != nil {
		s.all = *all
	}
}

func (s *strategy) Claim(c *search.Claim) {
	account := report.Account{Search: name, Runs: s.made, Failed: s.failed}
	if s.made == 0 {
		account.Untried = []string{"not tried: whether anything grows with each failover, because the budget has left no soak run"}
	} else {
		account.Result = fmt.Sprintf("%d of %d %s", s.made, max(s.all, s.made), name)
	}
	c.Accounts = append(c.Accounts, account)
}
