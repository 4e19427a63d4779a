package faultline

import (
	"fmt"

	"github.com/hmdsefi/faultline/faultline/internal/run"
	"github.com/hmdsefi/faultline/kernel"
)

// coverageSamples is how often a run reads the coverage. Each reading scans all counters.
const coverageSamples = 100

// observeNewCode makes it a state for the guide when the run reaches code that this process has
// not run before. covered is [testing.Coverage]: a test cannot read single counters, and their
// total only grows. The run itself stays the same.
func (w *World) observeNewCode(covered func() float64) {
	last, due := covered(), kernel.Time(0)
	w.sim.AfterEvents(func(*kernel.Node) {
		now := w.sim.Now()
		if now < due {
			return
		}
		due = now.Add(w.opt.Duration / coverageSamples)
		if share := covered(); share > last && len(w.observed) < maxStates {
			last = share
			w.observed = append(w.observed, run.Observation{State: fmt.Sprint("coverage ", share), At: now, NewCode: true})
		}
	})
}
