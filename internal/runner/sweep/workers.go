package sweep

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/runner/env"
	"github.com/hmdsefi/faultline/internal/suite"
	"github.com/hmdsefi/faultline/simgo/debugger"
	"github.com/hmdsefi/faultline/simgo/testbinary"
)

const (
	// inProcessSeeds is how many seeds run in the test's own process at least, so that what a
	// setup collects in variables outside of it covers that many.
	inProcessSeeds = 20
	// workersAfter is how much real time a sweep must have taken, and still have to take,
	// before processes of their own pay off.
	workersAfter = 200 * time.Millisecond
	// A worker has seeds for queueTime, so that it need not wait for the next one.
	queueTime               = 60 * time.Millisecond
	leastQueued, mostQueued = 2, 16
	// seedsAhead is how many seeds may be run ahead of the one whose turn it is.
	seedsAhead = 256
)

// workers are processes of this test binary that run seeds ahead of the test's own process.
// They only vouch for seeds that pass. The test's process runs all others itself: those that
// fail, and those of a worker that has ended.
//
// Either the workers run seeds, or the test's process does. While a simulation runs ordinary
// Go programs, the package variables are theirs, so nothing else may happen in its process.
type workers struct {
	t      *testing.T
	run    func(i int) artifact.Run
	lead   *leadRun
	queued int           // how many seeds each has
	pause  time.Duration // between two reads of its output

	mu         sync.Mutex
	changed    sync.Cond
	processors int // that each may use; 0 for all
	repeat     int // job of the test's process that a worker does again first; -1 for none
	next       int // first job that nobody has
	end        int // first job that is not there
	turn       int // job whose turn it is
	all        []*worker
	taken      map[int]*worker
	done       map[int]*verdict
	resting    bool
	closed     bool
	lost       []string // why workers ended early
	ended      sync.WaitGroup
}

// worker is one process.
type worker struct {
	of      *workers
	cmd     *exec.Cmd
	kill    context.CancelFunc
	stdin   io.WriteCloser
	jobs    []int // that it has, in its order
	line    []byte
	printed []byte // since the last verdict
	ready   bool   // it waits for seeds
	useful  bool   // it has run a seed
}

// width returns how many processes may run simulations at the same time. The tests of
// faultline test run side by side, and share the processors.
func (s *Sweep) width() int {
	return cmp.Or(s.env.Parallel, max(s.processors/max(suite.Tests(), 1), 1))
}

// startWorkers starts processes for the jobs from i on, if that pays off.
func (s *Sweep) startWorkers(i int) {
	seeds, left, took := i-len(s.jobs.first), s.jobs.len()-i, time.Since(s.seedsStart)
	width := s.width()
	if s.workers != nil || width < 2 || s.env.FullTrace || seeds < max(s.opt.InProcessSeeds, inProcessSeeds) ||
		took < workersAfter || took/time.Duration(seeds)*time.Duration(left) < workersAfter || debugger.Attached() {
		return
	}
	w := &workers{t: s.t, run: func(i int) artifact.Run { return s.jobs.at(i).run }, repeat: s.lead.repeat(), next: i, end: s.jobs.len(), turn: i,
		lead: s.lead, taken: map[int]*worker{}, done: map[int]*verdict{}}
	w.queued, w.pause = queueFor(took/time.Duration(seeds), width)
	w.changed.L = &w.mu
	s.workers = w
	for range width {
		p := &worker{of: w}
		w.all = append(w.all, p)
		w.ended.Go(p.run)
	}
}

// queueFor returns how many seeds each worker has, and how long its output may wait meanwhile.
func queueFor(perSeed time.Duration, workers int) (seeds int, pause time.Duration) {
	if seeds = min(int(queueTime/perSeed), mostQueued, seedsAhead/workers); seeds <= leastQueued {
		return leastQueued, 0
	}
	return seeds, time.Duration(seeds) * perSeed / 3
}

// run runs a worker, and others after it as long as they get something done.
func (p *worker) run() {
	for again := true; again; {
		err := p.start()
		if err == nil {
			err = testbinary.Run(p.cmd)
			p.kill()
		}
		again = p.lose(err)
	}
}

// start prepares the process of a worker.
func (p *worker) start() error {
	w := p.of
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.closed {
		return errClosed
	}
	ctx, kill := context.WithCancel(context.Background())
	cmd, err := testbinary.Again(ctx, w.t)
	if err != nil {
		kill()
		return err
	}
	cmd.Env = append(cmd.Env, env.WorkerVariable+"="+w.t.Name())
	cmd.Stdout, cmd.Stderr = p, p
	cmd.WaitDelay = time.Second // for processes that it leaves behind with the pipe
	p.cmd, p.kill = cmd, kill
	p.stdin, err = cmd.StdinPipe()
	time.AfterFunc(startTime, func() {
		w.mu.Lock()
		defer w.mu.Unlock()
		if p.cmd == cmd && !p.ready {
			kill()
		}
	})
	return err
}

// startTime is how long a worker may take until it waits for seeds. The test may wait for
// something that its first process has, such as a lock.
const startTime = 10 * time.Second

var errClosed = errors.New("no more workers are needed")

