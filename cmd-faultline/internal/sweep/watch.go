package sweep

import (
	"bytes"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/hmdsefi/faultline/cmd-faultline/internal/testproc"
	"github.com/hmdsefi/faultline/simgo/testbinary"
)

// watch follows the tests of a process, and ends it if one takes longer than a limit. The first test
// that needs the simulated runtime builds it, which can take long and does not count.
type watch struct {
	binary *Binary
	limit  time.Duration
	began  func(test string) // is called with the name of each test as it begins
	end    func()
	out    *testproc.Output // of the process
	line   []byte           // the last one, which has no end yet
	mu     sync.Mutex       // guards what follows from the timer
	timer  *time.Timer
	last   string // test that has begun
	builds bool   // whether the process has said so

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

// buildLine matches what a process says that builds a test with the simulated runtime.
var buildLine = regexp.MustCompile(`^faultline: (waiting for another process that builds|building this test|still building|the simulated runtime does not support)`)

const (
	mark    = "\x16" // begins what package testing itself prints if -test.v is test2json
	runLine = "=== RUN   "
)

// failLine matches what package testing prints when a test has failed.
var failLine = regexp.MustCompile(mark + `\s*--- FAIL: (\S+) \(`)

// skipHint is what package faultline prints when it skips a test with ordinary programs.
const skipHint = "Set FAULTLINE_PROGRAMS=required"

// hear takes a line of the process.
func (w *watch) hear(line string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.builds = w.builds || buildLine.MatchString(line)
	if m := failLine.FindStringSubmatch(line); m != nil {
		w.failed = append(w.failed, m[1])
	}
	if strings.Contains(line, skipHint) && !slices.Contains(w.skipped, w.last) {
		w.skipped = append(w.skipped, w.last)
	}
	_, name, found := strings.Cut(line, mark+runLine)
	if found && !strings.Contains(name, "/") {
		w.last = strings.TrimSpace(name)
		w.timer.Reset(w.limit)
		w.began(w.last)
	}
}

// Write hears the output of the process, and passes it on without marks. Go 1.27 also puts ^O and ^N
// around an error, and doubles ESC.
func (w *watch) Write(p []byte) (int, error) {
	for part := range bytes.Lines(p) {
		if w.line = append(w.line, part...); bytes.HasSuffix(part, []byte("\n")) {
			w.hear(string(w.line))
			w.line = w.line[:0]
		}
	}
	_, _ = strings.NewReplacer(mark, "", "\x0f", "", "\x0e", "", "\x1b\x1b", "\x1b").WriteString(w.out, string(p)) // it never fails
	return len(p), nil
}
