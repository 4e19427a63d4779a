package judge

import (
	"fmt"
	"net/http"
	"regexp"
	"slices"

	"github.com/hmdsefi/faultline/scenario/internal/state"
)

// RacingRead is the answer of one read that has overlapped another request. Its readings skip the other reads.
type RacingRead struct {
	Read int
	// Before and After both have that answer, with the values that were saved before and after the other request.
	Before, After *Reading
	// Again has the answer to the same request, sent once more when the race was over.
	Again *Reading
}

func (r *RacingRead) answer() *Answer { return r.Before.Answers[r.Read] }

// ReadRace is the record of a read that has overlapped a step.
type ReadRace struct {
	RacingRead
	Name   string // such as "POST /orders and GET /orders at once"
	Step   int
	Answer *Answer // of the step

	// IsOvertaken says that the step may have made progress during the read.
	IsOvertaken bool
	// IsAfterAnswer says that the read was sent after the step's answer, so it has overlapped only background work.
	IsAfterAnswer bool
}

// Isolated judges whether a read has seen the state before a step, the state after it, or a known stage.
func Isolated(s *Spec, r *ReadRace) Verdict {
	return decide(s, func(j *judge) *Failure {
		if !j.Steps[r.Step].EndsAsListed(r.Answer) {
			if f := j.unusualAnswer(r.Name, r.Answer); f != nil {
				return f
			}
		}
		if j.showsKnownState(r, Quick) {
			return nil
		}
		if isOverloaded(r.answer()) {
			return j.unusualAnswer(r.Name, r.answer())
		}
		if j.showsKnownState(r, Thorough) {
			return nil
		}
		return j.stateInBetween(r)
	})
}

func (j *judge) showsKnownState(r *ReadRace, depth Depth) bool {
	after := FirstSteps(r.Step + 1)
	if j.fits(r.Before, FirstSteps(r.Step), depth) || j.fits(r.After, after, depth) {
		return true
	}
	if j.showsWorkInProgress(r.Before, FirstSteps(r.Step), depth) || j.showsWorkInProgress(r.After, after, depth) {
		return true
	}
	ref := j.reference(after, depth)
	isStage := func(s *state.State) bool { return j.matches(r.After, ref, stage{state: s}) }
	return slices.ContainsFunc(j.Steps[r.Step].Stages, isStage) || j.isRepeated(&r.RacingRead, ref)
}

// showsWorkInProgress reports whether a reference has shown a state before its background work was done. A racing read
// does not wait for that work.
func (j *judge) showsWorkInProgress(got *Reading, end Sequence, depth Depth) bool {
	ref := j.reference(end, depth)
	return slices.ContainsFunc(ref.stages, func(s stage) bool { return s.isUnfinished && j.matches(got, ref, s) })
}

// isRepeated reports whether a read gets the same answer without a race. A step can make the read's own values out of
// date, such as its token. If the answer is wrong for good, [Unharmed] says so.
func (j *judge) isRepeated(r *RacingRead, ref *Reference) bool {
	return !r.answer().isServerFailure() && j.matches(r.After, ref, stage{state: r.Again.State})
}

// stateInBetween judges an answer that is like neither state.
func (j *judge) stateInBetween(r *ReadRace) *Failure {
	sinceBefore, untilAfter := j.diff(r.Before, FirstSteps(r.Step)), j.diff(r.After, FirstSteps(r.Step+1))
	likeNeither := overlapping(untilAfter, sinceBefore)
	isMix := len(likeNeither) < len(untilAfter) && len(overlapping(sinceBefore, untilAfter)) < len(sinceBefore)
	if r.answer().OK() && j.excusesState(r, likeNeither, isMix) {
		return nil
	}
	details := comparedWith("the state before", sinceBefore) + comparedWith("the state after", untilAfter)
	if list(sinceBefore) == list(untilAfter) {
		details = comparedWith("both", untilAfter)
	}
	f := j.blame(r.Step, IsIsolated, "lets %s see neither the state before it nor the state after it%s", r.answer().Request, details)
	return inRace(f).about(r.After, slices.Concat(likeNeither, untilAfter))
}

