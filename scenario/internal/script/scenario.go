package script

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
	Steps       []*Step
	Reads       []*Action
	Ignored     []string
	Repeatable  []Mention // the reads of AtLeastOnce
	Allowed     []Allowance
	Fakes       []*Fake
	Streams     []*Stream
	OldRevision Mention      // the revision; empty without an upgrade
	IsRolling   bool         // the upgrade also runs both releases side by side
	keyNames    []string     // see scenario.Scenario.IdempotencyKey
	Pools       *simgo.Pools // nil until the client has begun
	apis        int
	mistakes    []error
	transcript  *transcript // may be nil
}

// Mention is a name that a line of the test has used.
type Mention struct{ Name, Place string }

// Allowance is a value that a field may have after a fault.
type Allowance struct {
	Mention
	Value string
}

// Func is a step or a read as Go code.
type Func func(c *Call) (any, error)

// Action is what steps and reads have in common.
type Action struct {
	Name  string
	Place string              // of the line that has added it
	Do    func(*Call) *Answer // nil for a stream, whose subscriber performs the action

	API        *API    // nil for a Go function
	Fake       *Fake   // nil unless the action reads what a fake has received
	Stream     *Stream // nil unless the action subscribes, or reads the events
	Subscribes bool    // the action is the step of that stream

	// A read has a copy for each further replica.
	Replica     int
	ReplicaName string

	request    *request    // nil for a Go function
	transcript *transcript // may be nil
}

// Step is a request that changes the state.
type Step struct {
	Action
	of   *Scenario
	body string // tells it from other steps of the same name
	ID   string // stays the same when other steps are added
	otherNames
	Saves []judge.Save

	Prepares, IsIdempotent, IsOnce, IsRefused bool
}

// Step implements scenario.Scenario.Step.
func (s *Scenario) Step(name string, f Func) *Step {
	return s.addStep(s.goAction(name, callerPlace(), f), "")
}

// Read implements scenario.Scenario.Read.
func (s *Scenario) Read(name string, f Func) { s.addRead(s.goAction(name, callerPlace(), f)) }

// Ignore implements scenario.Scenario.Ignore.
func (s *Scenario) Ignore(fields ...string) { s.Ignored = append(s.Ignored, fields...) }

// AtLeastOnce implements scenario.Scenario.AtLeastOnce.
func (s *Scenario) AtLeastOnce(read string) {
	s.Repeatable = append(s.Repeatable, Mention{read, callerPlace()})
}

// Allow implements scenario.Scenario.Allow.
func (s *Scenario) Allow(field, value string) {
	s.Allowed = append(s.Allowed, Allowance{Mention{field, callerPlace()}, value})
}

// Save implements scenario.Step.Save.
func (s *Step) Save(name, from string) *Step {
	if !IsName(name) {
		s.of.mistake(s.Place, "%s saves a value as %q; give it a name of letters, digits, - and _", s.Name, name)
	}
	if source, path := sourceOf(from); source == fromBody {
		if err := state.CheckPath(path); err != nil {
			s.of.mistake(s.Place, "%s cannot save %s: %v", s.Name, name, err)
		}
	}
	s.Saves = append(s.Saves, judge.Save{Name: name, From: from})
	return s
}

// Prepare implements scenario.Step.Prepare.
func (s *Step) Prepare() *Step {
	s.Prepares = true
	return s
}

// Idempotent implements scenario.Step.Idempotent.
func (s *Step) Idempotent() *Step {
	s.IsIdempotent = true
	return s
}

// Once implements scenario.Step.Once.
func (s *Step) Once() *Step {
	s.IsOnce = true
	return s
}

// Refused implements scenario.Step.Refused.
func (s *Step) Refused() *Step {
	s.IsRefused = true
	return s
}

func (s *Scenario) goAction(name, place string, f Func) Action {
	if name == "" || f == nil {
		s.mistake(place, "a step or a read needs a name and a function")
	}
	return Action{Name: name, Place: place, Do: func(c *Call) *Answer { return s.callFunction(f, c) }}
}

func (s *Scenario) addStep(a Action, body string) *Step {
	step := &Step{Action: a, of: s, body: body}
	s.Steps = append(s.Steps, step)
	return step
}

func (s *Scenario) addRead(a Action) { s.Reads = append(s.Reads, &a) }

// callerPlace returns the line of the test that has called a method of package scenario.
func callerPlace() string {
	const frames = 3 // callerPlace, the method of this package, and the method of package scenario
	_, file, line, _ := runtime.Caller(frames)
	return fmt.Sprintf("%s:%d", filepath.Base(file), line)
}

func (s *Scenario) mistake(place, format string, args ...any) {
	s.mistakes = append(s.mistakes, fmt.Errorf("scenario: %s: %s", place, fmt.Sprintf(format, args...)))
}

// Finish gives each step and each read a name of its own, and returns what is wrong with the scenario.
func (s *Scenario) Finish() error {
	switch {
	case len(s.mistakes) > 0:
		return errors.Join(s.mistakes...)
	case !slices.ContainsFunc(s.Steps, func(step *Step) bool { return !step.Prepares && step.Stream == nil }):
		return errors.New("scenario: there is no step to test; add a Step that changes something")
	case len(s.Reads) == 0:
		return errors.New("scenario: there is no read, so nothing can be checked; add a Read that shows what the steps change")
	}
	nameSteps(s.Steps)
	for _, step := range s.Steps {
		if step.IsRefused && step.Prepares {
			s.mistake(step.Place, "%s is refused, so it prepares nothing; remove Prepare or Refused", step.Name)
		}
	}
	reads := Numbering{}
	var names []string
	for _, read := range s.Reads {
		read.Name = reads.Next(read.Name)
		names = append(names, read.Name)
	}
	for _, read := range s.Repeatable {
		if host, _, _ := strings.Cut(read.Name, "/"); !slices.Contains(names, read.Name) && !s.HasFake(host) {
			s.mistake(read.Place, "AtLeastOnce names the unknown read %q; the reads are %q, and a path may follow the host of a fake",
				read.Name, names)
		}
	}
	s.addReplicasOfAPIs()
	return errors.Join(s.mistakes...)
}

// PlaceOf returns the line that lists the step or the read with some name, or "".
func (s *Scenario) PlaceOf(name string) string {
	if i := slices.IndexFunc(s.Steps, func(step *Step) bool { return step.Name == name }); i >= 0 {
		return s.Steps[i].Place
	}
	if i := slices.IndexFunc(s.Reads, func(read *Action) bool { return read.Name == name }); i >= 0 {
		return s.Reads[i].Place
	}
	return ""
}

// saves reports whether some step saves a value under a name.
func (s *Scenario) saves(name string) bool {
	return slices.ContainsFunc(s.Steps, func(step *Step) bool {
		return slices.ContainsFunc(step.Saves, func(save judge.Save) bool { return save.Name == name })
	})
}

// IsLike reports whether two runs have the same steps and reads.
func (s *Scenario) IsLike(other *Scenario) bool {
	return slices.EqualFunc(s.Steps, other.Steps, func(a, b *Step) bool { return a.ID == b.ID }) &&
		slices.EqualFunc(s.Reads, other.Reads, func(a, b *Action) bool { return a.Name == b.Name })
}

// SkippedRead stands in for a read that cannot be sent, because it lacks something.
func SkippedRead(name, lacks string) *Action {
	return &Action{Name: name, Do: func(c *Call) *Answer {
		c.Needs.Lacks = lacks
		return Failed("not sent", "")
	}}
}
