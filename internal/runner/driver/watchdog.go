package driver

import (
	"fmt"
	"time"

	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/runner/search"
	"github.com/hmdsefi/faultline/simgo/testbinary"
)

// A run that accepts failures waits this many times longer, so that it gets as far as later runs on a faster machine.
const acceptFactor = 3

// Watchdog limits the CPU time of a search, because pure computation counts as no work.
type Watchdog struct {
	FreeRuns int // the first runs do not count, such as a run that also starts services
	// FreeTime is what the search may use before any row is ended. It keeps noise from ending the first rows, which are small.
	FreeTime time.Duration

	limit       func() time.Duration
	isAccepting bool
	used        time.Duration
	hasCut      bool
}

// NewWatchdog returns a watchdog with a limit, which may change when the first run asks for another budget. isAccepting says
// that the search records failures for --accept.
func NewWatchdog(limit func() time.Duration, isAccepting bool) *Watchdog {
	return &Watchdog{limit: limit, isAccepting: isAccepting}
}

// HasCut reports whether the watchdog has canceled a run, so that the test's runs depend on the machine. w may be nil.
func (w *Watchdog) HasCut() bool { return w != nil && w.hasCut }

// charge counts the CPU time of the nth run, from 1.
func (w *Watchdog) charge(cpu time.Duration, n int) {
	if n > w.FreeRuns {
		w.used += cpu
	}
}

// cuts ends the current row of a plan if it has used its share of the limit. It reports whether that has canceled a run.
func (w *Watchdog) cuts(p *search.Plan) bool {
	limit := w.limit()
	if w.isAccepting {
		limit *= acceptFactor
	}
	_, granted := p.Progress()
	cuts := w.used >= max(time.Duration(float64(limit)*granted), w.FreeTime) && p.Cut()
	w.hasCut = w.hasCut || cuts
	return cuts
}

// Progress says how a long search shows on the terminal how far it has come. The zero value shows nothing.
type Progress struct {
	Unit  string // what its runs are called, such as "schedules"
	Every time.Duration
}

func (l *loop) showProgress() {
	progress := l.search.Progress
	if progress.Every == 0 || time.Since(l.shown) < progress.Every || l.sweep.runs == 1 {
		return
	}
	l.shown = time.Now()
	spent, _ := l.plan.Progress()
	_, _ = fmt.Fprintf(testbinary.Terminal(), "faultline: %s: %s %s so far, %d%% of its budget\n",
		l.T.Name(), human.Grouped(l.sweep.runs), progress.Unit, min(int(100*spent), 100))
}
