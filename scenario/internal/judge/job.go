package judge

import (
	"fmt"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/scenario/internal/state"
)

// Firing is a moment in a sequence at which a periodic job runs.
type Firing struct {
	Job   int           // its index
	Step  int           // the index of the step that is sent around that moment, or the number of all steps; earlier steps come first
	After time.Duration // it is the first firing after so long a wait

	IsFirst    bool // the job runs before the step
	FiresAgain bool // the sequence ends only after the job's next run
}

// around returns the sequence that has a firing. Without isSent, it leaves out the step.
func around(f Firing, isSent bool) Sequence {
	s := FirstSteps(f.Step)
	if isSent {
		s = FirstSteps(f.Step + 1)
	}
	s.Firing = &f
	return s
}

// Orders returns the sequence with the step first, and the sequence with the job first.
func (f Firing) Orders() []Sequence {
	jobFirst := f
	jobFirst.IsFirst = true
	return []Sequence{around(f, true), around(jobFirst, true)}
}

// JobRace is the record of a step that has overlapped a periodic job.
type JobRace struct {
	Job     string     // the name of the job
	Name    string     // such as "POST /orders and the job of cleaner.go at once"
	Orders  []Sequence // see [Firing.Orders]
	Answer  *Answer    // of the step
	Reading *Reading
	// OtherJobs has the names of the jobs that were due during the race too. For example, an hourly ticker always
	// fires together with a one-minute ticker that has started with it.
	OtherJobs []string
	// Later is the record after the job's next run. It may be nil.
	Later *JobRace
}

// Ends returns the sequences like which the race may end. A step that has failed need not have happened.
func (r *JobRace) Ends() []Sequence {
	if r.Answer.OK() {
		return r.Orders
	}
	return append(slices.Clone(r.Orders), around(*r.Orders[0].Firing, false))
}

// endsWithItsAnswer leaves out an order that refuses the step, if the step has succeeded.
func (j *judge) endsWithItsAnswer(r *JobRace) []Sequence {
	refuses := func(order Sequence) bool { return j.reference(order, Quick).lastProblem != "" }
	if withEffect := slices.DeleteFunc(slices.Clone(r.Orders), refuses); r.Answer.OK() && len(withEffect) > 0 {
		return withEffect
	}
	return r.Ends()
}

// SerialWithJob judges whether a step and a job have ended like one of their two orders. A job may leave a part of its
// work to its next run.
func SerialWithJob(s *Spec, r *JobRace) Verdict {
	return decide(s, func(j *judge) *Failure {
		ends := j.endsWithItsAnswer(r)
		switch {
		case j.find(r.Reading, ends...) != none:
		case r.Later != nil && j.isRepairedByJob(r, ends):
			j.warn("%s can end like neither of their orders, until the job runs again", r.Name)
		default:
			return j.jobLikeNeitherOrder(r, ends)
		}
		getsItToo := func(order Sequence) bool { return j.reference(order, Quick).lastProblem == r.Answer.Problem }
		if step := j.Steps[ends[0].Firing.Step]; !step.EndsAsListed(r.Answer) && getsItToo(r.Orders[0]) && getsItToo(r.Orders[1]) {
			j.note("%s may be no real race, because the step gets %s by the time that the job runs", r.Name, r.Answer.Problem)
		}
		if slices.ContainsFunc(r.Orders, getsItToo) {
			return nil
		}
		return j.unusualAnswer(r.Name, r.Answer)
	})
}

// isRepairedByJob reports whether the job's next run has made the state right. It has not if only the references have
// changed, such as when a lost item expires there too.
func (j *judge) isRepairedByJob(r *JobRace, ends []Sequence) bool {
	ref := j.reference(ends[0], Quick)
	if len(ref.stages) == 0 {
		return false
	}
	changes := ref.agedMask().Diff(r.Later.Reading.State, r.Reading.State)
	mends := func(end Sequence) bool { return len(overlapping(j.diff(r.Reading, end), changes)) > 0 }
	return slices.ContainsFunc(ends, mends) && j.find(r.Later.Reading, j.endsWithItsAnswer(r.Later)...) != none
}

