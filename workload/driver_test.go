package workload_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/internal/accepted"
	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/recheck"
	"github.com/hmdsefi/faultline/internal/runner/gotest"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/world/startup"
	"github.com/hmdsefi/faultline/workload"
)

// These tests read what a search with a workload tells its user. Each runs itself in a child process.

// childOutput runs the tests of a pattern in a child process, and returns what they print.
func childOutput(pattern string, settings ...string) string {
	child := exec.Command(os.Args[0], "-test.v", "-test.run="+pattern)
	child.Env = append(child.Environ(), "IS_CHILD=1", "FAULTLINE_ARTIFACTS=off", "FAULTLINE_SHRINK=off", "FAULTLINE_PARALLEL=1")
	child.Env = append(child.Env, settings...)
	output, _ := child.CombinedOutput() // most of them fail
	return string(output)
}

// wantOutput demands that an output has some texts.
func wantOutput(t *testing.T, output string, texts ...string) {
	t.Helper()
	for _, text := range texts {
		if !strings.Contains(output, text) {
			t.Errorf("the output lacks %q:\n%s", text, output)
		}
	}
}

// The search ends with its first full seed, and that seed fails.
func TestDifferenceIsToldBesideAnotherFailure(t *testing.T) {
	if os.Getenv("IS_CHILD") != "" {
		var delay time.Duration
		faultline.Run(t, faultline.Options{}, func(w *faultline.World) {
			switch {
			case run.IsSmall(w.Seed()):
				w.Sim().After(delay, func() { delay = time.Second })
			case w.Seed() != startup.FirstSeed:
				w.Sim().After(0, func() { w.Fail("planted", "a full seed fails") })
			}
			workload.Add(w, workload.Options{}, newStore(w, design{}).counter())
			w.Faults(fault.None())
		})
		return
	}
	output := childOutput("^"+t.Name()+"$", "FAULTLINE_BUDGET=1ms")
	if !strings.Contains(output, "a full seed fails") || !strings.Contains(output, "--- FAIL: "+t.Name()+"/first_seed_again") {
		t.Errorf("want the failure and the difference:\n%s", output)
	}
}

func TestNondeterminismCannotBeAccepted(t *testing.T) {
	if os.Getenv("IS_CHILD") != "" {
		var delay time.Duration
		faultline.Run(t, faultline.Options{}, func(w *faultline.World) {
			w.Sim().After(delay, func() {
				if delay += time.Millisecond; os.Getenv("RUN") == "fails" {
					w.Fail("planted", "it fails, each time later")
				}
			})
		})
		return
	}
	for _, how := range []string{"passes", "fails"} {
		output := childOutput("^"+t.Name()+"$", "RUN="+how)
		wantOutput(t, output, "determinism at ", "finding 1 cannot be accepted")
		if strings.Contains(output, "--accept") {
			t.Errorf("if the run %s, the output advises --accept:\n%s", how, output)
		}
	}
}

// The server panics at a large value, which the first run writes. Only some other runs do so, or none.
func TestPanicInTheFirstRunIsOneFinding(t *testing.T) {
	if os.Getenv("IS_CHILD") != "" {
		faultline.Run(t, faultline.Options{}, func(w *faultline.World) {
			isFirstRun := w.Seed() == startup.FirstSeed
			serve := func(f *front, c command) reply {
				if isFirstRun && len(c.Value) > 100 || os.Getenv("PANICS") == "later too" && f.node.Boot() > 1 && w.Seed()%2 == 0 {
					panic("planted")
				}
				return f.apply(c)
			}
			workload.Add(w, withoutFailover, addFronts(w, serve).keys())
		})
		return
	}
	row := regexp.MustCompile(`1  panic  driver_test.go:\d+  n\d panics: planted, (.*)`)
	for _, when := range []string{"later too", "only then"} {
		output := childOutput("^"+t.Name()+"$", "FAULTLINE_BUDGET=1s", "PANICS="+when)
		isRed := strings.Contains(output, "--- FAIL: "+t.Name()+" ")
		found := row.FindStringSubmatch(output)
		if !isRed || !strings.Contains(output, ": 1 finding in ") || found == nil || (found[1] == "in the first run") != (when == "only then") {
			t.Errorf("if it panics %s, the output is:\n%s", when, output)
		}
	}
}

