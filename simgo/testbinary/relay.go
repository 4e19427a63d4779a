package testbinary

import (
	"cmp"
	"flag"
	"fmt"
	"io"
	"maps"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/testoutput"
	"github.com/hmdsefi/faultline/internal/testpattern"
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
	reader   testoutput.Reader
	summary  []byte // may be the last lines, which are left out
	repeated []byte // printed while t does what it does in this process too
	reached  bool   // t has come as far as in this process
	calls    int    // of Continue, less those whose end was reported
	result   string // PASS, FAIL or SKIP once t has ended in the child
	outer    bool   // a test that t is a subtest of has failed in the child

	failedEarly bool // another test has failed before t had come as far as in this process

	ifStopped stopText // see PrintIfStopped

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
	r := &relay{t: t, stdout: stdout, verbose: testing.Verbose(), subtests: map[string]*subtest{}}
	r.reader = testoutput.Reader{Marked: r.verbose, Take: r.take}
	return r
}

// Write takes output of the child.
func (r *relay) Write(p []byte) (int, error) { return r.reader.Write(p) }

// take takes a line.
func (r *relay) take(l testoutput.Line) {
	if l.Kind == testoutput.Summary {
		r.summary = append(r.summary, l.Text...)
		return
	}
	if before := string(r.summary); before != "" { // these were not the last lines
		r.summary = nil
		r.print(before)
	}
	if l.Result == testoutput.Fail && !r.logged && !testpattern.Contains(l.Test, r.t.Name()) {
		r.failedEarly = true
	}
	switch {
	case l.Kind == testoutput.Message:
		r.takeMessage(l.Message)
	case !r.verbose:
		r.takeReport(l)
	case l.Kind == testoutput.Text:
		r.takeLog(l.Text)
	default:
		r.takeMarked(l)
	}
}

// takeMarked takes a report of package testing from a child that runs with -test.v=test2json.
func (r *relay) takeMarked(l testoutput.Line) {
	if !r.reached {
		r.print(l.Text)
	}
	r.current = l.Test
	switch {
	case l.Kind == testoutput.Start && r.reached && strings.HasPrefix(l.Test, r.t.Name()+"/"):
		r.startSubtest(l.Test)
	case l.Key == protocol.SiteAttribute && flag.Lookup("test.v").Value.String() != "test2json": // the log lists the sites
	case l.Kind == testoutput.Attr && r.reached:
		t, _ := r.owner(l.Test)
		t.Attr(l.Key, l.Value)
	case l.Kind == testoutput.Result:
		r.setResult(l.Test, l.Result)
		if s := r.subtests[l.Test]; s != nil {
			s.end(l.Result)
			delete(r.subtests, l.Test)
		}
	}
}

// takeLog takes text of a child that runs with -test.v=test2json. What a test logs is
// indented.
func (r *relay) takeLog(text string) {
	logged, ok := strings.CutPrefix(text, testoutput.Indent)
	switch {
	case !ok || !r.reached:
		r.print(text)
	case testpattern.Contains(r.t.Name(), r.current):
		t, _ := r.owner(r.current)
		_, _ = io.WriteString(t.Output(), logged)
	}
}

// takeMessage takes a message of the child. It passes notices on.
func (r *relay) takeMessage(m protocol.Message) {
	switch own := m.Body == r.t.Name(); {
	case m.Kind == protocol.IfStopped:
		if text, err := strconv.Unquote(m.Body); err == nil { // the child can die within the line
			r.ifStopped.set(text)
		}
	case m.Kind != protocol.Reached && m.Kind != protocol.ReachedInLog && m.Kind != protocol.Over:
		protocol.Notify(m.Kind, m.Body)
	case !own:
	case m.Kind == protocol.Reached:
		r.calls++
		if !r.reached {
			r.reached = true
			if r.failedEarly { // it did not fail in this process
				r.print(string(r.repeated))
			}
			r.repeated = nil
		}
	case m.Kind == protocol.Over:
		r.calls--
	default:
		if !r.logged && !r.failedEarly {
			r.log = nil
		}
		r.logged = true
	}
}

// takeReport takes a line of a child that runs without -v.
func (r *relay) takeReport(l testoutput.Line) {
	line := l.Text
	if l.Kind == testoutput.Result && r.setResult(l.Test, l.Result) {
		if l.Test == r.t.Name() {
			r.report = strings.Repeat(testoutput.Indent, l.Depth+1)
		}
		return
	}
	switch {
	case r.report != "" && strings.HasPrefix(line, r.report):
		r.log = append(r.log, line[len(r.report):]...)
	case r.outer && strings.HasPrefix(line, testoutput.Indent): // the log of a test that t is a subtest of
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
		r.outer = r.outer || result == testoutput.Fail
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
		parent, _, ok := strings.CutLast(name, "/")
		if !ok {
			break
		}
		name = parent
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
			case testoutput.Fail:
				t.Fail()
			case testoutput.Skip:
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
	r.reader.Flush()
	r.ifStopped.flush()
	r.endReport()
	innermostFirst := func(a, b string) int { return cmp.Compare(len(b), len(a)) }
	for _, name := range slices.SortedFunc(maps.Keys(r.subtests), innermostFirst) {
		r.subtests[name].end(testoutput.Fail)
	}
	unexplained := exit != nil && r.result != testoutput.Fail && !r.outer
	if !r.reached || unexplained || exit != nil && exit.ExitCode() != 1 { // it may say what went wrong
		_, _ = r.stdout.Write(r.repeated)
	}
	if !r.reached || unexplained {
		protocol.Notify(protocol.ChildCrashed, describeExit(exit))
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
	case r.result == testoutput.Fail:
		r.t.Fail()
	case r.result == testoutput.Skip:
		r.t.SkipNow()
	}
	return nil
}
