package existing

import (
	"slices"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/protocol"
)

func TestHabitsOfPublicTests(t *testing.T) {
	dir := quickModule(t, "habits")
	result, out := run(t, dir, "-run=TestReads|LogsLate")
	for _, o := range result.Outcomes {
		fails, isBug := strings.HasSuffix(o.Test, "LogsLate"), o.Test == "TestCodeLogsLate"
		hasBug := slices.ContainsFunc(o.Findings, finding.Finding.IsLikelyBug)
		if (o.Status == protocol.Failed) != fails || hasBug != isBug || o.NotSimulated != "" {
			t.Errorf("got %+v\n%s", o, out)
		}
	}
	_, heads := run(t, dir, "-run=TestBlocksOnHeads", "--seeds=40")
	_, tails := run(t, dir, "-run=TestBlocksOnTails", "--seeds=40")
	if !strings.Contains(heads+tails, "only with certain random numbers") {
		t.Errorf("no deadlock says what it needs:\n%s\n%s", heads, tails)
	}
}

func TestReportsAreInTheUsersTerms(t *testing.T) {
	_, out := run(t, quickModule(t, "habits"), "-run=TestReport", "--simulated-only")
	for _, want := range []string{"the sum is wrong", "has waited at net.(*netFD).accept", "IO wait: habits_test.go:", "due at the same time: at habits_test.go:"} {
		if !strings.Contains(out, want) {
			t.Errorf("the output lacks %q:\n%s", want, out)
		}
	}
}

func TestSelectAfterAStallIsARace(t *testing.T) {
	result, out := run(t, quickModule(t, "habits"), "-run=TestSelectAfterIO", "--budget=1s")
	if got := classes(result)["TestSelectAfterIO"]; got != string(finding.Order) {
		t.Errorf("got %q\n%s", got, out)
	}
}

func TestCountOfEndingGoroutinesIsOneCause(t *testing.T) {
	needs(t, "END_TO_END")
	dir := t.TempDir()
	writeFiles(t, dir, map[string]string{"go.mod": "module example.com/count\n\ngo 1.27.0\n", "count_test.go": `package count

import ("os"; "runtime"; "testing"; "time")

func TestMain(m *testing.M) {
	if m.Run() == 0 && runtime.NumGoroutine() > 1 {
		stacks := make([]byte, 1<<16)
		os.Stderr.Write(stacks[:runtime.Stack(stacks, true)])
		os.Exit(1)
	}
}

func TestEmpty(t *testing.T) {}

func TestJoins(t *testing.T) {
	done := make(chan bool)
	go func() { close(done) }()
	<-done
}

func TestLeavesASleeper(t *testing.T) { go time.Sleep(time.Second) }
`})
	result, out := run(t, dir, "--budget=100ms")
	causes := protocol.GroupByCause(result.Outcomes, protocol.Outcome.WithoutEchoes)
	if len(causes) != 2 || len(causes[0]) != 2 || causes[0][0].IsLikelyBug() || causes[1][0].Test != "TestLeavesASleeper" {
		t.Errorf("want a flaw of TestMain for two tests, and another cause for the sleeper:\n%s", out)
	}
}
