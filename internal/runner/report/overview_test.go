package report

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/runner/env"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/gotest"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/kernel"
)

func shopSummary() *Summary {
	found := func(damage finding.Damage, place string, titles ...string) (f Finding) {
		for _, title := range titles {
			at := finding.Location{At: finding.Line{Place: place}}
			f.Members = append(f.Members, Member{Heading: Heading{Damage: damage, Title: title, Location: at}, Runs: 1})
		}
		f.Heading = f.Members[0].Heading
		return f
	}
	return &Summary{
		Runs:     22,
		Pins:     2,
		NearPins: 13,
		Finish:   "more time finishes the search",
		Recheck:  "faultline recheck DIR",
		Accounts: Accounts{{
			Tried: []artifact.Tried{{Kind: "pairs of steps", All: 6, Begun: 4}, {Kind: "bursts", All: 8}},
			Runs:  400,
			Left:  10,
		}},
		Findings: []Finding{
			found(finding.StaleCache, "service/order.go:7", "POST /orders leaves the old stock", "PUT /orders does too"),
			found(finding.Outage, "", "\x1b[2J"+strings.Repeat(" a long error", 6)),
		},
	}
}

func TestLastScreen(t *testing.T) {
	rep := Reporter{Test: gotest.Test{Name: "TestShop", Dir: "/shop", Flags: []string{"-race"}}}
	rep.Env = []string{"FAULTLINE_BUDGET=1m", "FAULTLINE_SHRINK=off"}
	const want = `faultline: TestShop: 2 findings in 435 runs
  1  stale cache  service/order.go:7  POST /orders leaves the old stock [+1 related]
  2  outage                           \x1b[2J a long error a long error a long error a long error a long
                                      error a long error
not tried yet: 2 of 6 pairs of steps and 8 bursts; at least 10 runs in all
more time finishes the search
report: DIR/index.html
after a fix: faultline recheck DIR
if a fix must wait: cd /shop && FAULTLINE_BUDGET=1m faultline test --accept -race -run '^TestShop$' .
  add --finding=N to accept only one finding
`
	if got := rep.lastScreen(shopSummary(), rep.overview(shopSummary()), "DIR/index.html"); got != want {
		t.Errorf("got:\n%s\nwant:\n%s", got, want)
	}
}

func TestOnlyAcceptableFindingsGetTheAdvice(t *testing.T) {
	const advice, refusal = "if a fix must wait", "finding 3 cannot be accepted"
	rep := Reporter{Test: gotest.Test{Name: "TestShop"}}
	s := shopSummary()
	s.Failures.Add(CountOf(&kernel.Failure{Kind: failure.KindTimeout, Check: failure.KindTimeout}, "", "seed=1"))
	if got := rep.LastScreen(s); !strings.Contains(got, advice) || !strings.Contains(got, refusal) || strings.Count(got, "cannot be") != 1 {
		t.Errorf("beside other findings, a hang ends with:\n%s", got)
	}
	s.Findings = nil
	if got := rep.LastScreen(s); strings.Contains(got, "--accept") || !strings.Contains(got, "finding 1 cannot be accepted") {
		t.Errorf("a hang ends with:\n%s", got)
	}
}

func TestPassWithAcceptedFailures(t *testing.T) {
	s := shopSummary()
	s.Findings, s.Accepted = nil, 3
	s.Lines = s.Outline()
	const want = "no new findings in 435 runs; 3 runs had accepted failures\n" +
		"tried: 4 of 6 pairs of steps, 20 random seeds and 2 pins (15 runs)\nnot tried yet: "
	if got := s.Pass(); !strings.HasPrefix(got, want) {
		t.Errorf("got %q, want it to begin with %q", got, want)
	}
}

func TestOneWarningForEachCause(t *testing.T) {
	s := shopSummary()
	s.ExpectsRefusals = true
	s.Ops.OK, s.Calls = 1, []callStats{{Function: "a refused step", Calls: manyCalls}}
	s.Remarks = []run.Remark{
		{Text: "a is stale", Cause: "%s is stale", Runs: 1},
		{Text: "no /proc/self/cpuset", IsNote: true, Runs: 1},
		{Text: "a leak", Runs: 1},
		{Text: "b is stale", Cause: "%s is stale", Runs: 1},
		{Text: "another leak", Runs: 1},
	}
	want := []string{"a is stale (in 1 run); and 1 more like it", "a leak (in 1 run)", "another leak (in 1 run)"}
	if got := s.Alarms(); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	if text := s.Text(false); !strings.Contains(text, "note: no /proc") || !strings.Contains(text, "b is stale") {
		t.Errorf("the log has lost a remark:\n%s", text)
	}
}

func TestPassReplacesOnlyAnEarlierReport(t *testing.T) {
	rep := Reporter{Artifacts: t.TempDir(), Test: gotest.Test{Package: "shop", Name: t.Name()}}
	failed, passed := rep.overview(shopSummary()), rep.overview(&Summary{Runs: 1})
	for _, c := range []struct {
		result    *artifact.Findings
		isWritten bool
	}{{passed, false}, {failed, true}, {passed, true}} {
		if _, err := rep.writeOverview(c.result); err != nil {
			t.Fatal(err)
		}
		for _, name := range []string{artifact.IndexFile, artifact.FindingsFile} {
			data, _ := os.ReadFile(filepath.Join(rep.Artifacts, artifact.TestDir("shop", t.Name()), name))
			if got := strings.Contains(string(data), c.result.Summary); got != c.isWritten {
				t.Errorf("%s has %q: %v, want %v", name, c.result.Summary, got, c.isWritten)
			}
		}
	}
}

func TestSummaryOfAJob(t *testing.T) {
	workspace := t.TempDir()
	file := filepath.Join(workspace, "summary")
	t.Setenv("GITHUB_ACTIONS", "true")
	t.Setenv("GITHUB_WORKSPACE", workspace)
	t.Setenv("GITHUB_STEP_SUMMARY", file)
	output, err := os.Create(filepath.Join(workspace, "output"))
	if err != nil {
		t.Fatal(err)
	}
	defer func(stdout *os.File) { os.Stdout, _ = stdout, output.Close() }(os.Stdout)
	os.Stdout = output

	rep := Reporter{Artifacts: "off", Test: gotest.Test{Name: "TestShop", Dir: filepath.Join(workspace, "simtest")}}
	s := shopSummary()
	s.Findings[0].Replay = rep.Test.Command()
	rep.Publish(t, s, &env.Settings{})
	for want, name := range map[string]string{
		"::error title=stale cache in TestShop::POST /orders": output.Name(),
		"### TestShop: 2 findings":                            file,
		"cd simtest && go test":                               file,
		"not tried yet":                                       file,
	} {
		if got, _ := os.ReadFile(name); !strings.Contains(string(got), want) {
			t.Errorf("%s lacks %q:\n%s", filepath.Base(name), want, got)
		}
	}
}
