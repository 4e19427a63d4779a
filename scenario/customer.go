package scenario

import (
	"cmp"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/world"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/scenario/internal/state"
	"github.com/hmdsefi/faultline/simgo"
)

// customerNode is the name of the node that sends the steps and the reads.
const customerNode = "customer"

// moment is the customer's shortest pause.
const moment = 100 * time.Millisecond

// customer is the program that plays a scenario in one run.
type customer struct {
	*Scenario
	model  *model
	parts  *world.World
	client *faultline.Client

	values    values
	signIns   []signIn
	hasHitJob bool // a fault has struck during the background work of a step
	isDone    bool
	work      sharedWork // of the references that it has used
	lacks     *demand    // a reference that does not exist yet; the run has stopped for it

	// These fields are set if a step or a pair has failed the run.
	blamed     string
	broken     promise
	wrongField string // may be empty
	wrong      []state.Difference
	race       race
	excused    []string
	isLost     bool // the state is as it was before the blamed step
}

// inSimulator calls f where it can use the world and the model, and where no seed holds it up.
func inSimulator(f func()) { simgo.Current().Call(f) }

// inEvent calls f in an event of the world, and waits until f calls done.
func (c *customer) inEvent(f func(done func())) {
	inSimulator(func() {
		finished := make(chan struct{})
		c.parts.Sim.After(0, func() { f(func() { close(finished) }) })
		<-finished
	})
}

func (c *customer) now() time.Duration { return c.parts.Sim.Now().Sub(0) }

func (c *customer) sleepUntil(at time.Duration) { time.Sleep(at - c.now()) }

// stop ends the run at once.
func (c *customer) stop() {
	c.inEvent(func(func()) { c.parts.Sim.Stop() })
}

// leave ends the customer's work, and lets the run go on.
func (c *customer) leave() {
	c.isDone = true
	select {}
}

// fail fails the run. The first line of the message tells the failure from other failures of the check.
func (c *customer) fail(check, message string) {
	inSimulator(func() { c.parts.Sim.Fail(c.failureOf(check, message)) })
	select {}
}

// failureOf gives a failure its wrong field as the reason, so that accepting the failure does not cover another field.
func (c *customer) failureOf(check, message string) kernel.Failure {
	f := kernel.Failure{Kind: faultline.KindUser, Check: check, Message: message, Node: customerNode}
	f.Facts = &kernel.Facts{Breach: c.breach(check)}
	if c.wrongField != "" && c.broken != isKept { // that message begins with the field
		f.Facts.Reason = c.wrongField
	}
	return f
}

// promise ends the name of a check of a step or a pair.
type promise string

const (
	isKept         promise = "is kept"
	isWhole        promise = "is whole"
	canBeRepeated  promise = "can be repeated"
	isSafeToRepeat promise = "is safe to repeat"
	succeedsOnce   promise = "succeeds only once"
	areSerial      promise = "are serial"
)

func (p promise) of(name string) string { return name + " " + string(p) }

// blame fails the run because a step or a pair with this name has broken a promise.
func (c *customer) blame(name string, broken promise, message string) {
	c.blamed, c.broken = name, broken
	clear(c.work) // confirming a finding is no part of the budget, so that a bug does not shorten the search for others
	c.fail(broken.of(name), message)
}

// noteWrongField notes the first field in which a state differs from the end of a course.
func (c *customer) noteWrongField(got *state.State, end course) {
	if wrong := c.diff(got, end, true); len(wrong) > 0 {
		c.wrongField, c.wrong = wrong[0].Field.String(), wrong
	}
}

// note adds something to the summary that is no failure.
func (c *customer) note(format string, args ...any) {
	text := fmt.Sprintf(format, args...)
	inSimulator(func() { c.parts.Programs.AddRemark(run.Remark{Text: text, IsNote: true}) })
}

// send sends a step, and remembers what it saves.
func (c *customer) send(i int) *answer {
	step := c.steps[i]
	got := c.sendWith(step, c.values, 0)
	if !step.prepares && c.signsInAgain(got) {
		got = c.sendWith(step, c.values, 0)
	}
	maps.Copy(c.values, got.saved)
	if step.prepares && got.ok() {
		c.signIns = append(c.signIns, signIn{step, got.saved})
	}
	return got
}

// sendWith sends a step with some values, and records it in the history.
func (c *customer) sendWith(step *Step, known values, replica int) *answer {
	op := c.client.Invoke(step.name, nil)
	got := step.call(known, replica, c.model.timeout())
	got.keep(step.saves)
	if usual := c.model.statusOf(step); got.ok() && usual != 0 && got.status/100 != usual/100 {
		got.problem = statusText(got.status) // such as a form that is shown again, in place of a redirect
	}
	if got.ok() {
		op.OK(nil)
	} else {
		op.Unknown(got.problem)
	}
	return got
}

