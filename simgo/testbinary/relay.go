package testbinary

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"maps"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"
)

const (
	// marker precedes what package testing reports, if -test.v is test2json.
	marker = "\x16"
	// The child prints these before the name of a test: it has called Continue, in the
	// output and in the log of the test, and it is over.
	reachedMark = marker + "=== REACHED "
	logMark     = marker + "=== LOGGED "
	overMark    = marker + "=== OVER "
	indent      = "    "
)

var (
	// startLine matches what is printed when a test starts, pauses or goes on, or before
	// output of another test than the last.
	startLine = regexp.MustCompile(`^=== (RUN|PAUSE|CONT|NAME) +(\S*)$`)
	// attrLine matches what T.Attr prints.
	attrLine = regexp.MustCompile(`^=== ATTR +(\S+) (\S+) (.*)$`)
	// resultLine matches the result of a test.
	resultLine = regexp.MustCompile(`^( *)--- (PASS|FAIL|SKIP): (\S+) \(\d+\.\d+s\)$`)
	// summaryLine matches what a test binary prints last, which the parent prints too.
	summaryLine = regexp.MustCompile(`^(PASS|FAIL|coverage: .*|testing: warning: no tests to run)$`)
	// unescape undoes what Go 1.27 adds to a marked log: ^O and ^N around an error, and ESC before these control bytes.
	unescape = strings.NewReplacer("\x0f", "", "\x0e", "", "\x1b\x0f", "\x0f", "\x1b\x0e", "\x0e", "\x1b\x1b", "\x1b", "\x1b"+marker, marker)
)

// relay passes on the output of a child process as if the test had run in this process:
// what it logs goes to the log of t, its subtests become subtests of t, and what it
// prints is printed. Output that repeats what t did before it started the child is left
// out.
//
// With -v, the child marks what package testing reports, and its subtests are followed as
// they run. Otherwise the child reports failed tests at its end, in a block of text.
type relay struct {
	t        *testing.T
	stdout   io.Writer
	verbose  bool
	line     []byte // not complete yet
	summary  []byte // may be the last lines, which are left out
	repeated []byte // printed while t does what it does in this process too
	reached  bool   // t has come as far as in this process
	calls    int    // of Continue, less those whose end was reported
	result   string // PASS, FAIL or SKIP once t has ended in the child
	outer    bool   // a test that t is a subtest of has failed in the child

	subtests map[string]*subtest
	current  string // the test that logged last; with -v only

	report string // indentation of the block that reports t, if it is being read; without -v only
	log    []byte // the block
	logged bool   // the log has come as far as in this process
}

// subtest is a subtest of the child that runs in this process too, where it does nothing
// but wait for the result.
type subtest struct {
	t      *testing.T
	result chan string
	ended  chan struct{}
}

func newRelay(t *testing.T, stdout io.Writer) *relay {
	return &relay{t: t, stdout: stdout, verbose: testing.Verbose(), subtests: map[string]*subtest{}}
}

// Write takes output of the child.
func (r *relay) Write(p []byte) (int, error) {
	for part := range bytes.Lines(p) {
		r.line = append(r.line, part...)
		if bytes.HasSuffix(part, []byte("\n")) {
			r.take(string(r.line))
			r.line = r.line[:0]
		}
	}
	return len(p), nil
}

// take takes a line, with its end.
func (r *relay) take(line string) {
	if r.verbose {
		line = unescape.Replace(line)
	}
	text := strings.TrimSuffix(line, "\n")
	if summaryLine.MatchString(text) {
		r.summary = append(r.summary, line...)
		return
	}
	if before := string(r.summary); before != "" { // these were not the last lines
		r.summary = nil
		r.print(before)
	}
	switch {
	case r.takeMark(line):
	case r.verbose:
		r.takeMarked(line)
	default:
		r.takeReport(line)
	}
}

// takeMarked takes a line of a child that runs with -test.v=test2json.
func (r *relay) takeMarked(line string) {
	before, event, marked := strings.Cut(line, marker)
	if !marked {
		r.takeLog(line)
		return
	}
	if before != "" { // printed without a line end
		r.takeLog(before)
	}
	if !r.reached {
		r.print(event)
	}
	event = strings.TrimSuffix(event, "\n")
	if m := startLine.FindStringSubmatch(event); m != nil {
		r.current = m[2]
		if m[1] == "RUN" && r.reached && strings.HasPrefix(m[2], r.t.Name()+"/") {
			r.startSubtest(m[2])
		}
	} else if m := attrLine.FindStringSubmatch(event); m != nil && r.reached {
		r.current = m[1]
		t, _ := r.owner(m[1])
		t.Attr(m[2], m[3])
	} else if m := resultLine.FindStringSubmatch(event); m != nil {
		r.current = m[3]
		r.setResult(m[3], m[2])
		if s := r.subtests[m[3]]; s != nil {
			s.end(m[2])
			delete(r.subtests, m[3])
		}
	}
}

