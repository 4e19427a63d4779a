package breach

import (
	"cmp"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/script"
	"github.com/hmdsefi/faultline/scenario/internal/state"
	"github.com/hmdsefi/faultline/scenario/internal/system"
)

// FailureOf turns a broken promise into the failure of a run.
func FailureOf(s *script.Scenario, f *judge.Failure) kernel.Failure {
	breach := &kernel.Breach{Promise: string(f.Promise), Fields: state.NamesOf(f.Fields), IsLost: f.IsLost, IsRace: f.IsRace, Outage: f.Outage}
	for _, step := range f.Steps {
		breach.Steps = append(breach.Steps, s.Steps[step].ID)
		breach.StepNames = append(breach.StepNames, s.Steps[step].Name)
	}
	if f.Job != "" { // it tends to collide with several steps, and those can have races of their own
		breach.Steps = []string{f.Job}
	}
	switch {
	case f.Promise == judge.CanBeRepeated && f.IsLost:
		breach.Promise, breach.IsLost, breach.Outage = finding.RetryHasEffect, false, ""
	case f.Promise == judge.IsKept, f.Promise == judge.CanBeRepeated: // the moment of a fault decides which of them breaks
		breach.Promise = string(judge.IsWhole)
	}
	if f.Outage != "" && !f.IsLost { // the outage stands for the reads that fail, however many there are
		isWholeAnswer := func(field state.Field) bool { return field == state.Field{Read: field.Read} }
		breach.Fields = state.NamesOf(slices.DeleteFunc(slices.Clone(f.Fields), isWholeAnswer))
	}
	breach.Damage, breach.Deviations = string(damageOf(f)), deviationsOf(f, breach.Fields)
	breach.Headline = f.Headline
	breach.Unnamed = reworded(s, f, func(step *script.Step) string { return step.NumberedName })
	breach.Plain = reworded(s, f, func(step *script.Step) string {
		request, _, _ := strings.Cut(step.ID, "\n")
		return request
	})
	facts := &kernel.Facts{Breach: breach}
	node := cmp.Or(f.Node, system.CustomerNode)
	return kernel.Failure{Kind: faultline.KindUser, Check: f.Check(), Message: f.Message, Node: node, Stack: f.Crash.Stack, Facts: facts}
}

// reworded returns the check and the first line of a failure, with other names for the steps.
func reworded(s *script.Scenario, f *judge.Failure, nameOf func(*script.Step) string) *kernel.Failure {
	line, _, _ := strings.Cut(f.Message, "\n")
	names := s.Renamer(nameOf)
	return &kernel.Failure{Check: names.Replace(f.Check()), Message: names.Replace(line)}
}
