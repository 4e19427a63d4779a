package cli

import (
	"strings"
	"testing"
)

// TestDebug in the module faultline runs the command with a real Delve.
func TestDebugRefusesBeforeItBuilds(t *testing.T) {
	dir := artifactWithState(t)
	t.Setenv("PATH", t.TempDir())
	for options, want := range map[string]string{
		"":                          "install it with: go install github.com/go-delve/delve/cmd/dlv@latest",
		"--log error --node db":     "Delve is not installed",
		"--log=":                    "not empty",
		"--event 0":                 "numbered from 1",
		"--event 5":                 "the run ends with event 0",
		"--node db":                 `faultline.node == "db"`,
		"--node dc --break f":       "the nodes are api",
		"--node d* --break f":       "one name",
		"--break \x1b[2J":           "is not a place",
		"--break f --listen 2345":   "set breakpoints in the IDE",
		"--listen ide":              `"ide" is not an address`,
		"--listen 0.0.0.0:2345":     "can run any code",
		"--optimized --packages ex": "exclude each other",
		"--min":                     "no shrunk run",
	} {
		if got, code := outputOf(append([]string{"debug", dir}, strings.Fields(options)...)...); !strings.Contains(got, want) || code != ExitUsage {
			t.Errorf("debug %q exits with %d and prints %q, want %q", options, code, got, want)
		}
	}
	if got, _ := outputOf("debug", "--log", "absent", "testdata/artifacts/lost"); !strings.Contains(got, `no program prints "absent"`) {
		t.Errorf("debug --log for a line that is not printed says %q", got)
	}
}
