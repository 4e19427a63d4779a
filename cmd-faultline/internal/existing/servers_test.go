package existing

import (
	"fmt"
	"maps"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/protocol"
)

func databaseModule(t *testing.T) string {
	t.Helper()
	if !strings.Contains(os.Getenv("INSTALLED"), "postgres") || runtime.GOOS != "linux" {
		t.Skip("needs PostgreSQL; INSTALLED=postgres runs it on Linux")
	}
	t.Setenv("FAULTLINE_ARTIFACTS", "off")
	return copyOf(t, "databases")
}

// checkRemedies checks that each subtest called broken fails by its order, and that its sibling passes in all orders with one hold.
func checkRemedies(t *testing.T, result *Result, out string, pairs int) {
	t.Helper()
	seen := 0
	for _, o := range result.Outcomes {
		switch s := o.Schedules; filepath.Base(o.Test) {
		case "broken":
			if seen++; len(o.Findings) != 1 || o.Findings[0].Class != finding.Order {
				t.Errorf("%s has the failures %v, want one of an order", o.Test, o.Findings)
			}
		case "fixed":
			if seen++; o.Status != protocol.Passed || s == nil || !s.Statements || s.Preemptions < 1 {
				t.Errorf("%s has %s, and has covered %v", o.Test, o.Status, s)
			}
		}
	}
	if t.Failed() || seen != 2*pairs {
		t.Fatalf("%d of %d subtests have run:\n%s", seen, 2*pairs, out)
	}
}

// The test demands two holds, which the last anomaly needs. Under a budget, a lucky seed would decide whether it is found.
func TestDatabaseAnomalies(t *testing.T) {
	dir := databaseModule(t)
	for _, driver := range []string{"pgx", "postgres"} {
		t.Setenv("DRIVER", driver)
		result, out := run(t, dir, "--with=postgres", "--schema=migrations", "--preemptions=2", "--budget=1s", "--seeds=1", "./anomalies")
		checkRemedies(t, result, out, 10)
	}
}

func TestDatabaseSteps(t *testing.T) {
	result, out := run(t, databaseModule(t), "--with=postgres", "--schema=migrations", "--preemptions=1", "--budget=1s", "--seeds=1", "./steps")
	checkRemedies(t, result, out, 4)
	if status := classes(result)["TestPipeline"]; status != "" {
		t.Errorf("TestPipeline has a failure of the class %s:\n%s", status, out)
	}
	if class, failed := classes(result)["TestRoleOfSchema"]; failed || strings.Contains(out, "cannot start") {
		t.Errorf("the role of the schema has other rights (%s):\n%s", class, out)
	}
	for _, line := range []string{"(goes on after SELECT balance FROM accounts WHERE id = 1) [held up]", "SELECT balance FROM accounts WHERE id = 1 AND 'in a batch' > '' → balance=50"} {
		if !strings.Contains(out, line) {
			t.Errorf("no report has %q:\n%s", line, out)
		}
	}
}

func TestDatabaseWithRaceDetector(t *testing.T) {
	dir := databaseModule(t)
	result, out := run(t, dir, "-race", "--with=redis=cache:6380", "--preemptions=1", "--budget=1s", "--seeds=5", "-run=TestAppend|TestLock", "./cache")
	checkRemedies(t, result, out, 2)
	result, out = run(t, dir, "-race", "--with=postgres", "--schema=migrations", "--preemptions=1", "--budget=1s", "--seeds=5", "-run=TestBatch", "./steps")
	checkRemedies(t, result, out, 1)
}

