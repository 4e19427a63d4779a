package engine

import (
	"errors"
	"fmt"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/state"
	"github.com/hmdsefi/faultline/simgo"
)

// Scenario holds the steps and the reads that a test has listed.
type Scenario struct {
	steps       []*Step
	reads       []*action
	ignored     []string
	repeatable  []mention // the reads of AtLeastOnce
	allowed     []allowance
	fakes       []*fake
	streams     []*Stream
	upgradeFrom mention      // the revision; empty without an upgrade
	isRolling   bool         // the upgrade also runs both releases side by side
	keyNames    []string     // see scenario.Scenario.IdempotencyKey
	pools       *simgo.Pools // nil until the client has begun
	apis        int
	mistakes    []error
	transcript  *transcript // may be nil
}

// mention is a name that a line of the test has used.
type mention struct{ name, place string }

// allowance is a value that a field may have after a fault.
type allowance struct {
	mention
	value string
}

// Func is a step or a read as Go code.
type Func func(c *Call) (any, error)

// action is what steps and reads have in common.
type action struct {
	name  string
	place string // of the line that has added it
	do    func(*Call) *answer

	api    *API    // nil for a Go function
	fake   *fake   // nil unless the action reads what a fake has received
	stream *Stream // nil unless the action subscribes, or reads the events

	// A read has a copy for each further replica.
	replica     int
	replicaName string

	transcript *transcript // may be nil
}

// Step is a request that changes the state.
type Step struct {
	action
	of   *Scenario
	body string // tells it from other steps of the same name
	id   string // stays the same when other steps are added
	otherNames
	saves []judge.Save

	prepares, isIdempotent, isOnce, isRefused bool
}

// Step implements scenario.Scenario.Step.
func (s *Scenario) Step(name string, f Func) *Step {
	return s.addStep(s.goAction(name, callerPlace(), f), "")
}

// Read implements scenario.Scenario.Read.
func (s *Scenario) Read(name string, f Func) { s.addRead(s.goAction(name, callerPlace(), f)) }

// Ignore implements scenario.Scenario.Ignore.
func (s *Scenario) Ignore(fields ...string) { s.ignored = append(s.ignored, fields...) }

// AtLeastOnce implements scenario.Scenario.AtLeastOnce.
func (s *Scenario) AtLeastOnce(read string) {
	s.repeatable = append(s.repeatable, mention{read, callerPlace()})
}

// Allow implements scenario.Scenario.Allow.
func (s *Scenario) Allow(field, value string) {
	s.allowed = append(s.allowed, allowance{mention{field, callerPlace()}, value})
}

// Save implements scenario.Step.Save.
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

// Prepare implements scenario.Step.Prepare.
func (s *Step) Prepare() *Step {
	s.prepares = true
	return s
}

// Idempotent implements scenario.Step.Idempotent.
func (s *Step) Idempotent() *Step {
	s.isIdempotent = true
	return s
}

// Once implements scenario.Step.Once.
func (s *Step) Once() *Step {
	s.isOnce = true
	return s
}

// Refused implements scenario.Step.Refused.
func (s *Step) Refused() *Step {
	s.isRefused = true
	return s
}

func (s *Scenario) goAction(name, place string, f Func) action {
	if name == "" || f == nil {
		s.mistake(place, "a step or a read needs a name and a function")
	}
	return action{name: name, place: place, do: func(c *Call) *answer { return s.callFunction(f, c) }}
}

func (s *Scenario) addStep(a action, body string) *Step {
	step := &Step{action: a, of: s, body: body}
	s.steps = append(s.steps, step)
	return step
}

func (s *Scenario) addRead(a action) { s.reads = append(s.reads, &a) }

// callerPlace returns the line of the test that has called a method of package scenario.
func callerPlace() string {
	const frames = 3 // callerPlace, the method of this package, and the method of package scenario
	_, file, line, _ := runtime.Caller(frames)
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
	case !slices.ContainsFunc(s.steps, func(step *Step) bool { return !step.prepares && step.stream == nil }):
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
		if host, _, _ := strings.Cut(read.name, "/"); !slices.Contains(names, read.name) && !s.hasFake(host) {
			s.mistake(read.place, "AtLeastOnce names the unknown read %q; the reads are %q, and a path may follow the host of a fake",
				read.name, names)
		}
	}
	s.addReplicasOfAPIs()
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
