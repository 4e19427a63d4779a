package judge

import (
	"fmt"
	"net/http"
	"slices"

	"github.com/hmdsefi/faultline/scenario/internal/state"
)

// Race is the record of two steps that have overlapped.
type Race struct {
	Name    string     // such as "two POST /orders at once"
	Orders  []Sequence // like which the steps may end if both succeed
	Held    []int      // the step that was held up, or both steps
	Answers [2]*Answer // by side
	// HasDeadlocked says that a database has ended a transaction because of a deadlock.
	HasDeadlocked bool

	Reading *Reading
	// OtherView uses the values that the first side has saved, if a step has raced with itself. It may be nil.
	OtherView *Reading
	// Retried is the record after the failed steps were sent again. It may be nil.
	Retried *Race
}

func (r *Race) pair() [2]int { return r.Orders[0].Pair }

func (r *Race) isDouble() bool { return r.pair()[0] == r.pair()[1] }

func (r *Race) order(sides ...int) Sequence { return r.Orders[0].WithSides(sides...) }

// BothSucceeded reports whether neither step has failed.
func (r *Race) BothSucceeded() bool { return r.Answers[0].OK() && r.Answers[1].OK() }

// Ends returns the sequences like which the race may end. A step that has failed need not have happened.
func (r *Race) Ends() []Sequence {
	ends := slices.Clone(r.Orders)
	for side, got := range r.Answers {
		if !got.OK() {
			ends = append(ends, r.order(1-side))
		}
	}
	if !r.Answers[0].OK() && !r.Answers[1].OK() {
		ends = append(ends, r.order())
	}
	return ends
}

// failure returns the failure of the pair. Its message begins with the pair's name.
func (r *Race) failure(text string) *Failure {
	return &Failure{Promise: AreSerial, Subject: r.Name, Steps: r.Held, Message: r.Name + " " + text, IsRace: true}
}

func (r *Race) listAnswers() (text string) {
	if r.BothSucceeded() {
		return "\nboth have succeeded"
	}
	for _, got := range r.Answers {
		if !got.OK() {
			text += fmt.Sprintf("\n%s got %v", got.Request, got)
		}
	}
	return text
}

func inRace(f *Failure) *Failure {
	f.IsRace = true
	return f
}

// SerialAnswers judges the answers of a race that are wrong whatever the state is. The record needs no reading.
func SerialAnswers(s *Spec, r *Race) Verdict {
	return decide(s, func(j *judge) *Failure {
		switch step := r.pair()[0]; {
		case r.BothSucceeded() && r.isDouble() && j.Steps[step].IsOnce:
			return inRace(j.blame(step, SucceedsOnce, "has succeeded twice"))
		case !r.BothSucceeded() && r.HasDeadlocked:
			f := r.failure("deadlock in the database, and one of them fails" + r.listAnswers() +
				"\ntake the locks in the same order, or repeat a transaction after a deadlock")
			f.Outage = r.Name + " deadlock in the database" // whichever side is held up
			return f
		}
		return nil
	})
}

// Serial judges whether two steps at once have ended like one of their two orders.
func Serial(s *Spec, r *Race) Verdict {
	return decide(s, func(j *judge) *Failure {
		ends := r.Ends()
		found := j.find(r.Reading, ends...)
		isRepaired := found == none && r.Retried != nil && j.find(r.Retried.Reading, r.Retried.Ends()...) != none
		switch silent := firstUnanswered(r.Answers[:]); {
		case found == none && !isRepaired:
			return j.likeNeitherOrder(r, r.Reading)
		case silent != nil:
			return inRace(unanswered(silent, "the last steps were "+r.Name))
		case isRepaired:
			j.note("%s can leave a step half done, and a retry repairs that", r.Name)
			return j.serverError(r)
		case r.OtherView != nil && j.find(r.OtherView, ends...) == none:
			return j.likeNeitherOrder(r, r.OtherView)
		}
		if f := j.successWithoutEffect(r); f != nil {
			return f
		}
		if j.hasTwoWinners(r) {
			return r.failure("both succeed, although each order refuses one of them")
		}
		if f := j.serverError(r); f != nil {
			return f
		}
		j.noteAnswers(r, ends[found])
		j.expectLateChanges(r.Reading, ends[found])
		j.verdict.CanContinue = true
		return j.sharedValue(r)
	})
}

const (
	neitherOrder   = "end like neither of their orders"
	getServerError = "get a server error, unlike in either order"
	askForRetry    = "\nif the caller should try again, answer with 409 or 503"
)

func (j *judge) likeNeitherOrder(r *Race, got *Reading) *Failure {
	first, second := j.Steps[r.pair()[0]], j.Steps[r.pair()[1]]
	got = j.clearest(got, r.Orders[0])
	if r.isDouble() && first.IsIdempotent {
		what, wrong := "has a second effect when it is repeated", j.diff(got, r.order(0))
		changed := fieldsOf(j.nearest(got, j.reference(r.order(), Quick)))
		if len(wrong) > 0 && !slices.ContainsFunc(changed, wrong[0].Field.Overlaps) { // it is as before the step
			what = "loses an effect when it is sent twice at once"
		}
		return inRace(j.blame(r.pair()[0], IsSafeToRepeat, "%s%s", what, comparedWith("one step", wrong))).about(got, wrong)
	}
	inOrder, reversed := j.diff(got, r.order(0, 1)), j.diff(got, r.order(1, 0))
	details := comparedWith(first.Name+" first", inOrder) + comparedWith(second.Name+" first", reversed)
	if r.isDouble() || list(inOrder) == list(reversed) {
		details = comparedWith("one step after the other", inOrder)
	}
	nearest := inOrder
	if len(reversed) < len(inOrder) {
		nearest = reversed
	}
	return r.failure(neitherOrder+r.listAnswers()+details).about(got, nearest)
}

