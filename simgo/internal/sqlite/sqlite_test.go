package sqlite_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"
)

// module is testdata/app, in a workspace with this repository.
type module struct{ work, faultline string }

func newModule(t *testing.T) module {
	if os.Getenv("END_TO_END") == "" || runtime.GOOS != "linux" {
		t.Skip("compiles SQLite several times; END_TO_END=1 runs it on Linux")
	}
	here, err := os.Getwd()
	if err != nil {
		t.Fatal(err)
	}
	root := filepath.Join(here, "../../..")
	ours, err := os.ReadFile(root + "/go.work")
	if err != nil {
		t.Fatal(err)
	}
	m := module{work: t.TempDir() + "/go.work", faultline: t.TempDir() + "/faultline"}
	work := strings.ReplaceAll(string(ours), "./", root+"/") + "\nuse " + here + "/testdata/app\n"
	if err := os.WriteFile(m.work, []byte(work), 0o600); err != nil {
		t.Fatal(err)
	}
	m.run(t, 0, "go", "build -o "+m.faultline+" "+root+"/cmd-faultline/faultline")
	return m
}

// run runs a program in the module. It must exit with the status, and its output must match the patterns.
func (m module) run(t *testing.T, status int, program, args string, patterns ...string) (output string) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), program, strings.Fields(args)...)
	cmd.Dir, cmd.Env = "testdata/app", append(os.Environ(), "GOWORK="+m.work, "FAULTLINE_ARTIFACTS=off")
	out, err := cmd.CombinedOutput()
	if cmd.ProcessState.ExitCode() != status {
		t.Fatalf("%s: %v, want the status %d\n%s", args, err, status, out)
	}
	for _, pattern := range patterns {
		if !regexp.MustCompile(pattern).Match(out) {
			t.Fatalf("%s: the output does not match %q\n%s", args, pattern, out)
		}
	}
	return string(out)
}

const tags = " -tags=sqlite_fts5 "

// TestWithOneBuild has the parts of TestPrograms and TestPassingTests that need no plain build and no race detector.
func TestWithOneBuild(t *testing.T) {
	m, dir := newModule(t), t.TempDir()
	m.run(t, 0, m.faultline, "warm -o "+dir+tags+"./nodes ./command")
	m.run(t, 0, "env", "-C nodes "+dir+"/nodes.test -test.v -test.skip=TestMemoryAndThreads", `--- PASS: TestWAL `)
	m.run(t, 0, m.faultline, "test -count=1 --budget=100ms --simulated-only -skip=Fails|Needs"+tags+"./suite",
		`\d\d passed, 0 failed, 0 skipped, 0 not simulated`)
}

func TestPrograms(t *testing.T) {
	m := newModule(t)
	m.run(t, 0, "go", "test -count=1"+tags+"./nodes")
	m.run(t, 0, "go", "test -count=1 -race -skip=TestMemoryAndThreads"+tags+"./nodes")
	t.Setenv("GOFLAGS", strings.TrimSpace(tags))
	m.run(t, 0, m.faultline, "determinism --run ^Test(WAL|Journal|Kills)$ --seeds 200 ./nodes")
}

func TestPassingTests(t *testing.T) {
	const passing = " -skip=Fails|Needs" + tags + "./suite"
	m := newModule(t)
	m.run(t, 0, "go", "test -count=1"+passing)
	for _, race := range []string{"", " -race"} {
		out := m.run(t, 0, m.faultline, "test -v -count=1 --budget=300ms --simulated-only"+race+passing,
			`\d\d passed, 0 failed, 0 skipped, 0 not simulated`)
		if strings.Contains(out, "partly simulated") || strings.Contains(out, "do not repeat") {
			t.Errorf("a test is not fully simulated:\n%s", out)
		}
	}
}

func TestFailingTests(t *testing.T) {
	const test = "test --simulated-only" + tags + "./suite -run="
	m := newModule(t)
	m.run(t, 1, m.faultline, test+"Fails|Needs",
		`1 passed, 5 failed, 0 skipped, 2 not simulated`,
		`TestNeedsNoThreads: it asks for an auxiliary thread of SQLite`,
		`an unlucky number`, `a long month`,
		`TestNeedsExtension: .*SQLite extension`,
		`TestNeedsOtherC: C code of example.com/app/otherc called mkdir`)
	m.run(t, 1, m.faultline, test+"FailsDeferred --max-delay=0", `database is locked`, `preempted .*at fail_test.go:`)

	t.Setenv("SIMGO_ONLY_REDUCED", "1")
	m.run(t, 1, m.faultline, test+"FailsInMemory", `the row is gone`, `inside SQLite at fail_test.go:`, `FAULTLINE_SEED=0 `)
}

func TestRefusedBuilds(t *testing.T) {
	m := newModule(t)
	m.run(t, 1, "go", "test ./command", `different builds of github.com/mattn/go-sqlite3`)
	m.run(t, 0, "go", "test -count=1"+tags+"./command")

	if _, err := os.Stat("/usr/include/sqlite3.h"); err != nil {
		t.Skip("the tag libsqlite3 needs the system's SQLite:", err)
	}
	m.run(t, 0, m.faultline, "test -tags=libsqlite3 -run=TestBackup ./suite", `build without the tag libsqlite3`, `1 not simulated`)
}
