//go:build linux

package sweep

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/hmdsefi/faultline/cmd-faultline/internal/queue/queuetest"
)

// A worker without Go runs the commands of the shop example, which copies a directory that is not
// testdata.
func TestWorkerRunsCommands(t *testing.T) {
	if os.Getenv("END_TO_END") == "" {
		t.Skip("builds a test binary with the simulated runtime; END_TO_END=1 runs it")
	}
	binaries, err := Build(t.Context(), []string{"github.com/hmdsefi/faultline/docs/examples/shop"}, nil, t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	url := queuetest.Serve(t, t.TempDir(), 0).ClientURL()
	path := os.Getenv("PATH")
	t.Setenv("PATH", "/nowhere")
	startWorker(t, url, "")
	t.Setenv("PATH", path)

	c := campaign(t, filepath.Join(t.TempDir(), "f.db"), Options{Seeds: 10, Pattern: "^TestShop$"})
	c.Processes, c.Queue = 0, connect(t, url, func(string) {})
	if err := c.Run(t.Context(), binaries); err != nil {
		t.Fatal(err)
	}
	if s := status(t, c); s.Seeds != 10 || len(s.News) != 0 {
		t.Errorf("the worker has run %d seeds, with %d findings; want 10 and 0", s.Seeds, len(s.News))
	}
}
