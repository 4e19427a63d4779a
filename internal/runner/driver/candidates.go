package driver

import (
	"encoding/json"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/driver/pool"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/shrinker"
	"github.com/hmdsefi/faultline/kernel"
)

// candidateRequest asks a worker to run a candidate for the shrinker.
type candidateRequest struct {
	Schedule json.RawMessage
	Options  shrinker.RunOptions
}

// candidateReply is a worker's answer. It is null if the test's process has to run the candidate.
type candidateReply struct {
	shrinker.Trial
	Hash  [32]byte      // of the trace
	Facts *kernel.Facts // of the failure, whose JSON lacks them

	HasViolations bool // only the test's process knows which causes of a workload's failure must stay
}

// tryCandidate runs a candidate in a worker, and returns the reply.
func (w *worker) tryCandidate(request *candidateRequest) *candidateReply {
	var reply *candidateReply
	if schedule, err := fault.ParseSchedule(request.Schedule, "candidate"); err == nil {
		w.T.Run("candidate", func(t *testing.T) {
			x := w.runner.forShrinker(t, run.Config{})(schedule, request.Options)
			if f := x.Failure; f == nil || !w.runner.leakedGoroutine && utf8.ValidString(f.Check+f.Message) { // JSON would change other text
				reply = &candidateReply{Trial: shrinker.TrialOf(x), Hash: x.End.Hash, HasViolations: len(x.Violations) > 0}
				if f != nil {
					reply.Facts = f.Facts
				}
			}
		})
	}
	return reply
}

// shrinkWorkers run candidates for the shrinker, beside the test's process. They start when shrinking
// has taken long enough. Each first replays the failure, and is used only if its trace is the same.
type shrinkWorkers struct {
	t       *testing.T
	count   int
	failing *fault.Schedule
	hash    [32]byte // of the trace of failing
	began   time.Time
	pool    *pool.Pool // nil until it pays off
	known   map[*pool.Worker]*shrinkWorker
}

// shrinkWorker is what is known of one worker.
type shrinkWorker struct {
	replay  *pool.Call // of the failure itself; nil once it is judged
	trusted bool       // it has replayed the failure
	last    *pool.Call // the latest candidate that it has got
}

// candidatesPerWorker lets a worker take a candidate while it runs one that nobody waits for.
const candidatesPerWorker = 2

// Count implements [shrinker.Workers].
func (w *shrinkWorkers) Count() int { return w.count }

// Start implements [shrinker.Workers].
func (w *shrinkWorkers) Start(c shrinker.Candidate) func() (shrinker.Trial, bool) {
	if w.pool == nil && time.Since(w.began) >= workersAfter {
		w.pool, w.known = pool.Start(w.t, pool.Options{Size: w.count}), map[*pool.Worker]*shrinkWorker{}
	}
	if w.pool == nil {
		return nil
	}
	free := w.pool.LeastBusy(candidatesPerWorker, w.trusts)
	if free == nil {
		return nil
	}
	call := sendCandidate(free, c)
	w.known[free].last = call
	return func() (shrinker.Trial, bool) {
		if calls, _ := free.Load(); w.known[free].last == call && calls > 1 { // the candidate before it may never end
			return shrinker.Trial{}, false
		}
		<-call.Finished()
		if reply := replyOf[candidateReply](call); reply != nil && !reply.HasViolations {
			if reply.Failure != nil {
				reply.Failure.Facts = reply.Facts
			}
			return reply.Trial, true
		}
		return shrinker.Trial{}, false
	}
}

// trusts reports whether a worker has replayed the failure. It asks a new worker to do that.
func (w *shrinkWorkers) trusts(p *pool.Worker) bool {
	known := w.known[p]
	if known == nil {
		known = &shrinkWorker{replay: sendCandidate(p, shrinker.Candidate{Schedule: w.failing})}
		w.known[p] = known
	}
	if known.replay != nil && known.replay.Done() {
		reply := replyOf[candidateReply](known.replay)
		known.replay, known.trusted = nil, reply != nil && reply.Hash == w.hash
	}
	return known.trusted
}

func sendCandidate(w *pool.Worker, c shrinker.Candidate) *pool.Call {
	return w.Send(request{Candidate: &candidateRequest{Schedule: c.Schedule.Encode(), Options: c.Options}}.encode())
}

// cleanupTime is how long a worker may take to finish its run and the cleanup of its test.
const cleanupTime = 5 * time.Second

// close ends the processes and waits for them.
func (w *shrinkWorkers) close() {
	if w.pool != nil {
		w.pool.Close(cleanupTime)
	}
}
