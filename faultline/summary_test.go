package faultline

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/report"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/kernel"
)

// The totals of a run adds up to the faults that were planned, also by rule.
func TestTallyAddsUp(t *testing.T) {
	var sum report.Summary
	for seed := range uint64(3) {
		out, err := Once(Options{Duration: 8 * time.Second}, seed, func(w *World) { cluster(w, nil) })
		if err != nil {
			t.Fatal(err)
		}
		sum.Add(false, true, report.TotalsOf(&run.Result{System: out.system}))
	}
	s := sum.Faults
	planned, ofRules, fired, ofRulesFired := 0, 0, 0, 0
	for _, k := range s.Kinds {
		if k.Planned != k.Fired+k.Inert+k.NoTarget+k.Skipped+k.Pending {
			t.Errorf("%+v does not add up", k)
		}
		planned, fired = planned+k.Planned, fired+k.Fired
	}
	for _, r := range s.Rules {
		ofRules, ofRulesFired = ofRules+r.Planned, ofRulesFired+r.Fired
	}
	drawn := slices.DeleteFunc(fault.Default().Without(fault.Terminate), func(r fault.Rule) bool { return r.Every == 0 })
	if planned == 0 || fired == 0 || planned != ofRules || fired != ofRulesFired || len(s.Rules) != len(drawn) {
		t.Errorf("%d of %d faults by kind, %d of %d by %d rules", fired, planned, ofRulesFired, ofRules, len(s.Rules))
	}
}

// A sweep that keeps going tells repeats of a failure from new ones, and makes
// only the first small.
func TestKeepGoing(t *testing.T) {
	o := runScenario(t, "keep-going")
	o.wants(t, "faultline: 5 runs, 5 failed", `failed in 5 of 5: invariant "few messages" failed at `, "(first: seed=0x")
	if n := strings.Count(o.text, "the shrunk run fails in the same way"); n > 1 {
		t.Errorf("%d failures were made small, want the first only", n)
	}
	if n := strings.Count(o.text, "artifact: "); n != 1 {
		t.Errorf("%d artifacts, want only the first", n)
	}
}

// A passing sweep is summarized in a line without -v. A test without checks is told so.
func TestPassingSweepWithoutVerbose(t *testing.T) {
	const warning = "only a panic or World.Fail can fail this test"
	for scenario, warned := range map[string]bool{"pass": true, "checked": false} {
		o := runScenarioArgs(t, scenario, []string{"-test.v=false"})
		o.wants(t, "faultline: TestScenario/#00: 2 runs, 0 failed; 4s of virtual time, ")
		if strings.Contains(o.text, warning) != warned {
			t.Errorf("%s: it should warn: %t\n%s", scenario, warned, o.text)
		}
	}
}

// Seeds whose setup is wrong have failed.
func TestWrongSetupsAreCounted(t *testing.T) {
	runScenario(t, "wrong-later").wants(t, "faultline: 5 runs, 4 failed; 2s of virtual time", "failed in 4 of 5: wrong setup at 0s, event 0 (first: seed=0x")
}

// The quiet phase must not hide that nothing succeeds under the faults.
func TestSummaryCountsTheFaultPhaseApart(t *testing.T) {
	opt, _ := Options{Duration: 10 * time.Second, QuietFor: 6 * time.Second}.complete()
	x := runConfig{opt: opt, setup: func(w *World) {
		server := w.Server("n1", func(*Node) kernel.Handler { return kernel.Idle{} })
		w.Script(faultOnN1(fault.Kill, time.Millisecond, 0))
		w.Client("c1", func(c *Client) {
			for c.Sleep(time.Second / 2); ; c.Sleep(time.Second) {
				if op := c.Invoke("visit", nil); server.Alive() {
					op.OK(nil)
				} else {
					op.Unknown("it is down")
				}
			}
		})
	}}.execute(time.Time{})
	var s report.Summary
	s.Add(false, true, report.TotalsOf(&x.Result))
	for _, want := range []string{"operations: 6 ok (60%)", "while faults were on: 0 ok (0%), 0 failed (0%), 4 unknown (100%)"} {
		if text := s.Text(true); !strings.Contains(text, want) {
			t.Errorf("the summary lacks %q:\n%s", want, text)
		}
	}
}
