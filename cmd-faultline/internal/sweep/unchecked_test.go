//go:build unix

package sweep

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"
)

// Only the seed with the index 50 reaches its checks. The second sweep has no seed left to run.
func TestSweepFailsUntilARunIsChecked(t *testing.T) {
	t.Parallel()
	b, file := player(t, "cut short"), filepath.Join(t.TempDir(), "f.db")
	for _, seeds := range []int64{30, 30, 60, 90} {
		t.Run(fmt.Sprint(seeds), func(t *testing.T) {
			c := campaign(t, file, Options{Seeds: seeds})
			if err := c.Run(t.Context(), []*Binary{b}); err != nil {
				t.Fatal(err)
			}
			err := status(t, c).Tests[0].Broken
			if isUnchecked := strings.HasPrefix(fmt.Sprint(err), "nothing was checked in TestA"); isUnchecked != (seeds <= 50) {
				t.Errorf("the error is %v", err)
			}
		})
	}
}
