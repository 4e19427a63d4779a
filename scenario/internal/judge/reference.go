package judge

import (
	"slices"
	"time"

	"github.com/hmdsefi/faultline/scenario/internal/state"
)

// Pace says how long the client pauses in a reference run.
type Pace uint8

// The paces.
const (
	Usual   Pace = iota // as in the runs of the search
	Hurried             // no step waits for the background work of the step before it
	Late                // the last step comes as late as a retry after a fault
)

// Sample is the record of one reference run.
type Sample struct {
	Pace     Pace
	Answers  []*Answer     // in the order in which the steps were sent
	SentBy   time.Duration // the age at which the last step had its answer
	Readings []*Reading    // after the last step; there are several if the state may still change
	Failure  string        // of the run; may be empty
}

// answersLike reports whether the same steps have succeeded in two samples.
func (s *Sample) answersLike(other *Sample) bool {
	return slices.EqualFunc(s.Answers, other.Answers, func(a, b *Answer) bool { return a.OK() == b.OK() })
}

func (s *Sample) last() *Reading { return s.Readings[len(s.Readings)-1] }

// Reference is how a sequence ends without faults.
type Reference struct {
	// Failure says what is wrong with a reference run itself. The other fields then mean nothing.
	Failure *Failure

	Sides         [2]string     // the problems of the pair; empty for a side that succeeds
	IsUnreachable bool          // a step before the pair fails
	RestsAfter    time.Duration // see [Verdict.RestsAfter]
	HasSlowJob    bool          // some of those late changes are no expiry

	mask        *state.Mask
	stages      []stage
	lastProblem string       // of the last step; empty if it succeeds
	failsIfLate bool         // the last step has a deadline
	pairAnswers [][2]*Answer // of each sample, by side
}

// stage is a state that a reference run has shown.
type stage struct {
	state     *state.State
	isHurried bool
	isFinal   bool

	expired   []state.Field // in these fields, time has taken back the effect of a step
	notBefore time.Duration // the earliest age at which that can happen
}

// NewReference makes the reference of a sequence from its runs. The first run has the usual pace.
// earlier has the state before each step of the scenario. The reference learns in a copy of the mask.
func NewReference(s *Spec, of Sequence, mask *state.Mask, earlier []*state.State, samples []*Sample) *Reference {
	for _, sample := range samples {
		if failure := Works(s, of, sample).Failure; failure != nil {
			return &Reference{Failure: failure}
		}
	}
	first := samples[0]
	ref := &Reference{mask: mask.Clone()}
	ref.takeAnswers(first, of)
	alike := []*Sample{first}
	for _, sample := range samples[1:] {
		if !sample.answersLike(first) {
			ref.failsIfLate = ref.failsIfLate || sample.Pace == Late
			continue
		}
		alike = append(alike, sample)
		if sample.Pace == Usual { // at another pace, the steps may end in another state that is right too
			LearnAtRest(ref.mask, sample, first)
		}
	}
	for _, sample := range alike {
		ref.addStages(sample, first.Readings[0], earlier[:min(of.reach(), len(earlier))], s.Aging)
		if len(of.Sides) == 2 {
			sent := sample.Answers[len(of.Steps):]
			ref.pairAnswers = append(ref.pairAnswers, [2]*Answer{sent[of.Sides[0]], sent[of.Sides[1]]})
		}
	}
	return ref
}

func (r *Reference) takeAnswers(sample *Sample, of Sequence) {
	for n, got := range sample.Answers {
		r.lastProblem = got.Problem
		if n >= len(of.Steps) {
			r.Sides[of.Sides[n-len(of.Steps)]] = got.Problem
		} else if !got.OK() {
			r.IsUnreachable = true
		}
	}
}

// LearnAtRest lets a mask learn what varies between two runs of one sequence. It passes over the readings at which
// only one run may have finished a job, because the job's result would count as noise.
func LearnAtRest(mask *state.Mask, a, b *Sample) {
	last := min(len(a.Readings), len(b.Readings)) - 1
	for i := last; i >= 0; i-- {
		isAtRest := func(s *Sample) bool { return mask.Matches(s.Readings[i+1].State, s.Readings[i].State) }
		if i == last || isAtRest(a) && isAtRest(b) {
			mask.Learn(a.Readings[i].State, b.Readings[i].State)
		}
	}
}

// addStages adds the states of a sample. usual is the first reading of the first sample.
func (r *Reference) addStages(sample *Sample, usual *Reading, earlier []*state.State, aging []string) {
	steady := r.mask.Tolerating(state.Tolerance{Fields: aging})
	previous, current := sample.Readings[0], stage{isHurried: sample.Pace == Hurried}
	if sample.Pace == Late {
		previous = usual
	}
	for _, reading := range sample.Readings {
		var changes []state.Difference
		if reading != previous {
			changes = steady.Diff(reading.State, previous.State)
		}
		isExpiry := len(changes) > 0 && takesBack(steady, reading.State, changes, earlier)
		if isExpiry {
			current.expired = slices.Concat(current.expired, fieldsOf(changes))
			current.notBefore = max(previous.Age, reading.Age/2)
		}
		if len(changes) > 0 && sample.Pace == Usual {
			r.RestsAfter = max(r.RestsAfter, reading.Age-sample.SentBy)
			r.HasSlowJob = r.HasSlowJob || !isExpiry
		}
		current.state = reading.State
		current.isFinal = reading == sample.last() || steady.Matches(reading.State, sample.last().State)
		r.stages = append(r.stages, current)
		previous = reading
	}
}

// takesBack reports whether each change only returns a field to what it was before some step. A job adds something new.
func takesBack(mask *state.Mask, now *state.State, changes []state.Difference, earlier []*state.State) bool {
	for _, change := range changes {
		wasSo := func(then *state.State) bool { return agreeIn(mask, change.Field, now, then) }
		isGone := answerTo(change.Field.Read, now).Problem != ""
		if !isGone && !slices.ContainsFunc(earlier, wasSo) {
			return false
		}
	}
	return true
}

// agreeIn reports whether two states have both read a field, and have the same value there.
func agreeIn(mask *state.Mask, f state.Field, a, b *state.State) bool {
	if answerTo(f.Read, a).Skipped || answerTo(f.Read, b).Skipped {
		return false
	}
	return !slices.ContainsFunc(fieldsOf(mask.Diff(a, b)), f.Overlaps)
}

func answerTo(read string, s *state.State) state.Answer {
	return s.Answers[slices.IndexFunc(s.Answers, func(a state.Answer) bool { return a.Read == read })]
}

func fieldsOf(differences []state.Difference) (fields []state.Field) {
	for _, d := range differences {
		fields = append(fields, d.Field)
	}
	return fields
}

// skips reports whether the reference could not send a read, for lack of a value.
func (r *Reference) skips(read int) bool {
	return len(r.stages) > 0 && r.stages[0].state.Answers[read].Skipped
}

// Works judges a run without faults by itself. Such a run must not fail, and each request must get an answer.
func Works(s *Spec, of Sequence, sample *Sample) Verdict {
	return decide(s, func(*judge) *Failure {
		answers := slices.Clone(sample.Answers)
		for _, reading := range sample.Readings {
			answers = append(answers, reading.Answers...)
		}
		if got := firstUnanswered(answers); got != nil {
			return unanswered(got, "the steps were sent one at a time: "+s.describe(of))
		}
		if sample.Failure != "" {
			return FailedReference("its steps are: " + s.describe(of) + "\n" + sample.Failure)
		}
		return nil
	})
}
