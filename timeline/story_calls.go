package timeline

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/history"
	"github.com/hmdsefi/faultline/kernel"
)

// call is an operation of a client that is in progress.
type call struct {
	*entry
	response    *entry // the last one that has arrived
	refused     *entry // its last connection, if that was refused
	id          int
	name, input string
}

func (s *story) readOperation(r *kernel.Record) {
	n, id := s.node(r.Node), count(r, "op")
	switch i := slices.IndexFunc(n.calls, func(c *call) bool { return c.id == id }); {
	case r.Kind == "op/invoke":
		// The calls of one event go together, unless they are the two sides of a race.
		if last := len(n.calls) - 1; last < 0 || n.calls[last].Event != r.Event || r.Node == customer {
			s.now = thread{flow: &flow{operation: true, served: true, began: artifact.Duration(r.Time)}}
		}
		s.now.flow.about = s.now.flow.about || slices.Contains(s.about, id)
		function, _ := r.Get("function")
		s.now.flow.function = function.Text
		s.blamesSteps = s.blamesSteps || s.failsOnCustomer() && namesStep(s.a.Report.Failure.Check, s.now.flow)
		c := &call{id: id}
		if !isNil(r, "input") {
			c.input = get(r, "input")
		}
		c.name = get(r, "function") + "(" + c.input + ")"
		if strings.Contains(s.now.flow.function, " /") { // a request is no function
			c.name = strings.TrimSuffix(c.name, "()")
		}
		c.entry = s.add(r, artifact.StepAction, primary, "calls "+c.name)
		c.invokes = true
		n.calls = append(n.calls[max(len(n.calls)-maxPending, 0):], c)
		s.assignSides(r)
	case r.Kind == "op/return" && i >= 0:
		s.now.flow = n.calls[i].flow
		s.now.flow.answered, s.now.flow.returned = true, artifact.Duration(r.Time)
		s.finishCall(r, n.calls[i])
		n.calls = slices.Delete(n.calls, i, i+1)
	}
}

// finishCall adds the result of an operation, to its response if that has just arrived.
func (s *story) finishCall(r *kernel.Record, c *call) {
	output := ""
	if !isNil(r, "output") {
		output = get(r, "output")
	}
	ops := s.a.Operations
	if i, ok := slices.BinarySearchFunc(ops, c.id, func(op history.Operation, id int) int { return cmp.Compare(op.ID, id) }); ok {
		output = cmp.Or(shown(ops[i].Reason), output)
	}
	status := history.Status(get(r, "status"))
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
		e := s.add(r, artifact.StepAction, primary, c.name+" "+result)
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
