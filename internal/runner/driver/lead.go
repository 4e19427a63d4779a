package driver

import (
	"fmt"
	"testing"

	"github.com/hmdsefi/faultline/internal/runner/env"
	"github.com/hmdsefi/faultline/internal/runner/postmortem"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/kernel"
)

// leadRun is how the first seed has ended. Once there are workers, the first of them runs it
// again, to see whether it is the same in another process.
type leadRun struct {
	job  job
	end  kernel.Result
	done bool // it was compared
}

// noteLead remembers the first seed, unless determinism is not to be checked.
func (s *Sweep) noteLead(j job, x *run.Result) {
	if j.leadSeed && s.Env.Rerun != env.RerunNone {
		s.lead = &leadRun{job: j, end: x.End}
	}
}

// disagree makes a run that has passed here, and was another one in a worker, a failure.
func (rn *runner) disagree(t *testing.T, r run.Config, x *run.Result, v *verdict) {
	t.Helper()
	if v.Race != nil {
		x.Failure, x.Begun = v.Race, v.Begun
		return
	}
	postmortem.Undetermined(rn.in(t), r, x)
	if v.Failure != "" {
		x.Failure.Message = fmt.Sprintf("this seed passes here, but failed in another process of this test: %s\n%s", v.Failure, x.Failure.Message)
	}
}

// checkWorkerHash reports a failure if the first seed has run otherwise in a worker. It returns
// true as long as nothing else is known.
func (s *Sweep) checkWorkerHash() bool {
	s.T.Helper()
	if !s.workerHashDiffers() {
		return true
	}
	v := s.workers.leadVerdict()
	s.lead.done = true
	s.workers.close() // what follows needs the processors
	return s.T.Run("first seed in another process", func(t *testing.T) {
		r := s.recipe(s.lead.job)
		x := s.runner.try(t, r)
		if x.Failure == nil {
			s.runner.disagree(t, r, x, v)
		}
		s.fail(t, s.lead.job, r, x)
	})
}

// workerHashDiffers reports whether a worker has run the first seed otherwise, and nobody knows
// yet.
func (s *Sweep) workerHashDiffers() bool {
	v := s.workers.leadVerdict()
	return v != nil && !s.lead.done && !v.Timeout && v.End.Hash != s.lead.end.Hash
}
