package play

import (
	"cmp"
	"fmt"
	"maps"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/scenario/internal/breach"
	"github.com/hmdsefi/faultline/scenario/internal/client"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/model"
	"github.com/hmdsefi/faultline/scenario/internal/script"
	"github.com/hmdsefi/faultline/scenario/internal/system"
	"github.com/hmdsefi/faultline/scenario/internal/trial"
)

// Player makes one run of the search, and records its history. Package judge decides everything.
type Player struct {
	*client.Client
	Mode
	Spec   *judge.Spec
	record judge.History
	Start  StartCheck
	// ListedAt is the line of the test that has asked for this run, such as the line of its first step. It may be empty.
	ListedAt string

	// These fields say how far the run has come.
	next       int            // the first step that has not been sent
	failed     *judge.Op      // the step whose failure the client has yet to resolve; may be nil
	racers     []client.Racer // empty without a race
	struck     judge.Actor    // the latest actor that a fault may have hit
	hasHitJob  bool           // a fault may have struck background work
	isOffList  bool           // the remaining steps lack a value, so they need not succeed
	hasServed  bool           // the service has served a step since the faults
	hasStopped bool           // no further state is compared
	isDurable  bool           // the state has had its restart
	rivalWaits bool           // for the request that a race holds up
	FollowUps  []Mode         // further runs of the same schedule that the verdict needs

	verdict   judge.Verdict // of the latest check
	used      []string      // the keys of references
	guesses   []guess       // all questions since the first that has lacked a reference
	hasPassed bool          // the latest check was the last

	// The first verdict that does not pass sets one of these fields, and ends the run.
	Failure *judge.Failure
	Missing *judge.Need // the runner makes this reference, and then repeats the run
}

// Play makes a run. Every kind of run has these stages, and only disturb is its own.
func (p *Player) Play(a trial.Attempt, disturb func(*Player, trial.Attempt)) {
	p.record.Name = a.Name
	if len(a.Sides) > 0 && a.Sides[0].Role == judge.RoleStep {
		p.ListedAt = p.Steps[a.Sides[0].Index].Place
	}
	p.OnRenewal = p.recordRenewal
	if !p.reach(a) {
		return
	}
	if disturb(p, a); p.IsControl {
		p.recordControl()
		return
	}
	switch {
	case !p.Check(), a.Kind.EndsInAnyState, p.Control != nil:
	case p.RepeatsFault:
		p.confirmLeak()
	case p.hangsUp:
		p.settleHangUp()
	default:
		p.settle(a)
		p.proveSubscribers(a)
		p.letRecover()
		p.restart()
	}
	if p.hasPassed = p.Check(); p.verdict.NeedsControl {
		p.FollowUps = append(p.FollowUps, Mode{NeedsControl: true})
	}
}

// reach sends the steps before a trial, and leads up to its disturbance. Those steps have succeeded
// in a reference run, and reach reports whether they succeed again.
func (p *Player) reach(a trial.Attempt) bool {
	for _, step := range a.Before {
		if _, got := p.sendStep(step); !got.IsAsListed {
			p.Report(judge.FailedWithoutFault(&got.Answer))
			return false
		}
		p.PauseAfter(step)
	}
	for _, move := range trial.LeadIn(p.Client, a.Trial) {
		p.record.Add(&judge.Op{Move: move})
	}
	return true
}

// sendStep sends a step, and adds it to the history.
func (p *Player) sendStep(step int) (*judge.Op, *script.Answer) {
	got := p.Send(step)
	op := &judge.Op{Move: judge.StepMove(step), Answer: &got.Answer}
	p.record.Add(op)
	p.next = max(p.next, step+1)
	return op, got
}

// Add adds an operation to the history.
func (p *Player) Add(op *judge.Op) { p.record.Add(op) }

func (p *Player) recordRenewal(step int, got *script.Answer) {
	op := &judge.Op{Move: judge.StepMove(step), Answer: &got.Answer}
	op.IsRenewal = true
	p.record.Add(op)
}

// IsOver reports whether a verdict has ended the run.
func (p *Player) IsOver() bool { return p.Failure != nil || p.Missing != nil }

// compares reports whether further states can be compared.
func (p *Player) compares() bool { return !p.IsOver() && !p.hasStopped }

// Check has the history judged so far, and reports whether it passes.
func (p *Player) Check() bool {
	p.record.HasFileError = p.System.HasDefaultFileError()
	p.verdict = p.ask(judge.Check, p.guessPassed)
	p.hasStopped = p.hasStopped || p.verdict.IsEndUnknown
	return p.verdict.Passes()
}

