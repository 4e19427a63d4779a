package judge

import "fmt"

func (op *Op) hasHungUp() bool { return op.HasHungUp }

// rivalOutlivesHangUp judges the response of a step whose rival has lost its caller. It needs no state.
func (j *judge) rivalOutlivesHangUp() *Failure {
	race := j.history.race()
	if gone := first(race, (*Op).hasHungUp); gone != nil && race.rivalOf(gone).Role == RoleStep {
		return j.explainOutcome(race.rivalOf(gone))
	}
	return nil
}

// withHangUp lets a failure say that a caller has left its race.
func (j *judge) withHangUp(f *Failure) *Failure {
	gone := first(j.history.race(), (*Op).hasHungUp)
	if gone == nil {
		return f
	}
	told := *f // A reference may own the failure.
	told.Message += fmt.Sprintf("\nthe caller of %s has hung up while the other request was waiting for it\n"+
		"if requests share some work, detach that work from its first caller, such as with context.WithoutCancel", gone.Answer.Request)
	if told.Headline != "" {
		told.Headline += " after a caller hangs up"
	}
	return &told
}
