package sweep

import (
	"cmp"
	"encoding/json"
	"runtime"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/env"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/report"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/sweep/pool"
	"github.com/hmdsefi/faultline/kernel"
)

// request is what a worker is asked to do. It has a run, faults at call sites, or a candidate.
type request struct {
	Run        string            `json:",omitempty"` // as FAULTLINE_SEED takes it; the reply is a verdict
	TraceFile  string            `json:",omitempty"` // receives the trace of the run
	Processors int               `json:",omitempty"` // GOMAXPROCS for the run; 0 for the default
	Sites      *siteRequest      `json:",omitempty"` // the reply is a verdict
	Candidate  *candidateRequest `json:",omitempty"` // the reply is a candidateReply
}

// send gives a request to a worker.
func send(w *pool.Worker, r request) *pool.Call {
	data, _ := json.Marshal(r) // it has only plain values and valid JSON
	return w.Send(data)
}

// replyOf decodes the reply of a call that is done. It returns nil if there is no call or no reply.
func replyOf[T any](c *pool.Call) (reply *T) {
	if c == nil || json.Unmarshal(c.Reply, &reply) != nil {
		return nil
	}
	return reply
}

// verdict is what a worker says about a seed.
type verdict struct {
	Failure string          // headline of the failure; empty if the run passed
	Timeout bool            // the run took too much real time, which says little about the seed
	Race    *kernel.Failure // the failure, if it is a data race
	End     kernel.Result
	Begun   uint64
	Took    time.Duration // real time
	Did     report.Totals // empty if the run failed

	// Of a run with faults at call sites that has passed.
	Outcome  fault.Outcome `json:",omitempty"` // of its last fault
	Revealed []fault.Trial `json:",omitempty"` // for the sites that were not known

	output []byte // what the run printed
}

// serve answers the requests of the test's process. It stops early where it could not see further failures.
func (s *Sweep) serve() {
	defer run.RelaxGC()()
	processors := runtime.GOMAXPROCS(0)
	pool.Serve(func(data []byte) (reply []byte, last bool) {
		var r request
		err := json.Unmarshal(data, &r)
		if err == nil {
			if n := cmp.Or(r.Processors, processors); n != runtime.GOMAXPROCS(0) {
				runtime.GOMAXPROCS(n)
			}
			reply, err = json.Marshal(s.answer(r))
		}
		if err != nil {
			s.t.Fatal(err)
		}
		return reply, s.reasonToStop() != "" || s.t.Failed()
	})
}

// answer carries out a request, and returns the reply.
func (s *Sweep) answer(r request) any {
	if r.Candidate != nil {
		return s.tryCandidate(r.Candidate)
	}
	var v verdict
	if r.Sites != nil {
		s.t.Run("site", func(t *testing.T) { v = s.judge(t, siteJob(r.Sites.Seed, r.Sites.At), r.Sites) })
		return v
	}
	of, err := artifact.ParseRun(r.Run)
	if err != nil {
		s.t.Fatal(err)
	}
	s.t.Run("seed", func(t *testing.T) {
		if r.TraceFile == "" {
			v = s.judge(t, s.findFaults(t, job{run: of}), nil)
		} else if err := s.saveTrace(t, of, r.TraceFile); err != nil {
			s.t.Fatal(err)
		}
	})
	return v
}

// judge runs a seed without reporting anything. sites may be nil.
func (s *Sweep) judge(t *testing.T, j job, sites *siteRequest) verdict {
	t.Helper()
	began := time.Now()
	x := s.try(t, s.recipe(j), s.env.Rerun == env.RerunAll)
	v := verdict{End: x.End, Begun: x.Begun, Took: time.Since(began), Timeout: x.TimeoutReason != ""}
	switch {
	case x.SetupErr != nil:
		v.Failure = x.SetupErr.Error()
	case x.Failure != nil:
		v.Failure = failure.Headline(x.Failure)
		s.leakedGoroutine = v.Timeout
		if isRace(x.Failure) {
			v.Race = x.Failure
		}
	default:
		v.Did = report.TotalsOf(x)
		// The test's process knows all rules from the seeds that it has run itself.
		v.Did.DropIdleRules()
		if sites != nil {
			v.addSites(sites, x)
		}
	}
	return v
}

// passedInWorker counts a seed that has passed in a worker.
func (s *Sweep) passedInWorker(t *testing.T, j job, v *verdict) {
	t.Helper()
	s.summary.Add(j.pinned, true, v.Did)
	s.summary.Longest = max(s.summary.Longest, v.Took)
	s.results(t, j, &run.Result{End: v.End, Begun: v.Begun})
}
