package judge

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/scenario/internal/state"
)

// This file words a state that no serial run explains. It decides no verdict.

// rightUntilRestart is the last line of a failure that only a restart has shown.
func (j *judge) rightUntilRestart() string {
	if j.RestartsInTurn {
		return "the state was right until the replicas were restarted with SIGTERM, one at a time"
	}
	return "the state was right until the servers were restarted with SIGTERM"
}

// blameState names the promise that a state breaks, by what has led up to that state.
func (j *judge) blameState(at *Op) *Failure {
	ops, race := j.history.leadingUpTo(at), j.history.race()
	all := opsOf(j.history.Groups)
	hadOnlyRestart := all.has(RoleRestart) && !first(all, (*Op).isCheckpoint).Reading.HadFault
	isAfterRestart := ops.has(RoleRestart) || at.Reading.IsFinal && hadOnlyRestart
	last := first(ops, (*Op).isLastTry)
	switch signal := first(ops, (*Op).stopsJob); {
	case signal != nil:
		return j.leftByStoppedJob(signal, at)
	case isAfterRestart && race.has(RoleStep):
		return j.lostAtRestart(at)
	case !isAfterRestart && last == nil && j.subscriberBefore(at) != nil:
		return j.blameSubscriber(j.subscriberBefore(at), at)
	case ops.has(RoleRead) && first(ops, (*Op).isProvisional) == nil, race.has(RoleRead) && race.has(RoleStep):
		return j.leftByRead(at)
	case race.has(RoleStep):
		return j.likeNeitherOrder(cmp.Or(first(ops, (*Op).isProvisional), at).Reading)
	case ops.has(RoleJob):
		return j.repeatedByJob(at)
	case last != nil:
		return j.blameLastTry(last, first(ops, (*Op).isProvisional), at)
	}
	return j.notDurable(j.runBefore(at).Sequence, at.Reading, at.Waited, isAfterRestart)
}

// wrongIn returns the reading that best shows a wrong state, and its differences from a sequence.
func (j *judge) wrongIn(got *Reading, end Sequence) (*Reading, []state.Difference) {
	got = j.clearest(got, end)
	return got, j.diff(got, end)
}

func (j *judge) lostAtRestart(at *Op) *Failure {
	got, wrong := j.wrongIn(at.Reading, j.runBefore(at).Sequence)
	// Many races can share this cause, so the first line does not name them.
	message := "the state is right until the servers are restarted with SIGTERM\nthe last steps were " +
		j.history.Name + comparedWith("a run without a restart", wrong)
	f := (&Failure{Promise: SurvivesRestart, Message: message}).about(got, wrong)
	return f.headed("a restart with SIGTERM leaves %s", f.wrongState())
}

func (j *judge) leftByRead(at *Op) *Failure {
	h := j.history
	got, wrong := j.wrongIn(at.Reading, j.runBefore(at).Sequence)
	message := fmt.Sprintf("%s can leave a wrong state, such as a stale cache%s\nit is still wrong after %v",
		h.Name, comparedWith("one request at a time, without faults", wrong), at.Waited)
	f := &Failure{Promise: LeavesNoTrace, Subject: h.Name, Message: message, IsRace: h.race() != nil}
	return f.about(got, wrong).leaving("can leave")
}

func (j *judge) repeatedByJob(at *Op) *Failure {
	wrong := j.diff(at.Reading, j.runBefore(at).Sequence)
	repeats := slices.DeleteFunc(wrong, func(d state.Difference) bool { return !d.IsRepeat() })
	message := "a job repeats an effect after a failed call" + comparedWith("a run without faults", repeats) +
		excuse(at.Reading, repeats)
	return (&Failure{Promise: IsWhole, Subject: AnyJob, Message: message}).about(at.Reading, repeats)
}

// blameRace returns a failure whose message begins with the name of the race.
func (j *judge) blameRace(text string) *Failure {
	h := j.history
	f := &Failure{Promise: AreSerial, Subject: h.Name, Steps: h.Held, Message: h.Name + " " + text, IsRace: true}
	for _, op := range h.race().with(RoleJob) {
		f.Job, f.OtherJobs = op.Job.Name, op.Job.Others
		for _, other := range f.OtherJobs {
			f.Message += fmt.Sprintf("\n%s has run at the same time, so it may be the cause instead", other)
		}
	}
	return f
}

func inRace(f *Failure) *Failure {
	f.IsRace = true
	return f
}

func listAnswers(race Group) (text string) {
	if !race.hasFailure() && !race.has(RoleJob) {
		return "\nboth have succeeded"
	}
	for _, op := range race {
		if op.hasFailed() || op.Answer != nil && race.has(RoleJob) {
			text += fmt.Sprintf("\n%s got %v", op.Answer.Request, op.Answer)
		}
	}
	return text
}

