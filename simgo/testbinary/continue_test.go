package testbinary

import (
	"bufio"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/internal/realtime"
	"github.com/hmdsefi/faultline/internal/testpattern"
)

// Scenarios are tests of a process that this package's tests start. Each is run twice: as
// it is, and continued in a child process. The output must be the same.
const scenarioVariable = "TESTBINARY_SCENARIO"

// scenario skips a test that is not run as a scenario. There, it is where tests call
// Continue: the child is this binary again.
func scenario(t *testing.T) (run func()) {
	t.Helper()
	mode := os.Getenv(scenarioVariable)
	if mode == "" {
		t.Skip("a scenario of other tests")
	}
	return func() {
		t.Helper()
		switch {
		case mode == "direct":
		case isChild:
			Continue(t, true)
		default:
			self, err := os.Executable()
			if err != nil {
				t.Fatal(err)
			}
			continueIn(t, self)
		}
	}
}

func TestScenarioPass(t *testing.T) {
	run := scenario(t)
	t.Log("before")
	fmt.Println("printed before")
	t.Run("before", func(t *testing.T) { t.Log("a subtest before") })
	t.Cleanup(func() { fmt.Println("printed by a function registered before") })
	fmt.Print("no line end")
	run()
	t.Log("two\n\x1b[1mlines\x1b[0m")
	fmt.Println("printed")
	t.Run("seed=1", func(t *testing.T) {
		t.Log("in a subtest")
		t.Run("deeper", func(t *testing.T) { fmt.Println("printed deeper") })
		t.Log("in a subtest again")
	})
	t.Run("skipped", func(t *testing.T) { t.Skip("not today") })
	t.Log("after")
	t.Cleanup(func() { fmt.Print("no line end") })
}

func TestScenarioFail(t *testing.T) {
	run := scenario(t)
	t.Log("before")
	run()
	fmt.Println("printed")
	t.Run("good", func(t *testing.T) { t.Log("fine") })
	t.Run("bad", func(t *testing.T) {
		t.Run("a b", func(t *testing.T) { t.Error("wrong\nin two lines") })
		t.Log("\n    indented")
	})
	t.Log("after")
	fmt.Println("PASS")
	fmt.Print("printed last")
}

func TestScenarioSkip(t *testing.T) {
	scenario(t)()
	t.Skip("no disk")
}

func TestScenarioTwice(t *testing.T) {
	run := scenario(t)
	t.Log("before")
	run()
	t.Log("between")
	t.Cleanup(func() { fmt.Println("printed by a function registered between") })
	run()
	t.Error("after")
}

func TestScenarioSubtest(t *testing.T) {
	run := scenario(t)
	for _, name := range []string{"one", "two"} {
		t.Run(name, func(t *testing.T) {
			run := scenario(t)
			t.Log("before in", name)
			run()
			if name == "two" {
				t.Error("wrong in", name)
			}
		})
	}
	t.Log("after the subtests")
	_ = run
}

func TestScenarioParallel(t *testing.T) {
	run := scenario(t)
	run()
	for i := range 3 {
		t.Run(fmt.Sprint(i), func(t *testing.T) {
			t.Parallel()
			if i == 1 {
				t.Fatal("wrong in parallel")
			}
		})
	}
}

// durations differ from run to run.
var durations = regexp.MustCompile(`\(\d+\.\d+s\)`)

// runScenario returns the output and the exit status of a scenario.
func runScenario(t *testing.T, mode, name string, args ...string) (string, int) {
	t.Helper()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command(self, append([]string{"-test.run=^TestScenario" + name + "$"}, args...)...)
	cmd.Env = append(os.Environ(), scenarioVariable+"="+mode)
	out, err := cmd.CombinedOutput()
	var exit *exec.ExitError
	if err != nil && !errors.As(err, &exit) {
		t.Fatal(err)
	}
	return durations.ReplaceAllString(string(out), "(0.00s)"), cmd.ProcessState.ExitCode()
}

func TestOutputIsThatOfOneProcess(t *testing.T) {
	all := []string{"", "-test.v=test2json", "-test.v", "-test.v -test.failfast", "-test.count=2", "-test.v -test.cpu=1,2"}
	if testing.Short() {
		all = all[:2]
	}
	for _, name := range []string{"Pass", "Fail", "Skip", "Subtest", "Twice"} {
		for _, flags := range all {
			t.Run(name+flags, func(t *testing.T) {
				want, wantStatus := runScenario(t, "direct", name, strings.Fields(flags)...)
				got, status := runScenario(t, "child", name, strings.Fields(flags)...)
				want = strings.NewReplacer("\x0f", "", "\x0e", "").Replace(want) // T.Output cannot mark a line as an error
				if got != want || status != wantStatus {
					t.Errorf("status %d, want %d; output:\n%s\nwant:\n%s", status, wantStatus, got, want)
				}
			})
		}
	}
}

