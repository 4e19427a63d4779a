//go:build unix

package sweep

import (
	"errors"
	"fmt"
	"path/filepath"
	"testing"

	"github.com/hmdsefi/faultline/cmd-faultline/internal/findings"
)

// found describes the findings of a campaign, one on each line.
func found(t *testing.T, c *Campaign) string {
	t.Helper()
	list, err := c.File.Findings()
	if err != nil {
		t.Fatal(err)
	}
	text := ""
	for _, f := range list {
		text += fmt.Sprintf("%s ×%d %s\n", f.State, f.Seeds, f.Site)
	}
	return text
}

// A crash with another message is a new finding. A crash that an older file has stays known.
func TestCrashesAreToldApart(t *testing.T) {
	t.Parallel()
	c := campaign(t, filepath.Join(t.TempDir(), "f.db"), Options{Seeds: 8})
	old := findings.Test{Package: "p", Name: "TestA", Code: "old"}
	if err := c.File.AddTest(&old); err != nil {
		t.Fatal(err)
	}
	_, err := c.File.Save(old, findings.Result{Part: findings.Part{After: 4}, Failures: []findings.Failure{{
		Signature: findings.Signature{Kind: "crash", Check: "crash", Site: "exited with status 1"}, Seed: "number 3", Seeds: 1,
		Message: "the test process exited with status 1, twice; FAULTLINE_FROM=3 FAULTLINE_SEEDS=1 runs the seed\nentry 3 is corrupt"}}})
	if err := errors.Join(err, c.File.EndSweep([]int64{1}), c.Run(t.Context(), []*Binary{player(t, "two crashes")})); err != nil {
		t.Fatal(err)
	}
	const want = "new ×1 exited with status 1: term # is stale\nknown ×3 exited with status 1: entry # is corrupt\n"
	if got := found(t, c); got != want {
		t.Errorf("the findings are\n%swant\n%s", got, want)
	}
}
