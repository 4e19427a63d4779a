package driver

import (
	"encoding/hex"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/simgo/testbinary"
)

// compareHosts says how this machine differs from the recorded one, if a replay has another trace
// than its artifact.
func (c *State) compareHosts(t *testing.T, j job, x *run.Result) {
	was, hash := c.recordedRun(j)
	if was.Arch == "" || hash == "" || hash == hex.EncodeToString(x.End.Hash[:]) {
		return
	}
	t.Helper()
	causes := variableDifferences(was.Variables, testbinary.VariablesRead())
	if was.Arch != runtime.GOARCH {
		causes = append(causes, fmt.Sprintf("it was recorded on %s, and this is %s; floating-point results can differ", artifact.Visible(was.Arch), runtime.GOARCH))
		if was.Arch == "amd64" || was.Arch == "arm64" {
			there := *c
			there.Test.Arch = was.Arch
			causes = append(causes, fmt.Sprintf("replay it on %s: %s", was.Arch, there.replayCommand(j)))
		}
	}
	if len(causes) == 0 {
		return
	}
	text := "the replay differs from the recorded run; if the code is the same, the cause can be:\n\t" + strings.Join(causes, "\n\t")
	if x.Failure != nil || testing.Verbose() {
		t.Log("faultline: " + text)
		return
	}
	_, _ = fmt.Fprintf(testbinary.Terminal(), "faultline: %s passes, WARNING: %s\n", c.Test.Name, text) // go test hides the log
}

// recordedRun returns the host and the trace hash of the artifact that a job replays. Both are empty
// if there is no such artifact.
func (c *State) recordedRun(j job) (host artifact.Host, hash string) {
	dir := os.Getenv(protocol.ReplayedVariable)
	switch {
	case c.Env.Replay != "":
		dir = c.Env.Replay
	case c.Env.Schedule != "":
		dir = filepath.Dir(c.Env.Schedule)
	case c.Env.Run == nil || dir == "":
		return host, ""
	}
	a, err := artifact.Read(dir)
	switch {
	case err != nil || a.Report.Test != c.Test.Name || uint64(a.Report.Seed) != j.run.Seed:
		return host, ""
	case j.expect != nil:
		return a.Report.Host, j.expect.Hash
	case c.Env.Schedule != "" && filepath.Base(c.Env.Schedule) != artifact.ScheduleFile:
		return host, ""
	}
	return a.Report.Host, a.Report.TraceHash
}

// variableDifferences compares the variables that the recorded run has read with those that the replay
// has read. Only their names are known.
func variableDifferences(recorded, replayed []string) (lines []string) {
	var missing, both []string
	for _, name := range recorded {
		if os.Getenv(name) == "" {
			missing = append(missing, name)
		} else {
			both = append(both, name)
		}
	}
	added := slices.DeleteFunc(replayed, func(name string) bool { return slices.Contains(recorded, name) })
	add := func(what string, names []string) {
		if len(names) > 0 {
			lines = append(lines, what+": "+artifact.Visible(human.List(names, 10)))
		}
	}
	add("variables that were set then, and are not set now", missing)
	add("variables that are set now, and were not set or not read then", added)
	add("variables that may have other values, which are not recorded", both)
	return lines
}
