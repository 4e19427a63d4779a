package faultline

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/recheck"
	"github.com/hmdsefi/faultline/kernel"
)

func findingScenarios() map[string]scenario {
	fixed := os.Getenv("FIXED")
	kills := fault.Rules{{
		Kind:   fault.Kill,
		Every:  20 * time.Millisecond,
		For:    fault.Span{Min: time.Millisecond, Max: time.Millisecond},
		Target: fault.Target{Group: "servers"},
	}}
	// The server fails soon after each restart, and that hides a failure near the end of the run.
	twoBugs := func(_ *testing.T, w *World) {
		w.Server("n1", Main(func(n *Node, p *kernel.Proc) {
			if n.Boot() > 1 && fixed == "" {
				w.Fail("durable", "boot %d has forgotten the count", n.Boot())
			}
			p.Sleep(time.Hour)
		}))
		w.Sim().After(1900*time.Millisecond, func() { w.Fail("late", "the lease has run out") })
		w.Faults(kills)
	}
	// The bug needs a certain draw, and an edit only changes which draw that is.
	unluckyDraw := func(_ *testing.T, w *World) {
		isUnlucky := strconv.Itoa(w.Rand("shard").IntN(3)) == os.Getenv("UNLUCKY")
		w.Server("n1", Main(func(n *Node, p *kernel.Proc) {
			if n.Boot() > 1 && isUnlucky {
				w.Fail("durable", "the count is forgotten")
			}
			p.Sleep(time.Hour)
		}))
		w.Faults(kills)
	}
	// A check relies on a script that the fault budget would not allow.
	scriptedOutage := func(_ *testing.T, w *World) {
		const outage = 1200 * time.Millisecond
		restarted := map[string]bool{}
		for _, name := range []string{"n1", "n2", "n3"} {
			w.Server(name, Main(func(n *Node, p *kernel.Proc) {
				if restarted[name] = n.Boot() > 1; restarted[name] && w.Sim().Now() < kernel.Time(outage) {
					w.Fail("durable", "the count is forgotten")
				}
				p.Sleep(time.Hour)
			}))
			w.Script(fault.Fault{ID: os.Getenv("ID_OF_" + name), Kind: fault.Kill, At: outage, For: time.Millisecond, Nodes: []string{name}})
		}
		w.Sim().After(1900*time.Millisecond, func() {
			if !restarted["n1"] || !restarted["n2"] || !restarted["n3"] {
				w.Fail("restarted", "the script has not run")
			}
		})
		w.Faults(kills)
	}
	twoPanics := func(_ *testing.T, w *World) {
		w.Server("n1", Main(func(n *Node, p *kernel.Proc) {
			if n.Boot() > 1 {
				panic("planted after a restart")
			}
			p.Sleep(time.Second)
			panic("planted without a fault")
		}))
		if isKilled := w.Rand("kills").IntN(4) == 0; isKilled {
			w.Script(fault.Fault{Kind: fault.Kill, At: time.Millisecond, For: time.Millisecond, Nodes: []string{"n1"}})
		}
		w.Faults(fault.Rules{})
	}
	// One check fails in the same words for two bugs. A pause reaches the first, and a kill reaches the second.
	twoCauses := func(_ *testing.T, w *World) {
		w.Server("n1", Main(func(n *Node, p *kernel.Proc) {
			began := w.Sim().Now()
			p.Sleep(time.Second)
			wasPaused := w.Sim().Now().Sub(began) > 1100*time.Millisecond
			if wasPaused && fixed == "" || n.Boot() > 1 && fixed != "both" {
				w.Fail("count", "the count is wrong")
			}
			p.Sleep(time.Hour)
		}))
		f := fault.Fault{Kind: fault.Pause, At: 900 * time.Millisecond, For: 400 * time.Millisecond, Nodes: []string{"n1"}}
		if w.Rand("kills").IntN(4) == 0 {
			f.Kind, f.At = fault.Kill, time.Millisecond
		}
		w.Script(f)
		w.Faults(fault.Rules{})
	}
	return map[string]scenario{
		"never-ready":     {setup: neverReady},
		"two-bugs":        {setup: twoBugs},
		"unlucky-draw":    {setup: unluckyDraw},
		"scripted-outage": {setup: scriptedOutage},
		"two-panics":      {setup: twoPanics},
		"two-causes":      {setup: twoCauses},
	}
}

func neverReady(_ *testing.T, w *World) {
	w.Ready(Listens(80), w.GoServer("n1", func(*Node) { time.Sleep(time.Hour) }))
	w.Faults(fault.Default())
}

