package scenario

import (
	"errors"
	"fmt"
	"path/filepath"
	"runtime"
	"slices"

	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/state"
)

// Scenario lists the steps and the reads of a test. The setup of [Run] must list the same in every run.
type Scenario struct {
	steps       []*Step
	reads       []*action
	ignored     []string
	repeatable  []mention // the reads of AtLeastOnce
	allowed     []allowance
	fakes       []*fake
	upgradeFrom mention // the revision; empty without an upgrade
	apis        int
	mistakes    []error
}

// mention is a name that a line of the test has used.
type mention struct{ name, place string }

// allowance is a value that a field may have after a fault.
type allowance struct {
	mention
	value string
}

// Func is a step or a read as Go code. It runs on the customer's node, and may run twice at the same time.
//
// A string or a []byte that it returns is taken as the body of an answer. Other values are taken as their JSON.
// An error of a step means that the step may or may not have happened.
type Func func(c *Call) (any, error)

// action is what steps and reads have in common.
type action struct {
	name  string
	place string // of the line that has added it
	do    func(*Call) *answer
}

// Step is something that the customer does to change the state.
type Step struct {
	action
	of         *Scenario
	body       string // tells it from other steps of the same name
	id         string // stays the same when other steps are added
	formerName string // in pins and accepted failures of earlier releases
	saves      []judge.Save

	prepares, isIdempotent, isOnce, isRefused bool
}

// Step adds a step. Reports use its name.
func (s *Scenario) Step(name string, f Func) *Step {
	return s.addStep(s.goAction(name, callerPlace(), f), "")
}

// Read adds a read. It must change nothing. Reports use its name.
func (s *Scenario) Read(name string, f Func) { s.addRead(s.goAction(name, callerPlace(), f)) }

// Ignore leaves fields out of all comparisons. A field is named by the end of its path, such as "attempts" or
// "jobs[].attempts", or as reports write it, such as "jobs[].attempts in GET /queue". In a text, a number is named
// by the word before it, and "go_*" stands for all lines with a word that begins with "go_".
func (s *Scenario) Ignore(fields ...string) { s.ignored = append(s.ignored, fields...) }

// AtLeastOnce lets the read with this name repeat an item, such as a mail, after a fault has interrupted the sender.
// A repeat still fails after a race, and after a restart of a service at rest. A lost item always fails.
func (s *Scenario) AtLeastOnce(read string) {
	s.repeatable = append(s.repeatable, mention{read, callerPlace()})
}

// Allow lets a field end with a value after a fault, such as the state "failed" of a job that a crash has interrupted.
// Such a job need not have its later effects. The field is named as for [Scenario.Ignore].
// Write a number or a boolean as its text.
func (s *Scenario) Allow(field, value string) {
	s.allowed = append(s.allowed, allowance{mention{field, callerPlace()}, value})
}

// UpgradeFrom also tests the upgrade from an old release to the working tree. After each step in turn, the old release
// stops, and the working tree starts on its data. It must become ready, each field must be as in the old release or as
// in a fresh install, and the remaining steps must succeed. Each change during that start also gets a kill and a lost
// connection, as far as the test's faults allow.
//
// revision is a git revision, or "latest" for the last tag such as v1.2.0 before the working tree. The old release is
// linked into the test binary, so revision must be a constant in the test's package.
//
// The old release has its own form of the repository's commands, of the files of [faultline.Command.Copy], and of the
// migrations of a database. [faultline.Command.Formerly] gives a command other arguments there.
func (s *Scenario) UpgradeFrom(revision string) {
	place := callerPlace()
	switch {
	case revision == "":
		s.mistake(place, `UpgradeFrom needs a git revision, or "latest"`)
	case s.upgradeFrom.name != "":
		s.mistake(place, "the scenario already upgrades from %s; give each release a test of its own", s.upgradeFrom.name)
	}
	s.upgradeFrom = mention{revision, place}
}

