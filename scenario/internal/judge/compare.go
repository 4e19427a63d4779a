package judge

import (
	"slices"
	"time"

	"github.com/hmdsefi/faultline/scenario/internal/state"
)

// none is the index of no sequence and of no step.
const none = -1

// Covered is how long after the steps every thorough reference keeps reading. So any run can wait that long. Later
// readings are compared without what keeps changing by itself.
const Covered = 90 * time.Second

// Fits reports whether a reading shows the end of a sequence whose quick reference is known.
func Fits(s *Spec, got *Reading, end Sequence) bool { return newJudge(s, nil).fits(got, end, Quick) }

func (j *judge) firstFit(got *Reading, ends []Sequence, depth Depth) int {
	return slices.IndexFunc(ends, func(end Sequence) bool { return j.fits(got, end, depth) })
}

// find returns the index of the sequence whose end a reading shows, or none.
func (j *judge) find(got *Reading, ends ...Sequence) int {
	if found := j.firstFit(got, ends, Quick); found != none {
		return found
	}
	return j.firstFit(got, ends, Thorough) // The runs of a quick reference may have agreed by chance.
}

// noteExcuse says that only the further runs of a thorough reference make a state right.
func (j *judge) noteExcuse(got *Reading, end Sequence) {
	excused, ref := j.nearest(got, j.reference(end, Quick)), j.reference(end, Thorough)
	switch {
	case len(excused) == 0, slices.ContainsFunc(ref.stages, func(s stage) bool { return j.hasFailedAt(got, ref, s) }):
	case slices.ContainsFunc(ref.stages, func(s stage) bool { return !s.isHurried && j.fitsStage(got, ref, s) }):
		j.tolerate(variesWithoutFaults, excused[0].Field)
	default:
		j.tolerate(overtakesBackgroundWork, excused[0].Field)
	}
}

// comparison names the comparison of a reading with a reference.
type comparison struct {
	got  *Reading
	want *Reference
}

func (j *judge) fits(got *Reading, end Sequence, depth Depth) bool {
	ref := j.reference(end, depth)
	fits, isKnown := j.history.fits[comparison{got, ref}]
	if !isKnown {
		fits = len(ref.stages) == 0 || slices.ContainsFunc(ref.stages, func(s stage) bool { return j.fitsStage(got, ref, s) })
		j.history.fits[comparison{got, ref}] = fits
	}
	return fits
}

func (j *judge) fitsStage(got *Reading, ref *Reference, s stage) bool {
	return s.isDue(got) && j.matches(got, ref, s) && !j.onlyTimeHasPassed(got, ref, s) || j.hasFailedAt(got, ref, s)
}

// hasFailedAt reports whether a reading shows a stage of a job, but with an allowed value such as "failed". Such a job
// need not have its later effects.
func (j *judge) hasFailedAt(got *Reading, ref *Reference, s stage) bool {
	if len(j.Allowed) == 0 || !got.HadFault || s.isFinal || len(s.expired) > 0 {
		return false
	}
	return j.matches(got, ref, s) && !j.matches(got.withoutFault(), ref, s)
}

// isDue reports whether a stage can be right at the time of a reading.
func (s stage) isDue(got *Reading) bool {
	age := got.Age
	if got.ClocksMoved {
		age += state.ClockError
	}
	return age >= s.notBefore && (s.isFinal || !got.IsFinal) && !s.isUnfinished
}

func (j *judge) matches(got *Reading, ref *Reference, s stage) bool {
	return j.maskFor(got, ref).Matches(got.State, s.state)
}

// onlyTimeHasPassed reports whether a late reading matches a stage although nothing has repaired the state. Either the
// wrong item has expired, or the comparison of times has become more lenient.
func (j *judge) onlyTimeHasPassed(got *Reading, ref *Reference, s stage) bool {
	overdue := got.Overdue
	if overdue == nil {
		return false
	}
	hasExpired := func(d state.Difference) bool {
		return !d.IsOutage() && slices.ContainsFunc(s.expired, d.Field.Overlaps)
	}
	if !s.isDue(overdue) && slices.ContainsFunc(j.nearest(overdue, ref), hasExpired) {
		return true
	}
	onTime := overdue.DelayedBy(Covered)
	onTime.Age = overdue.Age
	return j.matches(overdue.DelayedBy(got.Age-overdue.Age), ref, s) && !j.matches(onTime, ref, s)
}

// maskFor returns the mask of a reference, with what the circumstances of a reading allow.
func (j *judge) maskFor(got *Reading, ref *Reference) *state.Mask {
	isDown := func(field string) bool { // an accepted answer does not excuse an outage of its read
		return slices.ContainsFunc(got.Answers, func(a *Answer) bool {
			return a.IsServerFailure() && field == state.Field{Read: a.Request}.String()
		})
	}
	t := state.Tolerance{Fields: slices.DeleteFunc(slices.Clone(j.Accepted), isDown)}
	if got.HadFault {
		t.Values = j.Allowed
	}
	if got.WasInterrupted {
		t.Repeats = j.AtLeastOnce
	}
	isUp := !slices.ContainsFunc(got.Answers, (*Answer).IsServerFailure) // a field can be a whole answer
	if isUp && got.WasReadEarlier {
		t.Fields = slices.Concat(t.Fields, j.Stale)
	}
	mask := ref.mask
	if got.Age > Covered {
		mask = ref.agedMask()
	}
	if j.SameDay.covers(got) {
		mask = mask.Comparing(ref.dated)
	}
	return mask.Tolerating(t)
}

// nearest returns how a reading differs from the most similar stage that is due.
func (j *judge) nearest(got *Reading, ref *Reference) (nearest []state.Difference) {
	due := slices.DeleteFunc(slices.Clone(ref.stages), func(s stage) bool { return !s.isDue(got) })
	for i, s := range due {
		d := j.maskFor(got, ref).Diff(got.State, s.state)
		isMisleading := len(d) > 0 && got.Age < s.sentLateBy // That run's delay may have caused the differences.
		if i == 0 || len(d) < len(nearest) && !isMisleading {
			nearest = d
		}
		if len(nearest) == 0 {
			break
		}
	}
	return nearest
}

// diff returns how a reading differs from the end of a sequence.
func (j *judge) diff(got *Reading, end Sequence) []state.Difference {
	return j.nearest(got, j.reference(end, Thorough))
}

// clearest returns the reading that best shows why a wait has failed. That is the last reading, unless time has changed
// the state meanwhile.
func (j *judge) clearest(got *Reading, end Sequence) *Reading {
	if got.Overdue == nil {
		return got
	}
	early, late := j.diff(got.Overdue, end), j.diff(got, end)
	if len(late) == 0 || len(early) > 0 && len(early) < len(late) && !early[0].IsOutage() {
		return got.Overdue
	}
	return got
}

// needsAllowedValue reports whether a reading is right only because of [Spec.Allowed], such as after a job has failed.
func (j *judge) needsAllowedValue(got *Reading, end Sequence) bool {
	if len(j.Allowed) == 0 || !got.HadFault {
		return false
	}
	return !j.fits(got.withoutFault(), end, Quick)
}

// overlapping returns the differences in fields that also have other differences.
func overlapping(differences, others []state.Difference) []state.Difference {
	return slices.DeleteFunc(slices.Clone(differences), func(d state.Difference) bool {
		return !slices.ContainsFunc(fieldsOf(others), d.Field.Overlaps)
	})
}
