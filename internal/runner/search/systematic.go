package search

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/internal/runner/run"
)

// Search is a systematic search of a system. Its package has its experiments, their names, and its part of the summary.
// A [Table] gives it a share of the budget.
type Search struct {
	// Name is a plural, such as "call sites". The runs of the search share a subtest of that name.
	Name string
	// Parse returns the experiment that has a name. It returns nil if no experiment of the search can have that name.
	Parse func(name string) run.Experiment
	// Example is such a name, for an error message.
	Example string
	// Fits reports whether a seed shows a system that the search can work on. index is the seed's place in its list.
	// A search without this function fits every system.
	Fits func(index int, s *run.System) bool
	// New returns the strategy of one test, or nil if the settings turn the search off. first is the index of the
	// first seed that fits.
	New func(s Settings, first int) Foreseeing
	// IsEndless says that the search never runs out of experiments, so no budget finishes it. With
	// [Settings.Batch], its strategy proposes only that part of them. So faultline sweep can share it among machines.
	IsEndless bool
}

// Referring is an experiment whose name only refers to its faults. Other runs of its seed show what the name means.
type Referring interface {
	// Resolve returns the experiment with its faults, or with those that still exist. try makes a run of the seed.
	// The warning may be empty.
	Resolve(try func(run.Experiment) *run.Result) (_ run.Experiment, warning string)
}

// List has the searches of a kind of test, in the order of its summary.
type List []*Search

// Parse returns the experiment that has a name.
func (l List) Parse(name string) (run.Experiment, error) {
	var examples []string
	for _, s := range l {
		if e := s.Parse(name); e != nil {
			return e, nil
		}
		examples = append(examples, fmt.Sprintf("0x1:%s (%s)", s.Example, s.Name))
	}
	if len(l) == 0 {
		return nil, fmt.Errorf("%q follows the seed, but this test has no such runs; give only the seed, or select the test with -run", name)
	}
	return nil, fmt.Errorf("%q names no run of this test; write it like %s", name, strings.Join(examples, " or "))
}

// Fitting returns the names of the searches that a run shows to fit. Only a seed shows that.
func (l List) Fitting(r *Run, x *run.Result) (names []string) {
	if r.Kind != Random || x.System == nil || x.SetupErr != nil {
		return nil
	}
	for _, search := range l {
		if search.Fits != nil && search.Fits(r.Index, x.System) {
			names = append(names, search.Name)
		}
	}
	return names
}

// HasEndless reports whether an endless search has one of these names.
func (l List) HasEndless(names []string) bool {
	return slices.ContainsFunc(l, func(s *Search) bool { return s.IsEndless && slices.Contains(names, s.Name) })
}

// Observation is the result of [run.Experiment.Observe]. Only its search knows the type, so an observation from a
// worker stays encoded until that search asks for it.
type Observation struct{ Value any }

// MarshalJSON implements [json.Marshaler].
func (o Observation) MarshalJSON() ([]byte, error) { return json.Marshal(o.Value) }

// UnmarshalJSON implements [json.Unmarshaler].
func (o *Observation) UnmarshalJSON(data []byte) error {
	o.Value = json.RawMessage(string(data))
	return nil
}

// Observed returns the observation of an outcome. It returns nil if the run has hung, or has had a wrong setup.
func Observed[T any](o *Outcome) *T {
	value, _ := o.Observation.Value.(*T)
	if encoded, ok := o.Observation.Value.(json.RawMessage); ok {
		if err := json.Unmarshal(encoded, &value); err != nil {
			panic(fmt.Sprintf("faultline: a worker has sent no %T: %v", value, err)) // it runs the same binary
		}
	}
	return value
}

// systematic is the strategy of a search in one plan. It proposes nothing until a seed has shown that the search fits.
type systematic struct {
	search   *Search
	settings *Settings

	own     Foreseeing // nil before that seed, and if the search is off
	isShown bool
	shownBy int // the index of that seed
}

// begin starts the search, unless an earlier seed has.
func (s *systematic) begin(index int) {
	if !s.isShown {
		s.own, s.isShown, s.shownBy = s.search.New(*s.settings, index), true, index
	}
}

// isOn reports whether this process makes the runs of the search.
func (s *systematic) isOn() bool { return s.own != nil && s.settings.Enumerates }

func (s *systematic) Next(left time.Duration) *Run {
	if !s.isOn() {
		return nil
	}
	return s.mark(s.own.Next(left))
}

func (s *systematic) mark(r *Run) *Run {
	if r != nil {
		r.Search = s.search
	}
	return r
}

func (s *systematic) Learn(o *Outcome) { s.own.Learn(o) }
func (s *systematic) Waiting() int     { return s.own.Waiting() }
func (s *systematic) Ahead(n int) *Run { return s.mark(s.own.Ahead(n)) }

func (s *systematic) Claim(c *Claim) {
	if s.own != nil {
		s.own.Claim(c)
	}
}
