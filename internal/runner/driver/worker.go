package driver

import (
	"cmp"
	"encoding/json"
	"runtime"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/internal/cputime"
	"github.com/hmdsefi/faultline/internal/runner/driver/pool"
	"github.com/hmdsefi/faultline/internal/runner/env"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/report"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/search"
	"github.com/hmdsefi/faultline/kernel"
)

// request is what a worker is asked to do. It has a run or a candidate.
type request struct {
	Run        string            `json:",omitempty"` // as FAULTLINE_SEED takes it; the reply is a verdict
	Kind       search.Kind       `json:",omitempty"` // of that run; it decides which work counts
	Index      int               `json:",omitempty"` // see search.Run
	Experiment json.RawMessage   `json:",omitempty"` // what the name of a systematic run lacks
	TraceFile  string            `json:",omitempty"` // receives the trace of the run
	Processors int               `json:",omitempty"` // GOMAXPROCS for the run; 0 for the default
	Patience   time.Duration     `json:",omitempty"` // see run.Config
	SharedDir  string            `json:",omitempty"` // see run.Cache.Share
	Candidate  *candidateRequest `json:",omitempty"` // the reply is a candidateReply
}

func requestOf(r *search.Run) request {
	q := request{Run: r.Name.String(), Kind: r.Kind, Index: r.Index}
	q.Experiment, _ = json.Marshal(r.Experiment) // it has only plain values
	return q
}

func (r request) encode() []byte {
	data, _ := json.Marshal(r) // it has only plain values and valid JSON
	return data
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
	Failure     string          // headline of the failure; empty if the run passed
	Timeout     bool            // the run took too much real time, which says little about the seed
	CalledError bool            // the failure is a call of t.Error
	WasOverdue  bool            // see run.Result
	Baseline    string          // see [baselineKey]
	Race        *kernel.Failure // the failure, if it is a data race
	End         kernel.Result
	Begun       uint64
	Took        time.Duration // real time
	CPU         time.Duration
	Did         report.Totals // empty if the run failed
	Outcome     *search.Outcome

	output []byte // what the run printed
}

// worker is the side of a sweep that runs in a worker process.
type worker struct {
	*State
	runner *runner
}

// serve answers the requests of the test's process. It stops early where it could not see further failures.
func (w *worker) serve() {
	defer run.RelaxGC()()
	processors := runtime.GOMAXPROCS(0)
	pool.Serve(func(data []byte) (reply []byte, last bool) {
		var r request
		err := json.Unmarshal(data, &r)
		if err == nil {
			if n := cmp.Or(r.Processors, processors); n != runtime.GOMAXPROCS(0) {
				runtime.GOMAXPROCS(n)
			}
			reply, err = json.Marshal(w.answer(r))
		}
		if err != nil {
			w.T.Fatal(err)
		}
		return reply, w.runner.reasonToStop() != "" || w.T.Failed()
	})
}

// answer carries out a request, and returns the reply.
func (w *worker) answer(r request) any {
	if r.Candidate != nil {
		return w.tryCandidate(r.Candidate)
	}
	if r.SharedDir != "" {
		w.policy.References.Share(r.SharedDir)
	}
	var v verdict
	asked, err := w.runOf(r)
	if err != nil {
		w.T.Fatal(err)
	}
	w.T.Run("seed", func(t *testing.T) {
		if r.TraceFile == "" {
			v = w.judge(t, asked, r.Patience)
		} else if err := w.saveTrace(t, asked.Name, r.TraceFile); err != nil {
			w.T.Fatal(err)
		}
	})
	return v
}

// runOf returns the run that a request asks for.
func (c *State) runOf(r request) (asked *search.Run, err error) {
	asked = &search.Run{Kind: r.Kind, Index: r.Index}
	if asked.Name, err = artifact.ParseRun(r.Run); err != nil || r.Kind != search.Systematic {
		return asked, err
	}
	if asked.Experiment, err = c.policy.Searches.Parse(asked.Name.Experiment); err != nil {
		return nil, err
	}
	return asked, json.Unmarshal(r.Experiment, asked.Experiment)
}

// judge makes a run without reporting anything.
func (w *worker) judge(t *testing.T, r *search.Run, patience time.Duration) verdict {
	t.Helper()
	began, used := time.Now(), cputime.Used()
	j := w.runner.resolve(t, job{run: r.Name, experiment: r.Experiment})
	config := w.recipe(j)
	config.Patience = patience
	x := w.runner.try(t, config)
	if x.Failure == nil && x.SetupErr == nil && w.Env.Rerun == env.RerunAll {
		x = w.runner.repeat(t, config, x)
	}
	took, cpu := time.Since(began), cputime.Used()-used
	v := verdictAfter(x, search.OutcomeOf(r, x))
	v.Took, v.CPU, v.Outcome.Fitting = took, cpu, w.policy.Searches.Fitting(r, x)
	return v
}

// verdictAfter returns the verdict on a run that has ended, without its times.
func verdictAfter(x *run.Result, o *search.Outcome) verdict {
	v := verdict{
		Timeout:    x.TimeoutReason != "",
		WasOverdue: x.WasOverdue,
		Baseline:   baselineKey(x),
		End:        x.End,
		Begun:      x.Begun,
		Outcome:    o,
	}
	switch {
	case x.SetupErr != nil:
		v.Failure = x.SetupErr.Error()
	case x.Failure != nil:
		v.Failure, v.CalledError = failure.Headline(x.Failure), x.Failure.Kind == failure.KindError
		if failure.IsDataRace(x.Failure) {
			v.Race = x.Failure
		}
	default:
		v.Did = report.TotalsOf(x)
		// The test's process knows all rules from the seeds that it has run itself.
		v.Did.DropIdleRules()
	}
	return v
}

// passedInWorker counts a seed that has passed in a worker.
func (s *Sweep) passedInWorker(t *testing.T, j job, v *verdict) {
	t.Helper()
	s.addRun(j, true, v.Did)
	s.results(t, j, &run.Result{End: v.End, Begun: v.Begun})
}
