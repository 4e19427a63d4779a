// Package stops hands the replay of faultline debug to the debugger: at the failure, at an event,
// at a log line, and where the replay departs from the recorded run.
//
// Its hooks run inside the simulation, often on a goroutine of a program. They must not change
// the run, so they start no goroutine and write no record.
package stops

import (
	"bytes"
	"fmt"
	"io"
	"reflect"
	"regexp"
	"runtime"
	"strings"
	"sync/atomic"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
)

// The Delve script of faultline debug reads these variables at a stop.
//
//faultline:allow package-var a debugger has no other way to the run
//nolint:unused // the script reads them
var (
	caller  string // the innermost line of the code under test on the stack, as path:line; empty if there is none
	callee  string // the check that is about to fail, as a location for Delve; empty at other stops
	hanging bool   // the stop is in an event that does not end, and on another goroutine
)

// Session is one replay under a debugger. All methods do nothing on a nil Session.
type Session struct {
	request  protocol.DebugRequest
	expected *artifact.Failure // nil if the recorded run has passed
	recorded recording
	out      io.Writer

	sim     *kernel.Sim
	event   uint64 // that has begun last
	failed  bool   // it has stopped at the failure
	differs bool   // it has stopped at a difference
	lines   map[stream][]byte
}

// stream is the standard output or error of a process.
type stream struct {
	node         *kernel.Node
	boot, number int
}

// New returns the session that replays a recorded run. It explains each stop on out.
func New(request protocol.DebugRequest, run *artifact.Artifact, out io.Writer) (*Session, error) {
	recorded, err := record(run)
	return &Session{request: request, expected: run.Report.Failure, recorded: recorded, out: out}, err
}

// Hook adds the hooks of the session to the configuration of a run. [Session.Begin] must follow.
func (s *Session) Hook(cfg *kernel.Config) {
	if s == nil {
		return
	}
	next := cfg.Switch
	cfg.Wrote = s.wrote
	cfg.Switch = func(n *kernel.Node) {
		if next != nil {
			next(n)
		}
		if s.sim.Event() == s.event {
			return
		}
		if s.event = s.sim.Event(); s.event == s.request.Event {
			s.stop("the start of the event")
		}
	}
}

// Begin tells the session the simulation that it has hooked.
func (s *Session) Begin(sim *kernel.Sim) {
	if s != nil {
		s.sim, s.event, s.failed, s.differs, s.lines = sim, 0, false, false, map[stream][]byte{}
	}
}

// wrote is called after each record, by the code that has written it.
func (s *Session) wrote() {
	if !s.differs && !s.recorded.hasRecordAt(s.sim.RecordCount()-1, s.sim.Event(), s.sim.Now()) {
		s.compare()
	}
	if f := s.sim.Failure(); f != nil {
		s.Fail(failure.Headline(f) + "\n" + f.Message)
	}
}

// Fail stops at the failure, unless the session already has. why describes the failure.
func (s *Session) Fail(why string) {
	if s != nil && !s.failed {
		s.failed = true
		s.stop("the failure: " + why)
	}
}

// BeforeCheck stops if the check of this name is about to fail, so that the user can step into
// it. check is its function.
func (s *Session) BeforeCheck(name string, check any) {
	if s == nil || s.expected == nil || s.expected.Check != name || s.expected.Event != s.sim.Event() {
		return
	}
	callee = location(check)
	s.stop(fmt.Sprintf("the check %q, which is about to fail: %s", name, s.expected.Message))
	callee = ""
}

// location returns what Delve calls a function. Only a regular expression can name every closure.
func location(function any) string {
	name := strings.TrimSuffix(runtime.FuncForPC(reflect.ValueOf(function).Pointer()).Name(), "-fm") // of a method value
	return "/^" + strings.NewReplacer("/", `\/`, `\[\.\.\.\]`, `\[.*\]`).Replace(regexp.QuoteMeta(name)) + "$/"
}

