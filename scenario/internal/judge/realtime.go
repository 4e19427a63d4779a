package judge

import (
	"fmt"
	"slices"
)

// A step that is complete comes before a step that begins later. The hold of a race can outlast the response of its step,
// so such a race has only one order.

// inRealTime returns those of the two orders of a race that real time allows.
func (j *judge) inRealTime(orders []serialRun) []serialRun {
	if h := j.history; h.HasLeader && !j.allowsAnyOrder {
		return []serialRun{orders[h.Leader]}
	}
	return orders
}

// blameOrderOrState words a state that no serial run explains. It blames real time only if the other order would do.
func (j *judge) blameOrderOrState(at *Op) *Failure {
	if !j.history.HasLeader {
		return j.blameState(at)
	}
	end := j.candidatesFor(at)[0].Sequence
	j.allowsAnyOrder = true
	if other := j.explain(len(j.history.Groups), Thorough).unexplained; other != nil {
		return j.blameState(other)
	}
	got, wrong := j.wrongIn(at.Reading, end)
	return j.blameOrder(comparedWith("one step after the other", wrong)).about(got, wrong)
}

// explainOutcomeInRealTime demands that a step does not fail as if it had come before a complete step.
func (j *judge) explainOutcomeInRealTime(op *Op) *Failure {
	h, got := j.history, op.Answer
	if !h.HasLeader || op.IsStruck || !got.isFinalRefusal() && got.Outcome != Broken || j.isAccepted(got) {
		return nil
	}
	alwaysSucceeds := func(depth Depth) bool {
		return !slices.ContainsFunc(j.answersIn(j.orders()[h.Leader], op, depth), func(a *Answer) bool { return !a.OK() })
	}
	if !alwaysSucceeds(Quick) || !alwaysSucceeds(Thorough) {
		return nil
	}
	return j.blameOrder(fmt.Sprintf("\n%s got %v", got.Request, got))
}

func (j *judge) blameOrder(details string) *Failure {
	race := j.history.race()
	leader := race[j.history.Leader]
	first, second := leader.Answer.Request, race.rivalOf(leader).Answer.Request
	advice := "respond only after the change, or with status 202"
	if j.Steps[leader.Index].Subscribes {
		advice = "register the subscriber before you confirm the subscription"
	}
	f := j.blameRace(fmt.Sprintf("end as if the later step had come first\n%s had its response before %s was sent%s\n%s",
		first, second, details, advice))
	return f.headed("%s responds before it has happened, so %s overtakes it", first, second)
}
