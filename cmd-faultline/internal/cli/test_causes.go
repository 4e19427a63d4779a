package cli

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/protocol"
)

// cause is a failure with all the tests that have it.
type cause struct {
	finding.Finding // the failure that stands for it, see tellsMore
	pkg             string
	tests           []string
	failures        []finding.Finding
	review          *protocol.Review // nil unless a scenario has found it
}

// section is a part of the list of causes.
type section int

const (
	likelyBugs section = iota
	otherFailures
	fragileTests
	leftOver
)

var sectionHeadings = [...]string{
	likelyBugs:    "likely bugs:",
	otherFailures: "other failures:",
	fragileTests:  "fragile tests, which a busy machine can fail (--timing=warn makes them warnings):",
	leftOver:      "goroutines that are left over in every run:",
}

func (c *cause) section() section {
	switch {
	case slices.ContainsFunc(c.failures, finding.Finding.IsLikelyBug):
		return likelyBugs
	case c.Class == finding.Timing:
		return fragileTests
	case c.Class == finding.Leak:
		return leftOver
	}
	return otherFailures
}

// causesOf groups the new failures by cause, bugs first. A bug that needs no stall is the most likely to happen.
func causesOf(outcomes []protocol.Outcome) []*cause {
	causes := groupByCause(outcomes, func(o protocol.Outcome) []finding.Finding {
		if o.HasSimulatedItself() {
			return ofOwnSimulation(o)
		}
		return o.WithoutEchoes()
	})
	for _, c := range causes {
		c.review = reviewOf(c, outcomes)
	}
	rank := func(c *cause) []int {
		return []int{int(c.section()), cmp.Compare(c.Delay, 0), slices.Index(finding.Classes(), c.Class)}
	}
	slices.SortStableFunc(causes, func(a, b *cause) int { return slices.Compare(rank(a), rank(b)) })
	return causes
}

// reviewOf returns the findings of the scenario that has a cause, or nil.
func reviewOf(c *cause, outcomes []protocol.Outcome) *protocol.Review {
	for _, o := range outcomes {
		if o.Review != nil && o.Package == c.pkg && slices.Contains(o.Review.Headlines, c.Headline) {
			return o.Review
		}
	}
	return nil
}

// ofOwnSimulation returns the findings of a test that calls faultline.Run. Its outcome has them all as one failure.
func ofOwnSimulation(o protocol.Outcome) (findings []finding.Finding) {
	for _, f := range o.Findings {
		f.Class, f.Text = finding.OfRun, ""
		if len(o.OwnFindings) == 0 {
			findings = append(findings, f)
		}
		for _, headline := range o.OwnFindings {
			f.Headline, f.Cause = headline, headline
			findings = append(findings, f)
		}
	}
	return findings
}

func groupByCause(outcomes []protocol.Outcome, findingsOf func(protocol.Outcome) []finding.Finding) (causes []*cause) {
	for _, group := range protocol.GroupByCause(outcomes, findingsOf) {
		c := &cause{Finding: group[0].Finding, pkg: group[0].Package}
		for _, f := range group {
			c.failures = append(c.failures, f.Finding)
			if tellsMore(f.Finding, c.Finding) {
				c.Finding = f.Finding
			}
			if !slices.Contains(c.tests, f.Test) {
				c.tests = append(c.tests, f.Test)
			}
		}
		causes = append(causes, c)
	}
	return causes
}

// tellsMore reports whether a failure stands for its cause better than another. It must show why the cause is a likely
// bug, and should be shrunk. A leak says less than other failures.
func tellsMore(f, other finding.Finding) bool {
	if f.IsLikelyBug() != other.IsLikelyBug() {
		return f.IsLikelyBug()
	}
	return f.SameAs == "" && (other.SameAs != "" || other.Class == finding.Leak && f.Class != finding.Leak)
}

// writeCauses lists sorted causes. If the output of go test has the reports of likely bugs among other reports, it
// repeats them.
func writeCauses(w io.Writer, causes []*cause) {
	if len(causes) == 0 {
		return
	}
	failures := 0
	for _, c := range causes {
		failures += len(c.failures)
	}
	writeLine(w, "faultline: %s with %s:", human.Plural(failures, "failure"), human.Plural(len(causes), "cause"))
	last := causes[len(causes)-1].section()
	hasSections := causes[0].section() != last || last >= fragileTests
	for i, c := range causes {
		if hasSections && (i == 0 || causes[i-1].section() != c.section()) {
			writeLine(w, "%s", sectionHeadings[c.section()])
		}
		c.write(w)
		if hasSections && c.section() == likelyBugs && c.Text != "" {
			for line := range strings.Lines(strings.TrimPrefix(c.Text, "faultline: "+string(c.Class)+": ") + "\n") {
				fmt.Fprintln(w, strings.TrimRight("      "+line, " \n")) // the report has escaped the user's text
			}
		}
	}
}

func (c *cause) write(w io.Writer) {
	mostTests := 4
	if c.section() == likelyBugs {
		mostTests = 20
	}
	writeLine(w, "  %s: %s", c.Class, strings.Join(strings.Fields(c.Headline), " "))
	writeLine(w, "      in %s %s", c.pkg, human.List(c.tests, mostTests))
	if c.section() == likelyBugs {
		c.writeOtherEffects(w)
	}
	if c.Pacer != "" {
		writeLine(w, "      goroutines switch or wait inside %s, which sleeps for the test; its callers can be at fault too", c.Pacer)
	}
	if c.Timer != "" {
		writeLine(w, "      the timer from %s fires first", c.Timer)
	}
	if c.Indistinct != "" {
		writeLine(w, "      it cannot be accepted, because the entry would hide other failures: %s", c.Indistinct)
	}
}

// writeOtherEffects lists the other ways in which a cause shows, so that grouping hides none of them.
func (c *cause) writeOtherEffects(w io.Writer) {
	effects := finding.Group(append([]finding.Finding{c.Finding}, c.failures...), finding.SameEffect)
	for _, alike := range effects[1:] {
		writeLine(w, "      also as %s: %s", alike[0].Class, strings.Join(strings.Fields(alike[0].Headline), " "))
	}
}

// writeFragile lists the timing failures that --timing=warn has made warnings.
func writeFragile(w io.Writer, outcomes []protocol.Outcome) {
	causes := groupByCause(outcomes, func(o protocol.Outcome) []finding.Finding { return o.Fragile })
	if len(causes) > 0 {
		writeLine(w, "warning: fragile tests, which a busy machine can fail:")
	}
	for _, c := range causes {
		c.write(w)
	}
}
