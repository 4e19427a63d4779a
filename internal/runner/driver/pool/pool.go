// Package pool runs workers: more processes of this test binary, which answer requests for one test.
// Seeds, candidates for shrinking and runs in a fresh process all use it. It does not know what a request means.
//
// While the test's process simulates ordinary programs, the package variables belong to those programs. So the
// goroutines of a pool only copy bytes, and the goroutine of the test makes all decisions.
package pool

import (
	"bufio"
	"context"
	"io"
	"math"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/runner/env"
	"github.com/hmdsefi/faultline/internal/testoutput"
	"github.com/hmdsefi/faultline/simgo/testbinary"
)

// Options say how to run the workers of a pool.
type Options struct {
	Size  int           // how many workers run at the same time
	Env   []string      // added to their environment
	Pause time.Duration // between two reads of a worker's output, because waking up for each reply slows down short runs
}

// Pool is a set of workers. Another worker replaces one that ends after it has answered a request.
type Pool struct {
	t    *testing.T
	opt  Options
	ctx  context.Context
	kill context.CancelFunc

	mu      sync.Mutex
	workers []*Worker // those that run or are starting
	closed  bool
	lost    []string
	changed chan struct{} // has a value if a worker got ready, answered or ended since the last Wait
	ended   sync.WaitGroup
}

// Worker is one process. The lock of its pool guards its fields.
type Worker struct {
	pool    *Pool
	ready   bool      // it waits for requests
	useful  bool      // it has answered a request
	gone    bool      // its process has ended
	open    []*Call   // in the order in which it answers them
	unsent  []byte    // requests that are not in its pipe yet
	wake    sync.Cond // for the goroutine that writes them
	printed []byte    // since the last reply
}

// Call is a request that a worker has got.
type Call struct {
	// Reply is the answer. It is nil if the worker has ended first. Both fields are set once the call is done.
	Reply []byte
	// Printed is what the worker has printed and logged during the call.
	Printed []byte

	done chan struct{}
}

// Done reports whether the worker has answered or ended.
func (c *Call) Done() bool {
	select {
	case <-c.done:
		return true
	default:
		return false
	}
}

// Finished returns a channel that is closed when the call is done.
func (c *Call) Finished() <-chan struct{} { return c.done }

// Start starts workers for a test. Each runs the test function up to its call of [Serve].
func Start(t *testing.T, opt Options) *Pool {
	p := &Pool{t: t, opt: opt, changed: make(chan struct{}, 1)}
	p.ctx, p.kill = context.WithCancel(context.Background())
	p.mu.Lock()
	defer p.mu.Unlock()
	for range opt.Size {
		p.add()
	}
	return p
}

// add starts a worker. The caller holds the lock.
func (p *Pool) add() {
	w := &Worker{pool: p}
	w.wake.L = &p.mu
	p.workers = append(p.workers, w)
	ctx, kill := context.WithCancel(p.ctx)
	cmd, err := testbinary.Again(ctx, p.t)
	var stdin io.WriteCloser
	if err == nil {
		stdin, err = cmd.StdinPipe()
	}
	if err != nil {
		kill()
		w.end(err)
		return
	}
	out := &pausing{Writer: &testoutput.Reader{Marked: true, Take: w.take}, pause: p.opt.Pause}
	cmd.Env = slices.Concat(cmd.Env, p.opt.Env, []string{env.WorkerVariable + "=" + p.t.Name()})
	cmd.Stdout, cmd.Stderr = out, out
	cmd.WaitDelay = time.Second // for processes that it leaves behind with the pipe
	p.ended.Go(func() { w.writeRequests(stdin) })
	p.ended.Go(func() {
		defer kill()
		defer time.AfterFunc(startTime, func() { w.killUnlessReady(kill) }).Stop()
		err := testbinary.Run(cmd)
		p.mu.Lock()
		defer p.mu.Unlock()
		w.end(err)
	})
}

// startTime is how long a worker may take until it waits for requests. The test may wait for
// something that its first process has, such as a lock.
const startTime = 10 * time.Second

func (w *Worker) killUnlessReady(kill func()) {
	w.pool.mu.Lock()
	defer w.pool.mu.Unlock()
	if !w.ready {
		kill()
	}
}

// end gives up the calls of a worker whose process has ended. The caller holds the lock.
func (w *Worker) end(err error) {
	p := w.pool
	w.gone = true
	w.wake.Signal()
	for _, c := range w.open {
		c.Printed = w.printed
		close(c.done)
	}
	w.open = nil
	p.workers = slices.DeleteFunc(p.workers, func(other *Worker) bool { return other == w })
	if !p.closed {
		p.lost = append(p.lost, w.describeEnd(err))
		if w.useful {
			p.add()
		}
	}
	p.noteChange()
}