// An entry for a panic of the first run covers no panic with other words, and none in another function.
func TestAcceptedPanicOfTheFirstRunHidesNoOther(t *testing.T) {
	if os.Getenv("IS_CHILD") != "" {
		words, isElsewhere := os.Getenv("WORDS"), os.Getenv("ELSEWHERE") != ""
		faultline.Run(t, faultline.Options{}, func(w *faultline.World) {
			serve := func(f *front, c command) reply {
				switch {
				case w.Seed() != startup.FirstSeed || len(c.Value) <= 100:
				case isElsewhere:
					panicElsewhere(words)
				default:
					panic(words)
				}
				return f.apply(c)
			}
			workload.Add(w, withoutFailover, addFronts(w, serve).keys())
		})
		return
	}
	const budget = "FAULTLINE_BUDGET=1ms"
	_, told := accepting(t, nil, "WORDS=value too large", budget)
	if len(told.New) != 1 {
		t.Fatalf("want one entry, got %q", told.New)
	}
	t.Chdir(t.TempDir())
	entry := accepted.Entry{Package: gotest.Find(t.Name()).Package, Test: t.Name(), Class: finding.OfRun, Signature: told.New[0]}
	if err := os.WriteFile(accepted.FileName, []byte(entry.String()+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	pattern, isRed := "^"+t.Name()+"$", "--- FAIL: "+t.Name()+" "
	wantOutput(t, childOutput(pattern, "WORDS=value too large", budget), "had accepted failures", "\nPASS\n")
	wantOutput(t, childOutput(pattern, "WORDS=checksum is wrong", budget), isRed, "checksum is wrong")
	wantOutput(t, childOutput(pattern, "WORDS=value too large", "ELSEWHERE=1", budget), isRed, "panicElsewhere")
}

func panicElsewhere(words string) { panic(words) }

// The search has prepared its failovers when its first full seed fails.
func TestStoppedSearchAsksForNoBudget(t *testing.T) {
	if os.Getenv("IS_CHILD") != "" {
		faultline.Run(t, faultline.Options{}, func(w *faultline.World) {
			if !run.IsSmall(w.Seed()) && w.Seed() != startup.FirstSeed {
				w.Sim().After(0, func() { w.Fail("planted", "a full seed fails") })
			}
			workload.Add(w, workload.Options{}, newStore(w, design{}).counter())
		})
		return
	}
	const advice = "no takeover was tested"
	for keepsGoing, want := range map[string]bool{"0": false, "1": true} {
		output := childOutput("^"+t.Name()+"$", "FAULTLINE_BUDGET=1ms", "FAULTLINE_KEEP_GOING="+keepsGoing)
		if !strings.Contains(output, "a full seed fails") || strings.Contains(output, advice) != want {
			t.Errorf("with FAULTLINE_KEEP_GOING=%s, the output is:\n%s", keepsGoing, output)
		}
	}
}

// failsInFailovers is a system that fails only in the search of failovers.
func failsInFailovers(w *faultline.World) {
	w.Invariant("planted", func(*faultline.Node) error {
		for _, f := range w.Active() {
			if strings.HasPrefix(f.ID, "failover/") {
				w.Fail("no failover", "a server is taken away")
			}
		}
		return nil
	})
	workload.Add(w, workload.Options{}, newStore(w, design{}).counter())
}

// go test names the run of a failover below the subtest of its search.
func TestNameOfAFailoverMakesOnlyThatRun(t *testing.T) {
	if os.Getenv("IS_CHILD") != "" {
		faultline.Run(t, faultline.Options{}, failsInFailovers)
		return
	}
	output := childOutput("^"+t.Name()+"$", "FAULTLINE_BUDGET=200ms")
	failed := regexp.MustCompile(`--- FAIL: (\S+/seed=\S+:failover\S+)`).FindStringSubmatch(output)
	if failed == nil {
		t.Fatalf("no failover has failed:\n%s", output)
	}
	name := failed[1]
	ofEditor := "^" + strings.ReplaceAll(regexp.QuoteMeta(name), "/", "$/^") + "$"
	withoutSearch := t.Name() + name[strings.LastIndex(name, "/"):]
	for pattern, want := range map[string]string{name: name, ofEditor: name, withoutSearch: withoutSearch} {
		output := childOutput(pattern, "FAULTLINE_BUDGET=200ms")
		wantOutput(t, output, "--- FAIL: "+want, "1 finding in 1 run\n", "tried: 1 named run\n")
	}
}

// The pattern selects the search, and leaves out the subtest of its failure.
func TestFailureThatIsLeftOutFailsTheTest(t *testing.T) {
	if os.Getenv("IS_CHILD") != "" {
		faultline.Run(t, faultline.Options{}, failsInFailovers)
		return
	}
	output := childOutput(t.Name()+"/failovers/mistyped", "FAULTLINE_BUDGET=200ms")
	wantOutput(t, output, "--- FAIL: "+t.Name()+" ", "a server is taken away")
}

func TestPatternMustMatchARun(t *testing.T) {
	if os.Getenv("IS_CHILD") != "" {
		faultline.Run(t, faultline.Options{}, func(w *faultline.World) {
			if w.Seed() == 0x1234567812345678 {
				w.Sim().After(0, func() { w.Fail("planted", "the named seed fails") })
			}
			workload.Add(w, workload.Options{}, newStore(w, design{}).counter())
		})
		t.Run("own", func(*testing.T) {})
		return
	}
	const noRun, passes = "matches no run of TestPatternMustMatchARun", "\nPASS\n"
	for pattern, want := range map[string]string{
		t.Name() + "/seed=0x1234567812345678":                      "the named seed fails",
		t.Name() + "/seed=0x1234567812345679":                      "1 run, 0 failed",
		t.Name() + "/pin=gone":                                     noRun,
		t.Name() + "/passing_seeds":                                noRun,
		t.Name() + "/failovers/seed=0x5a11000000000001:failovr.19": noRun,
		"^" + t.Name() + "$/^pin=gone$":                            noRun,
		t.Name() + "/failovers":                                    passes,
		t.Name() + "/failovers/seed=":                              passes,
		t.Name() + "/own":                                          passes,
		"PatternMustMatch/pin=gone":                                passes, // it may be for another test
	} {
		if output := childOutput(pattern, "FAULTLINE_BUDGET=20ms"); !strings.Contains(output, want) {
			t.Errorf("with -run %s, the output lacks %q:\n%s", pattern, want, output)
		}
	}
}

// panicking returns a system whose servers panic at their first request, in the kinds of seed that the variable BUGS names.
func panicking() func(*faultline.World) {
	bugs := strings.Fields(os.Getenv("BUGS"))
	return func(w *faultline.World) {
		serve := func(f *front, c command) reply {
			switch {
			case w.Seed() == startup.FirstSeed:
			case run.IsSmall(w.Seed()) && slices.Contains(bugs, "small"):
				panicInSmallSeed()
			case !run.IsSmall(w.Seed()) && slices.Contains(bugs, "full"):
				panicInFullSeed()
			}
			return f.apply(c)
		}
		workload.Add(w, withoutFailover, addFronts(w, serve).keys())
	}
}

func panicInSmallSeed() { panic("small") }

func panicInFullSeed() { panic("full") }

// accepting runs a test as faultline test --accept does. It returns the output, and what the test tells that command.
func accepting(t *testing.T, findings []int, settings ...string) (string, *protocol.SweepFailures) {
	t.Helper()
	suite := protocol.Suite{Reports: filepath.Join(t.TempDir(), "reports"), Accept: true, Findings: findings}
	output := childOutput("^"+t.Name()+"$", append(suite.ForSweeps(), settings...)...)
	reports, _, err := protocol.ReadLines[protocol.Report](suite.Reports, 0)
	if err != nil || len(reports) == 0 || reports[len(reports)-1].Sweep == nil {
		t.Fatalf("the test has not reported (%v):\n%s", err, output)
	}
	return output, reports[len(reports)-1].Sweep
}

func TestChosenFindingLeavesTheOthersRed(t *testing.T) {
	if os.Getenv("IS_CHILD") != "" {
		faultline.Run(t, faultline.Options{}, panicking())
		return
	}
	artifacts, budget := "FAULTLINE_ARTIFACTS="+t.TempDir(), "FAULTLINE_BUDGET=20ms"
	output := childOutput("^"+t.Name()+"$", "BUGS=small full", artifacts, budget)
	rows := regexp.MustCompile(`(?m)^ +[12] +panic .* panics: (\w+)`).FindAllStringSubmatch(output, -1)
	if len(rows) != 2 {
		t.Fatalf("want two findings:\n%s", output)
	}
	first, second := rows[0][1], rows[1][1]

	output, told := accepting(t, []int{2}, "BUGS=small full", artifacts, budget)
	wantOutput(t, output, "\nPASS\n")
	wantOutput(t, strings.Join(told.New, "\n"), second)
	wantOutput(t, told.Covered, "other failures remain", "panics: "+first)

	output, _ = accepting(t, []int{1}, "BUGS="+second, artifacts, budget)
	wantOutput(t, output, "--- FAIL: "+t.Name(), "finding 1 of the last report no longer occurs", "panics: "+second)

	output, told = accepting(t, []int{1}, "BUGS=", artifacts, budget)
	wantOutput(t, output+told.Covered, "\nPASS\n", "finding 1 of the last report no longer occurs", "no other failure remains")
}

func TestFailureOfEveryRunEndsTheSearch(t *testing.T) {
	if os.Getenv("IS_CHILD") != "" {
		faultline.Run(t, faultline.Options{}, func(w *faultline.World) {
			serve := func(f *front, c command) reply {
				if w.Seed() != startup.FirstSeed {
					panic("planted")
				}
				return f.apply(c)
			}
			workload.Add(w, withoutFailover, addFronts(w, serve).keys())
		})
		return
	}
	output := childOutput("^"+t.Name()+"$", "FAULTLINE_BUDGET=10s")
	wantOutput(t, output, "because every run ends at this failure")
	if !regexp.MustCompile(`1 finding in [12]\d\d runs`).MatchString(output) || strings.Contains(output, "larger FAULTLINE_BUDGET") {
		t.Errorf("the search has gone on:\n%s", output)
	}
}

// The first run is over before the servers panic.
func TestAcceptedPanicOfEveryRunFails(t *testing.T) {
	if os.Getenv("IS_CHILD") != "" {
		faultline.Run(t, faultline.Options{Seeds: 6}, func(w *faultline.World) {
			serve := func(f *front, c command) reply {
				isSpared := w.Seed() == startup.FirstSeed || os.Getenv("PANICS") != "always" && w.Seed()%2 == 0
				if !isSpared && f.now() > time.Second {
					panic("planted")
				}
				return f.apply(c)
			}
			workload.Add(w, withoutFailover, addFronts(w, serve).keys())
		})
		return
	}
	output, told := accepting(t, nil, "PANICS=always")
	wantOutput(t, output, protocol.UncheckedAttr) // so faultline test accepts the panic, and not the test's failure
	acceptEntries(t, told.New)
	pattern := "^" + t.Name() + "$"
	wantOutput(t, childOutput(pattern, "PANICS=always"), "--- FAIL: "+t.Name()+" ", "accepted failures have ended all runs before their checks")
	wantOutput(t, childOutput(pattern, "PANICS=sometimes", protocol.WantNotices), "had accepted failures", "\nPASS\n", string(protocol.RunChecked))
	part := childOutput(pattern, "PANICS=always", "FAULTLINE_FROM=2", "FAULTLINE_SEEDS=2", protocol.WantNotices) // of a sweep
	if !strings.Contains(part, string(protocol.RunCutShort)) || strings.Contains(part, string(protocol.RunChecked)) {
		t.Errorf("a sweep does not hear that no run was checked:\n%s", part)
	}
}

// The user edits both the system and the test, and the test no longer calls Unexpected.
func TestDroppedUnexpectedIsNoFix(t *testing.T) {
	if os.Getenv("IS_CHILD") != "" {
		faultline.Run(t, faultline.Options{}, failsAfterRestart(os.Getenv("ERROR")))
		return
	}
	pattern, artifacts := "^"+t.Name()+"$", t.TempDir()
	output := childOutput(pattern, "ERROR=internal", "FAULTLINE_ARTIFACTS="+artifacts, "FAULTLINE_BUDGET=100ms")
	paths, _ := filepath.Glob(filepath.Join(artifacts, "*", "*", recheck.FileName))
	if len(paths) != 1 {
		t.Fatalf("the search has written %d lists of findings:\n%s", len(paths), output)
	}
	list, err := recheck.Read(paths[0])
	if err != nil {
		t.Fatal(err)
	}
	list.Program.Binary, list.Program.Files = "older", map[string]string{"...": "older"}
	for tests, want := range map[string]string{list.Program.Tests: recheck.NotSeen, "older": recheck.Unclear} {
		list.Program.Tests = tests
		if err := list.Write(paths[0]); err != nil {
			t.Fatal(err)
		}
		output = childOutput(pattern, "ERROR=unavailable", "FAULTLINE_RECHECK="+paths[0], "FAULTLINE_BUDGET=100ms")
		if !strings.Contains(output, "finding 1: "+want) {
			t.Errorf("if the tests were %s, want the verdict %q:\n%s", tests, want, output)
		}
	}
}