// successWithoutEffect returns a failure if a step has succeeded, and the state fits only an order that refuses it.
func (j *judge) successWithoutEffect(r *Race) *Failure {
	for side, got := range r.Answers {
		if !got.OK() || r.isDouble() {
			continue
		}
		refuses := func(order Sequence) bool { return j.reference(order, Quick).Sides[side] != "" }
		withEffect := slices.DeleteFunc(slices.Clone(r.Orders), refuses)
		if !r.Answers[1-side].OK() {
			withEffect = append(withEffect, r.order(side))
		}
		if len(withEffect) > 0 && j.find(r.Reading, withEffect...) == none {
			details := comparedWith("an order in which "+got.Request+" succeeds", j.diff(r.Reading, withEffect[0]))
			return r.failure(neitherOrder + r.listAnswers() + details)
		}
	}
	return nil
}

// hasTwoWinners reports whether a refused step and its competitor have both succeeded.
func (j *judge) hasTwoWinners(r *Race) bool {
	allowsBoth := func(order Sequence) bool { return j.reference(order, Quick).Sides == [2]string{} }
	return r.BothSucceeded() && j.Steps[r.pair()[1]].IsRefused && !slices.ContainsFunc(r.Orders, allowsBoth)
}

// serverError returns a failure if a step has got status 500, unlike in both orders. Other refusals ask the caller to try
// again, so they are only notes.
func (j *judge) serverError(r *Race) *Failure {
	for side, got := range r.Answers {
		field := state.Field{Read: got.Request}
		if got.Status != http.StatusInternalServerError || slices.Contains(j.Accepted, field.String()) {
			continue
		}
		getsItToo := func(order Sequence) bool { return j.reference(order, Quick).Sides[side] == got.Problem }
		if !getsItToo(r.order(0, 1)) && !getsItToo(r.order(1, 0)) {
			f := r.failure(getServerError + r.listAnswers() + askForRetry)
			f.Promise, f.Fields = GetNoError, []state.Field{field}
			return f
		}
	}
	return nil
}

// sharedValue returns a failure if both steps have saved the same value, such as an ID, unlike in both orders.
func (j *judge) sharedValue(r *Race) *Failure {
	if !r.BothSucceeded() {
		return nil
	}
	for _, a := range j.Steps[r.pair()[0]].Saves {
		for _, b := range j.Steps[r.pair()[1]].Saves {
			mayShare := func(answers [2]*Answer) bool {
				return !answers[0].OK() || !answers[1].OK() || answers[0].Saved[a.Name] == answers[1].Saved[b.Name]
			}
			someOrderShares := func(depth Depth) bool {
				return slices.ContainsFunc(j.reference(r.order(0, 1), depth).pairAnswers, mayShare) ||
					slices.ContainsFunc(j.reference(r.order(1, 0), depth).pairAnswers, mayShare)
			}
			field := state.Field{Read: r.Answers[0].Request}
			value := r.Answers[0].Saved[a.Name]
			isExcused := state.IsTime(value) || slices.Contains(j.Ignored, "{{"+a.Name+"}}") || slices.Contains(j.Accepted, field.String())
			if a.From == b.From && mayShare(r.Answers) && !isExcused && !someOrderShares(Quick) && !someOrderShares(Thorough) {
				f := r.failure(fmt.Sprintf("get the same value for %s\nboth have succeeded with %q\n"+
					"one after the other, they get different values\nif they may share it, add s.Ignore(\"{{%[1]s}}\")", a.Name, value))
				f.Fields = []state.Field{field}
				return f
			}
		}
	}
	return nil
}

// noteAnswers notes answers that no order of the two steps has.
func (j *judge) noteAnswers(r *Race, end Sequence) {
	got := [2]string{r.Answers[0].Problem, r.Answers[1].Problem}
	answersAlike := func(order Sequence) bool { return j.reference(order, Quick).Sides == got }
	switch i := slices.IndexFunc(r.Answers[:], func(a *Answer) bool { return !a.OK() }); {
	case len(end.Sides) == 2 && answersAlike(end), answersAlike(r.order(0, 1)), answersAlike(r.order(1, 0)):
	case i >= 0:
		j.note("%s can get %s, and the state is right", r.Name, r.Answers[i].Problem)
	case r.isDouble():
		j.note("%s can both succeed, and the state is right; if only one may succeed, mark the step with Once", r.Name)
	default:
		j.note("%s can both succeed, unlike in either order, and the state is right", r.Name)
	}
}

// Survives judges whether the right state after a race has survived a clean restart.
func Survives(s *Spec, r *Race, restarted *Reading) Verdict {
	return decide(s, func(j *judge) *Failure {
		ends := r.Ends()
		if j.find(restarted, ends...) != none {
			return nil
		}
		end := ends[max(j.find(r.Reading, ends...), 0)]
		got := j.clearest(restarted, end)
		wrong := j.diff(got, end)
		// Many pairs can share this cause, so the first line does not name them.
		message := "the state is right until the servers are restarted with SIGTERM\nthe last steps were " + r.Name +
			comparedWith("a run without a restart", wrong)
		return (&Failure{Promise: SurvivesRestart, Message: message}).about(got, wrong)
	})
}