func TestDatabaseFailureReplays(t *testing.T) {
	dir := databaseModule(t)
	t.Setenv("DRIVER", "pgx")
	t.Setenv("FAULTLINE_ARTIFACTS", t.TempDir())
	_, out := run(t, dir, "--with=postgres", "--schema=migrations", "-run=TestReadSkew/broken", "./anomalies")
	held := regexp.MustCompile(`session \d: SELECT balance FROM accounts WHERE id = 2 \[held up\] → balance=49 +\(session_test.go:\d+ ← anomalies_test.go`)
	command := regexp.MustCompile(`replay: .* faultline test (.*)\n`).FindStringSubmatch(out)
	schedules, _ := filepath.Glob(filepath.Join(os.Getenv("FAULTLINE_ARTIFACTS"), "*", "*", "*", "schedule.json"))
	if !held.MatchString(out) || strings.Count(out, "[held up]") != 1 || command == nil || len(schedules) != 1 {
		t.Fatalf("the report lacks its one hold, its command or its artifact:\n%s", out)
	}
	t.Setenv("FAULTLINE_REPLAY", filepath.Dir(schedules[0]))
	_, again := run(t, filepath.Join(dir, "anomalies"), strings.Fields(strings.ReplaceAll(command[1], "'", ""))...)
	if !held.MatchString(again) || strings.Contains(again, "differ") {
		t.Errorf("the replay has another run:\n%s", again)
	}
}

func TestDatabaseAndMemory(t *testing.T) {
	dir := databaseModule(t)
	result, out := run(t, dir, "--with=postgres", "--max-delay=0", "-skip=TestStress", "./memory")
	want := map[string]finding.Class{"TestLateAnswer": finding.Order, "TestRaceAfterAnswers": finding.Order, "TestOwnLock": finding.Deadlock}
	for test, class := range want {
		if got := classes(result)[test]; got != string(class) {
			t.Errorf("%s has a failure of the class %q, want %q", test, got, class)
		}
	}
	if t.Failed() || !strings.Contains(out, "is held up before it gets the answer") || strings.Contains(out, "FAULTLINE_SEED=0x") {
		t.Fatalf("the enumeration must find all three, and hold an answer:\n%s", out)
	}
	result, out = run(t, dir, "--with=postgres", "--budget=10ms", "-run=TestStress", "./memory")
	if !strings.Contains(result.Outcomes[0].NotSimulated, "it is too large") {
		t.Errorf("the stress test is not set aside:\n%s", out)
	}
}

func TestDatabaseRedis(t *testing.T) {
	dir := databaseModule(t)
	const counted = "TestWrites|TestReads|TestVersionsStay"
	result, _ := run(t, dir, "--with=redis=cache:6380", "--budget=500ms", "--preemptions=99", "-run="+counted, "./cache")
	for _, o := range result.Outcomes {
		want, isCounted := map[string]int{"TestWrites": 20, "TestReads": 1, "TestVersionsStay": 1}[o.Test]
		if s := o.Schedules; isCounted && (s == nil || !s.Exhaustive || s.Enumerated != want) {
			t.Errorf("%s has covered %v, want all of %d orders", o.Test, s, want)
		}
	}
	result, out := run(t, dir, "--with=redis=cache:6380", "--budget=200ms", "-skip="+counted, "./cache")
	checkRemedies(t, result, out, 2)
	_, pipeline, _ := strings.Cut(out, "--- FAIL: TestPipelineWithoutWaiting")
	if !strings.Contains(pipeline, "is held up before INCR n") {
		t.Errorf("a command must overtake the pipeline only by a hold:\n%s", out)
	}
}

func TestDatabaseHidesNoFailure(t *testing.T) {
	dir := databaseModule(t)
	listener, err := net.Listen("tcp", "127.0.0.1:0") // no real server can have its port
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = listener.Close() }()
	t.Setenv("ADDRESS", listener.Addr().String())
	result, out := run(t, dir, "--with=redis="+listener.Addr().String(), "--simulated-only=false", "--budget=500ms", "./flawed")
	want := map[string]string{
		"TestWrongAndPartlySimulated": string(finding.Alone),
		"TestShortSleep":              string(finding.Timing),
		"TestWrongBeforeFence":        string(finding.Native),
		"TestWrongAfterRefusedCall":   string(finding.Alone),
		"TestWrongBeforeRefusal":      string(finding.Alone),
		"TestLackingOption":           string(finding.Alone),
	}
	for _, refused := range []string{"child process", "AllocsPerRun", "FLUSHDB SYNC"} {
		if !regexp.MustCompile("something that is not simulated: .*" + refused).MatchString(out) {
			t.Errorf("no report names %q:\n%s", refused, out)
		}
	}
	if got := classes(result); !maps.Equal(got, want) {
		t.Errorf("the failures are %v, want %v\n%s", got, want, out)
	}
}