// Save keeps a part of the step's answer under a name, for later steps and for reads. from is one of these:
//
//   - a path into the answer's JSON, such as "id", "items.0.id" or "$.items[0].id"
//   - an HTTP header, such as "header:Location"
//   - an input or a meta tag of an HTML page, such as "form:csrf_token"
//   - the empty string, for an answer that is a single value
func (s *Step) Save(name, from string) *Step {
	if !isName(name) {
		s.of.mistake(s.place, "%s saves a value as %q; give it a name of letters, digits, - and _", s.name, name)
	}
	if source, path := sourceOf(from); source == fromBody {
		if err := state.CheckPath(path); err != nil {
			s.of.mistake(s.place, "%s cannot save %s: %v", s.name, name, err)
		}
	}
	s.saves = append(s.saves, judge.Save{Name: name, From: from})
	return s
}

// Prepare marks the step as mere preparation, such as signing in. The search tries no fault in it and does not race
// it. If the service later refuses a request as it refuses a lost session, the customer repeats the preparations that
// have supplied that request's headers, cookies and form tokens.
func (s *Step) Prepare() *Step {
	s.prepares = true
	return s
}

// Idempotent promises that the step is safe to repeat. The customer then repeats it after every lost answer, and it
// must have its effect only once.
func (s *Step) Idempotent() *Step {
	s.isIdempotent = true
	return s
}

// Once promises that the step succeeds only once, such as the use of a one-time code. It must not succeed twice when
// it runs together with itself, or when it is repeated.
func (s *Step) Once() *Step {
	s.isOnce = true
	return s
}

// Refused marks a step that the service refuses in the listed order, such as a booking after the last seat is gone.
// The step races with the other steps like any step, so only one of two competitors may win.
func (s *Step) Refused() *Step {
	s.isRefused = true
	return s
}

func (s *Scenario) goAction(name, place string, f Func) action {
	if name == "" || f == nil {
		s.mistake(place, "a step or a read needs a name and a function")
	}
	return action{name: name, place: place, do: func(c *Call) *answer { return answerOf(f(c)) }}
}

func (s *Scenario) addStep(a action, body string) *Step {
	step := &Step{action: a, of: s, body: body}
	s.steps = append(s.steps, step)
	return step
}

func (s *Scenario) addRead(a action) { s.reads = append(s.reads, &a) }

// callerPlace returns the line that has called an exported method.
func callerPlace() string {
	_, file, line, _ := runtime.Caller(2)
	return fmt.Sprintf("%s:%d", filepath.Base(file), line)
}

func (s *Scenario) mistake(place, format string, args ...any) {
	s.mistakes = append(s.mistakes, fmt.Errorf("scenario: %s: %s", place, fmt.Sprintf(format, args...)))
}

// finish gives each step and each read a name of its own, and returns what is wrong with the scenario.
func (s *Scenario) finish() error {
	switch {
	case len(s.mistakes) > 0:
		return errors.Join(s.mistakes...)
	case !slices.ContainsFunc(s.steps, func(step *Step) bool { return !step.prepares }):
		return errors.New("scenario: there is no step to test; add a Step that changes something")
	case len(s.reads) == 0:
		return errors.New("scenario: there is no read, so nothing can be checked; add a Read that shows what the steps change")
	}
	nameSteps(s.steps)
	for _, step := range s.steps {
		if step.isRefused && step.prepares {
			s.mistake(step.place, "%s is refused, so it prepares nothing; remove Prepare or Refused", step.name)
		}
	}
	reads := numbering{}
	var names []string
	for _, read := range s.reads {
		read.name = reads.next(read.name)
		names = append(names, read.name)
	}
	for _, read := range s.repeatable {
		if !slices.Contains(names, read.name) {
			s.mistake(read.place, "AtLeastOnce names the unknown read %q; the reads are %q", read.name, names)
		}
	}
	return errors.Join(s.mistakes...)
}

// saves reports whether some step saves a value under a name.
func (s *Scenario) saves(name string) bool {
	return slices.ContainsFunc(s.steps, func(step *Step) bool {
		return slices.ContainsFunc(step.saves, func(save judge.Save) bool { return save.Name == name })
	})
}

// isLike reports whether two runs have the same steps and reads.
func (s *Scenario) isLike(other *Scenario) bool {
	return slices.EqualFunc(s.steps, other.steps, func(a, b *Step) bool { return a.id == b.id }) &&
		slices.EqualFunc(s.reads, other.reads, func(a, b *action) bool { return a.name == b.name })
}
