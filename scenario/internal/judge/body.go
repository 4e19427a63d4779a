package judge

import (
	"fmt"
	"slices"

	"github.com/hmdsefi/faultline/scenario/internal/state"
)

// explainBody compares the body of a successful response in a race with its bodies in both orders.
// The order in which a step comes second also shows what its handler can reread after its commit.
func (j *judge) explainBody(op *Op) *Failure {
	if j.mayHaveAnyBody(op) {
		return nil
	}
	for _, check := range []func(*Op, Depth) string{j.findUnstoredID, j.findForeignData} {
		if check(op, Quick) == "" {
			continue
		}
		if text := check(op, Thorough); text != "" {
			return j.blameResponse(op.Answer, GetSerialResponses, text)
		}
	}
	return nil
}

// fieldsIn returns the words in each field of a response. Its saved values count as fields too,
// because they can come from a header.
func (j *judge) fieldsIn(got *Answer, request string) state.Words {
	return state.NewMask(j.Ignored).WordsOf(request, got.Body, got.Saved)
}

// serialFields returns the fields of a step's successful responses in all orders.
func (j *judge) serialFields(op *Op, request string, depth Depth) (all []state.Words) {
	for _, want := range j.serialAnswers(op, depth) {
		if want.OK() {
			all = append(all, j.fieldsIn(want, request))
		}
	}
	return all
}

// findForeignData describes a field that has the rival's value in place of the caller's own value.
// It returns "" if there is no such field.
func (j *judge) findForeignData(op *Op, depth Depth) string {
	if j.hasBodyOfFirstOrder(op) { // The other order then needs no reference.
		return ""
	}
	request, rival := op.Answer.Request, j.history.race().rivalOf(op)
	got, own, others := j.fieldsIn(op.Answer, request), j.serialFields(op, request, depth), j.serialFields(rival, request, depth)
	for _, field := range got.Fields() {
		missing := slices.DeleteFunc(state.CommonWords(own, field), got.In(field))
		foreign := slices.DeleteFunc(state.CommonWords(others, field), func(word string) bool {
			isOwn := slices.ContainsFunc(own, func(w state.Words) bool { return w.In(field)(word) })
			return isOwn || !got.In(field)(word)
		})
		switch {
		case len(missing) == 0:
		case len(foreign) == 0, !j.ordersCommute():
			j.tolerate(laterState, field, j.history.Name)
		default:
			return fmt.Sprintf("mix up their responses\n%v has %q, which belongs to %s\nin both orders it has %q\n"+
				"if the steps overwrite each other there, add a Read that shows it", field, foreign[0], rival.Answer.Request, missing[0])
		}
	}
	return ""
}

// hasBodyOfFirstOrder reports whether a response lacks nothing that it has in the first order.
func (j *judge) hasBodyOfFirstOrder(op *Op) bool {
	order, race := j.orders()[0], j.history.race()
	return j.hasBodyOf(op, order, op) || j.areInterchangeable(race) && j.hasBodyOf(op, order, race.rivalOf(op))
}

// hasBodyOfOtherOrder is [judge.hasBodyOf] for the second order. Interchangeable steps need no reference for it.
func (j *judge) hasBodyOfOtherOrder(op *Op) bool {
	if race := j.history.race(); j.areInterchangeable(race) {
		return j.hasBodyOf(op, j.orders()[0], race.rivalOf(op))
	}
	return j.hasBodyOf(op, j.orders()[1], op)
}

// areInterchangeable reports whether a race has two copies of a step that go to one server.
func (j *judge) areInterchangeable(race Group) bool {
	return race.isDouble() && !j.Steps[race[0].Index].HasReplicas
}

// hasBodyOf reports whether the response to op lacks nothing that one side of the race gets in an order.
func (j *judge) hasBodyOf(op *Op, order serialRun, side *Op) bool {
	request := op.Answer.Request
	var serial []state.Words
	for _, want := range j.answersIn(order, side, Quick) {
		if !want.OK() {
			return false
		}
		serial = append(serial, j.fieldsIn(want, request))
	}
	got := j.fieldsIn(op.Answer, request)
	return !slices.ContainsFunc(got.Fields(), func(f state.Field) bool {
		return len(slices.DeleteFunc(state.CommonWords(serial, f), got.In(f))) > 0
	})
}

// noteMixedOrders remarks on a race in which each response fits only one order, and those orders differ.
func (j *judge) noteMixedOrders(race Group) {
	if race.isDouble() && j.Steps[race[0].Index].IsIdempotent { // Two copies count as one, so they may share a response.
		return
	}
	fitsFirst := func(op *Op) bool { return j.hasBodyOf(op, j.orders()[0], op) }
	if slices.ContainsFunc(race, j.mayHaveAnyBody) || fitsFirst(race[0]) == fitsFirst(race[1]) {
		return
	}
	if op := first(race, fitsFirst); !j.hasBodyOfOtherOrder(op) && j.hasBodyOfOtherOrder(race.rivalOf(op)) {
		j.tolerate(mixedOrders, j.history.Name)
	}
}

// mayHaveAnyBody reports whether a fault or an accepted entry excuses the body of a response.
func (j *judge) mayHaveAnyBody(op *Op) bool { return op.IsStruck || j.isAccepted(op.Answer) }

// ordersCommute reports whether both orders of the race end in the same state.
func (j *judge) ordersCommute() bool {
	got := j.history.stateAfter(j.history.race()[0]).Reading
	return !slices.ContainsFunc(j.orders(), func(order serialRun) bool { return !j.fits(got, order.Sequence, Quick) })
}

// findUnstoredID describes a value of a response that no read shows, although the reads show the
// value of that field after each order. It returns "" if there is no such value.
func (j *judge) findUnstoredID(op *Op, depth Depth) string {
	request := op.Answer.Request
	got, stored := j.fieldsIn(op.Answer, request), j.history.stateAfter(op).Reading.State
	for _, field := range got.Fields() {
		id, isID := got.ID(field)
		if isID && !stored.Shows(id) && j.isAlwaysStored(op, field, depth) {
			return fmt.Sprintf("return an ID that was never stored\n%v is %q, and no read shows that\n"+
				"one after the other, the reads show what this field has", field, id)
		}
	}
	return ""
}

// isAlwaysStored reports whether a field has an ID that the reads show after each order. A word
// that is the same in all thorough runs is no ID, unless the test has saved it.
func (j *judge) isAlwaysStored(op *Op, field state.Field, depth Depth) bool {
	var ids []string
	for _, order := range j.orders() {
		ends := j.reference(order.Sequence, depth).ends
		for i, want := range j.answersIn(order, op, depth) {
			id, isID := j.fieldsIn(want, field.Read).ID(field)
			if !isID || !ends[i].Shows(id) {
				return false
			}
			ids = append(ids, id)
		}
	}
	return depth == Quick || field.IsSaved() || len(slices.Compact(ids)) > len(j.orders())
}
