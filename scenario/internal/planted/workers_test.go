package planted

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/env"
)

// The budget ends this search early, so the workers must also agree on the work of each run.
func TestWorkersChangeNothing(t *testing.T) {
	if env.WorkerOf != "" {
		must(os.WriteFile(os.Getenv("WORKER_MARK"), nil, 0o600))
	}
	if tickerWith(removesNewConnection, "", fault.Terminate, fault.LoseAnswer).searchesHere(t) {
		return
	}
	mark := filepath.Join(t.TempDir(), "mark")
	t.Setenv("WORKER_MARK", mark)
	summary := func(workers string) string {
		output := expect(t, "bug", "not tried yet", "FAULTLINE_SITES=", "FAULTLINE_SEEDS=20", "FAULTLINE_BUDGET=600ms", "FAULTLINE_PARALLEL="+workers)
		if strings.Contains(output, "ended early") {
			t.Errorf("a worker has failed:\n%s", output)
		}
		if strings.Contains(output, "cut short") {
			t.Skip("the machine is so slow that the watchdog has ended the search")
		}
		return regexp.MustCompile(`(?s)\btried: .*if a fix must wait`).FindString(output)
	}
	if one, three := summary("1"), summary("3"); one == "" || one != three {
		t.Errorf("one worker ends with\n%s\nand three workers with\n%s", one, three)
	}
	if _, err := os.Stat(mark); err != nil {
		t.Skip("the machine is so fast that no worker has started")
	}
}