func (w *Worker) describeEnd(err error) string {
	why := "it left"
	if err != nil {
		why = err.Error()
	}
	if printed := strings.TrimSpace(string(w.printed)); printed != "" && !w.ready {
		why += ": " + printed
	}
	return why
}

func (p *Pool) noteChange() {
	select {
	case p.changed <- struct{}{}:
	default:
	}
}

// writeRequests writes requests to the process until the pool is closed or the process has ended.
func (w *Worker) writeRequests(stdin io.WriteCloser) {
	defer func() { _ = stdin.Close() }()
	for data := w.nextRequests(); data != nil; data = w.nextRequests() {
		_, _ = stdin.Write(data) // if the process has ended, its calls have no reply
	}
}

// nextRequests waits for requests. It returns nil if there will be none.
func (w *Worker) nextRequests() (data []byte) {
	w.pool.mu.Lock()
	defer w.pool.mu.Unlock()
	for w.unsent == nil && !w.gone && !w.pool.closed {
		w.wake.Wait()
	}
	data, w.unsent = w.unsent, nil
	return data
}

// take takes a line of the worker. It leaves out what package testing reports of the worker's tests.
func (w *Worker) take(l testoutput.Line) {
	w.pool.mu.Lock()
	defer w.pool.mu.Unlock()
	switch {
	case l.Kind == testoutput.Text:
		w.printed = append(w.printed, l.Text...)
		return
	case l.Message.Kind == protocol.Ready:
		w.ready = true
	case l.Message.Kind == protocol.Reply && len(w.open) > 0:
		c := w.open[0]
		c.Reply, c.Printed = []byte(l.Message.Body), w.printed
		close(c.done)
		w.open, w.useful = w.open[1:], true
	default:
		return
	}
	w.printed = nil
	w.pool.noteChange()
}

// pausing pauses after each write, unless much is written.
type pausing struct {
	io.Writer
	pause time.Duration
}

func (p *pausing) Write(data []byte) (int, error) {
	if len(data) < 16<<10 {
		defer time.Sleep(p.pause)
	}
	return p.Writer.Write(data)
}

// Workers returns the workers that run or are starting.
func (p *Pool) Workers() []*Worker {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.Clone(p.workers)
}

// LeastBusy returns the worker with the fewest open calls, among those that are ready and fit. It returns nil if they
// all have the most calls. fits may be nil.
func (p *Pool) LeastBusy(most int, fits func(*Worker) bool) (free *Worker) {
	for _, w := range p.Workers() {
		if fits != nil && !fits(w) {
			continue
		}
		if calls, ready := w.Load(); ready && calls < most {
			free, most = w, calls
		}
	}
	return free
}

// Wait returns when a worker has got ready, answered or ended since the last call.
func (p *Pool) Wait() { <-p.changed }

// Load returns how many calls a worker has not answered yet, and whether it has started and still runs.
func (w *Worker) Load() (calls int, ready bool) {
	w.pool.mu.Lock()
	defer w.pool.mu.Unlock()
	return len(w.open), w.ready && !w.gone
}

// Send gives the worker a request, which is one line without a line end. It does not wait.
func (w *Worker) Send(request []byte) *Call {
	w.pool.mu.Lock()
	defer w.pool.mu.Unlock()
	c := &Call{done: make(chan struct{})}
	if w.gone || w.pool.closed {
		close(c.done)
		return c
	}
	w.open = append(w.open, c)
	w.unsent = append(append(w.unsent, request...), '\n')
	w.wake.Signal()
	return c
}

// Close ends the workers and waits for them. They have the grace time to answer their calls and to end their
// tests in good order. Workers that count coverage have as long as they need.
func (p *Pool) Close(grace time.Duration) {
	p.mu.Lock()
	p.closed = true
	for _, w := range p.workers {
		w.wake.Signal()
	}
	p.mu.Unlock()
	defer p.kill()
	if testing.CoverMode() == "" {
		defer time.AfterFunc(grace, p.kill).Stop()
	}
	p.ended.Wait()
}

// Lost says for each worker that has ended before Close why it has.
func (p *Pool) Lost() []string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.Clone(p.lost)
}

// Serve is the worker's side. It answers requests until they end, or until answer says that it was the last.
func Serve(answer func(request []byte) (reply []byte, last bool)) {
	out := os.Stdout // the code under test may replace it
	protocol.Send(out, protocol.Ready, "")
	in := bufio.NewScanner(os.Stdin)
	in.Buffer(nil, math.MaxInt)
	for last := false; !last && in.Scan(); {
		var reply []byte
		reply, last = answer(in.Bytes())
		protocol.Send(out, protocol.Reply, string(reply))
	}
}