func (j *judge) jobLikeNeitherOrder(r *JobRace, ends []Sequence) *Failure {
	got := j.clearest(r.Reading, ends[0])
	wrong := j.diff(got, ends[0])
	details := comparedWith("one after the other", wrong)
	if other := j.diff(got, ends[min(1, len(ends)-1)]); list(other) != list(wrong) {
		details = comparedWith("the step first", wrong) + comparedWith("the job first", other)
		if len(other) < len(wrong) {
			wrong = other
		}
	}
	message := fmt.Sprintf("%s %s\n%s got %v%s", r.Name, neitherOrder, r.Answer.Request, r.Answer, details)
	for _, other := range r.OtherJobs {
		message += fmt.Sprintf("\n%s has run at the same time, so it may be the cause instead", other)
	}
	f := &Failure{Promise: AreSerial, Subject: r.Name, Steps: []int{ends[0].Firing.Step}, Message: message, IsRace: true}
	f.Job, f.OtherJobs = r.Job, r.OtherJobs
	return f.about(got, wrong)
}

// AnyJob is the subject of a failure that is known by its line, because several jobs may have run.
const AnyJob = "a job"

// StruckJob is the record of a job whose call has failed, and that has had its next run to make up for that.
type StruckJob struct {
	End  Sequence // has both runs
	Wait *JobWait // nil if the job has come back to its timer; otherwise the other fields mean nothing

	Reading    *Reading
	HasOverrun bool // the job has taken longer than its period, so it may have run more often than in the references
}

// JobRecovers judges whether a job has got over a failed call without repeating an item, such as a charge. Any other
// difference is a warning, because a job such as a daily report may skip a run, or may send an alert.
func JobRecovers(s *Spec, r *StruckJob) Verdict {
	return decide(s, func(j *judge) *Failure {
		switch {
		case r.Wait != nil && r.Wait.IsStuck:
			return &Failure{Promise: EveryJobEnds, Message: "a job hangs after a failed call\n" + r.Wait.Summary, Outage: r.Wait.Cause}
		case r.Wait != nil:
			j.warn("%s does not come back to its timer after a failed call, so its result was not checked", r.Wait.Job)
			return nil
		case j.find(r.Reading, r.End) != none:
			return nil
		}
		wrong := j.diff(r.Reading, r.End)
		repeats := slices.DeleteFunc(slices.Clone(wrong), func(d state.Difference) bool { return !d.IsRepeat() })
		if len(repeats) == 0 || r.HasOverrun {
			for _, d := range wrong {
				j.warn("a failed call of a job changes the state, even after that job's next run: %v", d)
			}
			return nil
		}
		message := "a job repeats an effect after a failed call" + comparedWith("a run without faults", repeats) + excuse(r.Reading, repeats)
		return (&Failure{Promise: IsWhole, Subject: AnyJob, Message: message}).about(r.Reading, repeats)
	})
}

// Idling is the record of a run that lets the jobs of a service run after the last step.
type Idling struct {
	Waits   []JobWait
	LeftOut []string // the timers that it has not waited for
	Lasted  time.Duration
	IsCut   bool // because the service polls
	Reading *Reading

	HeldBefore Held
	HeldAfter  Held // without the connections that were taken lately
}

// JobWait is a job that has not come back to its timer.
type JobWait struct {
	Job     string
	Summary string // such as "it waits at store.go:88 for a lock that was taken at store.go:61"
	Cause   string // see [Answer.BlockedBy]
	IsStuck bool   // nothing can end that wait
}

// JobsEnd judges whether every job has ended, and has left the service answering.
func JobsEnd(s *Spec, r *Idling) Verdict {
	return decide(s, func(j *judge) *Failure {
		for _, wait := range r.Waits {
			if wait.IsStuck {
				return &Failure{Promise: EveryJobEnds, Message: "a job hangs, without any fault\n" + wait.Summary, Outage: wait.Cause}
			}
			j.warn("%s has not come back to its timer; %s", wait.Job, wait.Summary)
		}
		for _, h := range r.HeldAfter {
			if n := r.HeldAfter.Count(h); h.IsPooled && n >= r.HeldBefore.Count(h)+2 {
				message := fmt.Sprintf("a job leaks connections\n%s has taken %d connections or transactions from its pool, and keeps them", h.Line, n)
				return &Failure{Promise: GivesBack, Subject: AnyJob, Message: message, Outage: h.Cause()}
			}
		}
		hasWaited := func(a *Answer) bool { return a.Problem == NoAnswer || a.isTimeout() }
		if i := slices.IndexFunc(r.Reading.Answers, hasWaited); i >= 0 {
			return unanswered(r.Reading.Answers[i], "the jobs of the service have run after the last step")
		}
		for _, timer := range r.LeftOut {
			j.warn("%s never ran, because the service polls too often to wait for it", timer)
		}
		if r.IsCut {
			j.note("the jobs ran for only %v after the last step, because the service is never idle", r.Lasted.Round(time.Minute))
		}
		return nil
	})
}