// overlapping returns the differences in fields that also have other differences.
func overlapping(differences, others []state.Difference) []state.Difference {
	return slices.DeleteFunc(slices.Clone(differences), func(d state.Difference) bool {
		return !slices.ContainsFunc(fieldsOf(others), d.Field.Overlaps)
	})
}

// excusesState reports whether a correct service can show such a state in between, and adds a remark if so. isMix says
// that one field is only as before the step, and another field only as after it.
func (j *judge) excusesState(r *ReadRace, likeNeither []state.Difference, isMix bool) bool {
	step, read := &j.Steps[r.Step], r.answer().Request
	isUntouched := func(d state.Difference) bool { return !step.Changes(d.Field) }
	hasOneValue := func(d state.Difference) bool { // the items of a list share their fields
		_, isScalar := d.Got()
		return isScalar && !d.Field.InList()
	}
	hasNewValue := slices.ContainsFunc(likeNeither, isUntouched) || slices.ContainsFunc(likeNeither, hasOneValue)
	switch status := slices.IndexFunc(likeNeither, isStatus); {
	case r.IsAfterAnswer:
		j.note("%s can show a stage of the background work of %s", read, step.Name)
	case r.IsOvertaken && (isMix || !hasNewValue): // a field such as "has more" can follow from the mix
		j.note("%s can mix the states before and after %s, if that step overtakes it", read, step.Name)
	case status >= 0 && (step.Changes(likeNeither[status].Field) || j.isBlankAfter(r, likeNeither[status].Field)):
		word, _ := likeNeither[status].Got()
		j.warn("%v can be %q while %s runs; that counts as a stage of the step", likeNeither[status].Field, word, step.Name)
	case !slices.ContainsFunc(likeNeither, isUntouched) && j.isBeingRemoved(r, likeNeither):
		j.warn("%s can show a part of what %s is removing", read, step.Name)
	default:
		return false
	}
	return true
}

// isBlankAfter reports whether a field is empty when the step is done, as a mark for unfinished work is.
func (j *judge) isBlankAfter(r *ReadRace, f state.Field) bool {
	ref := j.reference(FirstSteps(r.Step+1), Quick)
	if len(ref.stages) == 0 {
		return false
	}
	return slices.ContainsFunc(ref.mask.Diff(r.Again.State, r.After.State), func(d state.Difference) bool {
		value, _ := d.Got()
		return d.Field == f && value == ""
	})
}

// isBeingRemoved reports whether an answer is like neither state only in items that are gone after the step.
func (j *judge) isBeingRemoved(r *ReadRace, likeNeither []state.Difference) bool {
	if status := r.Again.Answers[r.Read].Status; status == http.StatusNotFound || status == http.StatusGone {
		return true
	}
	stays := func(d state.Difference) bool { return !d.HasExtraItems() }
	hasGrown := slices.ContainsFunc(j.diff(r.Before, FirstSteps(r.Step)), state.Difference.HasExtraItems)
	return len(likeNeither) > 0 && !slices.ContainsFunc(likeNeither, stays) && !hasGrown
}

var statusWord = regexp.MustCompile(`^[A-Za-z]+([ _-][A-Za-z]+){0,2}$`)

// isStatus reports whether a field has a word such as "pending". A program that stores such a word means it to be seen.
func isStatus(d state.Difference) bool {
	value, _ := d.Got()
	isWholeAnswer := d.Field == state.Field{Read: d.Field.Read}
	return statusWord.MatchString(value) && value != "true" && value != "false" && !isWholeAnswer
}

// isOverloaded reports whether the service has failed or has asked for another try, so that its answer shows no state.
func isOverloaded(a *Answer) bool {
	return a.isServerFailure() || a.Status == http.StatusConflict || a.Status == http.StatusTooManyRequests
}

