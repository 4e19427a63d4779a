package sweep

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"io"
	"math"
	"sync"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/env"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/shrinker"
	"github.com/hmdsefi/faultline/simgo/testbinary"
)

// candidateMark begins a line that gives a worker a candidate in place of a seed.
const candidateMark = "candidate "

// candidateRequest is the rest of that line.
type candidateRequest struct {
	Schedule json.RawMessage
	Options  shrinker.RunOptions
}

// candidateReply is a worker's answer. It is null if the test's process has to run the candidate.
type candidateReply struct {
	shrinker.Trial
	Hash [32]byte // of the trace
}

// tryCandidate runs a candidate in a worker, and returns the reply.
func (s *Sweep) tryCandidate(line string) *candidateReply {
	var request candidateRequest
	if err := json.Unmarshal([]byte(line), &request); err != nil {
		s.t.Fatal(err)
	}
	var reply *candidateReply
	if schedule, err := fault.ParseSchedule(request.Schedule, "candidate"); err == nil {
		s.t.Run("candidate", func(t *testing.T) {
			x := shrinker.NewRunner(s.opt.Execute, run.Config{}, func(seed uint64) { s.seedCrypto(t, seed) }, s.deadline)(schedule, request.Options)
			s.leakedGoroutine = x.TimeoutReason != ""
			if f := x.Failure; f == nil || !s.leakedGoroutine && utf8.ValidString(f.Check+f.Message) { // JSON would change other text
				reply = &candidateReply{shrinker.Trial{Failure: f, Work: x.Work()}, x.End.Hash}
			}
		})
	}
	return reply
}

// shrinkWorkers are processes of this test binary that run candidates for the shrinker. They start
// when shrinking has taken long enough. Each first replays the failure, and is used only if its
// trace is the same.
//
// The test's process runs candidates too. Meanwhile its package variables can be those of a
// simulated program, so the goroutines here only copy bytes.
type shrinkWorkers struct {
	t       *testing.T
	count   int
	failing *fault.Schedule
	hash    [32]byte // of the trace of failing
	began   time.Time
	all     []*shrinkWorker
	stop    context.CancelFunc
	ended   sync.WaitGroup
}

// shrinkWorker is one of these processes.
type shrinkWorker struct {
	requests chan []byte
	pending  chan chan []byte // for the replies that are still to come, in their order
	replay   chan []byte      // for the reply to the failure itself
	last     chan []byte      // for the reply to the last request
	trusted  bool             // it has replayed the failure, and answered since
}

// candidatesPerWorker lets a worker take a candidate while it runs one that nobody waits for.
const candidatesPerWorker = 2

// Count implements [shrinker.Workers].
func (w *shrinkWorkers) Count() int { return w.count }

// Start implements [shrinker.Workers].
func (w *shrinkWorkers) Start(c shrinker.Candidate) func() (shrinker.Trial, bool) {
	if w.stop == nil && time.Since(w.began) >= workersAfter {
		w.launch()
	}
	var free *shrinkWorker
	for _, p := range w.all {
		if len(p.replay) > 0 {
			reply := decodeReply(<-p.replay)
			p.trusted = reply != nil && reply.Hash == w.hash
		}
		if n := len(p.pending); p.trusted && n < candidatesPerWorker && (free == nil || n < len(free.pending)) {
			free = p
		}
	}
	if free == nil {
		return nil
	}
	answer := free.send(c)
	return func() (shrinker.Trial, bool) {
		if free.last == answer && len(free.pending) > 1 { // the candidate before it may never end
			return shrinker.Trial{}, false
		}
		data, alive := <-answer
		free.trusted = free.trusted && alive
		if reply := decodeReply(data); reply != nil {
			return reply.Trial, true
		}
		return shrinker.Trial{}, false
	}
}

// launch starts the processes. Shrinking does without those that cannot start.
func (w *shrinkWorkers) launch() {
	ctx, stop := context.WithCancel(context.Background())
	w.stop = stop
	for range w.count {
		cmd, err := testbinary.Again(ctx, w.t)
		if err != nil {
			return
		}
		stdin, err := cmd.StdinPipe()
		if err != nil {
			return
		}
		output, printed := io.Pipe()
		cmd.Env = append(cmd.Env, env.WorkerVariable+"="+w.t.Name())
		cmd.Stdout, cmd.WaitDelay = printed, time.Second
		p := &shrinkWorker{requests: make(chan []byte, candidatesPerWorker), pending: make(chan chan []byte, candidatesPerWorker)}
		p.replay = p.send(shrinker.Candidate{Schedule: w.failing})
		w.all = append(w.all, p)
		w.ended.Go(func() { _ = printed.CloseWithError(testbinary.Run(cmd)) })
		w.ended.Go(func() { p.read(output) })
		w.ended.Go(func() {
			for request := range p.requests {
				_, _ = stdin.Write(request) // if the process has ended, it has no reply
			}
			_ = stdin.Close()
		})
	}
}

// cleanupTime is how long a worker may take to finish its run and the cleanup of its test.
const cleanupTime = 5 * time.Second

// close ends the processes and waits for them.
func (w *shrinkWorkers) close() {
	if w.stop == nil {
		return
	}
	for _, p := range w.all {
		close(p.requests)
		close(p.pending)
	}
	defer w.stop()
	defer time.AfterFunc(cleanupTime, w.stop).Stop()
	w.ended.Wait()
}

// read passes on the replies in the output of the process. When the process has ended, read closes
// the channels of all other replies.
func (p *shrinkWorker) read(output io.Reader) {
	lines := bufio.NewScanner(output)
	lines.Buffer(nil, math.MaxInt)
	for lines.Scan() {
		if _, reply, ok := bytes.Cut(lines.Bytes(), []byte(verdictMark)); ok && len(p.pending) > 0 {
			<-p.pending <- bytes.Clone(reply)
		}
	}
	for answer := range p.pending {
		close(answer)
	}
}

// send gives a candidate to the process, and returns the channel for its reply.
func (p *shrinkWorker) send(c shrinker.Candidate) chan []byte {
	data, _ := json.Marshal(candidateRequest{c.Schedule.Encode(), c.Options}) // Encode returns JSON
	answer := make(chan []byte, 1)
	p.last = answer
	p.pending <- answer
	p.requests <- append(append([]byte(candidateMark), data...), '\n')
	return answer
}

// decodeReply returns nil if a worker has no trial.
func decodeReply(data []byte) (reply *candidateReply) {
	if json.Unmarshal(data, &reply) != nil {
		return nil
	}
	return reply
}