func TestDatabaseIsLikeARealServer(t *testing.T) {
	result, out := run(t, databaseModule(t), "--with=postgres://clerk@localhost/shop", "--schema=seeded", "--preemptions=1", "--seeds=3", "./seeded")
	if want := "map[TestClockAdvances:passed TestClockMovesInAStatement:passed TestSeededRow:passed TestUnknownRole:passed]"; fmt.Sprint(verdicts(result)) != want {
		t.Errorf("got %v\n%s", verdicts(result), out)
	}
}

func TestDatabaseIsNeverReal(t *testing.T) {
	dir := databaseModule(t)
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = listener.Close() }()
	var dialed atomic.Bool
	go func() {
		for conn, err := listener.Accept(); err == nil; conn, err = listener.Accept() {
			dialed.Store(true)
			_ = conn.Close()
		}
	}()
	t.Setenv("FAULTLINE_CHECK_DETERMINISM", "1")
	result, out := run(t, dir, "--with=postgres="+listener.Addr().String(), "--simulated-only=false", "--budget=1s", "--max-delay=0", "./servers")
	if len(classes(result)) != 4 || dialed.Load() || len(result.Outcomes) != 11 {
		t.Fatalf("the real server was dialed: %v\n%s", dialed.Load(), out)
	}
	for _, o := range result.Outcomes {
		if reason, ok := strings.CutPrefix(o.Test, "TestFailsFor"); ok {
			if o.Status != protocol.Failed || !strings.Contains(strings.ToLower(o.Touched), strings.ToLower(reason)) {
				t.Errorf("got %+v, want a failure that names what was refused", o)
			}
			continue
		}
		isAside, mayRun := strings.HasPrefix(o.Test, "TestSetAside"), o.Test == "TestSetAsideWithoutDial"
		if (o.NotSimulated+o.Touched != "") != isAside || o.RanNatively != mayRun || o.UsedServer == mayRun {
			t.Errorf("got %+v", o)
		}
	}

	// The tests and their initializer have another address than the flag.
	t.Setenv("ADDRESS", listener.Addr().String())
	const initializer = `package flawed; import ("net"; "os"; "os/exec"; "time")
		var _, _ = net.Dial("tcp", os.Getenv("ADDRESS"))
		var _ = exec.Command("touch", "started").Run()
		func again() { exec.Command("touch", "started").Run() }
		func init() {
			go func() { time.Sleep(20 * time.Millisecond); again() }()
			for i := range time.Duration(500) { // so that some are due during a simulation
				time.AfterFunc((20+2*i)*time.Millisecond, again)
			}
		}`
	writeFiles(t, dir, map[string]string{"flawed/init_test.go": initializer})
	result, out = run(t, dir, "--with=postgres", "--seeds=1", "./flawed")
	if dialed.Load() || !slices.Contains(result.Outcomes[0].Unreached, fmt.Sprint("localhost:", listener.Addr().(*net.TCPAddr).Port)) {
		t.Errorf("the real server was dialed (%v), or its address is not reported:\n%s", dialed.Load(), out)
	}
	if isFile(dir + "/flawed/started") {
		t.Error("an initializer has started a real process")
	}

	t.Setenv("DRIVER", "pgx")
	result, _ = run(t, dir, "--simulated-only", "--seeds=1", "-run=TestPhantom", "./anomalies")
	if hints := strings.Join(result.Outcomes[0].Warnings, "\n"); !strings.Contains(hints, "--with postgres") {
		t.Errorf("without the flag, the warnings are %q", hints)
	}
	for host, want := range map[string]string{"db": "--with postgres=db", "/var/run/postgresql": "only over TCP"} {
		t.Setenv("PGHOST", host)
		result, _ = run(t, dir, "--simulated-only", "--seeds=1", "-run=TestStartsAfresh", "./servers")
		if hints := strings.Join(result.Outcomes[0].Warnings, "\n"); !strings.Contains(hints, want) {
			t.Errorf("for the host %s, the warnings are %q", host, hints)
		}
	}
}
