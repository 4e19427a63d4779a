package judge

import (
	"cmp"
	"fmt"
	"slices"
)

// AnyJob is the subject of a failure that is known by its line, because several jobs may have run.
const AnyJob = "a job"

// JobRun is what the client has seen of a job.
type JobRun struct {
	Name string
	// Others has the names of the jobs that were due at the same time. For example, an hourly ticker
	// always fires together with a one-minute ticker that has started with it.
	Others []string
	// HasOverrun says that the job has taken longer than its period. It may then have run more often
	// than in the references.
	HasOverrun bool

	// IsUnfinished says that the job has not come back to its timer. The other fields say why.
	IsUnfinished bool
	IsStuck      bool   // nothing can end its wait
	Summary      string // such as "it waits at store.go:88 for a lock that was taken at store.go:61"
	Cause        string // see [Answer.BlockedBy]
}

// everythingEnds is rule 2: each job ends, and the service responds again once the faults are over.
// A request that a serial run must explain needs no check here, because no reference hangs.
func (j *judge) everythingEnds() *Failure {
	for _, op := range opsOf(j.history.Groups) {
		switch {
		case op.Job != nil && op.Job.IsStuck:
			message := "a job hangs, without any fault\n"
			if op.IsStruck {
				message = "a job hangs after a failed call\n"
			}
			return &Failure{Promise: EveryJobEnds, Message: message + op.Job.Summary, Outage: op.Job.Cause}
		case op.Job != nil && op.Job.IsUnfinished:
			j.tolerate(unfinishedJob, op.Job.Name, cmp.Or(op.Job.Summary, "its result was not checked"))
		case !op.IsProbe:
		case op.Role == RoleState:
			if got := first(op.Reading.Answers, (*Answer).hasHung); got != nil {
				return unanswered(got, "the jobs of the service have run after the last step")
			}
		case op.Role == RoleStep && j.showsOutage(op):
			return notRecovered(op)
		}
	}
	j.remarkOnIdleSubscribers()
	return cmp.Or(j.shutdownsAreGraceful(), j.stallsBlockNobody())
}

// showsOutage reports whether a probe has hung, or was turned away unlike in a serial run.
func (j *judge) showsOutage(probe *Op) bool {
	got := probe.Answer
	if !got.ShowsOutage() || probe.IsStruck && !got.hasHung() || j.isUsualForRepeat(got) {
		return false
	}
	return got.IsMissing() || !slices.ContainsFunc(j.answersIn(j.runBefore(probe).then(probe), probe, Quick), got.EndsLike)
}

func notRecovered(op *Op) *Failure {
	message := fmt.Sprintf("%s still fails %v after the faults\nit gets %v", op.Answer.Request, op.Waited, op.Answer)
	return &Failure{Promise: Recovers, Message: message, Outage: outageOf(op.Answer)}
}

// isUsualForRepeat reports whether a step gets such a response as soon as it is sent twice.
func (j *judge) isUsualForRepeat(got *Answer) bool {
	step := slices.IndexFunc(j.Steps, func(s Step) bool { return s.Name == got.Request })
	if step == none || got.IsMissing() {
		return false
	}
	usual := j.reference(Repeating(step), Quick).LastAnswer()
	return usual != nil && usual.EndsLike(got)
}
