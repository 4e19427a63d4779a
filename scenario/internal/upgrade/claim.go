package upgrade

import (
	"fmt"
	"slices"

	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/model"
)

// Limits says what the upgrades of a search cover.
func (r *Runner) Limits() []string { return r.old.limits() }

// Warnings says why they may have tested little. hasTrials says that the search has made some run of a trial.
func (r *Runner) Warnings(hasTrials bool) []run.Remark {
	switch {
	case r.old == nil:
		return nil
	case !hasTrials:
		return []run.Remark{{Text: "no upgrade was tried"}}
	}
	return model.WarningAt(r.model.Scenario.OldRevision.Place, r.old.warning())
}

// limits says what a pass has upgraded from. o may be nil.
func (o *OldRelease) limits() []string {
	if o == nil {
		return nil
	}
	return model.NonEmpty(append([]string{
		fmt.Sprintf("the upgrades go from %s (commit %.10s) to the working tree", o.Name, o.Commit),
		model.ListOf("sent only after the upgrade, because "+o.Name+" lacks them", o.refusals),
	}, o.notes...)...)
}

// warning says why the upgrades may test little, or returns "".
func (o *OldRelease) warning() string {
	readings := o.quick.Old.Earlier
	showsStep := func(later *judge.Reading) bool {
		return !o.quick.Mask.Matches(later.State, readings[0].State) || later.State.Size() > readings[0].State.Size()
	}
	switch {
	case o.IsCurrent:
		return "the working tree is " + o.Name + ", so the upgrade changes nothing"
	case !slices.ContainsFunc(readings, showsStep):
		return "no read sees a step in " + o.Name + ", so an upgrade can lose data unnoticed; " +
			"add a Read that both releases have"
	}
	return ""
}