func TestParallelSubtestsAreReported(t *testing.T) {
	for _, flag := range []string{"-test.v=false", "-test.v"} {
		out, status := runScenario(t, "child", "Parallel", flag)
		if status != 1 || strings.Count(out, "--- FAIL: TestScenarioParallel/1 (") != 1 || strings.Contains(out, "FAIL: TestScenarioParallel/2") ||
			!strings.Contains(out, "wrong in parallel") {
			t.Errorf("%s: status %d, output:\n%s", flag, status, out)
		}
	}
}

func TestScenarioKilled(t *testing.T) {
	scenario(t)()
	self, err := os.FindProcess(os.Getpid())
	if err == nil {
		err = self.Kill()
	}
	t.Log(err)
	time.Sleep(time.Minute)
}

func TestScenarioExit(t *testing.T) {
	scenario(t)()
	fmt.Println("printed")
	os.Exit(3)
}

// TestScenarioLate passes, but TestMain fails in the child.
func TestScenarioLate(t *testing.T) { scenario(t)() }

// TestScenarioEarly has a subtest that fails in the child only.
func TestScenarioEarly(t *testing.T) {
	run := scenario(t)
	t.Run("before", func(t *testing.T) {
		if isChild {
			t.Error("wrong in the child")
		}
	})
	run()
}

func TestScenarioPanic(t *testing.T) {
	scenario(t)()
	panic("boom")
}

func TestScenarioHang(t *testing.T) {
	scenario(t)()
	fmt.Printf("process %d hangs\n", os.Getpid())
	time.Sleep(10 * time.Minute)
}

func TestScenarioOther(t *testing.T) {
	run := scenario(t)
	fmt.Println("printed before")
	if !isChild {
		run()
	}
}

func TestEndedProcessIsAFailure(t *testing.T) {
	for _, c := range []struct{ name, want string }{
		{"Killed", "was killed (signal 9), perhaps because the system ran out of memory, before TestScenarioKilled had a result"},
		{"Exit", "ended with exit status 3 before TestScenarioExit had a result"},
		{"Late", "a goroutine is left"},
		{"Late", "ended with exit status 4 after TestScenarioLate passed"},
		{"Early", "wrong in the child"},
		{"Panic", "panic: boom"},
		{"Hang", "panic: test timed out after "},
		{"Other", "printed before"},
		{"Other", "exited with status 0 before TestScenarioOther called faultline there"},
	} {
		for _, flag := range []string{"-test.v=false", "-test.v"} {
			t.Run(c.name+flag, func(t *testing.T) {
				t.Parallel()
				first := 5 * time.Minute
				if c.name == "Hang" {
					first = 5 * time.Second
				}
				err := realtime.Stretch(first, func(limit time.Duration) error {
					out, status := runScenario(t, "child", c.name, flag, "-test.timeout="+limit.String())
					if status != 1 || !strings.Contains(out, c.want) || !strings.Contains(out, "--- FAIL: TestScenario"+c.name+" (") {
						return fmt.Errorf("status %d, want 1 and %q in the output:\n%s", status, c.want, out)
					}
					return nil
				})
				if err != nil {
					t.Error(err)
				}
			})
		}
	}
}

func TestChildPattern(t *testing.T) {
	for _, c := range []struct{ name, user, want string }{
		{"TestA", "", `^TestA$`},
		{"TestA", "A|B", `^TestA$`},
		{"TestA", "TestA/x", `^TestA$/x`},
		{"TestA", "/x", `()^TestA$/x`},
		{"TestA", "A/x/y|TestA/z|B/w", `^TestA$/x/y|^TestA$/z`},
		{"TestA", "A/x|^TestA$", `^TestA$`},
		{"TestA", "(A|B)/[/|]/x", `()^TestA$/[/|]/x`},
		{"TestA/a+b", "A/a/x", `()^TestA$/^a\+b$/x`},
		{"TestA/a+b", "A", `^TestA$/^a\+b$`},
	} {
		if got := testpattern.Within(c.name, c.user); got != c.want {
			t.Errorf("testpattern.Within(%q, %q) = %q, want %q", c.name, c.user, got, c.want)
		}
	}
}

func TestChildEndsWithItsParent(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("elsewhere the child ends at its deadline")
	}
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	parent := exec.Command(self, "-test.run=^TestScenarioHang$", "-test.v")
	parent.Env = append(os.Environ(), scenarioVariable+"=child")
	out, err := parent.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := parent.Start(); err != nil {
		t.Fatal(err)
	}
	pid := 0
	for lines := bufio.NewScanner(out); pid == 0 && lines.Scan(); {
		_, _ = fmt.Sscanf(lines.Text(), "process %d hangs", &pid)
	}
	if pid == 0 || pid == parent.Process.Pid {
		t.Fatalf("the child is process %d, its parent %d", pid, parent.Process.Pid)
	}
	if err := parent.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	_ = parent.Wait()
	for range 12000 { // two minutes
		status, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
		if err != nil || strings.Contains(string(status), ") Z ") {
			return
		}
		time.Sleep(10 * time.Millisecond)
	}
	t.Errorf("process %d is still there", pid)
}
