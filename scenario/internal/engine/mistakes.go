package engine

import (
	"errors"
	"fmt"
	"slices"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/state"
)

// doubt is the error for a read that the service has declined. It is void if time changes that read,
// because a result can be "not found" until a job has run.
type doubt struct {
	read string
	err  error
}

// doubtRead returns the error of a read at once, unless a job may yet make that read succeed.
func (l *learner) doubtRead(got *answer, err error) error {
	if !got.IsDeclined() && got.Problem != judge.AnError {
		return err
	}
	l.doubts = append(l.doubts, doubt{got.Request, err})
	return nil
}

// checkReads returns the first doubt that the watches have not dispelled.
func (l *learner) checkReads() error {
	for _, d := range l.doubts {
		if !slices.Contains(l.changeLate, state.Field{Read: d.read}) {
			return d.err
		}
	}
	return nil
}

// noteHang makes a request that waits in the service a finding, and reports whether there is one.
func (l *learner) noteHang(r *stepwiseRun) bool {
	for steps, reads := range r.reads {
		for _, got := range slices.Concat(reads, r.answers[steps:min(steps+1, len(r.answers))]) {
			if got.BlockedBy != "" && got.mistake == "" && steps > 0 {
				l.failure = (&judge.Sample{Answers: []*judge.Answer{&got.Answer}}).Check(&l.spec, judge.FirstSteps(steps))
				return true
			}
		}
	}
	return false
}

// checkPlainRun returns an error if a step has failed, or if a read has never worked. x is the run's result.
func (l *learner) checkPlainRun(x *run.Result) error {
	r, s := &l.plain, l.scenario
	if l.noteHang(r) {
		return nil
	}
	for i, got := range r.answers {
		advice := "correct the step or the service"
		if s.steps[i].isRefused {
			advice = "a step that is marked as Refused must get a status from 400 to 499, or return an error"
		} else if got.Reason == judge.Conflict {
			advice += ", or mark the step as Refused"
		}
		if !got.isAsListed {
			return refusalError(&s.steps[i].action, got, "without any fault; "+advice, x)
		}
	}
	for n, read := range s.reads {
		var answers []*answer
		for _, reads := range r.reads {
			answers = append(answers, reads[n])
		}
		if i := slices.IndexFunc(answers, func(a *answer) bool { return a.mistake != "" || a.Reason == judge.RateLimited }); i >= 0 {
			return refusalError(read, answers[i], "", x)
		}
		if last := answers[len(answers)-1]; read.replica > 0 && last.IsMissing() {
			return refusalError(read, last, "from the replica "+read.replicaName+", without any fault; correct its address", x)
		}
		if read.replica == 0 && !slices.ContainsFunc(answers, (*answer).OK) {
			last, advice := answers[len(answers)-1], "correct the read"
			if last.header.Get("Location") != "" {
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
	r, plain, s := &l.shifted, &l.plain, l.scenario
	if l.noteHang(r) {
		return nil
	}
	const why = "when the clock and the database's sequences start elsewhere; " +
		"a fault can change a generated ID too, so take the ID from a response with Step.Save"
	for i, got := range r.answers {
		if !got.isAsListed {
			return refusalError(&s.steps[i].action, got, why, x)
		}
	}
	for i, reads := range r.reads {
		for n, got := range reads {
			if got.OK() || !plain.reads[i][n].OK() {
				continue
			}
			if err := l.doubtRead(got, refusalError(s.reads[n], got, why, x)); err != nil {
				return err
			}
		}
	}
	return nil
}

// checkVisible returns an error if the scenario would test nothing. It also notes the allowed fields that no read has.
func (l *learner) checkVisible() error {
	for _, a := range l.scenario.allowed {
		hasField := func(w *watch) bool {
			return l.mask.HasField(w.Readings[0].State, a.name) || l.mask.HasField(w.end(), a.name)
		}
		if !slices.ContainsFunc(l.watches, hasField) {
			l.unknownFields = append(l.unknownFields, a.name)
		}
	}
	for i, step := range l.scenario.steps {
		if l.hasChecks || step.isOnce || !step.prepares && step.stream == nil && len(l.spec.Steps[i].Effects) > 0 {
			return nil
		}
	}
	text := "scenario: no read sees any step, so nothing would be tested; correct the steps, or add a Read that shows what they change"
	for i, step := range l.scenario.steps {
		if got := l.steps[i].answer; !step.prepares && got.status != 0 {
			text += fmt.Sprintf("\n  %s: %s gets %s%s", step.place, step.name, statusText(got.status), redirectOf(got))
		}
	}
	if _, varying := l.mask.Varying(); len(varying) > 0 {
		text += "\n  " + listOf(notCompared, namesOf(varying))
	}
	return errors.New(text)
}

// redirectOf says where an answer redirects to. It returns "" for other answers.
func redirectOf(got *answer) string {
	if got.status/100 != 3 {
		return ""
	}
	return fmt.Sprintf(" (a redirect to %s, which is not followed)", artifact.Visible(got.header.Get("Location")))
}

// refusalError says that a step or a read does not work in a run without faults.
func refusalError(a *action, got *answer, why string, x *run.Result) error {
	text := fmt.Sprintf("scenario: %s: %s ", a.place, a.name)
	switch {
	case got.lacks != "":
		return fmt.Errorf("%sneeds the unknown value %q; save it in an earlier step with Save(%[2]q, …)", text, got.lacks)
	case got.mistake != "":
		return errors.New(text + got.mistake)
	case got.Reason == judge.RateLimited:
		why = "without any fault; a scenario sends its reads many times, so raise the service's rate limit in this test"
	}
	text += fmt.Sprintf("gets %s %s", artifact.Visible(got.String()), why)
	if got.advice != "" {
		text += "\n" + artifact.Visible(got.advice)
	}
	return errors.New(text + endOfLog(x))
}

// endOfLog returns the last lines that the programs of a recorded run have printed, each after a line break.
func endOfLog(x *run.Result) (text string) {
	const lastLines, longestLine = 10, 300
	logs := x.System.Evidence.Logs
	if len(logs) > 0 {
		text += "\nthe end of the log:"
	}
	for _, line := range logs[max(len(logs)-lastLines, 0):] {
		text += fmt.Sprintf("\n  %s: %s", line.Node, artifact.Visible(human.Shorten(line.Text, longestLine)))
	}
	return text
}
