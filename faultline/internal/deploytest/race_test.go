//go:build linux

package deploytest

import (
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/faultline"
)

// A data race ends the run at its second access, shrinks, and replays.
func TestDataRace(t *testing.T) {
	a := newApp(t)
	root := t.TempDir()
	out, _ := a.command("FAULTLINE_ARTIFACTS="+root, "FAULTLINE_SHRINK=5m", "go", "test", "-race", "./racy").CombinedOutput()
	t.Logf("%s", out)
	for _, want := range []string{
		"faultline: data race at ", "the read at racy_test.go:15 races with an earlier write at racy_test.go:14",
		"earlier write by the goroutine started at racy_test.go:22:", "racy.(*counter).read", "racy.(*counter).add", "with only 1 of ", "kill on n1",
	} {
		if !strings.Contains(string(out), want) {
			t.Errorf("the output lacks %q", want)
		}
	}
	if strings.Contains(string(out), "t.Error") || strings.Contains(string(out), "WARNING: DATA RACE") {
		t.Error("the race is also reported in other words")
	}
	dirs, _ := filepath.Glob(filepath.Join(root, "*", "*", "0x*"))
	if len(dirs) != 1 {
		t.Fatalf("the artifacts are %q", dirs)
	}
	saved, err := artifact.Read(dirs[0])
	if err != nil {
		t.Fatal(err)
	}
	r := saved.Report
	if f := r.Failure; f.Kind != faultline.KindRace || f.Node != "n1" || time.Duration(f.Time) > 5*time.Second || !strings.Contains(r.Signature, "(*counter).add and ") {
		t.Errorf("the failure is %+v, with the signature %q", f, r.Signature)
	}
	a.prints("faultline: data race at ", "FAULTLINE_SCHEDULE="+filepath.Join(dirs[0], artifact.MinimalFile), "go", "test", "-race", "./racy")
}
