package shrinker

import (
	"cmp"
	"iter"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/kernel"
)

// Candidate is a schedule to try, and how to run it.
type Candidate struct {
	Schedule *fault.Schedule
	Options  RunOptions
}

// Trial is what the search needs to know of the run of a candidate.
type Trial struct {
	Failure    *kernel.Failure // nil if the run passed
	Work       time.Duration   // see [run.Result.Work]
	HasGivenUp bool            // see [run.Result.HasGivenUp]
}

// TrialOf returns the trial of a run.
func TrialOf(x *run.Result) Trial { return Trial{x.Failure, x.Work(), x.HasGivenUp} }

// Workers run candidates in other processes, before the search asks for them. A run that it never
// asks for does not count, so the search takes the same steps with any number of workers.
type Workers interface {
	// Count returns the number of workers.
	Count() int
	// Start gives a candidate to a worker. It returns nil if no worker is free. The function waits
	// for the trial, and reports whether the worker has one.
	Start(c Candidate) (wait func() (Trial, bool))
}

// width returns how many candidates can run at the same time.
func (s *Shrinker) width() int {
	if s.Workers == nil {
		return 1
	}
	return 1 + s.Workers.Count()
}

// mayRun reports whether the current strategy may make another run.
func (s *Shrinker) mayRun() bool { return s.Abandoned == "" && s.budget.allowsRun() }

// execute runs a schedule in this process.
func (s *Shrinker) execute(schedule *fault.Schedule, o RunOptions) *run.Result {
	began := time.Now()
	o.Patience = cmp.Or(o.Patience, s.Patience)
	x := s.Run(schedule, o)
	s.Runs++
	s.budget.spend(Candidate{schedule, o}, x.Work())
	s.budget.longest = max(s.budget.longest, time.Since(began))
	if s.Abandoned == "" {
		s.Abandoned = x.TimeoutReason
	}
	return x
}

// begin returns a function that returns the trial of a candidate. Unless local is set, a worker
// can begin the run before that function is called.
func (s *Shrinker) begin(c Candidate, local bool) func() Trial {
	var wait func() (Trial, bool)
	if !local && s.Workers != nil {
		c.Options.Patience = s.Patience
		wait = s.Workers.Start(c)
	}
	return func() Trial {
		if wait != nil {
			if t, ok := wait(); ok && (s.Fate == nil || c.Options.IsHasty || !s.same(t.Failure)) {
				s.Runs++
				s.budget.spend(c, t.Work)
				return t
			}
		}
		return TrialOf(s.execute(c.Schedule, c.Options))
	}
}

// ahead yields each candidate with the function that returns its trial. Workers run the next
// candidates meanwhile, except for those that the caller will skip.
func (s *Shrinker) ahead(candidates iter.Seq[Candidate], skip func(Candidate) bool) iter.Seq2[Candidate, func() Trial] {
	return func(yield func(Candidate, func() Trial) bool) {
		var batch []Candidate
		flush := func() bool {
			trials := make([]func() Trial, len(batch))
			for i, c := range batch {
				trials[i] = s.begin(c, i == 0 || skip != nil && skip(c))
			}
			for i, c := range batch {
				if !yield(c, trials[i]) {
					return false
				}
			}
			batch = batch[:0]
			return true
		}
		for c := range candidates {
			if batch = append(batch, c); len(batch) >= s.width() && !flush() {
				return
			}
		}
		flush()
	}
}