// lose gives up the jobs of a worker that has ended. It reports whether to start another one.
func (p *worker) lose(err error) (again bool) {
	w := p.of
	w.mu.Lock()
	defer w.mu.Unlock()
	defer w.changed.Broadcast()
	for _, i := range p.jobs {
		delete(w.taken, i)
	}
	if !w.closed {
		w.lost = append(w.lost, p.describeEnd(err))
	}
	if p.useful && !w.closed {
		*p = worker{of: w}
		return true
	}
	w.all = slices.DeleteFunc(w.all, func(q *worker) bool { return q == p })
	return false
}

func (p *worker) describeEnd(err error) string {
	why := "it left"
	if err != nil {
		why = err.Error()
	}
	if printed := strings.TrimSpace(string(p.printed)); printed != "" && !p.ready {
		why += ": " + printed
	}
	return why
}

// feed gives seeds to workers that have too few. The caller holds the lock.
func (w *workers) feed() {
	if w.closed || w.resting {
		return
	}
	for _, p := range w.all {
		if p.ready && w.repeat >= 0 {
			p.give(w.repeat)
			w.repeat = -1
		}
	}
	for n := range w.queued {
		for _, p := range w.all {
			if !p.ready || len(p.jobs) > n || w.next >= min(w.end, w.turn+seedsAhead) {
				continue
			}
			p.give(w.next)
			w.next++
		}
	}
}

// give gives a job to a worker. If it has ended, its jobs are given up.
func (p *worker) give(i int) {
	p.jobs = append(p.jobs, i)
	p.of.taken[i] = p
	_, _ = fmt.Fprintln(p.stdin, p.of.run(i))
}

// verdictOn returns what a worker has said about a job so far; nil for nothing.
func (w *workers) verdictOn(i int) *verdict {
	if w == nil {
		return nil
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.done[i]
}

// await returns the verdict on job i, whose turn it is. If there is none, or if it is a
// failure, the caller has to do the job, and the workers rest until the next call.
func (w *workers) await(i int) *verdict {
	if w == nil {
		return nil
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	for ; w.turn < i; w.turn++ { // subtests that -run has left out
		delete(w.done, w.turn)
	}
	w.resting = false
	w.feed()
	for w.done[i] == nil && (w.taken[i] != nil || i >= w.next && len(w.all) > 0) {
		w.changed.Wait()
	}
	v := w.done[i]
	delete(w.done, i)
	w.next = max(w.next, i+1)
	if v == nil || v.Failure != "" {
		w.resting = true
		for slices.ContainsFunc(w.all, func(p *worker) bool { return !p.ready || len(p.jobs) > 0 }) {
			w.changed.Wait()
		}
	}
	return v
}

// Write takes output of the process. Then it pauses, unless much is printed: waking up for each
// verdict would slow down short seeds.
func (p *worker) Write(b []byte) (int, error) {
	if len(b) < 16<<10 {
		defer time.Sleep(p.of.pause)
	}
	p.line = append(p.line, b...)
	for {
		line, rest, whole := bytes.Cut(p.line, []byte("\n"))
		if !whole {
			return len(b), nil
		}
		p.take(string(line))
		p.line = rest
	}
}

// take takes a line. What package testing reports of the worker's tests is left out.
func (p *worker) take(line string) {
	text, event, marked := strings.Cut(line, mark)
	if !marked {
		p.printed = append(append(p.printed, text...), '\n')
		return
	}
	p.printed = append(p.printed, text...)
	event = mark + event
	data, isVerdict := strings.CutPrefix(event, verdictMark)
	if !isVerdict && event != readyMark {
		return
	}
	w := p.of
	w.mu.Lock()
	defer w.mu.Unlock()
	if isVerdict {
		v := &verdict{output: p.printed}
		if err := json.Unmarshal([]byte(data), v); err != nil || len(p.jobs) == 0 {
			return // it is not from the worker
		}
		i := p.jobs[0]
		delete(w.taken, i)
		w.done[i], p.jobs, p.useful = v, p.jobs[1:], true
		p.considerLimit(i, v)
	} else {
		p.ready = true
		p.limit(w.processors)
	}
	p.printed = nil
	w.feed()
	w.changed.Broadcast()
}

// print prints what the run of a seed has printed in a worker, as if it had run here.
func (v *verdict) print(t *testing.T) {
	t.Helper()
	for line := range strings.Lines(string(v.output)) {
		if logged, ok := strings.CutPrefix(line, "    "); ok && testing.Verbose() {
			_, _ = io.WriteString(t.Output(), logged)
		} else {
			_, _ = io.WriteString(os.Stdout, line)
		}
	}
}

// leaveTime is how long workers may take to end their tests in good order.
const leaveTime = 200 * time.Millisecond

// close ends the workers and waits for them. Those that count coverage have to finish what
// they do.
func (w *workers) close() {
	if w == nil {
		return
	}
	w.mu.Lock()
	w.closed = true
	for _, p := range w.all {
		if p.stdin != nil {
			_ = p.stdin.Close()
		}
	}
	w.mu.Unlock()
	if testing.CoverMode() == "" {
		defer time.AfterFunc(leaveTime, w.killAll).Stop()
	}
	w.ended.Wait()
}

func (w *workers) killAll() {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, p := range w.all {
		if p.kill != nil {
			p.kill()
		}
	}
}

// reportLost says why workers ended early, as far as it cost time.
func (w *workers) reportLost(t *testing.T) {
	t.Helper()
	if w == nil || len(w.lost) == 0 {
		return
	}
	t.Logf("faultline: %s that ran seeds ended early, and this one ran their seeds: %s", human.Plural(len(w.lost), "process"), w.lost[0])
}
