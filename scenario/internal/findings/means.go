package findings

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/runner/driver"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/script"
	"github.com/hmdsefi/faultline/scenario/internal/state"
)

// means is [driver.Recheck.Means]. It names the demands on the steps of a cause, and the comparisons of its fields.
func (k *Kind) means(c finding.Cause) (means []string) {
	s := k.Engine.Script()
	if s == nil {
		return nil
	}
	for _, step := range s.Steps {
		if request, _, _ := strings.Cut(step.ID, "\n"); slices.Contains(c.Requests(), request) {
			means = append(means, demandsOn(step, request)...)
		}
	}
	for _, field := range c.Fields {
		if !isExempt(field, s) {
			means = append(means, "an exact comparison of "+field)
		}
		changesIt := func(step judge.Step) bool { return slices.Contains(state.NamesOf(step.Effects), field) }
		// The fix of a failure without faults changes the reference runs too.
		if c.Trigger > finding.NoFault && slices.ContainsFunc(k.Engine.Spec().Steps, changesIt) {
			means = append(means, "a step that changes "+field)
		}
	}
	return means
}

// ownFaults is [driver.Recheck.OwnFaults].
func ownFaults(x *run.Result) (own driver.OwnFaults) {
	if x.Scenario.HasHungUp {
		own.Unscheduled = []fault.Kind{fault.HangUp}
	}
	if x.Scenario.ToleratesFileErrors {
		own.Tolerated = []fault.Kind{fault.FileError}
	}
	return own
}

func demandsOn(step *script.Step, request string) (demands []string) {
	add := func(isMade bool, format string) {
		if isMade {
			demands = append(demands, fmt.Sprintf(format, request))
		}
	}
	add(!step.Prepares, "%q as a step that is checked")
	add(step.IsIdempotent, "Idempotent for %q")
	add(step.IsOnce, "Once for %q")
	add(step.IsRefused, "Refused for %q")
	return demands
}

// isExempt reports whether Ignore, Allow or AtLeastOnce names a part of a field's name.
func isExempt(field string, s *script.Scenario) bool {
	names := slices.Clone(s.Ignored)
	for _, read := range s.Repeatable {
		names = append(names, read.Name)
	}
	for _, allowed := range s.Allowed {
		names = append(names, allowed.Name)
	}
	return slices.ContainsFunc(names, func(name string) bool {
		return regexp.MustCompile(`(^|\W)` + regexp.QuoteMeta(name) + `(\W|$)`).MatchString(field)
	})
}
