package driver

import (
	"slices"
	"time"

	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/runner/report"
	"github.com/hmdsefi/faultline/internal/runner/run"
)

// A run waits many minutes before it blames a system that does not recover. A frequent bug of that kind would use up the budget,
// and so hide the other bugs. So once such waits have become expensive, a run ends early if it is stuck with a confirmed cause.
// Each new cause still gets the whole wait.

// waitsDivisor says for which part of the budget runs may wait in vain, before later runs end early.
const waitsDivisor = 10

// waits knows the causes that a whole wait has confirmed.
type waits struct {
	budget    time.Duration
	inVain    time.Duration // the work of those waits
	confirmed []finding.Cause
	needed    time.Duration // the least [run.Config.Patience] that shows each of them
}

// patience returns the [run.Config.Patience] of the next run.
func (w *waits) patience() time.Duration {
	if len(w.confirmed) == 0 || w.inVain <= w.budget/waitsDivisor {
		return 0
	}
	return w.needed
}

// run makes a run with as little patience as its verdict allows. try returns a result that has its fates. wasted is
// the work of a first try that has not settled the verdict.
func (w *waits) run(kind Kind, try func(patience time.Duration) *run.Result) (wasted time.Duration) {
	x := try(w.patience())
	if x.HasGivenUp {
		if causes := causesOf(kind, x); len(causes) > 0 && !slices.ContainsFunc(causes, w.isNew) {
			return 0
		}
		wasted, x = x.Work(), try(0)
	}
	if x.EventsInVain > 0 {
		w.note(x, causesOf(kind, x))
	}
	return wasted
}

func (w *waits) isNew(d *report.Diagnosis) bool {
	return !d.Cause.IsOfWorkload() || !slices.ContainsFunc(w.confirmed, d.Cause.Joins)
}

func (w *waits) note(x *run.Result, causes []*report.Diagnosis) {
	for _, d := range causes {
		if d.Cause.IsOfWorkload() && w.isNew(d) {
			w.confirmed = append(w.confirmed, d.Cause)
		}
	}
	share := float64(x.EventsInVain) / float64(x.EventsInVain+x.End.Events)
	w.inVain += time.Duration(share * float64(x.Work()))
	w.needed = max(w.needed, x.Patience)
}

func causesOf(kind Kind, x *run.Result) []*report.Diagnosis {
	if !x.IsRepeatable() {
		return nil
	}
	if glance := kind.Glance(x); glance != nil {
		return glance.All()
	}
	return nil
}
