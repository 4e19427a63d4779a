package faultline

import (
	"cmp"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/driver"
	"github.com/hmdsefi/faultline/internal/runner/env"
	"github.com/hmdsefi/faultline/internal/runner/ordinary"
	"github.com/hmdsefi/faultline/internal/runner/ordinary/classify"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/system"
	"github.com/hmdsefi/faultline/kernel"
)

// A panic after a failure is recorded leaves the failure and its replay command in the report.
func TestPanicsDoNotCostTheFailure(t *testing.T) {
	if os.Getenv("PLANT_PANICS") != "" {
		for _, isOrdinary := range []bool{false, true} {
			for n, reached := 0, true; reached; n += 1 + n/2 { // most points are restarts of the shrinker
				reached = false
				t.Run(fmt.Sprint("point", n), func(t *testing.T) {
					sweepWithBug(t, n, isOrdinary, func() {
						reached = true
						panic("planted")
					})
				})
			}
		}
		return
	}
	t.Parallel()
	args := []string{"-test.run=^" + t.Name() + "$", "-test.v=false"}
	o := runScenarioArgs(t, "", args, "PLANT_PANICS=1", "FAULTLINE_SEED=1")
	o.wants(t, "error while writing the artifact", "error while shrinking", "error while classifying the failure")
	for _, text := range strings.Split(o.text, "\n    --- FAIL: ")[1:] {
		(&outcome{text: text}).wants(t, "the node has restarted", "replay:   cd ")
	}
	if strings.Contains(o.text, "\npanic: ") {
		t.Errorf("the process has crashed:\n%s", o.text)
	}
}

// No recover stops a stack overflow or a lack of memory.
func TestCrashDoesNotCostTheReplayCommand(t *testing.T) {
	if os.Getenv("PLANT_CRASH") != "" {
		sweepWithBug(t, 0, false, func() { os.Exit(1) })
		return
	}
	t.Parallel()
	args := []string{"-test.run=^" + t.Name() + "$", "-test.v=false"}
	o := runScenarioArgs(t, "", args, "PLANT_CRASH=1", "FAULTLINE_SEEDS=1", "FAULTLINE_SHRINK=off")
	o.wants(t, "it replays with cd ")
}

// sweepWithBug runs a sweep that fails. Once the failure is recorded, n more runs or requests for a run's
// schedule work, and the later ones call bug.
func sweepWithBug(t *testing.T, n int, isOrdinary bool, bug func()) {
	opt, err := Options{Duration: time.Second}.complete()
	if err != nil {
		t.Fatal(err)
	}
	execute := executor(opt, func(w *World) {
		node := w.Server("n1", Main(func(_ *Node, p *kernel.Proc) { p.Sleep(time.Hour) }))
		w.Script(fault.Fault{
			Kind:   fault.Kill,
			At:     time.Millisecond,
			For:    time.Millisecond,
			Target: fault.Target{Nodes: []string{"n1"}},
		})
		w.Sim().After(100*time.Millisecond, func() {
			if node.Boot() > 1 {
				w.Fail("one boot", "the node has restarted")
			}
		})
	})
	left := n + 2 // the failing run and its recording
	step := func() {
		if left--; left < 0 {
			bug()
		}
	}
	plan := driver.Options{InProcessSeeds: 1, ShrinkBudget: 100 * time.Millisecond, Artifacts: "off"}
	if n < 4 { // writing an artifact at every point would take long
		plan.Artifacts = t.TempDir()
	}
	plan.Execute = func(c run.Config, deadline time.Time) *run.Result {
		step()
		x := execute(c, deadline)
		schedule := x.System.Schedule
		x.System.Schedule = func() *fault.Schedule {
			step()
			return schedule()
		}
		return x
	}
	var kind driver.Kind = new(system.Kind)
	if isOrdinary {
		kind = &ordinary.Kind{Known: new(classify.Known), Default: new(run.Result)}
	}
	set, err := env.Read(env.Environ())
	if err != nil {
		t.Fatal(err)
	}
	plan.ShrinkBudget = cmp.Or(set.Shrink, plan.ShrinkBudget)
	s, err := driver.New(t, kind, plan, set)
	if err != nil {
		t.Fatal(err)
	}
	skipIfUnavailable(t, s.Run())
}
