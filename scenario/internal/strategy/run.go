package strategy

import (
	"fmt"
	"regexp"
	"strconv"
	"sync"

	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/search"
	"github.com/hmdsefi/faultline/scenario/internal/model"
	"github.com/hmdsefi/faultline/scenario/internal/reference"
	"github.com/hmdsefi/faultline/scenario/internal/trial"
)

// Name is the name of the search of trials.
const Name = "pairs of steps"

// NewSearch returns the search of a scenario's trials. The first run of the test fills the model and the catalog.
// limits returns further notes on what a pass leaves out.
func NewSearch(m *model.Model, c *trial.Catalog, limits func() []string) *search.Search {
	return &search.Search{
		Name:    Name,
		Parse:   parse,
		Example: "race.1f0c22ab.7",
		New: func(s search.Settings, _ int) search.Foreseeing {
			return &strategy{model: m, catalog: c, baseSeed: s.BaseSeed, limits: limits}
		},
	}
}

// Run is a [run.Experiment] that stands for one run of a trial. The scenario's executor replays the schedule that it
// has planned for that run, and that schedule has the faults.
type Run struct {
	Trial string // its ID
	Index int    // among the runs of that trial

	// The executor sets these fields from its plan. See [run.Aim].
	Step, Suspect string
}

// RunOf returns the run of a trial with some index.
func RunOf(t *trial.Trial, index int) *search.Run {
	return search.RunOf(reference.UsualSeed, &Run{Trial: t.ID(), Index: index})
}

// Name implements [run.Experiment]. It is like "race.1f0c22ab.7".
func (r *Run) Name() string { return fmt.Sprintf("race.%s.%d", r.Trial, r.Index) }

var validName = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`^race\.([0-9a-f]{8})\.(\d{1,9})$`) })

// parse returns the run that has a name, or nil.
func parse(name string) run.Experiment {
	parts := validName().FindStringSubmatch(name)
	if parts == nil {
		return nil
	}
	index, _ := strconv.Atoi(parts[2]) // the expression has checked the digits
	return &Run{Trial: parts[1], Index: index}
}

// Conditions implements [run.Experiment].
func (*Run) Conditions() run.Conditions { return run.Conditions{} }

// Arm implements [run.Experiment].
func (*Run) Arm(run.Stage) (run.Armed, error) { return run.Armed{}, nil }

// observation is what the search learns from a run.
type observation struct {
	Overtakings []run.Overtaking `json:",omitempty"` // see [run.Scenario]
}

// Observe implements [run.Experiment].
func (*Run) Observe(x *run.Result) any { return &observation{x.Scenario.Overtakings} }

// Aim implements [run.Experiment].
func (r *Run) Aim() run.Aim { return run.Aim{Complexity: 1, Step: r.Step, Suspect: r.Suspect} }