// takeLog takes text of a child that runs with -test.v=test2json. What a test logs is
// indented.
func (r *relay) takeLog(text string) {
	logged, ok := strings.CutPrefix(text, indent)
	switch {
	case !ok || !r.reached:
		r.print(text)
	case r.current == r.t.Name() || strings.HasPrefix(r.current, r.t.Name()+"/"):
		t, _ := r.owner(r.current)
		_, _ = io.WriteString(t.Output(), logged)
	}
}

// takeMark takes a line that the child has printed for this process, and reports whether
// it was one.
func (r *relay) takeMark(line string) bool {
	for _, mark := range []string{reachedMark, logMark, overMark} {
		before, test, ok := strings.Cut(line, mark)
		if !ok {
			continue
		}
		if strings.TrimSpace(before) != "" { // printed without a line end
			r.print(before)
		}
		if strings.TrimSpace(test) == r.t.Name() {
			r.mark(mark)
		}
		return true
	}
	return false
}

func (r *relay) mark(mark string) {
	switch mark {
	case reachedMark:
		r.calls++
		if !r.reached {
			r.reached = true
			if bytes.Contains(r.repeated, []byte("--- FAIL: ")) { // it did not fail in this process
				r.print(string(r.repeated))
			}
			r.repeated = nil
		}
	case overMark:
		r.calls--
	case logMark:
		if !r.logged && !bytes.Contains(r.log, []byte("--- FAIL: ")) {
			r.log = nil
		}
		r.logged = true
	}
}

// takeReport takes a line of a child that runs without -v.
func (r *relay) takeReport(line string) {
	if m := resultLine.FindStringSubmatch(strings.TrimSuffix(line, "\n")); m != nil && r.setResult(m[3], m[2]) {
		if m[3] == r.t.Name() {
			r.report = m[1] + indent
		}
		return
	}
	switch {
	case r.report != "" && strings.HasPrefix(line, r.report):
		r.log = append(r.log, line[len(r.report):]...)
	case r.outer && strings.HasPrefix(line, indent): // the log of a test that t is a subtest of
	default:
		r.endReport()
		r.print(line)
	}
}

func (r *relay) endReport() {
	_, _ = r.t.Output().Write(r.log)
	r.report, r.log = "", nil
}

// setResult notes the result of t, or of a test that t is a subtest of, and reports
// whether it was one of them.
func (r *relay) setResult(test, result string) bool {
	switch {
	case test == r.t.Name():
		r.result = result
	case strings.HasPrefix(r.t.Name(), test+"/"):
		r.outer = r.outer || result == "FAIL"
	default:
		return false
	}
	return true
}

// print prints what the child has printed itself.
func (r *relay) print(text string) {
	if r.calls == 0 {
		r.repeated = append(r.repeated, text...)
		return
	}
	_, _ = io.WriteString(r.stdout, text)
}

// owner returns the test of this process that stands for the named one or, if there is
// none, for the nearest that it is a subtest of, and the name of that one in the child.
func (r *relay) owner(name string) (*testing.T, string) {
	for name != r.t.Name() {
		if s := r.subtests[name]; s != nil {
			return s.t, name
		}
		i := strings.LastIndexByte(name, '/')
		if i < 0 {
			break
		}
		name = name[:i]
	}
	return r.t, r.t.Name()
}

func (r *relay) startSubtest(name string) {
	s := &subtest{result: make(chan string, 1), ended: make(chan struct{})}
	parent, parentName := r.owner(name)
	started := make(chan *testing.T)
	go func() {
		defer close(s.ended)
		parent.Run(name[len(parentName)+1:], func(t *testing.T) {
			started <- t
			switch <-s.result {
			case "FAIL":
				t.Fail()
			case "SKIP":
				t.SkipNow()
			}
		})
	}()
	select {
	case s.t = <-started:
		r.subtests[name] = s
	case <-s.ended: // not run, because of -failfast
	}
}

func (s *subtest) end(result string) {
	s.result <- result
	<-s.ended
}

// close ends the test with the result of the child. exit is nil if the child exited with
// status 0. The error says why there is no result.
func (r *relay) close(exit *exec.ExitError) error {
	if len(r.line) > 0 {
		r.take(string(r.line))
	}
	r.endReport()
	innermostFirst := func(a, b string) int { return cmp.Compare(len(b), len(a)) }
	for _, name := range slices.SortedFunc(maps.Keys(r.subtests), innermostFirst) {
		r.subtests[name].end("FAIL")
	}
	unexplained := exit != nil && r.result != "FAIL" && !r.outer
	if !r.reached || unexplained || exit != nil && exit.ExitCode() != 1 { // it may say what went wrong
		_, _ = r.stdout.Write(r.repeated)
	}
	const process = "the process with the simulated runtime"
	switch {
	case !r.reached:
		return fmt.Errorf("%s %s before %s called faultline there; up to that call a test must do the same in every process",
			process, describeExit(exit), r.t.Name())
	case unexplained && r.calls > 0:
		return fmt.Errorf("%s %s before %s had a result", process, describeExit(exit), r.t.Name())
	case unexplained:
		return fmt.Errorf("%s %s after %s passed", process, describeExit(exit), r.t.Name())
	case r.result == "FAIL":
		r.t.Fail()
	case r.result == "SKIP":
		r.t.SkipNow()
	}
	return nil
}
