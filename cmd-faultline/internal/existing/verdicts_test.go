package existing

import (
	"fmt"
	"maps"
	"net"
	"path"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/internal/realtime"
)

// TestVerdicts runs tests whose names say how they must end.
func TestVerdicts(t *testing.T) {
	needs(t, "END_TO_END")
	dir := copyOf(t, "verdicts")
	t.Setenv("FAULTLINE_ARTIFACTS", "off")
	writeFiles(t, dir, map[string]string{"../fixture.json": "", "for-c": ""})
	result, out := run(t, dir, "--seeds=1", "--simulated-only", "-run=FailsOnlyNatively|NeedsC")
	if result.Failed || verdicts(result)["TestFailsOnlyNatively"] != "not simulated" {
		t.Errorf("--simulated-only runs a test that is set aside:\n%s", out)
	}
	if isFile(filepath.Join(dir, "by-c")) || !isFile(filepath.Join(dir, "for-c")) {
		t.Error("simulated C code has changed a real file")
	}

	result, out = run(t, dir, "--seeds=60", "-v")
	fails := regexp.MustCompile(`^(Test)?(Leak|Hang|Deadlock|Fails|SameDay)`)
	var aside strings.Builder
	for _, o := range result.Outcomes {
		want := "passed"
		if name := path.Base(o.Test); fails.MatchString(name) {
			want = "failed"
		} else if strings.HasPrefix(strings.TrimPrefix(name, "Test"), "Needs") {
			want = "not simulated"
		}
		if verdictOf(o) != want {
			t.Errorf("%s: %s, want %s", o.Test, verdictOf(o), want)
		}
		aside.WriteString(o.NotSimulated + "\n" + o.Failure + "\nwarning: " + strings.Join(o.Warnings, "\nwarning: "))
	}
	for _, text := range []string{
		"the clock starts at 23:59:59.99", "timers keep firing", "has waited at verdicts_test.go:32", "warning: C code of example.com/verdicts ran",
		`C code of example.com/verdicts called open("by-c")`, `called fopen("by-c")`, "no allocation was counted", "calls runtime.GC at memory_test.go:",
	} {
		if !strings.Contains(out+aside.String(), text) {
			t.Errorf("the output does not have %q", text)
		}
	}
	if verdicts(result)["TestFailsWithItsProcess"] == "" {
		t.Error("a test whose process dies has no verdict")
	}
	if t.Failed() || len(result.Outcomes) == 0 {
		t.Fatal(out, &aside)
	}

	t.Setenv("GOFLAGS", "'-tags=slow other'")
	err := realtime.Stretch(3*time.Second, func(limit time.Duration) error {
		result, out := run(t, dir, "-timeout="+limit.String(), "-run=TestOutlastsTimeout")
		if !result.Failed || !strings.Contains(out, "slow_test.go:17") {
			return fmt.Errorf("the timeout does not name the line that waits:\n%s", out)
		}
		return nil
	})
	if err != nil {
		t.Error(err)
	}

	t.Setenv("FAULTLINE_KEEP_GOING", "1")
	t.Setenv("FAULTLINE_SHRINK", "off")
	if _, out := run(t, dir, "--seeds=30", "-run=Deadlock"); strings.Contains(out, "determinism") {
		t.Errorf("a deadlock is reported as nondeterminism:\n%s", out)
	}
}

func TestOldModuleAndServersOutside(t *testing.T) {
	dir := quickModule(t, "accepted")
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = listener.Close() }()
	t.Setenv("SERVER", listener.Addr().String())
	writeFiles(t, dir, map[string]string{"go.mod": "module example.com/old\n\ngo 1.22\n", "hides_test.go": `package accepted

import ("net"; "os"; "testing"; "time")

func TestSleeps(*testing.T) { <-time.After(time.Hour) }

func TestPolls(*testing.T) {
	for {
		if _, err := net.Dial("tcp", os.Getenv("SERVER")); err == nil {
			return
		}
		time.Sleep(time.Second)
	}
}
`})
	result, out := run(t, dir, "-v")
	want := map[string]string{"TestSleeps": "passed", "TestPolls": "not simulated"}
	if got := verdicts(result); !maps.Equal(got, want) || !strings.Contains(out, "it keeps waiting for a server") {
		t.Errorf("got %v, want %v\n%s", got, want, out)
	}
}
