package judge

import (
	"fmt"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/scenario/internal/state"
)

// EarlyReads is the record of a run that has also sent the reads just before a step, and right after its answer.
// The step's reference has sent them only at its end.
type EarlyReads struct {
	Step    int
	Early   []*Reading
	Settled *Reading // when the step's background work is over
	Last    *Reading // when nothing was stale any more, or when the client has given up
}

// Waited returns how long the client has waited for caches to expire.
func (r *EarlyReads) Waited() time.Duration { return (r.Last.Age - r.Settled.Age).Round(time.Second) }

// StaleFields returns the wrong fields of a reading that are still as an early read has shown them. A count of views is
// wrong too, but it has moved on.
func StaleFields(s *Spec, r *EarlyReads, got *Reading) []state.Field {
	return fieldsOf((&judge{Spec: s}).stale(r, got, Quick))
}

func (j *judge) stale(r *EarlyReads, got *Reading, depth Depth) []state.Difference {
	ref := j.reference(FirstSteps(r.Step+1), depth)
	strict := got.delayedBy(r.Settled.Age - got.Age) // waiting must not make the comparison more lenient
	strict.WasReadEarlier = false
	var early []func(state.Field) bool
	for _, reading := range r.Early {
		early = append(early, agreement(ref.mask, strict.State, reading.State))
	}
	return slices.DeleteFunc(j.nearest(strict, ref), func(d state.Difference) bool {
		hasShown := func(agrees func(state.Field) bool) bool { return agrees(d.Field) }
		return d.IsOutage() || !slices.ContainsFunc(early, hasShown)
	})
}

// Fresh judges whether the reads show a step although they were also sent before it. A cache may expire.
func Fresh(s *Spec, r *EarlyReads) Verdict {
	return decide(s, func(j *judge) *Failure {
		if len(j.stale(r, r.Settled, Quick)) == 0 {
			return nil
		}
		if lasting := j.stale(r, r.Last, Thorough); len(lasting) > 0 {
			return j.blame(r.Step, ClearsCaches, "leaves a stale cache: %v keeps its old value if it was read earlier%s\n"+
				"it is still stale after %v", lasting[0].Field,
				comparedWith("a run that reads only afterward", lasting), r.Waited()).about(r.Last, lasting)
		}
		for _, d := range j.stale(r, r.Settled, Thorough) {
			j.note("%v is stale after %s until its cache expires, within %v", d.Field, j.Steps[r.Step].Name, r.Waited())
		}
		return nil
	})
}

// FreshAfterJob judges a run that has watched the state after a sequence. unread is the end of the same run without any
// earlier read. If only that run shows a slow job, the job has not cleared a cache.
func FreshAfterJob(s *Spec, of Sequence, first, last *Reading, unread *state.State, earlier []*state.State) Verdict {
	return decide(s, func(j *judge) *Failure {
		ref := j.reference(of, Quick)
		if len(ref.stages) == 0 {
			return nil
		}
		mask := ref.agedMask().Tolerating(state.Tolerance{Fields: j.Accepted})
		stale := slices.DeleteFunc(mask.Diff(last.State, unread), func(d state.Difference) bool {
			// Reads can keep a session or a cart alive.
			hasExpired := answerTo(d.Field.Read, unread).Problem != "" || isTakenBack(mask, d.Field, unread, earlier)
			return hasExpired || !agreeIn(mask, d.Field, last.State, first.State)
		})
		if len(stale) == 0 {
			return nil
		}
		step, field := j.culprit(none, stale, of.Extent())
		if step == none { // the cache has hidden whose job it is
			message := fmt.Sprintf("a stale cache: %v misses a slow job if it was read earlier%s", field,
				comparedWith("a run that reads only afterward", stale))
			return (&Failure{Promise: ClearsCaches, Subject: "a job", Message: message}).about(last, stale)
		}
		return j.blame(step, ClearsCaches, "leaves a stale cache: %v misses a slow job if it was read earlier%s", field,
			comparedWith("a run that reads only afterward", stale)).about(last, stale)
	})
}
