package scenario

import (
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
)

// failureOf turns a broken promise into the failure of a run.
func (s *Scenario) failureOf(f *judge.Failure) kernel.Failure {
	breach := &kernel.Breach{Promise: string(f.Promise), Fields: namesOf(f.Fields), IsLost: f.IsLost, IsRace: f.IsRace, Outage: f.Outage}
	for _, step := range f.Steps {
		breach.Steps = append(breach.Steps, s.steps[step].id)
	}
	facts := &kernel.Facts{Breach: breach}
	// The accepted failures of earlier releases have the first wrong field for these promises.
	hasReason := f.Promise == judge.AreSerial || f.Promise == judge.IsWhole || f.Promise == judge.CanBeRepeated
	if hasReason && len(f.Fields) > 0 {
		facts.Reason = f.Fields[0].ByPosition().String()
	}
	return kernel.Failure{Kind: faultline.KindUser, Check: f.Check(), Message: f.Message, Node: customerNode, Facts: facts}
}

// result returns what the search needs to know of a run. at may be nil.
func (c *checker) result(at *run.AtSites) run.Scenario {
	result := run.Scenario{SharedWork: sharedWork{}}
	if c.failure == nil { // confirming a finding is no part of the budget, so that a bug does not shorten the search for others
		for _, key := range append(c.used, modelWork) {
			result.SharedWork[key] = c.model.referenceWork[key]
		}
	} else if at != nil && at.Step == c.failure.Subject { // the loss of an earlier step says nothing of the code that was struck
		result.Suspect = at.Suspect
	}
	return result
}
