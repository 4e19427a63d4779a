package speed

import (
	"errors"
	"net/http"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
)

// failing is a run that fails at its very end, so that nothing can be cut off.
type failing struct {
	duration time.Duration
	budget   time.Duration // of shrinking
}

// The lengths of runs with about 1.1 million events, and with a tenth of that.
const longFailure, shortFailure = 2560 * time.Second, 256 * time.Second

// setup adds a mesh whose check fails after a kill.
func (f failing) setup(w *faultline.World) {
	m := mesh{nodes: 5}
	var stored, answered int
	servers := w.GoServers(m.nodes, func(*faultline.Node) {
		go m.serve(&stored)
		m.ask(http.DefaultClient, &answered)
	})
	w.Script(fault.Fault{Kind: fault.Kill, At: f.duration / 2, For: time.Second, Target: fault.Target{Nodes: []string{"n1"}}})
	w.Final("no server restarts", func() error {
		if servers[0].Boot() > 1 {
			return errors.New("n1 has restarted")
		}
		return nil
	})
}

// compare measures what a failure costs beyond its run and its budget, and what that run costs. It needs a process of its own.
func (f failing) compare(b *testing.B) {
	const memoryLimit = 1 << 30
	opt := faultline.Options{Seeds: 1, Duration: f.duration, ShrinkBudget: f.budget, Artifacts: b.TempDir()}
	warmUp(b)
	began := cpuTime()
	out, err := faultline.Once(opt, 1, f.setup)
	if err != nil || out.Failure == nil {
		b.Fatal("the run must fail:", err)
	}
	run, events := cpuTime()-began, out.Result.Events
	b.Run("base", func(b *testing.B) {
		b.ReportMetric(float64(run), "cpu-ns/op")
		b.ReportMetric(memoryLimit, "peak-B")
		b.ReportMetric(float64(events), "events")
	})
	b.Setenv("FAULTLINE_PARALLEL", "1")
	b.Setenv("FAULTLINE_SEED", "1")
	began = cpuTime()
	if passes(func(t *testing.T) { faultline.Run(t, opt, f.setup) }) {
		b.Fatal("the test must fail")
	}
	used := cpuTime() - began
	b.Run("ours", func(b *testing.B) {
		b.ReportMetric(float64(max(used-run-f.budget, 0)), "cpu-ns/op")
		b.ReportMetric(peakMemory(b), "peak-B")
	})
}