// unusualAnswer judges a refusal that a request gets only in a race.
func (j *judge) unusualAnswer(race string, got *Answer) *Failure {
	field := state.Field{Read: got.Request}
	switch {
	case got.Problem == NoAnswer:
		return inRace(unanswered(got, "the last requests were "+race))
	case got.Status == http.StatusInternalServerError && !slices.Contains(j.Accepted, field.String()):
		message := fmt.Sprintf("%s %s\n%s got %v%s", race, getServerError, got.Request, got, askForRetry)
		f := &Failure{Promise: GetNoError, Subject: race, Message: message, Fields: []state.Field{field}, IsRace: true}
		f.Outage = outageOf(got) // other races can make the same error last
		return f
	case !got.OK():
		j.note("%s can get %s", race, got.Problem)
	}
	return nil
}

// ReadPair is the record of two reads that have overlapped.
type ReadPair struct {
	Name  string // such as "two GET /orders at once"
	After Sequence
	Sides [2]RacingRead
}

// Independent judges whether two reads at once have got the answers that they get one at a time.
func Independent(s *Spec, r *ReadPair) Verdict {
	return decide(s, func(j *judge) *Failure {
		for _, side := range r.Sides {
			got := side.answer()
			failsAnyway := !got.OK() && got.Problem == side.Again.Answers[side.Read].Problem // Unharmed judges that
			switch {
			case failsAnyway, j.fits(side.After, r.After, Quick), j.isRepeated(&side, j.reference(r.After, Quick)):
				continue
			case isOverloaded(got):
				if f := j.unusualAnswer(r.Name, got); f != nil {
					return f
				}
			case !j.fits(side.After, r.After, Thorough) && !j.showsWorkInProgress(side.After, r.After, Thorough):
				wrong := j.diff(side.After, r.After)
				message := r.Name + " disturb each other" + comparedWith("one read at a time", wrong)
				return (&Failure{Promise: AreIndependent, Subject: r.Name, Message: message, IsRace: true}).about(side.After, wrong)
			}
		}
		return nil
	})
}

// Aftermath is the record of the state after a read has raced, or has met a fault.
type Aftermath struct {
	Checkpoint
	Name   string // such as "a fault in GET /orders"
	Ends   []Sequence
	IsRace bool
	// HasOutwaited says that the client has waited longer than the known work and caches of the service take.
	HasOutwaited bool
}

// Unharmed judges whether a read has left a wrong state behind, such as in a cache. A cache may expire.
func Unharmed(s *Spec, r *Aftermath) Verdict {
	return decide(s, func(j *judge) *Failure {
		if found := j.find(r.Reading, r.Ends...); found != none {
			if !r.HasOutwaited || r.Waited <= Covered && j.showsWorkInProgress(r.Overdue, r.Ends[found], Thorough) {
				return nil
			}
			for _, d := range j.diff(r.Overdue, r.Ends[found]) {
				if d.IsOutage() {
					j.warn("%s keeps failing for a while after %s; that is right for a circuit breaker", d.Field.Read, r.Name)
				} else {
					j.warn("%v is wrong after %s, until a cache expires", d.Field, r.Name)
				}
			}
			return nil
		}
		got := j.clearest(r.Reading, r.Ends[0])
		wrong := j.diff(got, r.Ends[0])
		message := fmt.Sprintf("%s can leave a wrong state, such as a stale cache%s\nit is still wrong after %v",
			r.Name, comparedWith("one request at a time, without faults", wrong), r.Waited)
		return (&Failure{Promise: LeavesNoTrace, Subject: r.Name, Message: message, IsRace: r.IsRace}).about(got, wrong)
	})
}

// StruckRead warns if a fault has made a read succeed with a wrong answer. That may be a fallback, or an error that
// nobody has checked.
func StruckRead(s *Spec, after Sequence, read int, got *Reading) Verdict {
	return decide(s, func(j *judge) *Failure {
		if !got.Answers[read].OK() || j.find(got, after) != none {
			return nil
		}
		if wrong := j.diff(got, after); len(wrong) > 0 {
			j.warn("a fault can make %s succeed with a wrong answer: %v", got.Answers[read].Request, wrong[0])
		}
		return nil
	})
}
