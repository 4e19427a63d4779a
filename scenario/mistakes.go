package scenario

import (
	"errors"
	"fmt"
	"slices"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/runner/run"
)

// check returns an error if a step has failed in a walk, or if a read has never worked. x is the walk's run.
func (w *walk) check(s *Scenario, x *run.Result) error {
	for i, got := range w.answers {
		if !got.ok() {
			return refusalError(&s.steps[i].action, got, "without any fault; correct the step or the service", x)
		}
	}
	for n, read := range s.reads {
		var answers []*answer
		for _, reads := range w.reads {
			answers = append(answers, reads[n])
		}
		if i := slices.IndexFunc(answers, func(a *answer) bool { return a.mistake != "" }); i >= 0 {
			return refusalError(read, answers[i], "", x)
		}
		if !slices.ContainsFunc(answers, (*answer).ok) {
			last, advice := answers[len(answers)-1], "correct the read"
			if last.header.Get("Location") != "" {
				advice = "redirects are not followed, so read their target, or give Scenario.Read a function that returns the Location header"
			}
			return refusalError(read, last, "after every step, without any fault; "+advice, x)
		}
	}
	return nil
}

// checkLike returns an error if a step or a read has failed only because a walk was shifted.
func (w *walk) checkLike(plain *walk, s *Scenario, x *run.Result) error {
	const why = "when the clock and the database's sequences start elsewhere; " +
		"a fault can change a generated ID too, so take the ID from an answer with Step.Save"
	for i, got := range w.answers {
		if !got.ok() {
			return refusalError(&s.steps[i].action, got, why, x)
		}
	}
	for i, reads := range w.reads {
		for n, got := range reads {
			if !got.ok() && plain.reads[i][n].ok() {
				return refusalError(s.reads[n], got, why, x)
			}
		}
	}
	return nil
}

// refusalError says that a step or a read does not work in a run without faults.
func refusalError(a *action, got *answer, why string, x *run.Result) error {
	text := fmt.Sprintf("scenario: %s: %s ", a.place, a.name)
	switch {
	case got.lacks != "":
		return fmt.Errorf("%sneeds the unknown value %q; save it in an earlier step with Save(%[2]q, …)", text, got.lacks)
	case got.mistake != "":
		return errors.New(text + got.mistake)
	}
	text += fmt.Sprintf("gets %s %s", artifact.Visible(got.String()), why)
	const lastLines, longestLine = 10, 300
	logs := x.System.Evidence.Logs
	if len(logs) > 0 {
		text += "\nthe end of the log:"
	}
	for _, line := range logs[max(len(logs)-lastLines, 0):] {
		text += fmt.Sprintf("\n  %s: %s", line.Node, artifact.Visible(human.Shorten(line.Text, longestLine)))
	}
	return errors.New(text)
}
