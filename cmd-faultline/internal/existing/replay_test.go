package existing

import (
	"strings"
	"testing"
)

// A replay finds the artifact of the replay before it, and must still name the switch.
func TestEveryReplayExplainsItself(t *testing.T) {
	dir := quickModule(t, "accepted")
	writeFiles(t, dir, map[string]string{"hides_test.go": `package accepted

import ("sync"; "sync/atomic"; "testing")

func TestCount(t *testing.T) {
	var n atomic.Int32
	var wg sync.WaitGroup
	for range 2 {
		wg.Go(func() { n.Store(n.Load() + 1) })
	}
	if wg.Wait(); n.Load() != 2 {
		t.Error("an update is lost")
	}
}
`})
	t.Setenv("FAULTLINE_ARTIFACTS", t.TempDir())
	t.Setenv("FAULTLINE_SHRINK", "")
	t.Setenv("FAULTLINE_SEED", "0")
	for replay := range 2 {
		if _, out := run(t, dir, "-run=TestCount"); !strings.Contains(out, "is preempted") {
			t.Errorf("replay %d does not name the switch:\n%s", replay+1, out)
		}
	}
}