// Consult returns a verdict. If the verdict does not pass, the run ends as soon as the client waits.
func (p *Player) Consult(decide func(*judge.Spec) judge.Verdict) (v judge.Verdict) {
	if p.IsOver() {
		return judge.Verdict{Failure: p.Failure, Missing: p.Missing}
	}
	system.InSimulator(func() {
		v = decide(p.Spec)
		p.used = append(p.used, v.Used...)
		p.Failure, p.Missing = v.Failure, v.Missing
		if v.Failure != nil {
			p.System.Sim.Fail(breach.FailureOf(p.Scenario, v.Failure))
		}
	})
	if v.Missing != nil {
		p.System.EndRun()
	}
	return v
}

// Report fails the run, unless f is nil.
func (p *Player) Report(f *judge.Failure) {
	p.Consult(func(*judge.Spec) judge.Verdict { return judge.Verdict{Failure: f} })
}

// AddRemarks lets the summary name the tolerances that a verdict has needed.
func (p *Player) AddRemarks(v judge.Verdict) {
	for _, r := range v.Remarks {
		system.InSimulator(func() { p.System.Programs.AddRemark(p.remarkOf(r)) })
	}
}

// AddLastRemarks does that for the verdict on the whole history, which is certain only after the run.
func (p *Player) AddLastRemarks(to *run.Tally) {
	if !p.hasPassed {
		return
	}
	for _, r := range p.verdict.Remarks {
		remark := p.remarkOf(r)
		remark.Runs = 1
		to.Remarks = run.AddRemark(to.Remarks, remark)
	}
}

// remarkOf gives a remark the line of the test that lists its subject. Package findings may know a better line.
func (p *Player) remarkOf(r judge.Remark) run.Remark {
	remark := run.Remark{Text: r.Text, Cause: r.Cause, IsNote: r.Severity == judge.Note, IsOfFault: r.IsOfFault}
	if !remark.IsNote {
		remark.Example.Place = cmp.Or(p.PlaceOf(r.Subject), p.ListedAt)
	}
	return remark
}

// Remark says what the run could not try.
func (p *Player) Remark(severity judge.Severity, format string, args ...any) {
	r := judge.Remark{Severity: severity, Text: artifact.Visible(fmt.Sprintf(format, args...)), Cause: format}
	p.AddRemarks(judge.Verdict{Remarks: []judge.Remark{r}})
}

// Mode says how a run confirms what an earlier run of the same schedule has suspected.
type Mode struct {
	IsPatient         bool // it waits in full, even for a service that polls
	RepeatsFault      bool // see [Player.confirmLeak]
	restartsFirst     bool // the restart comes before the remaining steps
	hangsUp           bool // the caller of a held request leaves while its rival waits
	rivalHasSucceeded bool // in the run without that hang-up

	// A mode that needs a control takes two runs. The control run has another fault, and sets Control for the second run.
	NeedsControl, IsControl bool
	Control                 *judge.Control
}

// FailsCallAgain reports whether the run makes a call fail again.
func (m Mode) FailsCallAgain() bool { return m.RepeatsFault || m.IsControl }

// Result returns what the search needs to know of a run.
func (p *Player) Result(aim run.Aim) (run.Scenario, run.References) {
	references := run.References{SharedWork: model.SharedWork{}}
	result := run.Scenario{HasHungUp: p.System.HasHungUp, HasSignaled: p.System.HasSignaled, HasLeftRace: p.System.HasLeftRace}
	result.ToleratesFileErrors = p.System.TriesFileErrors && !p.System.Plan.IsScripted(fault.FileError)
	if p.Failure != nil {
		result.OtherJobs, result.StruckLine = p.Failure.OtherJobs, p.System.StruckLine()
		result.Harmed, result.Racers = p.Failure.Harmed, p.namesOfRacers()
	}
	for _, key := range append(p.used, model.LearningKey) {
		maps.Copy(references.SharedWork, p.Model.ReferenceWork[key])
	}
	// The loss of an earlier step says nothing of the code that was struck.
	if p.Failure != nil && (aim.Step == p.Failure.Subject || p.Failure.IsRace) {
		result.Suspect = aim.Suspect
		if aim.Suspect != "" && len(p.System.Machines.Injector.Faults()) > 0 { // a held call can lie in two windows
			result.Suspect += p.Failure.Job
		}
	}
	return result, references
}
