package upgrade

import (
	"github.com/hmdsefi/faultline/internal/previous"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/scenario/internal/model"
	"github.com/hmdsefi/faultline/scenario/internal/reference"
)

// Checker makes the runs of the search.
type Checker interface {
	// Check makes a run, and returns it with its verdict.
	Check(run.Config) *run.Result
}

// Runner learns the old releases of a test, and plans and checks the upgrades from them.
type Runner struct {
	model      *model.Model
	references *reference.Runner
	checker    Checker

	old      *OldRelease   // nil without scenario.Scenario.UpgradeFrom
	releases []*OldRelease // has that release, and the releases that pins name
}

// NewRunner returns a runner that knows no release yet.
func NewRunner(m *model.Model, references *reference.Runner, c Checker) *Runner {
	return &Runner{model: m, references: references, checker: c}
}

// LearnOldRelease learns the release that the scenario upgrades from. It returns nil if the scenario has no upgrade.
func (r *Runner) LearnOldRelease() (_ *OldRelease, err error) {
	s := r.model.Scenario
	if revision := s.OldRevision.Name; revision != "" {
		r.old, err = r.oldReleaseOf(revision)
	}
	if err == nil && s.IsRolling {
		err = r.learnRollout(r.old)
	}
	return r.old, s.UpgradeError(err)
}

// RelinkOldRelease takes the old release that another process has learned, which may be nil. It finds the code of that
// release, which no file can carry.
func (r *Runner) RelinkOldRelease(old *OldRelease) (err error) {
	if r.old = old; old != nil && r.references.Broken == nil {
		old.Release, err = previous.Find(r.model.Scenario.OldRevision.Name)
		r.releases = append(r.releases, old)
	}
	return err
}
