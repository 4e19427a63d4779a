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

// Fits asks whether a reading shows the end of one of the sequences.
func Fits(s *Spec, got *Reading, depth Depth, ends ...Sequence) Verdict {
	return ask(s, func(j *judge) bool { return j.firstFit(got, ends, depth) != none })
}

// DiffersOnlyIn asks whether a reading shows the end of one of the sequences, except for some fields.
func DiffersOnlyIn(s *Spec, got *Reading, fields []state.Field, ends ...Sequence) Verdict {
	isOther := func(d state.Difference) bool { return !slices.ContainsFunc(fields, d.Field.Overlaps) }
	return ask(s, func(j *judge) bool {
		return slices.ContainsFunc(ends, func(end Sequence) bool { return !slices.ContainsFunc(j.diff(got, end), isOther) })
	})
}

func (j *judge) firstFit(got *Reading, ends []Sequence, depth Depth) int {
	return slices.IndexFunc(ends, func(end Sequence) bool { return j.fits(got, end, depth) })
}

// find returns the index of the sequence whose end a reading shows, or none.
func (j *judge) find(got *Reading, ends ...Sequence) int {
	found := j.firstFit(got, ends, Quick)
	if found != none {
		return found
	}
	found = j.firstFit(got, ends, Thorough) // the runs of a quick reference may have agreed by chance
	if found != none {
		j.noteExcuse(got, ends[found])
	}
	return found
}

// noteExcuse says that only the further runs of a thorough reference make a state right.
func (j *judge) noteExcuse(got *Reading, end Sequence) {
	excused, ref := j.nearest(got, j.reference(end, Quick)), j.reference(end, Thorough)
	switch {
	case len(excused) == 0, slices.ContainsFunc(ref.stages, func(s stage) bool { return j.hasFailedAt(got, ref, s) }):
	case slices.ContainsFunc(ref.stages, func(s stage) bool { return !s.isHurried && j.fitsStage(got, ref, s) }):
		j.note("%v was not always compared, because it can vary without faults", excused[0].Field)
	default:
		j.warn("%v differs if a step overtakes the background work of an earlier step; "+
			"that counts as right, because the steps came one at a time", excused[0].Field)
	}
}

func (j *judge) fits(got *Reading, end Sequence, depth Depth) bool {
	ref := j.reference(end, depth)
	return len(ref.stages) == 0 || slices.ContainsFunc(ref.stages, func(s stage) bool { return j.fitsStage(got, ref, s) })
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
	j.verdict.Compared += got.State.Size()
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
	onTime := overdue.delayedBy(Covered)
	onTime.Age = overdue.Age
	return j.matches(overdue.delayedBy(got.Age-overdue.Age), ref, s) && !j.matches(onTime, ref, s)
}

// maskFor returns the mask of a reference, with what the circumstances of a reading allow.
func (j *judge) maskFor(got *Reading, ref *Reference) *state.Mask {
	isDown := func(field string) bool { // an accepted answer does not excuse an outage of its read
		return slices.ContainsFunc(got.Answers, func(a *Answer) bool {
			return a.isServerFailure() && field == state.Field{Read: a.Request}.String()
		})
	}
	t := state.Tolerance{Fields: slices.DeleteFunc(slices.Clone(j.Accepted), isDown)}
	if got.HadFault {
		t.Values = j.Allowed
	}
	if got.WasInterrupted {
		t.Repeats = j.AtLeastOnce
	}
	isUp := !slices.ContainsFunc(got.Answers, (*Answer).isServerFailure) // a field can be a whole answer
	if isUp && got.WasReadEarlier {
		t.Fields = slices.Concat(t.Fields, j.Stale)
	}
	if got.Age > Covered {
		return ref.agedMask().Tolerating(t)
	}
	return ref.mask.Tolerating(t)
}

// nearest returns how a reading differs from the most similar stage that is due.
func (j *judge) nearest(got *Reading, ref *Reference) (nearest []state.Difference) {
	due := slices.DeleteFunc(slices.Clone(ref.stages), func(s stage) bool { return !s.isDue(got) })
	for i, s := range due {
		j.verdict.Compared += got.State.Size()
		if d := j.maskFor(got, ref).Diff(got.State, s.state); i == 0 || len(d) < len(nearest) {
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