func (j *judge) likeNeitherOrder(got *Reading) *Failure {
	race, orders := j.history.race(), j.orders()
	if race.isDouble() && j.Steps[race[0].Index].IsIdempotent {
		return j.notIdempotentInRace(got, race[0])
	}
	got, inOrder := j.wrongIn(got, orders[0].Sequence)
	reversed := j.diff(got, orders[1].Sequence)
	names := []string{"the step", "the job"}
	if !race.has(RoleJob) {
		names = []string{race[0].Answer.Request, race[1].Answer.Request}
	}
	nearest, details := inOrder, comparedWith(names[0]+" first", inOrder)+comparedWith(names[1]+" first", reversed)
	if len(reversed) < len(inOrder) {
		nearest = reversed
	}
	for i, order := range orders { // Against a job, only an order in which the step succeeds counts.
		if race.has(RoleJob) && race[0].Answer.OK() && j.refusesLastStep(order.Sequence) {
			nearest = j.diff(got, orders[1-i].Sequence)
		}
	}
	switch {
	case len(inOrder) == 0 || len(reversed) == 0: // The state fits only an order that refuses a step.
		refused := race[0]
		if len(inOrder) == 0 && !race.has(RoleJob) {
			refused = race[1]
		}
		details = comparedWith("an order in which "+refused.Answer.Request+" succeeds", slices.Concat(inOrder, reversed))
	case race.isDouble() || list(inOrder) == list(reversed):
		details = comparedWith("one step after the other", inOrder)
	}
	details += adviceOnEvents(got, nearest)
	f := j.blameRace("end like neither of their orders" + listAnswers(race) + details)
	if len(nearest) == 0 {
		nearest = slices.Concat(inOrder, reversed)
	}
	return f.about(got, nearest).leaving("leave")
}

func (j *judge) notIdempotentInRace(got *Reading, step *Op) *Failure {
	before := j.runBefore(step)
	got, wrong := j.wrongIn(got, before.Then(step.Move))
	what, changed := "has a second effect when it is repeated", fieldsOf(j.nearest(got, j.reference(before.Sequence, Quick)))
	if len(wrong) > 0 && !slices.ContainsFunc(changed, wrong[0].Field.Overlaps) {
		what = "loses an effect when it is sent twice at once"
	}
	return inRace(j.blame(step.Index, IsSafeToRepeat, "%s%s", what, comparedWith("one step", wrong))).about(got, wrong)
}

// notDurable blames the step whose effect is wrong.
func (j *judge) notDurable(end Sequence, got *Reading, waited time.Duration, isAfterRestart bool) *Failure {
	got, wrong := j.wrongIn(got, end)
	details := comparedWith("a run without faults", wrong)
	if isAfterRestart {
		details += "\n" + j.rightUntilRestart()
	}
	lost := j.lostStep(got, end.Extent())
	blamed, field := j.culprit(lost, wrong, end.Extent())
	if lost == none {
		details += excuse(got, wrong)
	}
	f := &Failure{}
	switch {
	case blamed != none:
		f = j.blame(blamed, IsKept, "has happened, but %v is wrong%s", field, details)
		f.Fields, f.IsLost = []state.Field{field}, lost != none
		f.IsPartlyLost = lost == none && j.isPartlyLost(got, blamed, wrong)
		if f.about(got, wrong); f.IsLost {
			return f.headed("%s is confirmed, but %s does not show it", f.Subject, shortRead(field.Read))
		}
		return f.leaving("leaves")
	case len(wrong) > 0 && wrong[0].IsOutage():
		f.Promise = Recovers
		f.Message = fmt.Sprintf("%s still fails %v after the faults%s", field.Read, waited, details)
	default:
		f.Promise = OnlyStepsChange
		f.Message = fmt.Sprintf("%v has changed, although no step changes it%s\n"+
			"if a fault may change this field, add s.Ignore(%q)", field, details, field)
	}
	return f.about(got, wrong)
}

// culprit returns the step among the first n whose effect is wrong, or none, and the field that shows it.
func (j *judge) culprit(lost int, wrong []state.Difference, n int) (step int, field state.Field) {
	step = lost
	for _, d := range wrong {
		if step == none && !d.IsOutage() {
			step = j.lastToChange(d.Field, n)
		}
		if step != none && j.Steps[step].Changes(d.Field) {
			return step, d.Field
		}
	}
	if len(wrong) > 0 {
		field = wrong[0].Field
	}
	return step, field
}

// lastToChange returns the last of the first n steps that changes a field, or none.
func (j *judge) lastToChange(f state.Field, n int) int {
	for i, step := range slices.Backward(j.Steps[:n]) {
		if step.Changes(f) {
			return i
		}
	}
	return none
}

// lostStep returns a step among the first n, if the state is exactly the state before that step. Otherwise it returns none.
func (j *judge) lostStep(got *Reading, n int) int {
	for i := n - 1; i >= 0; i-- {
		isBefore := j.fits(got, FirstSteps(i), Quick) && !showsMore(got, j.reference(FirstSteps(i), Quick))
		if isBefore && !j.fits(got, FirstSteps(i+1), Quick) {
			return i
		}
	}
	return none
}

// isPartlyLost reports whether each wrong field is a list that lacks items, or is as it was before a step.
func (j *judge) isPartlyLost(got *Reading, step int, wrong []state.Difference) bool {
	changed := j.nearest(got, j.reference(FirstSteps(step), Quick))
	return !slices.ContainsFunc(wrong, func(d state.Difference) bool {
		changesIt := func(c state.Difference) bool {
			mayBeInNewItem := d.Field.InList() && c.Field.Read == d.Field.Read && c.HasExtraItems()
			return c.Field == d.Field || mayBeInNewItem
		}
		return !d.OnlyLacksItems() && slices.ContainsFunc(changed, changesIt)
	})
}

// showsMore reports whether a read has succeeded that a reference could not send, such as before signing in.
func showsMore(got *Reading, earlier *Reference) bool {
	for i, a := range got.State.Answers {
		if earlier.skips(i) && !a.Skipped && a.Problem == "" {
			return true
		}
	}
	return false
}
