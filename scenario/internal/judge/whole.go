package judge

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/scenario/internal/state"
)

// FailedStep is the record of a step that has failed, and of its retries.
type FailedStep struct {
	Step   int
	Answer *Answer  // to the first try
	First  *Reading // when the faults were over, before any retry

	Retry  *Answer       // to the last retry; nil if there was none
	Waited time.Duration // from the first retry to the last
	Last   *Reading      // after the last retry
}

// Before returns the sequence in which the step has not happened.
func (r *FailedStep) Before() Sequence { return FirstSteps(r.Step) }

// After returns the sequence in which the step has happened once.
func (r *FailedStep) After() Sequence { return FirstSteps(r.Step + 1) }

// EndsAfterRetry returns the sequences like which a successful retry may end.
func (r *FailedStep) EndsAfterRetry(s *Spec) []Sequence {
	if step := s.Steps[r.Step]; step.IsIdempotent || step.IsOnce {
		return []Sequence{r.After()}
	}
	return []Sequence{r.After(), Repeating(r.Step)} // the first try may have been under way
}

// HasHappened asks whether the record so far shows that the step has happened, so that it needs no further retry.
func HasHappened(s *Spec, r *FailedStep) Verdict {
	return ask(s, func(j *judge) bool {
		if r.Retry == nil {
			return j.showsEffect(r, r.First)
		}
		return j.hasHappenedMeanwhile(r)
	})
}

// isRefusedAsRepeat reports whether the last retry has failed just as a repeat of the step fails without faults.
func (j *judge) isRefusedAsRepeat(r *FailedStep) bool {
	return r.Retry.Problem == j.reference(Repeating(r.Step), Quick).lastProblem
}

func (j *judge) showsEffect(r *FailedStep, got *Reading) bool {
	return j.find(got, r.Before(), r.After()) == 1
}

// hasHappenedMeanwhile also holds for a step that no read can see, if its retry is refused as a repeat.
func (j *judge) hasHappenedMeanwhile(r *FailedStep) bool {
	return j.showsEffect(r, r.Last) || j.fits(r.Last, r.After(), Quick) && j.isRefusedAsRepeat(r)
}

// Whole judges a step that has failed. It must have happened entirely or not at all, or a retry must repair it.
// If it has not happened, a retry must succeed.
func Whole(s *Spec, r *FailedStep) Verdict {
	return decide(s, func(j *judge) *Failure {
		switch {
		case j.showsEffect(r, r.First):
			return j.afterLostAnswer(r)
		case r.Retry != nil && r.Retry.OK():
			return j.afterSuccessfulRetry(r)
		case r.Retry != nil:
			return j.afterFailedRetries(r)
		}
		return nil // a reference is missing
	})
}

// afterLostAnswer judges a step that has happened although it has failed.
func (j *judge) afterLostAnswer(r *FailedStep) *Failure {
	step := j.Steps[r.Step]
	j.endLike(r.After())
	if r.Retry == nil || !r.Retry.OK() {
		j.noteSkippedReads(r, r.First)
	}
	switch {
	case r.Retry == nil:
		return nil
	case r.Retry.OK() && step.IsOnce:
		return j.blame(r.Step, SucceedsOnce, "has succeeded again after it had happened\nthe first try got %v", r.Answer)
	case !r.Retry.OK() && step.IsIdempotent && !j.isRefusedAsRepeat(r):
		j.note("%s can get %s when it is repeated, and the state is right", step.Name, r.Retry.Problem)
	}
	if j.find(r.Last, r.After()) != none {
		return nil
	}
	got := j.clearest(r.Last, r.After())
	wrong := j.diff(got, r.After())
	return j.blame(r.Step, IsSafeToRepeat, "has a second effect when it is repeated\nthe first try got %v%s%s",
		r.Answer, comparedWith("one step", wrong), excuse(got, wrong)).about(got, wrong)
}

// noteSkippedReads names the reads that need a value from the lost answer.
func (j *judge) noteSkippedReads(r *FailedStep, got *Reading) {
	for i, a := range got.State.Answers {
		if a.Skipped && !j.reference(r.After(), Quick).skips(i) {
			j.note("%s could not be read after %s had lost its answer", a.Read, j.Steps[r.Step].Name)
		}
	}
}

func (j *judge) afterSuccessfulRetry(r *FailedStep) *Failure {
	step, ends := j.Steps[r.Step], r.EndsAfterRetry(j.Spec)
	wasHalfDone := j.find(r.First, r.Before(), r.After()) == none
	if found := j.find(r.Last, ends...); found != none {
		if wasHalfDone {
			j.note("%s can fail half done, and a retry repairs that", step.Name)
		}
		j.noteLateRecovery(step.Name+" succeeds", r.Last, r.Waited)
		j.endLike(ends[found])
		// A step that no read can see may have happened twice.
		j.verdict.CanContinue = found == 0 && (step.IsIdempotent || !j.fits(r.First, r.After(), Quick))
		return nil
	}
	got := j.clearest(r.Last, r.After())
	wrong := j.diff(got, r.After())
	if wasHalfDone {
		return j.halfDone(r, r.First, "\nthe retry has succeeded, and then:"+list(wrong)+excuse(got, wrong)).about(got, wrong)
	}
	if f := j.lossOfEarlierStep(r, got); f != nil {
		return f
	}
	f := j.blame(r.Step, CanBeRepeated, "has failed, and its retry has succeeded with a wrong result\nit got %v%s%s%s",
		r.Answer, comparedWith("a step that has succeeded at once", wrong), gapAdvice(wrong), excuse(got, wrong))
	f.IsLost = j.fits(got, r.Before(), Quick)
	return f.about(got, wrong)
}

