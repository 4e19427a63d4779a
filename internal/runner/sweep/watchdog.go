package sweep

import (
	"fmt"
	"time"

	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/runner/search"
	"github.com/hmdsefi/faultline/simgo/testbinary"
)

const (
	// watchdogFactor is how many times its budget a test may use of CPU time.
	watchdogFactor = 5
	// leastWatchdog keeps noise, such as a garbage collection, from ending the search of a test with a small budget.
	leastWatchdog = time.Second / 2
	// The work of a scenario is closer to its CPU time, and its budget is far larger.
	scenarioFactor, leastForScenario = 3, 3 * time.Second
	// A run that accepts failures waits this many times longer, so that it gets as far as later runs on a faster machine.
	acceptFactor = 3
)

// watchdog limits the CPU time of an ordinary test or a scenario, because pure computation counts as no work.
type watchdog struct {
	limit, used time.Duration
	hasCut      bool // so the test's runs depend on the machine
}

func newWatchdog(budget time.Duration, isAccepting bool) *watchdog {
	return watchdogWith(max(watchdogFactor*budget, leastWatchdog), isAccepting)
}

func newScenarioWatchdog(budget time.Duration, isAccepting bool) *watchdog {
	return watchdogWith(max(scenarioFactor*budget, leastForScenario), isAccepting)
}

func watchdogWith(limit time.Duration, isAccepting bool) *watchdog {
	w := &watchdog{limit: limit}
	if isAccepting {
		w.limit *= acceptFactor
	}
	return w
}

// cuts ends the current row of a plan if it has used its share of the limit. It reports whether that has canceled a run.
func (w *watchdog) cuts(p *search.Plan) bool {
	_, granted := p.Progress()
	cuts := w.used >= w.limit/100*time.Duration(granted) && p.Cut()
	w.hasCut = w.hasCut || cuts
	return cuts
}

// showProgress says on the terminal how far a long search has come.
func (d *driver) showProgress() {
	unit, every := "schedules", 2*progressEvery
	if d.opt.Scenario != nil { // its budget is far larger
		unit, every = "runs", 10*progressEvery
	}
	if time.Since(d.shown) < every || d.sweep.runs == 1 || d.opt.Scenario != nil && protocol.SweepsReport() {
		return
	}
	d.shown = time.Now()
	spent, _ := d.plan.Progress()
	_, _ = fmt.Fprintf(testbinary.Terminal(), "faultline: %s: %s %s so far, %d%% of its budget\n",
		d.t.Name(), human.Grouped(d.sweep.runs), unit, min(spent, 100))
}
