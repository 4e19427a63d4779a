package scenario

import (
	"errors"
	"fmt"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/human"
)

// Scenario lists the steps and the reads of a test. The setup of [Run] must list the same in every run.
type Scenario struct {
	steps    []*Step
	reads    []*action
	ignored  []string
	apis     int
	mistakes []error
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
	of    *Scenario
	body  string // tells it from other steps of the same name
	id    string // stays the same when other steps are added
	saves []save

	prepares, isIdempotent, isOnce bool
}

// save says which part of an answer becomes a value.
type save struct{ name, from string }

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

// Save keeps a part of the step's answer under a name, for later steps and for reads. from is a path into the
// answer's JSON, such as "id" or "items.0.id", or an HTTP header, such as "header:Location". An empty path is the
// whole answer.
func (s *Step) Save(name, from string) *Step {
	if !isName(name) {
		s.of.mistake(s.place, "%s saves a value as %q; give it a name of letters, digits, - and _", s.name, name)
	}
	s.saves = append(s.saves, save{name, from})
	return s
}

// Prepare marks the step as mere preparation, such as signing in. The search tries no fault in it and does not race
// it. If a later request gets 401 Unauthorized, the customer repeats the preparations that have supplied that
// request's headers and cookies.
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
	const longestBody = 40
	uses := map[string]int{}
	for _, step := range s.steps {
		uses[step.name]++
	}
	ids, names, reads := numbering{}, numbering{}, numbering{}
	for _, step := range s.steps {
		step.id = ids.next(step.name + "\n" + step.body)
		if uses[step.name] > 1 && step.body != "" {
			step.name += " " + human.Shorten(strings.Join(strings.Fields(step.body), " "), longestBody)
		}
		step.name = names.next(step.name)
	}
	for _, read := range s.reads {
		read.name = reads.next(read.name)
	}
	return nil
}

// numbering adds a number to each name that it has seen before.
type numbering map[string]int

func (n numbering) next(name string) string {
	n[name]++
	if n[name] == 1 {
		return name
	}
	return fmt.Sprintf("%s #%d", name, n[name])
}

// isLike reports whether two runs have the same steps and reads.
func (s *Scenario) isLike(other *Scenario) bool {
	return slices.EqualFunc(s.steps, other.steps, func(a, b *Step) bool { return a.id == b.id }) &&
		slices.EqualFunc(s.reads, other.reads, func(a, b *action) bool { return a.name == b.name })
}
