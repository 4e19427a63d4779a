package upgrade

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/choice"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/reference"
	"github.com/hmdsefi/faultline/scenario/internal/script"
	"github.com/hmdsefi/faultline/scenario/internal/trial"
)

// Upgrade says what the old release gets. The other steps follow the upgrade, in their order.
type Upgrade struct {
	From   *OldRelease
	before []int
	isRead bool // before the first step and after each step

	// In a rolling upgrade, the other steps come while both releases are running.
	rolls bool
	toOld []int // go to an old replica; a step that is also in before is sent twice
}

func (u *Upgrade) key() string { return fmt.Sprint("upgrade ", u.before, u.isRead, u.rolls, u.toOld) }

// otherSteps returns the steps that follow the upgrade, for a scenario with so many steps.
func (u *Upgrade) otherSteps(count int) []int {
	isDone := func(step int) bool { return slices.Contains(u.before, step) && !slices.Contains(u.toOld, step) }
	return slices.DeleteFunc(judge.FirstSteps(count).Steps(), isDone)
}

// schedule returns the schedule of the upgrade. It has the commit and the steps, so a pin keeps its meaning when
// the repository gets a tag, or the scenario a step.
func (u *Upgrade) schedule(s *script.Scenario) *fault.Schedule {
	choices := []kernel.Choice{{Point: choice.UpgradePrefix + u.From.Commit, Value: 1}}
	addSteps := func(prefix string, steps []int) {
		for _, i := range steps {
			point := prefix + strings.ToValidUTF8(s.Steps[i].Name, "")
			choices = append(choices, kernel.Choice{Point: point, Of: kernel.KeyOf(s.Steps[i].ID), Value: 1})
		}
	}
	addSteps(choice.OldStepPrefix, u.before)
	if u.isRead {
		choices = append(choices, kernel.Choice{Point: choice.OldReads, Value: 1})
	}
	if u.rolls {
		choices = append(choices, kernel.Choice{Point: choice.Rolling, Value: 1})
		addSteps(choice.OldReplicaPrefix, u.toOld)
	}
	return &fault.Schedule{Seed: reference.UsualSeed, Choices: choices}
}

// IsIn reports whether a schedule has any choice of an upgrade. s may be nil.
func IsIn(s *fault.Schedule) bool {
	return s != nil && slices.ContainsFunc(s.Choices, choice.OfUpgrade)
}

// UpgradeIn returns the upgrade of a schedule. The result is nil if the schedule names no release.
func (r *Runner) UpgradeIn(s *fault.Schedule) (_ *Upgrade, err error) {
	if !IsIn(s) || r.model.Failure != nil {
		return nil, nil
	}
	u := &Upgrade{}
	for _, c := range s.Choices {
		switch commit, isRelease := strings.CutPrefix(c.Point, choice.UpgradePrefix); {
		case isRelease:
			if u.From, err = r.oldReleaseOf(commit); err != nil {
				return nil, fmt.Errorf("scenario: the schedule upgrades from %s: %w", commit, err)
			}
		case c.Point == choice.OldReads:
			u.isRead = true
		case c.Point == choice.Rolling:
			u.rolls = true
		case strings.HasPrefix(c.Point, choice.OldReplicaPrefix):
			u.toOld = append(u.toOld, oldStepOf(r.model.Scenario, c))
		case choice.OfUpgrade(c):
			u.before = append(u.before, oldStepOf(r.model.Scenario, c))
		}
	}
	switch slices.Sort(u.before); {
	case slices.Contains(u.before, -1), slices.Contains(u.toOld, -1):
		return nil, trial.ErrChangedStep
	case u.From == nil:
		return nil, nil
	case !u.rolls:
		u.toOld = nil
		return u, nil
	}
	slices.Sort(u.toOld)
	u.toOld = slices.DeleteFunc(u.toOld, func(step int) bool { return slices.Contains(u.From.lacking, step) })
	if err := r.learnRollout(u.From); err != nil {
		return nil, fmt.Errorf("scenario: the schedule has a rolling upgrade: %w", err)
	}
	return u, nil
}

// oldStepOf returns the step that a choice gives to the old release, or -1.
func oldStepOf(s *script.Scenario, c kernel.Choice) int {
	if i := slices.IndexFunc(s.Steps, func(step *script.Step) bool { return kernel.KeyOf(step.ID) == c.Of }); i >= 0 {
		return i
	}
	return slices.IndexFunc(s.Steps, func(step *script.Step) bool {
		return c.Point == choice.OldStepPrefix+step.Name || c.Point == choice.OldReplicaPrefix+step.Name
	})
}
