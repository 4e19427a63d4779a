package driver

import (
	"cmp"
	"io"
	"os"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/runner/driver/pool"
	"github.com/hmdsefi/faultline/internal/runner/search"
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

// workers make runs ahead of the test's own process. They only vouch for runs that pass. The test's
// process makes all other runs itself: those that fail, and those of a worker that has ended.
//
// Either the workers make runs, or the test's process does, because they share the processors.
type workers struct {
	pool      *pool.Pool
	queued    int                   // how many runs each worker has
	ahead     []callAhead           // in the order of the plan
	displaced map[string]*pool.Call // the calls that were ahead when the plan changed its order, by their names
	sharedDir string                // has the reference runs; may be empty
	waits     *waits
	passed    passedRuns // has the runs that pins have made already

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

// callAhead is a run that a worker has got.
type callAhead struct {
	name string
	call *pool.Call
}

// pace measures the real time of the runs in the test's own process.
type pace struct {
	runs int
	took time.Duration
}

func (p *pace) add(took time.Duration) {
	p.runs++
	p.took += took
}

func (p *pace) perRun() time.Duration { return max(p.took/time.Duration(max(p.runs, 1)), 1) }

// width returns how many processes may run simulations at the same time.
func (c *State) width() int {
	if c.policy.IsKnown != nil {
		return 1
	}
	return cmp.Or(c.Env.Parallel, max(c.processors/max(c.policy.Shares, 1), 1))
}

// askWorkers returns a worker's verdict on the next run. It returns nil if this process has to make the run.
func (l *loop) askWorkers(r *search.Run) *verdict {
	if v := l.sweep.passedNearby.verdictOn(r); v != nil {
		l.Summary.SharedRuns++
		return v
	}
	if v := l.sweep.mutation.verdictOn(r); v != nil && !l.mayJudgeOtherwise(v) {
		return v
	}
	if !l.mayRunElsewhere(r) {
		return nil
	}
	if l.sweep.workers == nil && l.workersPayOff() {
		width := l.width()
		queued, pause := queueFor(l.pace.perRun(), width)
		l.sweep.workers = &workers{
			pool:      pool.Start(l.T, pool.Options{Size: width, Pause: pause}),
			queued:    queued,
			displaced: map[string]*pool.Call{},
			waits:     &l.sweep.waits,
			passed:    l.sweep.passedNearby,
			lead:      l.sweep.lead,
			share:     max(runtime.GOMAXPROCS(0)/width, 1),
		}
		if references := l.policy.References; references != nil {
			l.sweep.workers.sharedDir = l.T.TempDir()
			references.Share(l.sweep.workers.sharedDir)
		}
	}
	if v := l.sweep.workers.await(l.plan); v != nil && !l.mayJudgeOtherwise(v) {
		return v
	}
	return nil
}

// mayJudgeOtherwise reports whether a verdict depends on which failures its process had confirmed.
// Only the confirmations of the test's own process count, so the number of workers changes no verdict.
func (l *loop) mayJudgeOtherwise(v *verdict) bool {
	if v.WasOverdue && l.sweep.waits.patience > 0 || l.sweep.isNewBaseline(v.Baseline) {
		return true
	}
	return slices.ContainsFunc(v.Outcome.References.Suspicions, func(suspicion string) bool {
		return v.Failure != "" || l.policy.References.HasConfirmed(suspicion)
	})
}

// mayRunElsewhere reports whether a worker may make a run.
func (l *loop) mayRunElsewhere(r *search.Run) bool {
	switch {
	case l.plan.Waiting() == 0 || l.Env.FullTrace || l.sweep.onlyFinds:
		return false
	case r.Kind == search.Random:
		return r.Index >= max(l.Options.InProcessSeeds, inProcessSeeds)
	}
	return l.Options.InProcessSeeds == 0 || l.Env.OnlySites()
}

// isPortable reports whether the plan needs no more of a run than a verdict has. The first seed shows what the system is.
func (l *loop) isPortable(r *search.Run) bool {
	return l.plan.Waiting() > 0 && (r.Kind == search.Systematic || r.Kind == search.Random && r.Index > 0)
}

// workersPayOff reports whether the runs have taken long enough for workers, and will go on for long enough.
func (l *loop) workersPayOff() bool {
	isLong := l.pace.took >= workersAfter && time.Duration(l.plan.Waiting()) > workersAfter/l.pace.perRun()
	return isLong && l.width() > 1 && !debugger.Attached()
}

// queueFor returns how many seeds each worker has, and how long its output may wait meanwhile.
func queueFor(perSeed time.Duration, workers int) (seeds int, pause time.Duration) {
	if seeds = min(int(queueTime/perSeed), mostQueued, seedsAhead/workers); seeds <= leastQueued {
		return leastQueued, 0
	}
	return seeds, time.Duration(seeds) * perSeed / 3
}

// feed gives the plan's next runs to workers that have too few.
func (w *workers) feed(plan *search.Plan) {
	for {
		switch p := w.pool.LeastBusy(w.queued, nil); {
		case p == nil:
			return
		case w.lead != nil && w.repeat == nil:
			w.repeat = w.send(p, request{Run: w.lead.job.run.String()})
		case w.wantsTrial(plan.Waiting() - len(w.ahead)):
			w.trial = w.send(p, request{Run: w.lead.job.run.String(), Processors: w.share})
		case len(w.ahead) < min(plan.Affordable(), seedsAhead):
			w.ahead = append(w.ahead, w.callFor(plan.Ahead(len(w.ahead)), p))
		default:
			return
		}
	}
}

// callFor sends a run to a worker, unless some worker has got it before.
func (w *workers) callFor(r *search.Run, p *pool.Worker) callAhead {
	name := r.Name.String()
	if w.passed.has(r) {
		return callAhead{name: name} // the driver never waits for it
	}
	if call := w.displaced[name]; call != nil {
		delete(w.displaced, name)
		return callAhead{name, call}
	}
	next := requestOf(r)
	next.Processors, next.Patience = w.processors, w.waits.patience
	return callAhead{name, w.send(p, next)}
}

func (w *workers) send(p *pool.Worker, r request) *pool.Call {
	r.SharedDir = w.sharedDir
	return p.Send(r.encode())
}

// limitAfter is how many seeds must be left for a trial of the limit on processors to pay off.
const limitAfter = 20

// wantsTrial reports whether to try the limit on processors now: the first seed is the same in a worker without it.
func (w *workers) wantsTrial(left int) bool {
	untried := w.trial == nil && w.share > 0 && w.share < runtime.GOMAXPROCS(0)
	return untried && left >= limitAfter && w.sameAsLead(w.leadVerdict())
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

// await returns the verdict on the plan's next run. If there is none, or if it is a
// failure, the caller has to make the run, and the workers rest until the next call.
func (w *workers) await(plan *search.Plan) (v *verdict) {
	if w == nil {
		return nil
	}
	if len(w.ahead) > 0 && w.ahead[0].name != plan.Next().Name.String() {
		for _, c := range w.ahead {
			w.displaced[c.name] = c.call
		}
		w.ahead = nil
	}
	for {
		w.judgeTrial()
		w.feed(plan)
		if !w.willAnswer() {
			break
		}
		w.pool.Wait()
	}
	if len(w.ahead) > 0 {
		v, w.ahead = verdictOf(w.ahead[0].call), w.ahead[1:]
	}
	if v == nil || v.Failure != "" {
		for slices.ContainsFunc(w.pool.Workers(), isBusy) {
			w.pool.Wait()
		}
	}
	return v
}

// willAnswer reports whether a verdict on the next run is still to come.
func (w *workers) willAnswer() bool {
	if len(w.ahead) > 0 {
		return !w.ahead[0].call.Done()
	}
	return len(w.pool.Workers()) > 0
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
