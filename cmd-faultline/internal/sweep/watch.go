package sweep

import (
	"bytes"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"time"

	"github.com/hmdsefi/faultline/simgo/testbinary"
)

// watch follows the tests of a process, and ends it if one takes longer than a limit. The first test
// that needs the simulated runtime builds it, which can take long and does not count.
type watch struct {
	binary *Binary
	limit  time.Duration
	began  func(test string) // is called with the name of each test as it begins
	end    func()

	mu     sync.Mutex // guards what follows from the timer
	timer  *time.Timer
	last   string // test that has begun
	builds bool   // whether the process has said so

	printed []string    // the last lines of the test that is running
	failed  []endedTest // in the order in which they ended, so subtests come first
	skipped []endedTest
}

// endedTest is a test that has ended, with the end of its output.
type endedTest struct{ name, output string }

// maxPrinted is how many lines of a test's output are kept.
const maxPrinted = 10

// endLine matches what package testing prints when a test has failed or was skipped.
var endLine = regexp.MustCompile(mark + `\s*--- (FAIL|SKIP): (\S+) \(`)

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
		built = filepath.Join(w.binary.cache, filepath.Base(built))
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

// hear takes a line of the process.
func (w *watch) hear(line string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.builds = w.builds || buildLine.MatchString(line)
	w.collect(line)
	_, name, found := strings.Cut(line, mark+runLine)
	if found && !strings.Contains(name, "/") {
		w.last = strings.TrimSpace(name)
		w.timer.Reset(w.limit)
		w.began(w.last)
	}
}

// collect notes the tests that fail or are skipped, and what they have printed.
func (w *watch) collect(line string) {
	switch m := endLine.FindStringSubmatch(line); {
	case m != nil:
		t := endedTest{m[2], strings.TrimRight(strings.Join(w.printed, ""), "\n")}
		if m[1] == "FAIL" {
			w.failed = append(w.failed, t)
		} else {
			w.skipped = append(w.skipped, t)
		}
	case strings.Contains(line, mark+runLine):
		w.printed = nil
	case !strings.Contains(line, mark):
		w.printed = append(w.printed[max(0, len(w.printed)+1-maxPrinted):], line)
	}
}

// watched passes on the output of a test process, without marks, and lets a watch hear it.
type watched struct {
	out   io.Writer
	watch *watch
	line  []byte // the last one, which has no end yet
}

// Write returns the error of the output.
func (o *watched) Write(p []byte) (int, error) {
	for part := range bytes.Lines(p) {
		o.line = append(o.line, part...)
		if !bytes.HasSuffix(part, []byte("\n")) {
			break
		}
		o.watch.hear(string(o.line))
		o.line = o.line[:0]
	}
	if _, err := o.out.Write(bytes.ReplaceAll(p, []byte(mark), nil)); err != nil {
		return 0, err
	}
	return len(p), nil
}
