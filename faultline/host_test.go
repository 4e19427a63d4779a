package faultline

import (
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/internal/protocol"
)

// A replay with another trace says how the machines differ. A replay with the same trace does not.
func TestReplayOnAnotherHost(t *testing.T) {
	t.Parallel()
	dir := runScenario(t, "crash-and-loss", "FAULTLINE_SHRINK=off").dir(t)
	a, err := artifact.Read(dir)
	if err != nil {
		t.Fatal(err)
	}
	edit := func(name, from, to string) {
		text, err := os.ReadFile(filepath.Join(dir, name))
		if err == nil {
			err = os.WriteFile(filepath.Join(dir, name), []byte(strings.ReplaceAll(string(text), from, to)), 0o600)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	replay := func(vars ...string) *outcome {
		return runScenario(t, "crash-and-loss", append(vars, "FAULTLINE_SHRINK=off", "FAULTLINE_ARTIFACTS=off", "SHOP_KEPT=secret")...)
	}
	other := "arm64"
	if runtime.GOARCH == other {
		other = "amd64"
	}
	edit(artifact.ReportFile, `"arch": "`+runtime.GOARCH+`"`, `"arch": "`+other+`", "variables": ["SHOP_GONE", "SHOP_KEPT"]`)
	if o := replay("FAULTLINE_REPLAY=" + dir); strings.Contains(o.text, "the replay differs") {
		t.Errorf("the trace is the same, and the replay says:\n%s", o.text)
	}
	for _, name := range []string{artifact.ReportFile, artifact.ScheduleFile} {
		edit(name, a.Report.TraceHash, strings.Repeat("0", len(a.Report.TraceHash)))
	}
	for _, vars := range [][]string{
		{"FAULTLINE_REPLAY=" + dir},
		{"FAULTLINE_SCHEDULE=" + filepath.Join(dir, artifact.ScheduleFile)},
		{"FAULTLINE_SEED=" + a.Report.Named().String(), protocol.ReplayedVariable + "=" + dir},
	} {
		variable, _, _ := strings.Cut(vars[0], "=")
		replay(vars...).wants(t, "are not set now: SHOP_GONE\n", "which are not recorded: SHOP_KEPT\n",
			"it was recorded on "+other+", and this is "+runtime.GOARCH, "FAULTLINE_ARCH="+other+" "+variable+"=")
	}
}
