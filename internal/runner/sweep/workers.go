package sweep

import (
	"cmp"
	"io"
	"os"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/runner/sweep/pool"
	"github.com/hmdsefi/faultline/internal/testoutput"
	"github.com/hmdsefi/faultline/simgo/debugger"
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

// workers run seeds ahead of the test's own process. They only vouch for seeds that pass. The test's
// process runs all other seeds itself: those that fail, and those of a worker that has ended.
//
// Either the workers run seeds, or the test's process does, because they share the processors.
type workers struct {
	pool   *pool.Pool
	run    func(i int) artifact.Run
	queued int // how many seeds each worker has

	next  int                // first job that nobody has
	end   int                // first job that is not there
	turn  int                // job whose turn it is
	calls map[int]*pool.Call // by job

	// A simulation uses one processor. With more, the Go runtime wakes threads for the garbage collector and
	// for each run, and takes the processors of the other workers. So each worker limits GOMAXPROCS to its
	// share. Callbacks could notice that, so one worker first tries the limit with the first seed.
	lead       *leadRun
	repeat     *pool.Call // runs the first seed again
	repeated   *verdict   // its answer
	trial      *pool.Call // runs the first seed with the limit; nil again once it is judged
	share      int        // the limit
	processors int        // that each worker may use; 0 for all
}

// width returns how many processes may run simulations at the same time. The tests of
// faultline test run side by side, and share the processors. Workers would not know which failures are known.
func (s *Sweep) width() int {
	shares := 1
	if o := s.opt.Ordinary; o != nil {
		shares = max(o.Shares, 1)
	}
	if !s.known().Empty() {
		return 1
	}
	return cmp.Or(s.env.Parallel, max(s.processors/shares, 1))
}

// startWorkers starts processes for the jobs from i on, if that pays off.
func (s *Sweep) startWorkers(i int) {
	seeds, left, took := i-len(s.jobs.first), s.jobs.len()-i, time.Since(s.seedsStart)
	width := s.width()
	if s.workers != nil || width < 2 || s.env.FullTrace || seeds < max(s.opt.InProcessSeeds, inProcessSeeds) {
		return
	}
	paysOff := took >= workersAfter && took/time.Duration(seeds)*time.Duration(left) >= workersAfter
	if !paysOff || debugger.Attached() {
		return
	}
	queued, pause := queueFor(took/time.Duration(seeds), width)
	s.workers = &workers{
		pool:   pool.Start(s.t, pool.Options{Size: width, Pause: pause}),
		run:    func(i int) artifact.Run { return s.jobs.at(i).run },
		queued: queued,
		next:   i,
		end:    s.jobs.len(),
		turn:   i,
		calls:  map[int]*pool.Call{},
		lead:   s.lead,
		share:  max(runtime.GOMAXPROCS(0)/width, 1),
	}
}

// queueFor returns how many seeds each worker has, and how long its output may wait meanwhile.
func queueFor(perSeed time.Duration, workers int) (seeds int, pause time.Duration) {
	if seeds = min(int(queueTime/perSeed), mostQueued, seedsAhead/workers); seeds <= leastQueued {
		return leastQueued, 0
	}
	return seeds, time.Duration(seeds) * perSeed / 3
}

// feed gives seeds to workers that have too few.
func (w *workers) feed() {
	all := w.pool.Workers()
	for n := range w.queued {
		for _, p := range all {
			switch calls, ready := p.Load(); {
			case !ready || calls > n:
			case w.lead != nil && w.repeat == nil:
				w.repeat = w.send(p, w.lead.index, 0)
			case w.wantsTrial():
				w.trial = w.send(p, w.lead.index, w.share)
			case w.next < min(w.end, w.turn+seedsAhead):
				w.calls[w.next] = w.send(p, w.next, w.processors)
				w.next++
			}
		}
	}
}

// send gives job i to a worker.
func (w *workers) send(p *pool.Worker, i, processors int) *pool.Call {
	return send(p, request{Run: w.run(i).String(), Processors: processors})
}

// limitAfter is how many seeds must be left for a trial of the limit on processors to pay off.
const limitAfter = 20

// wantsTrial reports whether to try the limit on processors now: the first seed is the same in a worker without it.
func (w *workers) wantsTrial() bool {
	untried := w.trial == nil && w.share > 0 && w.share < runtime.GOMAXPROCS(0)
	return untried && w.end-w.next >= limitAfter && w.sameAsLead(w.leadVerdict())
}

// judgeTrial limits all workers if the limit has changed nothing in the first seed.
func (w *workers) judgeTrial() {
	if w.trial == nil || !w.trial.Done() {
		return
	}
	if w.sameAsLead(verdictOf(w.trial)) {
		w.processors = w.share
	}
	w.trial, w.share = nil, 0
}

func (w *workers) sameAsLead(v *verdict) bool { return v != nil && v.End.Hash == w.lead.end.Hash }

// leadVerdict returns what a worker has said about the first seed so far; nil for nothing.
func (w *workers) leadVerdict() *verdict {
	if w == nil {
		return nil
	}
	if w.repeated == nil && w.repeat != nil && w.repeat.Done() {
		w.repeated = verdictOf(w.repeat)
	}
	return w.repeated
}

// await returns the verdict on job i, whose turn it is. If there is none, or if it is a
// failure, the caller has to do the job, and the workers rest until the next call.
func (w *workers) await(i int) *verdict {
	if w == nil {
		return nil
	}
	for ; w.turn < i; w.turn++ { // subtests that -run has left out
		delete(w.calls, w.turn)
	}
	w.next = max(w.next, i)
	for {
		w.judgeTrial()
		if w.feed(); !w.willAnswer(i) {
			break
		}
		w.pool.Wait()
	}
	v := verdictOf(w.calls[i])
	delete(w.calls, i)
	w.next = max(w.next, i+1)
	if v == nil || v.Failure != "" {
		for slices.ContainsFunc(w.pool.Workers(), isBusy) {
			w.pool.Wait()
		}
	}
	return v
}

// willAnswer reports whether a verdict on job i is still to come.
func (w *workers) willAnswer(i int) bool {
	if c := w.calls[i]; c != nil {
		return !c.Done()
	}
	return i >= w.next && len(w.pool.Workers()) > 0
}

func isBusy(p *pool.Worker) bool {
	calls, ready := p.Load()
	return calls > 0 || !ready
}

// verdictOf returns the verdict in a call that is done; nil if it has none.
func verdictOf(c *pool.Call) *verdict {
	v := replyOf[verdict](c)
	if v != nil {
		v.output = c.Printed
	}
	return v
}

// print prints what the run of a seed has printed in a worker, as if it had run here.
func (v *verdict) print(t *testing.T) {
	t.Helper()
	for line := range strings.Lines(string(v.output)) {
		if logged, ok := strings.CutPrefix(line, testoutput.Indent); ok && testing.Verbose() {
			_, _ = io.WriteString(t.Output(), logged)
		} else {
			_, _ = io.WriteString(os.Stdout, line)
		}
	}
}

// leaveTime is how long workers may take to end their tests in good order.
const leaveTime = 200 * time.Millisecond

// close ends the workers and waits for them.
func (w *workers) close() {
	if w != nil {
		w.pool.Close(leaveTime)
	}
}

// reportLost says why workers ended early, as far as it cost time.
func (w *workers) reportLost(t *testing.T) {
	t.Helper()
	if w == nil {
		return
	}
	if lost := w.pool.Lost(); len(lost) > 0 {
		t.Logf("faultline: %s that ran seeds ended early, and this one ran their seeds: %s", human.Plural(len(lost), "process"), lost[0])
	}
}
