package sweep

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/testoutput"
	"github.com/hmdsefi/faultline/simgo/testbinary"
)

// watch follows the tests of a process, and ends it if one takes longer than a limit. The first test
// that needs the simulated runtime builds it, which can take long and does not count.
type watch struct {
	binary    *Binary
	limit     time.Duration
	began     func(test string) // is called with the name of each test as it begins
	end       func()
	mu        sync.Mutex // guards what follows from the timer
	timer     *time.Timer
	last      string // test that has begun
	startLine string // that has said so
	builds    bool   // whether the process has said so

	failed  []string // tests in the order in which they ended, so subtests come first
	skipped []string // tests whose ordinary programs cannot run here
}

func newWatch(b *Binary, limit time.Duration, began func(test string), end func()) *watch {
	w := &watch{binary: b, limit: limit, began: began, end: end, last: "a test"}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.timer = time.AfterFunc(limit, w.expire)
	return w
}

func (w *watch) expire() {
	w.mu.Lock()
	defer w.mu.Unlock()
	if left := w.left(); left > 0 {
		w.timer.Reset(left)
		return
	}
	w.end()
}

// left returns how much of the limit is left because a test was built meanwhile.
func (w *watch) left() time.Duration {
	if !w.builds {
		return 0
	}
	built, err := testbinary.CachedFile(w.binary.File)
	if err != nil {
		return 0
	}
	if w.binary.cache != "" {
		built = filepath.Join(w.binary.cache, inCache(built))
	}
	info, err := os.Stat(built)
	if err != nil {
		return w.limit // it is not ready
	}
	return w.limit - time.Since(info.ModTime())
}

// hear takes a line of the process.
func (w *watch) hear(l testoutput.Line) {
	w.mu.Lock()
	defer w.mu.Unlock()
	switch {
	case l.Message.Kind == protocol.Building:
		w.builds = true
	case l.Message.Kind == protocol.ProgramsSkipped && !slices.Contains(w.skipped, w.last):
		w.skipped = append(w.skipped, w.last)
	case l.Result == testoutput.Fail:
		w.failed = append(w.failed, l.Test)
	case l.Kind == testoutput.Start && !strings.Contains(l.Test, "/"):
		w.last, w.startLine = l.Test, l.Text
		w.timer.Reset(w.limit)
		w.began(w.last)
	}
}
