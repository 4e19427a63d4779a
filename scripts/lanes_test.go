package scripts

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
)

// fakeLane takes the place of the shell that .ci/run starts for each lane.
const fakeLane = `#!/bin/sh
echo "ran $3"
[ "$3" != "$FAILING_LANE" ]
`

// ciRun is a run of .ci/run whose lanes do nothing.
type ciRun struct {
	elapsed time.Duration // on its clock when it starts
	failing string        // lane
	args    []string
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
	// Reading the script makes the go command run the test again after a change to it.
	script := filepath.Join("..", ".ci", "run")
	if _, err := os.ReadFile(script); err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command(bash, append([]string{script}, r.args...)...)
	cmd.Env = append(os.Environ(), "PATH="+bin+string(filepath.ListSeparator)+os.Getenv("PATH"),
		fmt.Sprintf("SECONDS=%.0f", r.elapsed.Seconds()), "FAILING_LANE="+r.failing)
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

// allLanes returns the required and the long lanes.
func allLanes(t *testing.T) []string {
	t.Helper()
	_, out, code := ciRun{args: []string{"-list"}}.do(t)
	if code != 0 {
		t.Fatalf(".ci/run -list exits with %d:\n%s", code, out)
	}
	return strings.Fields(out)
}

func TestLanesThatRun(t *testing.T) {
	all := allLanes(t)
	for _, c := range []struct {
		name string
		run  ciRun
		want []string
		code int
	}{
		{"with time for all", ciRun{}, all, 0},
		{"-all skips none", ciRun{elapsed: 2 * time.Hour, args: []string{"-all"}}, all, 0},
		{"named lanes are not skipped", ciRun{elapsed: 2 * time.Hour, args: []string{"race", "vet"}}, []string{"race", "vet"}, 0},
		{"a failure does not stop the others", ciRun{failing: "vet"}, all, 1},
		{"a wrong name runs nothing", ciRun{args: []string{"vet", "tset"}}, nil, 2},
	} {
		t.Run(c.name, func(t *testing.T) {
			if lanes, out, code := c.run.do(t); code != c.code || !slices.Equal(lanes, c.want) {
				t.Errorf("ran %v and exited with %d, want %v and %d:\n%s", lanes, code, c.want, c.code, out)
			}
		})
	}
}

func TestLanesWithoutTimeAreNamed(t *testing.T) {
	all := allLanes(t)
	for _, c := range []struct {
		elapsed      time.Duration
		ran, skipped string
	}{
		{55 * time.Minute, "many_seeds", "thorough"},
		{2 * time.Hour, "test", "many_seeds"},
	} {
		t.Run(c.elapsed.String(), func(t *testing.T) {
			lanes, out, code := ciRun{elapsed: c.elapsed}.do(t)
			if code != 0 || !slices.Contains(lanes, c.ran) || slices.Contains(lanes, c.skipped) {
				t.Fatalf("want exit code 0, not %d, with %s and without %s:\n%s", code, c.ran, c.skipped, out)
			}
			skipped := slices.DeleteFunc(slices.Clone(all), func(lane string) bool { return slices.Contains(lanes, lane) })
			if command := ".ci/run " + strings.Join(skipped, " ") + "\n"; !strings.Contains(out, command) {
				t.Errorf("the output lacks the command %q:\n%s", command, out)
			}
		})
	}
}
