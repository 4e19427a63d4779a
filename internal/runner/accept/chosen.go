package accept

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/recheck"
	"github.com/hmdsefi/faultline/internal/runner/failure"
)

// chosen has the findings that faultline test --accept --finding takes. The search accepts all failures as usual,
// because a finding can have further symptoms behind the others. Only the new entries are then filtered.
type chosen struct {
	causes, others []finding.Cause // of those findings, and of the other findings
	failures       []string        // see [finding.RunEntry.Failure]

	list    *recheck.List
	numbers []int
}

// Choose makes the ledger add entries only for some findings of a list. Their numbers count from 1.
func (a *Ledger) Choose(list *recheck.List, numbers []int) (err error) {
	a.chosen, err = a.choose(list, numbers)
	return err
}

func (a *Ledger) choose(list *recheck.List, numbers []int) (*chosen, error) {
	if last := slices.Max(numbers); last > len(list.Findings) {
		return nil, fmt.Errorf("the last report of %s has no finding %d; its last finding is %d", a.test, last, len(list.Findings))
	}
	c := &chosen{list: list, numbers: numbers}
	for i, f := range list.Findings {
		causes := &c.others
		if slices.Contains(numbers, i+1) {
			if len(f.Runs) == 0 {
				return nil, fmt.Errorf("finding %d of %s cannot be accepted, because no replay leads to it", i+1, a.test)
			}
			causes = &c.causes
			for _, r := range f.Runs {
				c.failures = append(c.failures, r.Entry)
			}
		}
		for _, signature := range f.Causes {
			if !finding.IsCause(signature) {
				return nil, fmt.Errorf("%q is no cause", signature)
			}
			cause, err := finding.ParseCause(signature)
			if err != nil {
				return nil, err
			}
			*causes = append(*causes, cause)
		}
	}
	return c, nil
}

// Gone returns the numbers of the chosen findings that have led to no new entry. They are fixed, or accepted already.
func (a *Ledger) Gone() (numbers []int) {
	if a.chosen == nil {
		return nil
	}
	for _, n := range a.chosen.numbers {
		one, _ := a.choose(a.chosen.list, []int{n}) // Choose has checked it
		if signatures, _ := a.newFor(one); len(signatures) == 0 {
			numbers = append(numbers, n)
		}
	}
	return numbers
}

// Unchosen returns a line for each failure that gets no entry, because it belongs to no chosen finding.
func (a *Ledger) Unchosen() (lines []string) {
	if a.chosen == nil {
		return nil
	}
	own, _ := a.New()
	all, headlines := a.newFor(nil)
	for _, signature := range all {
		if !slices.Contains(own, signature) {
			_, entry, _ := strings.Cut(signature, failure.Separator)
			lines = append(lines, cmp.Or(headlines[signature], entry))
		}
	}
	return lines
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
