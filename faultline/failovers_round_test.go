package faultline

import (
	"regexp"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/cputime"
	"github.com/hmdsefi/faultline/kernel"
)

// founder is a server that creates the file for its ID before it knows that ID.
type founder struct {
	kernel.Idle
	n *Node
}

func (f founder) Start() {
	if info, err := f.n.Disk().Stat("id"); err == nil {
		if info.Size() == 0 {
			panic("the ID is empty")
		}
		return
	}
	file, err := f.n.Disk().Create("id")
	if err != nil {
		panic(err)
	}
	if file.Sync() != nil { // it was killed
		return
	}
	f.n.AfterFunc(time.Microsecond, func() { _, _ = file.Write([]byte(f.n.Name())) })
}

const hasBudget = "SCENARIO_HAS_BUDGET=1"

func firstRoundScenarios() map[string]scenario {
	budgeted := func(more func(*World)) scenario {
		return standbyPair(8*time.Second, true, func(w *World) {
			w.Faults(fault.Default().Only(fault.Pause))
			more(w)
		})
	}
	return map[string]scenario{
		"round-founders": {opt: Options{Seeds: 20}, setup: func(_ *testing.T, w *World) {
			w.Servers(3, func(n *Node) kernel.Handler { return founder{n: n} })
			w.Faults(fault.Default().Only(fault.Kill))
		}},
		"round-correct": budgeted(func(*World) {}),
		"round-computes": budgeted(func(w *World) {
			w.Final("a long computation", func() error {
				for start := cputime.Used(); cputime.Used()-start < 200*time.Millisecond; {
				}
				return nil
			})
		}),
	}
}

func TestFirstRoundCrashesTheFirstStart(t *testing.T) {
	if o := runScenario(t, "round-founders", "FAULTLINE_SITES=off"); o.failed {
		t.Fatalf("the seeds alone find the bug:\n%s", o.text)
	}
	o := runScenario(t, "round-founders")
	name := regexp.MustCompile(`FAULTLINE_SEED=\S+:failover\.\S+`).FindString(o.text)
	if o.wants(t, "the ID is empty"); name == "" {
		t.Fatalf("no failover has failed:\n%s", o.text)
	}
	runScenario(t, "round-founders", name).wants(t, "the ID is empty")
}

func TestSummarySaysWhetherTheFirstRoundIsComplete(t *testing.T) {
	wholeTest := []string{"-test.run=^TestScenario$"}
	o := runScenarioArgs(t, "round-correct", wholeTest, hasBudget, "FAULTLINE_BUDGET=1ms")
	budget := regexp.MustCompile(`the first round is not complete; (FAULTLINE_BUDGET=\S+) should finish it`).FindStringSubmatch(o.text)
	if budget == nil {
		t.Fatalf("a tiny budget gets no advice:\n%s", o.text)
	}
	o = runScenarioArgs(t, "round-correct", wholeTest, hasBudget, budget[1])
	if !regexp.MustCompile(`the first round is complete|all rounds are complete`).MatchString(o.text) {
		t.Errorf("%s does not complete the first round:\n%s", budget[1], o.text)
	}
}

func TestLimitOnCPUTimeEndsASearch(t *testing.T) {
	o := runScenario(t, "round-computes", hasBudget, "FAULTLINE_BUDGET=1s", "FAULTLINE_PARALLEL=1")
	if o.wants(t, "the search was cut short, because its runs took more than 3 times their budget in CPU time"); o.failed {
		t.Errorf("the limit has failed the test:\n%s", o.text)
	}
}