// Output takes what a program writes to a stream, and stops at the requested lines.
func (s *Session) Output(n *kernel.Node, number int, b []byte) {
	if s == nil || s.request.Log == "" || s.request.Node != "" && s.request.Node != n.Name() {
		return
	}
	from, text := stream{n, n.Boot(), number}, []byte(s.request.Log)
	for part := range bytes.Lines(b) {
		line := s.lines[from]
		stopped := bytes.Contains(line, text)
		if line = append(line, part...); !stopped && bytes.Contains(line, text) {
			s.stop(fmt.Sprintf("a log line of %s: %s", n.Name(), bytes.TrimSuffix(line, []byte("\n"))))
		}
		if s.lines[from] = line; bytes.HasSuffix(line, []byte("\n")) {
			delete(s.lines, from)
		}
	}
}

// hangTime is how long the event of a recorded hang runs before the session stops in it.
const hangTime = 2 * time.Second

// AwaitHang stops in the event that has not ended in the recorded run, because watchdogs rest under
// a debugger. It returns when it has stopped or done is closed. progress counts the events.
func (s *Session) AwaitHang(done <-chan struct{}, progress *atomic.Uint64) {
	if s == nil || s.expected == nil || s.expected.Kind != failure.KindTimeout && s.expected.Kind != simgo.KindLoop {
		return
	}
	const interval = 50 * time.Millisecond
	for ran := time.Duration(0); ran < hangTime; { // a pause in the debugger counts as one interval
		select {
		case <-done:
			return
		case <-time.After(interval):
		}
		if progress.Load() == s.expected.Event {
			ran += interval
		}
	}
	s.say("stopped in event %d, which does not end: %s", s.expected.Event, s.expected.Message)
	caller, hanging = "", true
	trap()
	hanging = false
}

// End stops at a failure that is known only after the run, or else at the end of the run. f may be nil.
func (s *Session) End(f *kernel.Failure) {
	if f != nil {
		s.Fail(failure.Headline(f) + "\n" + f.Message)
	} else if !s.failed {
		s.stop("the end of the run, which has passed")
	}
}

// Verdict says whether the run that has ended with this hash was the recorded run.
func (s *Session) Verdict(hash string) string {
	switch want := s.recorded.hash; {
	case want == hash:
		return "this was the recorded run: both have the trace hash " + hash
	case want == "" && !s.differs:
		return "this run matches the recorded run, as far as that was recorded"
	}
	return "this was NOT the recorded run; " + s.advice()
}

// compare stops if the run so far is not the recorded run.
func (s *Session) compare() {
	event, differs := s.recorded.firstDifference(s.sim)
	if s.differs = differs; differs {
		s.say("stopped because this run DIFFERS from the recorded run, from event %d on; %s", event, s.advice())
		caller = innermostCaller()
		trap()
	}
}

func (s *Session) advice() string {
	const changed = "the code or the environment of the test has changed since the artifact was made"
	if s.request.Optimized {
		return changed
	}
	return changed + ", or the run depends on compiler optimizations: then use faultline debug --optimized"
}

// stop explains a stop and hands over to the debugger.
func (s *Session) stop(at string) {
	if !s.differs {
		s.compare()
	}
	where, same := fmt.Sprintf("%v, event %d", s.sim.Now(), s.sim.Event()), "the same as"
	if n := s.sim.Current(); n != nil {
		where += ", node " + n.Name()
	}
	if s.differs {
		same = "DIFFERENT from"
	}
	s.say("stopped at %s\nnow: %s; the trace so far is %s the recorded trace", at, where, same)
	caller = innermostCaller()
	trap()
}

func (s *Session) say(format string, args ...any) {
	prefix := "faultline: "
	for line := range strings.SplitSeq(fmt.Sprintf(format, args...), "\n") {
		_, _ = fmt.Fprintln(s.out, prefix+artifact.Visible(strings.ReplaceAll(line, "\t", "    ")))
		prefix = "    "
	}
}

func innermostCaller() string {
	var pcs [128]uintptr
	frames := runtime.CallersFrames(pcs[:runtime.Callers(1, pcs[:])])
	for more := true; more; {
		var f runtime.Frame
		if f, more = frames.Next(); simgo.UnderTest(f) {
			return fmt.Sprintf("%s:%d", f.File, f.Line)
		}
	}
	return ""
}

//go:noinline
func trap() {
	runtime.Breakpoint()
	// faultline has stopped the replay, and the output of the test says why.
	// If your code is running, it is further up the stack. In a terminal, the command "mine" goes there.
}
