package story

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/history"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/timeline/internal/phrase"
)

// clientReader reads the operations of clients, and the reads of a scenario.
type clientReader struct {
	*cursor
	about []int // the operations that the failure's message mentions
}

// call is an operation of a client that is in progress.
type call struct {
	*entry
	response    *entry // the last one that has arrived
	refused     *entry // its last connection, if that was refused
	id          int
	name, input string
}

func (rd *clientReader) readOperation(r *kernel.Record) {
	n, id := rd.node(r.Node), phrase.Number(r, "op")
	switch i := slices.IndexFunc(n.calls, func(c *call) bool { return c.id == id }); {
	case r.Kind == "op/invoke":
		// The calls of one event go together, unless they are the two sides of a race.
		if last := len(n.calls) - 1; last < 0 || n.calls[last].Event != r.Event || r.Node == phrase.ScenarioClient {
			rd.now = thread{flow: &flow{operation: true, served: true, began: artifact.Duration(r.Time)}}
		}
		rd.now.flow.about = rd.now.flow.about || slices.Contains(rd.about, id)
		function, _ := r.Get("function")
		rd.now.flow.function = function.Text
		rd.blamesSteps = rd.blamesSteps || rd.failsOnClient() && namesStep(rd.a.Report.Failure.Check, rd.now.flow)
		c := &call{id: id}
		if !phrase.IsNil(r, "input") {
			c.input = phrase.Attr(r, "input")
		}
		c.name = phrase.Attr(r, "function") + "(" + c.input + ")"
		if strings.Contains(rd.now.flow.function, " /") { // a request is no function
			c.name = strings.TrimSuffix(c.name, "()")
		}
		c.entry = rd.add(r, artifact.StepAction, primary, "calls "+c.name)
		c.invokes = true
		n.calls = append(n.calls[max(len(n.calls)-maxPending, 0):], c)
		rd.assignSides(r)
	case r.Kind == "op/return" && i >= 0:
		rd.now.flow = n.calls[i].flow
		rd.now.flow.answered, rd.now.flow.returned = true, artifact.Duration(r.Time)
		rd.finishCall(r, n.calls[i])
		n.calls = slices.Delete(n.calls, i, i+1)
	}
}

// readAct adds something that a client does without a request. As a side of a race, the act has an
// operation too. The act then gives that operation its words, and the operation has no result.
func (rd *clientReader) readAct(r *kernel.Record) {
	n := rd.node(r.Node)
	last := len(n.calls) - 1
	if last < 0 || n.calls[last].Event != r.Event {
		rd.add(r, artifact.StepAction, required, predicate(r))
		return
	}
	c := n.calls[last]
	c.Text, c.role = predicate(r), required
	c.flow.answered, c.flow.returned = true, artifact.Duration(r.Time)
	n.calls = n.calls[:last]
}

// finishCall adds the result of an operation, to its response if that has just arrived.
func (rd *clientReader) finishCall(r *kernel.Record, c *call) {
	output := ""
	if !phrase.IsNil(r, "output") {
		output = phrase.Attr(r, "output")
	}
	ops := rd.a.Operations
	if i, ok := slices.BinarySearchFunc(ops, c.id, func(op history.Operation, id int) int { return cmp.Compare(op.ID, id) }); ok {
		output = cmp.Or(phrase.Shown(ops[i].Reason), output)
	}
	status := history.Status(phrase.Attr(r, "status"))
	result := "returns " + cmp.Or(output, "ok")
	verb := "has no result"
	if status == history.Fail {
		verb = "fails"
	}
	if c.flow.failed = status != history.OK; c.flow.failed {
		result = strings.TrimSuffix(verb+": "+requestInError.ReplaceAllString(output, ""), ": ")
	}
	switch response := c.response; {
	case c.flow.failed && c.refused != nil && c.refused.Time == artifact.Duration(r.Time):
		c.refused.Note, c.role = "refused, so "+c.name+" "+verb, attached
	case response == nil || response.flow != c.flow:
		e := rd.add(r, artifact.StepAction, primary, c.name+" "+result)
		if e.topic, e.result = c.name, result; c.role == primary {
			e.join(c.entry)
		}
	case output != "" && !strings.Contains(" "+response.Text+" ", " "+output+" ") && !strings.HasPrefix(response.Text, output+": "):
		response.note(c.name + " " + result)
		response.result = result
	}
}

// requestInError is how an error of package net/http repeats its request.
var requestInError = regexp.MustCompile(`^[A-Z][a-z]+ "[^"]*": `)
