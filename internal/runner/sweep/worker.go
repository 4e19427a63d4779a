package sweep

import (
	"bufio"
	"encoding/json"
	"fmt"
	"math"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/internal/runner/env"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/report"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/kernel"
)

const (
	// mark begins what package testing reports of tests if -test.v is test2json.
	mark = "\x16"
	// A worker prints these when it waits for seeds, and before the verdict on one.
	readyMark   = mark + "=== READY"
	verdictMark = mark + "=== VERDICT "
)

// verdict is what a worker says about a seed.
type verdict struct {
	Failure string          // headline of the failure; empty if the run passed
	Timeout bool            // the run took too much real time, which says little about the seed
	Race    *kernel.Failure // the failure, if it is a data race
	End     kernel.Result
	Begun   uint64
	Took    time.Duration // real time
	Did     report.Totals // empty if the run failed

	output []byte // what the run printed
}

// serve runs the seeds, and the candidates for shrinking, that it reads from the standard input
// until that ends. It stops early where it could not see further failures.
func (s *Sweep) serve() {
	out := os.Stdout // the code under test may replace it
	answer := func(v any) {
		data, err := json.Marshal(v)
		if err != nil {
			s.t.Fatal(err)
		}
		_, _ = fmt.Fprintf(out, "%s%s\n", verdictMark, data)
	}
	defer run.RelaxGC()()
	_, _ = fmt.Fprintln(out, readyMark)
	in := bufio.NewScanner(os.Stdin)
	in.Buffer(nil, math.MaxInt)
	for in.Scan() && s.reasonToStop() == "" && !s.t.Failed() {
		if setProcessors(in.Text()) {
			continue
		}
		if request, ok := strings.CutPrefix(in.Text(), candidateMark); ok {
			answer(s.tryCandidate(request))
			continue
		}
		name, traceFile, _ := strings.Cut(in.Text(), " ")
		of, err := artifact.ParseRun(name)
		if err != nil {
			s.t.Fatal(err)
		}
		var v verdict
		s.t.Run("seed", func(t *testing.T) {
			if traceFile == "" {
				v = s.judge(t, job{run: of})
			} else if err := s.saveTrace(t, of, traceFile); err != nil {
				s.t.Fatal(err)
			}
		})
		answer(v)
	}
}

// judge runs a seed without reporting anything.
func (s *Sweep) judge(t *testing.T, j job) verdict {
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