// runWithBudget runs a scenario without a number of seeds.
func runWithBudget(t *testing.T, name string, env ...string) *outcome {
	t.Helper()
	args := []string{"-test.run=^TestScenario$", "-test.v=false"}
	return runScenarioArgs(t, name, args, append(env, "SCENARIO_HAS_BUDGET=1", "FAULTLINE_BUDGET=5ms")...)
}

// findings reads the JSON file beside the page that the output names.
func (o *outcome) findings(t *testing.T) (all artifact.Findings, dir string) {
	t.Helper()
	m := regexp.MustCompile(`(?m)^ *report: (.*)/index.html$`).FindStringSubmatch(o.text)
	if m == nil {
		t.Fatalf("the output names no page:\n%s", o.text)
	}
	data, err := os.ReadFile(filepath.Join(m[1], artifact.FindingsFile))
	if err = errors.Join(err, json.Unmarshal(data, &all)); err != nil {
		t.Fatal(err)
	}
	return all, m[1]
}

func TestBudgetFindsTheBugBehindAFrequentBug(t *testing.T) {
	t.Parallel()
	o := runWithBudget(t, "two-bugs")
	o.wants(t, "2 findings in ", "_with_fewer_faults", "late: the lease has run out, without faults",
		"durable: boot 2 has forgotten the count, after kill on n1")
	if n := strings.Count(o.text, "artifact: "); n != 2 {
		t.Errorf("%d failures have a report, want one for each bug:\n%s", n, o.text)
	}
	all, dir := o.findings(t)
	for _, f := range all.Findings {
		timeline, err := os.ReadFile(filepath.Join(dir, f.Artifact, artifact.TimelineFile))
		check, _, _ := strings.Cut(f.Title, ":")
		if err != nil || !strings.Contains(string(timeline), check) || len(f.Story) == 0 || len(f.Related)+len(f.Locations) > 0 {
			t.Errorf("%v: the finding is %+v, with the timeline:\n%s", err, f, timeline)
		}
	}

	// The seed of the hidden failure ends in the other failure, so only its schedule replays it.
	_, schedule, _ := strings.Cut(all.Findings[0].Replay, "FAULTLINE_SCHEDULE=")
	schedule = strings.Trim(strings.Fields(schedule + " none")[0], "'")
	runScenario(t, "two-bugs", "FAULTLINE_SCHEDULE="+schedule).wants(t, `check "late" failed`)
	runWithBudget(t, "two-bugs", "FAULTLINE_ARTIFACTS=off").wants(t, "none (only an artifact can hold the schedule of this run")

	list := "FAULTLINE_RECHECK=" + filepath.Join(dir, recheck.FileName)
	runScenario(t, "two-bugs", list, "FAULTLINE_SHRINK=off").wants(t, "finding 1: still there", "finding 2: still there")
	fixed := runScenario(t, "two-bugs", list, "FAULTLINE_SHRINK=off", "FIXED=1")
	if fixed.wants(t, "finding 1: still there"); strings.Contains(fixed.text, "finding 2: still there") {
		t.Errorf("the fixed bug is still there:\n%s", fixed.text)
	}

	// The list of that search must not hide the newer failures of a test with fixed seeds.
	runScenario(t, "two-bugs", "FAULTLINE_ARTIFACTS="+o.root, "FAULTLINE_SHRINK=off")
	if _, err := os.Stat(filepath.Join(dir, recheck.FileName)); err == nil {
		t.Error("the list for recheck is still there")
	}
}

func TestRetryKeepsTheScript(t *testing.T) {
	t.Parallel()
	for _, id := range []string{"ID_OF_n1=", "ID_OF_n1=outage"} {
		runWithBudget(t, "scripted-outage", id).wants(t, "1 finding in ", "durable: ")
	}
}

func TestPanicsInOneFunctionAreTwoFindings(t *testing.T) {
	t.Parallel()
	runWithBudget(t, "two-panics", "FAULTLINE_SHRINK=off").wants(t, "2 findings in ", "planted after a restart", "planted without a fault")
}

