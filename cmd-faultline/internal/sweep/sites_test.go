//go:build unix

package sweep

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestSweepSearchesCallSites(t *testing.T) {
	if os.Getenv("END_TO_END") == "" {
		t.Skip("builds a test binary with the simulated runtime; END_TO_END=1 runs it")
	}
	const settings = "github.com/hmdsefi/faultline/faultline/internal/deploytest/testdata/settings"
	binaries, err := Build(t.Context(), []string{settings}, nil, t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	c := campaign(t, filepath.Join(t.TempDir(), "f.db"), Options{Seeds: leastSeedsForSearches})
	if err := c.Run(t.Context(), binaries); err != nil {
		t.Fatal(err)
	}
	s := status(t, c)
	if s.Seeds != leastSeedsForSearches || len(s.News) != 1 {
		t.Fatalf("the sweep has run %d seeds, with the findings %+v; want %d and one", s.Seeds, s.News, leastSeedsForSearches)
	}
	if f := s.News[0]; f.Check != "the settings are whole" || !strings.Contains(f.First, ":calls:kill") {
		t.Errorf("the check %q has failed in the run %s, want a kill at a call site", f.Check, f.First)
	}
}