// gapAdvice returns a line of advice if a retry has only got a higher number. It may be an ID that no reference has shown.
func gapAdvice(differences []state.Difference) string {
	if len(differences) != 1 || !differences[0].MayBeGap() {
		return ""
	}
	return fmt.Sprintf("\nif this number is an ID that may have gaps, Save it, or add s.Ignore(%q)", differences[0].Field)
}

func (j *judge) afterFailedRetries(r *FailedStep) *Failure {
	switch {
	case j.hasHappenedMeanwhile(r):
		j.noteSkippedReads(r, r.Last)
		j.endLike(r.After())
		return nil
	case !j.fits(r.Last, r.Before(), Thorough):
		got := j.clearest(r.Last, r.Before())
		return j.halfDone(r, got, fmt.Sprint("\nthe last retry got ", r.Retry, excuse(got, j.diff(got, r.After()))))
	case j.needsAllowedValue(r.Last, r.Before()): // the step may need the job that has failed
	case j.reference(r.After(), Thorough).failsIfLate:
		j.note("%s cannot be repeated after a while, also without faults", j.Steps[r.Step].Name)
	default:
		f := j.blame(r.Step, CanBeRepeated, "has failed without an effect, and fails again each time\n"+
			"it got %v\nafter %v without faults, it still gets %v", r.Answer, r.Waited, r.Retry)
		f.Outage = r.Retry.BlockedBy
		return f
	}
	j.endLike(r.Before())
	return nil
}

// halfDone returns the failure for the state that a step has left. retry says what has come of repeating the step.
func (j *judge) halfDone(r *FailedStep, got *Reading, retry string) *Failure {
	if f := j.lossOfEarlierStep(r, got); f != nil {
		return f
	}
	wrong := j.diff(got, r.After())
	details := comparedWith("a step that has happened", wrong) + comparedWith("a step that has not happened", j.diff(got, r.Before()))
	return j.blame(r.Step, IsWhole, "has failed half done, and a retry does not repair that\nit got %v%s%s",
		r.Answer, details, retry).about(got, wrong)
}

// lossOfEarlierStep returns a failure if the wrong state is not the work of the step that has failed.
func (j *judge) lossOfEarlierStep(r *FailedStep, got *Reading) *Failure {
	wrong := j.diff(got, r.Before())
	isOfEarlierStep := func(d state.Difference) bool {
		return !j.Steps[r.Step].Changes(d.Field) && j.lastToChange(d.Field, r.Step) != none
	}
	if len(wrong) > 0 && (j.lostStep(got, r.Step) != none || slices.ContainsFunc(wrong, isOfEarlierStep)) {
		return j.notKept(r.Before(), Checkpoint{Reading: got, Waited: r.Waited})
	}
	return nil
}

// IsServed asks whether the service has dealt with the last retry, even if it has refused it.
func IsServed(s *Spec, r *FailedStep) Verdict {
	return ask(s, func(j *judge) bool { return j.isServed(r) })
}

func (j *judge) isServed(r *FailedStep) bool {
	return r.Retry.OK() || r.Retry.Status/100 == 3 || r.Retry.Status/100 == 4 || j.isRefusedAsRepeat(r)
}

// Prepared judges a preparation that has failed. It need not be whole, but the service must recover. If the preparation
// has left something behind, the run cannot continue. The record needs no first reading.
func Prepared(s *Spec, r *FailedStep) Verdict {
	return decide(s, func(j *judge) *Failure {
		name := j.Steps[r.Step].Name
		if !j.isServed(r) {
			return j.notRecovered(r)
		}
		j.endLike(r.After())
		j.verdict.CanContinue = r.Retry.OK() && j.find(r.Last, r.After()) != none
		if !j.verdict.CanContinue {
			j.verdict.IsEndUnknown = true
			j.note("a fault has spoiled the preparation %s, so the later steps were not checked", name)
		}
		return nil
	})
}

// EndsAfterRefusal returns the sequences like which a step may end that is refused at its retry. A refusal can have an
// effect, such as a count of attempts.
func (r *FailedStep) EndsAfterRefusal() []Sequence {
	return []Sequence{r.After(), Repeating(r.Step), r.Before()}
}

// StaysRefused judges a step that the service should have refused, and that has ended in another way. A retry must get the
// refusal. The record needs no first reading, and a last reading only after that refusal.
func StaysRefused(s *Spec, r *FailedStep) Verdict {
	return decide(s, func(j *judge) *Failure {
		step, last, ends := j.Steps[r.Step], cmp.Or(r.Retry, r.Answer), r.EndsAfterRefusal()
		if step.EndsAsListed(last) {
			if found := j.find(r.Last, ends...); found != none {
				j.endLike(ends[found])
				j.verdict.CanContinue = found == 0
				return nil
			}
		} else if !last.OK() {
			return j.notRecovered(r)
		}
		j.verdict.IsEndUnknown = true
		switch {
		case j.reference(r.After(), Thorough).failsIfLate:
			j.note("%s is refused only for a while, also without faults", step.Name)
			return nil
		case last.OK():
			return j.blame(r.Step, IsRefused, "has succeeded, although the service refuses it without faults")
		}
		return j.notKept(r.After(), Checkpoint{Reading: r.Last, Waited: r.Waited})
	})
}

func (j *judge) notRecovered(r *FailedStep) *Failure {
	message := fmt.Sprintf("%s still fails %v after the faults\nit gets %v", j.Steps[r.Step].Name, r.Waited, r.Retry)
	return &Failure{Promise: Recovers, Message: message, Outage: outageOf(r.Retry)}
}
