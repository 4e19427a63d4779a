package learn

import (
	"errors"
	"fmt"
	"slices"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/model"
	"github.com/hmdsefi/faultline/scenario/internal/reference"
	"github.com/hmdsefi/faultline/scenario/internal/script"
	"github.com/hmdsefi/faultline/scenario/internal/state"
)

// doubt is the error for a read that the service has declined. It is void if time changes that read,
// because a result can be "not found" until a job has run.
type doubt struct {
	read string
	err  error
}

// doubtRead returns the error of a read at once, unless a job may yet make that read succeed.
func (l *learner) doubtRead(got *script.Answer, err error) error {
	if !got.IsDeclined() && got.Problem != judge.AnError {
		return err
	}
	l.doubts = append(l.doubts, doubt{got.Request, err})
	return nil
}

// checkReads returns the first doubt that the watches have not dispelled.
func (l *learner) checkReads() error {
	for _, d := range l.doubts {
		if !slices.Contains(l.ChangeLate, state.Field{Read: d.read}) {
			return d.err
		}
	}
	return nil
}

// noteHang makes a request that waits in the service a finding, and reports whether there is one.
func (l *learner) noteHang(r *stepwiseRun) bool {
	for steps, reads := range r.reads {
		for _, got := range slices.Concat(reads, r.answers[steps:min(steps+1, len(r.answers))]) {
			if got.BlockedBy != "" && got.Mistake == "" && steps > 0 {
				l.Failure = (&judge.Sample{Answers: []*judge.Answer{&got.Answer}}).Check(&l.Spec, judge.FirstSteps(steps))
				return true
			}
		}
	}
	return false
}

// checkPlainRun returns an error if a step has failed, or if a read has never worked. x is the run's result.
func (l *learner) checkPlainRun(x *run.Result) error {
	r, s := &l.plain, l.Scenario
	if l.noteHang(r) {
		return nil
	}
	for i, got := range r.answers {
		advice := "correct the step or the service"
		if s.Steps[i].IsRefused {
			advice = "a step with Refused must get a status from 400 to 499, or return an error"
		} else if got.Reason == judge.Conflict {
			advice += ", or add Refused to the step"
		}
		if !got.IsAsListed {
			return refusalError(&s.Steps[i].Action, got, "without any fault; "+advice, x)
		}
	}
	for n, read := range s.Reads {
		var answers []*script.Answer
		for _, reads := range r.reads {
			answers = append(answers, reads[n])
		}
		if i := slices.IndexFunc(answers, func(a *script.Answer) bool { return a.Mistake != "" || a.Reason == judge.RateLimited }); i >= 0 {
			return refusalError(read, answers[i], "", x)
		}
		if last := answers[len(answers)-1]; read.Replica > 0 && last.IsMissing() {
			return refusalError(read, last, "from the replica "+read.ReplicaName+", without any fault; correct its address", x)
		}
		if read.Replica == 0 && !slices.ContainsFunc(answers, (*script.Answer).OK) {
			last, advice := answers[len(answers)-1], "correct the read"
			if last.Header.Get("Location") != "" {
				advice = "redirects are not followed, so read their target, or give Scenario.Read a function that returns the Location header"
			}
			if err := l.doubtRead(last, refusalError(read, last, "after every step, without any fault; "+advice, x)); err != nil {
				return err
			}
		}
	}
	return nil
}

// checkShiftedRun returns an error if a step or a read has failed only because the run was shifted.
func (l *learner) checkShiftedRun(x *run.Result) error {
	r, plain, s := &l.shifted, &l.plain, l.Scenario
	if l.noteHang(r) {
		return nil
	}
	const why = "when the clock and the database's sequences start elsewhere; " +
		"a fault can change a generated ID too, so take the ID from a response with Step.Save"
	for i, got := range r.answers {
		if !got.IsAsListed {
			return refusalError(&s.Steps[i].Action, got, why, x)
		}
	}
	for i, reads := range r.reads {
		for n, got := range reads {
			if got.OK() || !plain.reads[i][n].OK() {
				continue
			}
			if err := l.doubtRead(got, refusalError(s.Reads[n], got, why, x)); err != nil {
				return err
			}
		}
	}
	return nil
}

// checkVisible returns an error if the scenario would test nothing. It also notes the allowed fields that no read has.
func (l *learner) checkVisible() error {
	for _, a := range l.Scenario.Allowed {
		hasField := func(w *reference.Watch) bool {
			return l.Mask.HasField(w.Readings[0].State, a.Name) || l.Mask.HasField(w.End(), a.Name)
		}
		if !slices.ContainsFunc(l.watches, hasField) {
			l.UnknownFields = append(l.UnknownFields, a.Name)
		}
	}
	for i, step := range l.Scenario.Steps {
		if l.HasChecks || step.IsOnce || !step.Prepares && step.Stream == nil && len(l.Spec.Steps[i].Effects) > 0 {
			return nil
		}
	}
	text := "scenario: no read sees any step, so nothing would be tested; correct the steps, or add a Read that shows what they change"
	for i, step := range l.Scenario.Steps {
		if got := l.Steps[i].Answer; !step.Prepares && got.Status != 0 {
			text += fmt.Sprintf("\n  %s: %s gets %s%s", step.Place, step.Name, script.StatusText(got.Status), script.RedirectOf(got))
		}
	}
	if _, varying := l.Mask.Varying(); len(varying) > 0 {
		text += "\n  " + model.ListOf(model.NotCompared, state.NamesOf(varying))
	}
	return errors.New(text)
}

// refusalError says that a step or a read does not work in a run without faults.
func refusalError(a *script.Action, got *script.Answer, why string, x *run.Result) error {
	text := fmt.Sprintf("scenario: %s: %s ", a.Place, a.Name)
	switch {
	case got.Lacks != "":
		return fmt.Errorf("%sneeds the unknown value %q; save it in an earlier step with Save(%[2]q, …)", text, got.Lacks)
	case got.Mistake != "":
		return errors.New(text + got.Mistake)
	case got.Reason == judge.RateLimited:
		why = "without any fault; a scenario sends its reads many times, so raise the service's rate limit in this test"
	}
	text += fmt.Sprintf("gets %s %s", artifact.Visible(got.String()), why)
	if got.Advice != "" {
		text += "\n" + artifact.Visible(got.Advice)
	}
	return errors.New(text + reference.EndOfLog(x))
}
