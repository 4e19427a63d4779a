package judge

import (
	"fmt"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/scenario/internal/state"
)

// EarlyReads has the reads before and after a change. A reference reads only afterward, and reads
// change nothing, so both must end alike.
type EarlyReads struct {
	Step    int        // the last step that was sent
	Early   []*Reading // before the change is complete
	Settled *Reading   // when the step's background work is over
	Last    *Reading   // when nothing was stale anymore, or when the client has given up

	// Unread is set if the change is a slow job. The references watch such a job, so they can be
	// stale too. Unread is the end of the same run without any earlier read.
	Unread *state.State
	// Earlier has the states to which an expiry can return in that run.
	Earlier []*state.State
}

// Waited returns how long the client has waited for caches to expire.
func (r *EarlyReads) Waited() time.Duration { return (r.Last.Age - r.Settled.Age).Round(time.Second) }

// StaleFields returns the wrong fields of a reading that are still as an early read has shown them.
// A count of views is wrong too, but it has moved on.
func StaleFields(s *Spec, r *EarlyReads, got *Reading) []state.Field {
	return fieldsOf(newJudge(s, nil).stale(r, got, Quick))
}

func (j *judge) stale(r *EarlyReads, got *Reading, depth Depth) []state.Difference {
	ref := j.reference(FirstSteps(r.Step+1), depth)
	if len(ref.stages) == 0 {
		return nil
	}
	if r.Unread != nil {
		return j.staleAfterJob(r, ref)
	}
	strict := got.DelayedBy(r.Settled.Age - got.Age) // Waiting must not make the comparison more lenient.
	strict.WasReadEarlier = false
	var early []func(state.Field) bool
	for _, reading := range r.Early {
		early = append(early, agreement(ref.mask, strict.State, reading.State))
	}
	stale := slices.DeleteFunc(j.nearest(strict, ref), func(d state.Difference) bool {
		hasShown := func(agrees func(state.Field) bool) bool { return agrees(d.Field) }
		return d.IsOutage() || !slices.ContainsFunc(early, hasShown)
	})
	if len(stale) > 0 || j.Steps[r.Step].Prepares {
		return stale
	}
	// A replica that fills its cache at its start is stale in the references too.
	lacking, _ := j.maskFor(strict, ref).Lagging(r.Early[0].State, got.State)
	return slices.DeleteFunc(lacking, func(d state.Difference) bool { return slices.Contains(j.Local, d.Field) })
}

func (j *judge) staleAfterJob(r *EarlyReads, ref *Reference) []state.Difference {
	mask := ref.agedMask().Tolerating(state.Tolerance{Fields: j.Accepted})
	return slices.DeleteFunc(mask.Diff(r.Last.State, r.Unread), func(d state.Difference) bool {
		// Reads can keep a session or a cart alive.
		hasExpired := answerTo(d.Field.Read, r.Unread).Problem != "" || isTakenBack(mask, d.Field, r.Unread, r.Earlier)
		return hasExpired || !agreeIn(mask, d.Field, r.Last.State, r.Early[0].State)
	})
}

// cachesAreFresh demands that every replica shows a change, even if it was read before that change.
func (j *judge) cachesAreFresh() *Failure {
	for _, op := range opsOf(j.history.Groups).with(RoleCache) {
		r := op.Cache
		if len(j.stale(r, r.Settled, Quick)) == 0 {
			continue
		}
		if lasting := j.stale(r, r.Last, Thorough); len(lasting) > 0 {
			return j.blameCache(r, lasting).about(r.Last, lasting)
		}
		for _, d := range j.stale(r, r.Settled, Thorough) {
			j.tolerate(staleUntilExpiry, d.Field, j.Steps[r.Step].Name, r.Waited())
		}
	}
	return nil
}

func (j *judge) blameCache(r *EarlyReads, stale []state.Difference) *Failure {
	details := comparedWith("a run that reads only afterward", stale)
	if r.Unread == nil {
		return j.blame(r.Step, ClearsCaches, "leaves a stale cache: %v keeps its old value if it was read earlier%s\n"+
			"it is still stale after %v", stale[0].Field, details, r.Waited()).
			headed("%s leaves the old %s in %s", j.Steps[r.Step].Name, shortName(stale[0].Field), shortRead(stale[0].Field.Read))
	}
	step, field := j.culprit(none, stale, r.Step+1)
	text := fmt.Sprintf("a stale cache: %v misses a slow job if it was read earlier%s", field, details)
	if step == none { // The cache has hidden whose job it is.
		return &Failure{Promise: ClearsCaches, Subject: AnyJob, Message: text}
	}
	return j.blame(step, ClearsCaches, "leaves %s", text)
}
