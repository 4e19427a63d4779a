package scripts

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// fakeLane takes the place of the shell that .ci/run starts for each lane.
const fakeLane = `#!/bin/sh
echo "ran $3"
echo "size $4"
echo "CI=$CI FAULTLINE_PROGRAMS=$FAULTLINE_PROGRAMS."
[ "$3" != "$LANE" ] || exit "$STATUS"
`

// ciRun is a run of .ci/run whose lanes do nothing.
type ciRun struct {
	lane   string // the lane that does not pass
	status int    // its exit status
	args   []string
	action string // the value of GITHUB_ACTIONS
}

// do returns the lanes that were started, the output and the exit code.
func (r ciRun) do(t *testing.T) (lanes []string, out string, code int) {
	t.Helper()
	bash, err := exec.LookPath("bash")
	if err != nil {
		t.Skip(".ci/run needs bash:", err)
	}
	bin := t.TempDir()
	if err := os.WriteFile(filepath.Join(bin, "bash"), []byte(fakeLane), 0o755); err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command(bash, append([]string{filepath.Join("..", ".ci", "run")}, r.args...)...)
	cmd.Env = append(os.Environ(), "PATH="+bin+string(filepath.ListSeparator)+os.Getenv("PATH"),
		"GITHUB_ACTIONS="+r.action, "LANE="+r.lane, fmt.Sprint("STATUS=", r.status))
	text, err := cmd.CombinedOutput()
	if exit := (*exec.ExitError)(nil); err != nil && !errors.As(err, &exit) {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(text)) {
		if lane, ok := strings.CutPrefix(line, "ran "); ok {
			lanes = append(lanes, strings.TrimSpace(lane))
		}
	}
	return lanes, string(text), cmd.ProcessState.ExitCode()
}

// listed returns the lanes that .ci/run runs with these arguments.
func listed(t *testing.T, args ...string) []string {
	t.Helper()
	_, out, code := ciRun{args: append([]string{"-list"}, args...)}.do(t)
	if code != 0 {
		t.Fatalf(".ci/run -list exits with %d:\n%s", code, out)
	}
	return strings.Fields(out)
}

func TestLanesThatRun(t *testing.T) {
	required := listed(t)
	nightly := slices.DeleteFunc(listed(t, "-nightly"), func(lane string) bool { return slices.Contains(required, lane) })
	for _, c := range []struct {
		name string
		run  ciRun
		want []string
		code int
	}{
		{"by default", ciRun{}, required, 0},
		{"-all", ciRun{args: []string{"-all"}}, slices.Concat(required, nightly), 0},
		{"named lanes", ciRun{args: []string{"race", "vet"}}, []string{"race", "vet"}, 0},
		{"a failure does not stop the others", ciRun{lane: "vet", status: 1}, required, 1},
		{"a failure in the background counts", ciRun{lane: "lint", status: 1}, required, 1},
		{"so does a failure of a later lane there", ciRun{lane: "cross", status: 1}, required, 1},
		{"a skip fails a workflow", ciRun{lane: "vet", status: 77, action: "true"}, required, 1},
		{"a wrong name runs nothing", ciRun{args: []string{"vet", "tset"}}, nil, 2},
	} {
		t.Run(c.name, func(t *testing.T) {
			if lanes, out, code := c.run.do(t); code != c.code || !slices.Equal(lanes, c.want) {
				t.Errorf("ran %v and exited with %d, want %v and %d:\n%s", lanes, code, c.want, c.code, out)
			}
		})
	}
}

// Each lane runs for every change or every night. Each full size runs every night.
func TestEveryLaneRunsInAJob(t *testing.T) {
	script, err := os.ReadFile(filepath.Join("..", ".ci", "run"))
	if err != nil {
		t.Fatal(err)
	}
	var defined []string
	for _, m := range regexp.MustCompile(`(?m)^lane_(\w+)\(\)`).FindAllSubmatch(script, -1) {
		defined = append(defined, string(m[1]))
	}
	run := slices.Concat(listed(t), listed(t, "-nightly"))
	slices.Sort(defined)
	slices.Sort(run)
	if run = slices.Compact(run); !slices.Equal(run, defined) {
		t.Errorf("the jobs run the lanes %v, and the script has %v", run, defined)
	}
	nightly := listed(t, "-nightly")
	for _, m := range regexp.MustCompile(`(?m)^full_(\w+)\(\)`).FindAllStringSubmatch(string(script), -1) {
		if !slices.Contains(nightly, m[1]) {
			t.Errorf("no job runs %s", m[0])
		}
	}
}

func TestSizes(t *testing.T) {
	for args, want := range map[string]string{"gate": "small", "-full gate": "full", "-nightly": "full", "-all": "full"} {
		if _, out, _ := (ciRun{args: strings.Fields(args)}).do(t); !strings.Contains(out, "ran gate\nsize "+want) {
			t.Errorf(".ci/run %s does not run the %s size:\n%s", args, want, out)
		}
	}
}

func TestSkippedLaneIsNotOK(t *testing.T) {
	_, out, code := ciRun{lane: "launcher", status: 77, args: []string{"launcher"}}.do(t)
	if code != 0 || !strings.Contains(out, " s  skipped\n") || strings.Contains(out, " ok") {
		t.Errorf("exit code %d, with the output:\n%s", code, out)
	}
}

// A lane whose programs cannot run must fail, whatever the caller's environment says.
func TestLanesRequirePrograms(t *testing.T) {
	t.Setenv("CI", "")
	t.Setenv("FAULTLINE_PROGRAMS", "optional")
	if _, out, _ := (ciRun{args: []string{"gate"}}).do(t); !strings.Contains(out, "CI=true FAULTLINE_PROGRAMS=.") {
		t.Errorf("the lane can skip its programs:\n%s", out)
	}
}
