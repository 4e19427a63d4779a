package engine

import (
	"fmt"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
)

// player makes one run of the search, and records its history. Package judge decides everything.
type player struct {
	*client
	mode
	spec    *judge.Spec
	record  judge.History
	upgrade *upgrade // nil in other kinds of runs
	start   startCheck

	// These fields say how far the run has come.
	next       int         // the first step that has not been sent
	failed     *judge.Op   // the step whose failure the client has yet to resolve; may be nil
	racers     []racer     // empty without a race
	struck     judge.Actor // the latest actor that a fault may have hit
	hasHitJob  bool        // a fault may have struck background work
	isOffList  bool        // the remaining steps lack a value, so they need not succeed
	hasServed  bool        // the service has served a step since the faults
	hasStopped bool        // no further state is compared
	isDurable  bool        // the state has had its restart
	followUps  []mode      // further runs of the same schedule that the verdict needs

	verdict   judge.Verdict // of the latest check
	used      []string      // the keys of references
	guesses   []guess       // all questions since the first that has lacked a reference
	hasPassed bool          // the latest check was the last

	// The first verdict that does not pass sets one of these fields, and ends the run.
	failure *judge.Failure
	missing *judge.Need // the runner makes this reference, and then repeats the run
}

// play makes a run. Every kind of run has these stages, and only its disturbance is its own.
func (p *player) play(a attempt) {
	p.record.Name = a.name
	p.onRenewal = p.recordRenewal
	if !p.reach(a) {
		return
	}
	a.kind.disturb(p, a)
	switch {
	case !p.check(), a.kind.endsInAnyState:
	case p.repeatsFault:
		p.confirmLeak()
	default:
		p.settle(a)
		p.proveSubscribers(a)
		p.letRecover()
		p.restart()
	}
	p.hasPassed = p.check()
}

// reach sends the steps before a trial, and leads up to its disturbance. Those steps have succeeded
// in a reference run, and reach reports whether they succeed again.
func (p *player) reach(a attempt) bool {
	for _, step := range a.before {
		if _, got := p.sendStep(step); !got.isAsListed {
			p.report(judge.FailedWithoutFault(&got.Answer))
			return false
		}
		p.pauseAfter(step)
	}
	for _, move := range p.leadIn(a.trial) {
		p.record.Add(&judge.Op{Move: move})
	}
	return true
}

// sendStep sends a step, and adds it to the history.
func (p *player) sendStep(step int) (*judge.Op, *answer) {
	got := p.send(step)
	op := &judge.Op{Move: judge.StepMove(step), Answer: &got.Answer}
	p.record.Add(op)
	p.next = max(p.next, step+1)
	return op, got
}

func (p *player) recordRenewal(step int, got *answer) {
	op := &judge.Op{Move: judge.StepMove(step), Answer: &got.Answer}
	op.IsRenewal = true
	p.record.Add(op)
}

// moveOf returns the move of a role that has no index.
func moveOf(role judge.Role) judge.Move { return judge.Move{Actor: judge.Actor{Role: role}} }

func (p *player) isOver() bool { return p.failure != nil || p.missing != nil }

// compares reports whether further states can be compared.
func (p *player) compares() bool { return !p.isOver() && !p.hasStopped }

// check has the history judged so far, and reports whether it passes.
func (p *player) check() bool {
	p.record.HasFileError = p.system.hasDefaultFileError()
	p.verdict = p.ask(judge.Check, p.guessPassed)
	p.hasStopped = p.hasStopped || p.verdict.IsEndUnknown
	return p.verdict.Passes()
}

// consult returns a verdict. If the verdict does not pass, the run ends as soon as the client waits.
func (p *player) consult(decide func(*judge.Spec) judge.Verdict) (v judge.Verdict) {
	if p.isOver() {
		return judge.Verdict{Failure: p.failure, Missing: p.missing}
	}
	inSimulator(func() {
		v = decide(p.spec)
		p.used = append(p.used, v.Used...)
		p.failure, p.missing = v.Failure, v.Missing
		if v.Failure != nil {
			p.system.Sim.Fail(p.failureOf(v.Failure))
		}
	})
	if v.Missing != nil {
		p.system.endRun()
	}
	return v
}

// report fails the run, unless f is nil.
func (p *player) report(f *judge.Failure) {
	p.consult(func(*judge.Spec) judge.Verdict { return judge.Verdict{Failure: f} })
}

// addRemarks lets the summary name the tolerances that a verdict has needed.
func (p *player) addRemarks(v judge.Verdict) {
	for _, r := range v.Remarks {
		inSimulator(func() { p.system.Programs.AddRemark(remarkOf(r)) })
	}
}

// addLastRemarks does that for the verdict on the whole history, which is certain only after the run.
func (p *player) addLastRemarks(to *run.Tally) {
	if !p.hasPassed {
		return
	}
	for _, r := range p.verdict.Remarks {
		remark := remarkOf(r)
		remark.Runs = 1
		to.Remarks = run.AddRemark(to.Remarks, remark)
	}
}

func remarkOf(r judge.Remark) run.Remark {
	return run.Remark{Text: r.Text, Cause: r.Cause, IsNote: r.Severity == judge.Note}
}

// remark says what the run could not try.
func (p *player) remark(severity judge.Severity, format string, args ...any) {
	r := judge.Remark{Severity: severity, Text: artifact.Visible(fmt.Sprintf(format, args...)), Cause: format}
	p.addRemarks(judge.Verdict{Remarks: []judge.Remark{r}})
}