// signIn is a preparation that has succeeded, with what it has saved.
type signIn struct {
	step  *Step
	saved values
}

// signsInAgain deals with an answer that says that the session is gone, as it may be after a restart. It repeats the
// preparations that have supplied the request's headers and cookies, and reports whether one has succeeded.
func (c *customer) signsInAgain(got *answer) (hasSignedIn bool) {
	for _, s := range c.signIns {
		hasSupplied := slices.ContainsFunc(got.credentials, func(name string) bool { return s.saved[name] != "" })
		if got.status == http.StatusUnauthorized && hasSupplied {
			again := c.sendWith(s.step, c.values, 0)
			maps.Copy(c.values, again.saved)
			hasSignedIn = hasSignedIn || again.ok()
		}
	}
	return hasSignedIn
}

// look makes all reads, without the values that may be out of date.
func (c *customer) look(doubtful ...save) *state.State {
	seen, _ := c.lookAtAnswers(doubtful)
	return seen
}

func (c *customer) lookAtAnswers(doubtful []save) (seen *state.State, answers []*answer) {
	call := func(read *action) *answer {
		known := maps.Clone(c.values)
		for _, s := range doubtful {
			delete(known, s.name)
		}
		c.recordLook(read)
		return read.call(known, 0, c.model.timeout())
	}
	seen = &state.State{Began: c.parts.Sim.Start(), Values: maps.Clone(c.values)}
	for _, read := range c.reads {
		got := call(read)
		if c.signsInAgain(got) {
			got = call(read)
		}
		maps.Copy(c.values, got.saved)
		answers = append(answers, got)
		seen.Answers = append(seen.Answers, state.Answer{
			Read:    read.name,
			Skipped: got.lacks != "",
			Problem: got.problem,
			Detail:  got.detail,
			Value:   got.value,
		})
	}
	seen.At = seen.Began.Add(c.now())
	return seen, answers
}

// recordLook tells the story that the next requests only check the state.
func (c *customer) recordLook(read *action) {
	sim, node := c.parts.Sim, c.client.Node()
	inSimulator(func() { sim.Emit(sim.Sym("op/look")).On(node).Sym(sim.Sym("read"), sim.Sym(read.name)).Done() })
}

// poll calls try with growing pauses, until it succeeds or the time is over. It reports whether try has succeeded.
func (c *customer) poll(within time.Duration, try func() bool) bool {
	const growth, longestPause = 3, 30 * time.Second
	end := c.now() + within
	for pause := within / 100; !try(); pause = min(growth*pause, longestPause) {
		if c.now() >= end {
			return false
		}
		time.Sleep(min(pause, end-c.now()))
	}
	return true
}

// restart stops and starts the servers that the test's faults may restart. It reports whether there are any.
func (c *customer) restart() (restarted bool) {
	c.inEvent(func(done func()) { restarted = c.parts.Machines.Injector.RestartCleanly(c.parts.Plan.Rules(), done) })
	time.Sleep(moment)
	return restarted
}

// hasSameProblems reports whether the same reads have failed in two states, in the same way.
func hasSameProblems(a, b *state.State) bool {
	return slices.EqualFunc(a.Answers, b.Answers, func(x, y state.Answer) bool { return x.Problem == y.Problem })
}

func (c *customer) breach(check string) *kernel.Breach {
	b := &kernel.Breach{Promise: cmp.Or(string(c.broken), check), IsLost: c.isLost, IsRace: c.race.pair != nil && c.broken != ""}
	if c.broken == isKept || c.broken == canBeRepeated {
		b.Promise = string(isWhole)
	}
	for i, step := range c.steps {
		isHeld := b.IsRace && (c.race.steps[c.race.leader] == i || c.race.atOnce && c.race.steps[1] == i)
		if isHeld || step.name == c.blamed {
			b.Steps = append(b.Steps, step.id)
		}
	}
	for _, d := range c.wrong {
		b.Fields = append(b.Fields, d.Field.String())
		if got, _, _ := strings.Cut(d.String(), ", not "); d.IsOutage() && b.Outage == "" {
			b.Outage = got
		}
	}
	return b
}

// result returns what the search needs to know of the run. at may be nil.
func (c *customer) result(at *run.AtSites) run.Scenario {
	result := run.Scenario{SharedWork: c.work}
	if at != nil && at.Step == c.blamed {
		result.Suspect = at.Suspect
	}
	return result
}