func TestRunWithOtherFaultsGetsAReport(t *testing.T) {
	t.Parallel()
	o := runWithBudget(t, "two-causes")
	if n := strings.Count(o.text, "artifact: "); n != 2 {
		t.Errorf("%d failures have a report, want one for each bug:\n%s", n, o.text)
	}
	all, dir := o.findings(t)
	if len(all.Findings) != 1 || len(all.Findings[0].Related) != 1 {
		t.Errorf("want one finding with one related failure:\n%s", o.text)
	}
	unchanged := "FAULTLINE_RECHECK=" + filepath.Join(dir, recheck.FileName)
	runScenario(t, "two-causes", unchanged, "FIXED=both").wants(t, "finding 1: unclear: ", "the program has not changed")
	list := afterAnEdit(t, dir)
	runScenario(t, "two-causes", list, "FAULTLINE_SHRINK=off", "FIXED=first").wants(t, "finding 1: still there")
	runScenarioArgs(t, "two-causes", []string{"-test.run=^TestScenario$"}, list, "FIXED=both").wants(t, "finding 1: fixed")
}

// afterAnEdit returns the setting that rechecks the findings in a directory as if another binary had found them.
func afterAnEdit(t *testing.T, dir string) string {
	t.Helper()
	path := filepath.Join(dir, recheck.FileName)
	list, err := recheck.Read(path)
	if err == nil {
		list.Program.Binary = "another"
		err = list.Write(path)
	}
	if err != nil {
		t.Fatal(err)
	}
	return "FAULTLINE_RECHECK=" + path
}

func TestFailureOfARetryHasAResult(t *testing.T) {
	t.Parallel()
	results := filepath.Join(t.TempDir(), "results")
	runWithBudget(t, "two-bugs", "FAULTLINE_SHRINK=off", "FAULTLINE_RESULTS="+results)
	lines, _, err := protocol.ReadLines[protocol.Result](results, 0)
	retries := slices.DeleteFunc(lines, func(l protocol.Result) bool { return !l.FewerFaults })
	if err != nil || len(retries) != 1 || retries[0].Check != "late" {
		t.Errorf("the lines of retries are %+v (error %v), want one for the check late", retries, err)
	}
}

func TestRecheckFindsABugThatNeedsAnotherDraw(t *testing.T) {
	t.Parallel()
	_, dir := runWithBudget(t, "unlucky-draw", "UNLUCKY=0").findings(t)
	list := afterAnEdit(t, dir)
	runScenario(t, "unlucky-draw", list, "FAULTLINE_SHRINK=off", "UNLUCKY=1").
		wants(t, "finding 1: still there: it fails with other draws")
	fixed := runScenarioArgs(t, "unlucky-draw", []string{"-test.run=^TestScenario$", "-test.v"}, list, "UNLUCKY=none")
	fixed.wants(t, "finding 1: fixed")
}

func TestSearchStopsAtItsFirstFailure(t *testing.T) {
	t.Parallel()
	for _, setting := range []string{"FAULTLINE_SEEDS=30", "FAULTLINE_KEEP_GOING=0"} {
		o := runWithBudget(t, "two-bugs", setting, "FAULTLINE_SHRINK=off")
		if o.wants(t, "1 run, 1 failed"); strings.Contains(o.text, artifact.IndexFile) {
			t.Errorf("with %s there is a page:\n%s", setting, o.text)
		}
	}
	// Replays cannot examine such a failure, and each further seed might take as long.
	runWithBudget(t, "t-error").wants(t, "1 finding in 1 run", "the search stopped at a failure")
}

func TestSearchStopsIfTheSystemNeverStarts(t *testing.T) {
	if testing.Short() {
		t.Skip("builds a test binary with the simulated runtime")
	}
	t.Parallel()
	o := runWithBudget(t, "never-ready")
	o.wants(t, "it was not ready after 1m0s without any fault", "1 finding in 1 run", "the search stopped at a failure")
	if strings.Contains(o.text, "shrinking") {
		t.Errorf("a start that always fails is shrunk:\n%s", o.text)
	}
}

func TestFindingsAreAnnotated(t *testing.T) {
	t.Parallel()
	workspace := t.TempDir()
	o := runWithBudget(t, "two-bugs", "FAULTLINE_SHRINK=off", "GITHUB_ACTIONS=true", "GITHUB_WORKSPACE="+workspace,
		"GITHUB_STEP_SUMMARY="+filepath.Join(workspace, "summary"))
	o.wants(t, "::error title=failed check in TestScenario/#00::durable: ", "::late: ")
	summary, err := os.ReadFile(filepath.Join(workspace, "summary"))
	for _, part := range []string{"2 findings in ", "| 2 | failed check | ", "FAULTLINE_SEED=", " with fewer faults\n"} {
		if !strings.Contains(string(summary), part) {
			t.Errorf("the summary of the job lacks %q (error %v):\n%s", part, err, summary)
		}
	}
}
