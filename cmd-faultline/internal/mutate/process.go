package mutate

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/testoutput"
	"github.com/hmdsefi/faultline/simgo/testbinary"
)

// binary is the test binary with the switches.
type binary struct {
	path string
	dir  string // of its package
	temp string
}

// process says how to run one test function in a process of its own.
type process struct {
	protocol.Mutation
	pattern string // for -test.run
	mutants []*Mutant
	env     []string // overrides the user's
	// patience limits the time outside of runs, such as in package initializers. 0 sets no limit.
	patience time.Duration
	// endsAt reports whether a failure ends the process. If it is nil, none does.
	endsAt func(protocol.RunFailure) bool
	// begins is called before each run. It may be nil.
	begins func(protocol.RunName)
	// The process reads requests to repeat runs from input, and repeated gets its answers.
	input    io.Reader
	repeated func(protocol.Observation)
}

// outcome is what such a process has done.
type outcome struct {
	latest    protocol.RunName // the run that has begun last
	failures  []protocol.RunFailure
	summaries []protocol.RunsSummary

	// At most one of these three fields is set. It says why the process has ended early.
	failure    *protocol.RunFailure
	excess     *protocol.Excess
	hasCrashed bool

	isRunning bool // a test has begun its runs, and has not ended them
	hasFailed bool // the process has exited with an error
	output    []string
	cpu, real time.Duration
}

// isCutShort reports whether the process has not come to its end.
func (o *outcome) isCutShort() bool { return o.failure != nil || o.excess != nil || o.hasCrashed }

// differs reports whether a run has had another behavior than its record. mayBeOrder says that the order of goroutines
// could explain that.
func (o *outcome) differs() (differs, mayBeOrder bool) {
	mayBeOrder = true
	for _, s := range o.summaries {
		if s.Differs {
			differs, mayBeOrder = true, mayBeOrder && s.HasPrograms
		}
	}
	return differs, differs && mayBeOrder
}

// settings keep a process to its own runs, on one processor. It goes on after a known failure.
var settings = []string{
	"GOMAXPROCS=1",
	"FAULTLINE_PARALLEL=1",
	"FAULTLINE_KEEP_GOING=1",
	"FAULTLINE_SHRINK=off",
	"FAULTLINE_ARTIFACTS=off",
	"FAULTLINE_RESULTS=",
	"FAULTLINE_COVERAGE=",
	"GITHUB_ACTIONS=",
}

// run runs the process. The error says that it could not run, or was interrupted.
func (b *binary) run(ctx context.Context, p process) (*outcome, error) {
	temp, err := os.MkdirTemp(b.temp, "") // a process that is killed cannot clean up
	if err != nil {
		return nil, err
	}
	defer func() { _ = os.RemoveAll(temp) }()
	running, kill := context.WithCancelCause(ctx)
	defer kill(nil)

	l := &listener{process: p, kill: kill}
	l.awaitRuns()
	defer l.stopWaiting()
	out := &testoutput.Reader{Marked: true, Take: l.take}
	cmd := exec.CommandContext(running, b.path, "-test.run="+p.pattern, "-test.v=test2json", "-test.parallel=1", "-test.paniconexit0")
	cmd.Dir, cmd.Stdin, cmd.Stdout, cmd.Stderr, cmd.WaitDelay = b.dir, p.input, out, out, time.Second
	cmd.Env = slices.Concat(cmd.Environ(), settings, p.env, []string{"TMPDIR=" + temp, p.Environment(), switchSetting(p.mutants...)})
	began := time.Now()
	err = testbinary.Run(cmd)
	out.Flush()
	if cmd.ProcessState == nil || ctx.Err() != nil {
		return nil, errors.Join(ctx.Err(), err)
	}
	o := &l.outcome
	o.cpu, o.real = cmd.ProcessState.UserTime()+cmd.ProcessState.SystemTime(), time.Since(began)
	o.hasFailed = !cmd.ProcessState.Success()
	switch {
	case o.isCutShort():
	case errors.Is(context.Cause(running), errNoRun):
		o.excess = &protocol.Excess{IsFaultless: true}
	case wasSignaled(cmd.ProcessState):
		return nil, fmt.Errorf("the test was ended from outside: %w", err)
	default:
		o.hasCrashed = o.hasFailed && !l.hasSummary
	}
	return o, nil
}

func switchSetting(mutants ...*Mutant) string {
	var numbers []string
	for _, m := range mutants {
		numbers = append(numbers, strconv.Itoa(m.number))
	}
	return protocol.SwitchVariable + "=" + strings.Join(numbers, " ")
}

// wasSignaled reports whether somebody has asked a process to end. An interrupt reaches the test before it cancels our context.
func wasSignaled(state *os.ProcessState) bool {
	return state.String() == "signal: interrupt" || state.String() == "signal: terminated"
}

var errNoRun = errors.New("the test hangs outside of its runs")

// listener follows the output of a process, and kills the process as soon as its outcome is clear.
type listener struct {
	process
	outcome
	kill       context.CancelCauseFunc
	timer      *time.Timer // runs outside of runs; may be nil
	hasSummary bool        // package testing has printed its last line
}

func (l *listener) awaitRuns() {
	if l.stopWaiting(); l.patience > 0 {
		l.timer = time.AfterFunc(l.patience, func() { l.kill(errNoRun) })
	}
}

func (l *listener) stopWaiting() {
	if l.timer != nil {
		l.timer.Stop()
	}
}

// mostLines is how much of the output is kept. The beginning of a crash says the most.
const mostLines = 200

func (l *listener) take(line testoutput.Line) {
	switch {
	case l.isCutShort():
	case line.Kind == testoutput.Message:
		l.takeMessage(line.Message)
	case line.Kind == testoutput.Summary:
		l.hasSummary = true
	case line.Kind == testoutput.Text && len(l.output) < mostLines:
		l.output = append(l.output, strings.TrimRight(line.Text, "\n"))
	}
}

func (l *listener) takeMessage(m protocol.Message) {
	switch m.Kind {
	case protocol.RunBegins:
		l.stopWaiting()
		l.latest, l.isRunning, l.output = decode[protocol.RunName](m), true, nil
		if l.begins != nil {
			l.begins(l.latest)
		}
	case protocol.RunFailed:
		f := decode[protocol.RunFailure](m)
		if l.failures = append(l.failures, f); l.endsAt != nil && l.endsAt(f) {
			l.failure = &f
		}
	case protocol.Overrun:
		l.excess = new(decode[protocol.Excess](m))
	case protocol.Repeated:
		l.repeated(decode[protocol.Observation](m))
	case protocol.RunsEnded:
		l.awaitRuns()
		l.summaries, l.isRunning = append(l.summaries, decode[protocol.RunsSummary](m)), false
	}
	if l.isCutShort() {
		l.kill(nil)
	}
}

// decode returns the body of a message. A process that dies can leave half a line, and its exit then says enough.
func decode[T any](m protocol.Message) (body T) {
	_ = json.Unmarshal([]byte(m.Body), &body)
	return body
}
