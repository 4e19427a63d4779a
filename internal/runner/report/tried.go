package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/human"
)

// Outline returns lines that say what the search has found, what it has tried, and what is left.
func (s *Summary) Outline() []string {
	tried := s.tried()
	return append([]string{s.verdict(), triedLine(tried)}, progressLines(tried, s.runsLeft(), s.Finish)...)
}

// verdict is like "3 findings in 435 runs".
func (s *Summary) verdict() string {
	noun, accepted := "finding", ""
	if s.Accepted > 0 {
		noun, accepted = "new finding", "; "+human.Plural(s.Accepted, "run")+" had accepted failures"
	}
	found := "no " + noun + "s"
	if n := len(s.Findings) + len(s.Failures); n > 0 {
		found = human.Plural(n, noun)
	}
	return found + " in " + human.Plural(s.allRuns(), "run") + accepted
}

func (s *Summary) allRuns() int {
	return s.Runs + s.NearPins - s.SharedRuns + s.Retries + s.Accounts.Runs()
}

// runsLeft returns how many more runs the search is known to need.
func (s *Summary) runsLeft() int { return s.Accounts.sum(func(a Account) int { return a.Left }) }

// tried counts the cases of each kind that the search has.
func (s *Summary) tried() []artifact.Tried {
	seeds, noun := s.Runs-s.Pins, "random seed"
	if s.HasNamedRuns {
		noun = "named run"
	}
	list := append(gather(s.Accounts, func(a Account) []artifact.Tried { return a.Tried }),
		TriedOf(noun, seeds, seeds),
		artifact.Tried{Kind: nounFor(s.Retries, "repeat") + " with fewer faults", All: s.Retries, Begun: s.Retries},
		artifact.Tried{Kind: s.pinsNoun(), All: s.Pins, Begun: s.Pins},
	)
	return slices.DeleteFunc(list, func(t artifact.Tried) bool { return t.All == 0 })
}

// TriedOf counts the cases of one sort. noun names one of them.
func TriedOf(noun string, all, begun int) artifact.Tried {
	return artifact.Tried{Kind: nounFor(all, noun), All: all, Begun: begun}
}

// triedLine is like "tried: 3 pairs of steps, 33 of 57 call sites and 20 random seeds".
func triedLine(tried []artifact.Tried) string {
	return "tried: " + cmp.Or(listShares(tried, func(t artifact.Tried) int { return t.Begun }), "nothing")
}

// progressLines says what a search has left, and how to finish it.
func progressLines(tried []artifact.Tried, runsLeft int, progress string) (lines []string) {
	switch untried := listShares(tried, func(t artifact.Tried) int { return t.All - t.Begun }); {
	case untried != "" && runsLeft > 0: // the cases that have begun have runs left too
		lines = append(lines, fmt.Sprintf("not tried yet: %s; at least %s in all", untried, human.Plural(runsLeft, "run")))
	case untried != "": // their faults did not fire
		lines = append(lines, "not tried yet: "+untried)
	case runsLeft > 0:
		lines = append(lines, "not tried yet: "+human.Plural(runsLeft, "run")+" with other faults and timings")
	}
	if progress != "" {
		lines = append(lines, progress)
	}
	return lines
}

// listShares is like "8 bursts and 24 of 57 call sites". It leaves out the kinds whose share is 0.
func listShares(tried []artifact.Tried, share func(artifact.Tried) int) string {
	var parts []string
	for _, t := range tried {
		if n := share(t); n == t.All {
			parts = append(parts, fmt.Sprintf("%d %s", n, t.Kind))
		} else if n > 0 {
			parts = append(parts, fmt.Sprintf("%d of %d %s", n, t.All, t.Kind))
		}
	}
	if last := len(parts) - 1; last > 0 {
		return strings.Join(parts[:last], ", ") + " and " + parts[last]
	}
	return strings.Join(parts, "")
}

// nounFor returns the form of a noun that fits a count.
func nounFor(n int, noun string) string {
	if n == 1 {
		return noun
	}
	return human.PluralOf(noun)
}
