package engine

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/state"
)

// failureOf turns a broken promise into the failure of a run.
func (s *Scenario) failureOf(f *judge.Failure) kernel.Failure {
	breach := &kernel.Breach{Promise: string(f.Promise), Fields: namesOf(f.Fields), IsLost: f.IsLost, IsRace: f.IsRace, Outage: f.Outage}
	for _, step := range f.Steps {
		breach.Steps = append(breach.Steps, s.steps[step].id)
		breach.StepNames = append(breach.StepNames, s.steps[step].name)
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
		breach.Fields = namesOf(slices.DeleteFunc(slices.Clone(f.Fields), isWholeAnswer))
	}
	breach.Damage, breach.Deviations = string(damageOf(f)), deviationsOf(f, breach.Fields)
	breach.Headline = f.Headline
	s.addOtherWords(breach, f)
	facts := &kernel.Facts{Breach: breach}
	// The accepted failures of earlier releases have the first wrong field for these promises.
	hasReason := f.Promise == judge.AreSerial || f.Promise == judge.IsWhole || f.Promise == judge.CanBeRepeated
	if hasReason && len(f.Fields) > 0 && !f.HadNoFields {
		facts.Reason = f.FormerField()
	}
	node := cmp.Or(f.Node, customerNode)
	return kernel.Failure{Kind: faultline.KindUser, Check: f.Check(), Message: f.Message, Node: node, Facts: facts}
}

// addOtherWords adds the wordings that pins and accepted entries may have for a failure.
func (s *Scenario) addOtherWords(breach *kernel.Breach, f *judge.Failure) {
	breach.Former = s.formerWords(f)
	breach.Plain = s.reworded(f, func(step *Step) string {
		request, _, _ := strings.Cut(step.id, "\n")
		return request
	})
	stored := func(step *Step) string { return step.storedName }
	numbered := func(step *Step) string { return step.numberedName }
	breach.Aliases = []*kernel.Failure{s.reworded(f, stored), s.reworded(f, numbered)}

	names := s.renamer(stored)
	if breach.Stored = new(kernel.Breach); f.HadNoFields {
		return
	}
	breach.Stored.Outage = names.Replace(breach.Outage)
	for _, field := range breach.Fields {
		breach.Stored.Fields = append(breach.Stored.Fields, names.Replace(field))
	}
}

// formerWords returns [kernel.Breach.Former].
func (s *Scenario) formerWords(f *judge.Failure) *kernel.Failure {
	former := s.reworded(f, func(step *Step) string { return step.formerName })
	changes := []string{"loses an effect when it is sent twice at once", "has a second effect when it is repeated"}
	if len(f.Fields) > 0 {
		changes = append(changes, f.Fields[0].String(), f.FormerField())
	}
	former.Message = strings.NewReplacer(changes...).Replace(former.Message)
	return former
}

// reworded returns the check and the first line of a failure, with other names for the steps.
func (s *Scenario) reworded(f *judge.Failure, nameOf func(*Step) string) *kernel.Failure {
	line, _, _ := strings.Cut(f.Message, "\n")
	names := s.renamer(nameOf)
	return &kernel.Failure{Check: names.Replace(f.Check()), Message: names.Replace(line)}
}

// result returns what the search needs to know of a run. at may be nil.
func (p *player) result(at *run.AtSites) (run.Scenario, run.References) {
	references := run.References{SharedWork: sharedWork{}}
	result := run.Scenario{HasHungUp: p.system.hasHungUp, HasSignaled: p.system.hasSignaled}
	if p.failure != nil {
		result.OtherJobs, result.StruckLine = p.failure.OtherJobs, p.system.struckLine()
	}
	for _, key := range append(p.used, modelWork) {
		maps.Copy(references.SharedWork, p.model.referenceWork[key])
	}
	// The loss of an earlier step says nothing of the code that was struck.
	if p.failure != nil && at != nil && (at.Step == p.failure.Subject || p.failure.IsRace) {
		result.Suspect = at.Suspect
		if at.Suspect != "" && len(p.system.Machines.Injector.Faults()) > 0 { // a held call can lie in two windows
			result.Suspect += p.failure.Job
		}
	}
	return result, references
}

// struckLine returns [run.Scenario.StruckLine], after the run.
func (s *system) struckLine() string {
	faults := s.Machines.Injector.Faults()
	if len(faults) != 1 || faults[0].Kind == fault.HoldCall {
		return ""
	}
	place, _ := s.Machines.Injector.Place(faults[0].ID)
	if info, _ := faults[0].Kind.Info(); info.Area != fault.AreaCall || place.Node == customerNode {
		return ""
	}
	return cmp.Or(place.Lines...)
}
