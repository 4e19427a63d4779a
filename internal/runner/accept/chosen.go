package accept

import (
	"fmt"
	"slices"

	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/recheck"
)

// chosen has the findings that faultline test --accept --finding takes. The search accepts all failures as usual,
// because a finding can have further symptoms behind the others. Only the new entries are then filtered.
type chosen struct {
	causes, others []finding.Cause // of those findings, and of the other findings
	failures       []string        // see [finding.RunEntry.Failure]
}

// Choose makes the ledger add entries only for some findings of a list. Their numbers count from 1.
func (a *Ledger) Choose(list *recheck.List, numbers []int) error {
	if last := slices.Max(numbers); last > len(list.Findings) {
		return fmt.Errorf("the last report of %s has no finding %d; its last finding is %d", a.test, last, len(list.Findings))
	}
	a.chosen = new(chosen)
	for i, f := range list.Findings {
		causes := &a.chosen.others
		if slices.Contains(numbers, i+1) {
			if len(f.Runs) == 0 {
				return fmt.Errorf("finding %d of %s cannot be accepted, because no replay leads to it", i+1, a.test)
			}
			causes = &a.chosen.causes
			for _, r := range f.Runs {
				a.chosen.failures = append(a.chosen.failures, r.Entry)
			}
		}
		for _, signature := range f.Causes {
			if !finding.IsCause(signature) {
				return fmt.Errorf("%q is no cause", signature)
			}
			cause, err := finding.ParseCause(signature)
			if err != nil {
				return err
			}
			*causes = append(*causes, cause)
		}
	}
	return nil
}

// causesAmong returns the causes that belong to the chosen findings. c may be nil.
func (c *chosen) causesAmong(all []finding.Cause) (own []finding.Cause) {
	if c == nil {
		return all
	}
	coveredBy := func(entries []finding.Cause) func(finding.Cause) bool {
		return func(cause finding.Cause) bool {
			return slices.ContainsFunc(entries, func(e finding.Cause) bool { return e.Covers(cause) })
		}
	}
	isOwn, isOfOther := coveredBy(c.causes), coveredBy(c.others)
	all = slices.DeleteFunc(all, func(cause finding.Cause) bool { return isOfOther(cause) && !isOwn(cause) })
	for _, group := range finding.GroupCauses(all, func(cause finding.Cause) finding.Cause { return cause }) {
		if slices.ContainsFunc(group, isOwn) {
			own = append(own, group...)
		}
	}
	return own
}

// runsAmong returns the failures of written checks that belong to the chosen findings. c may be nil.
func (c *chosen) runsAmong(all []finding.RunEntry) []finding.RunEntry {
	return slices.DeleteFunc(slices.Clone(all), func(e finding.RunEntry) bool { return c != nil && !slices.Contains(c.failures, e.Failure) })
}
