package sites

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/runner/env"
	"github.com/hmdsefi/faultline/internal/runner/report"
)

// account returns the search's part of the summary. A summary with rounds has no line for the result, so notes say what
// the counts do not show.
func (c *coverage) account(hasRounds bool) report.Account {
	result := c.result()
	a := report.Account{
		Search:     name,
		Runs:       c.made,
		Failed:     c.failed,
		Left:       result.Left,
		Tried:      []artifact.Tried{report.TriedOf("call site", len(result.Sites), result.Struck())},
		Result:     result.String(),
		Lead:       func(s *report.Summary, seeds string) string { return lead(result, s, seeds) },
		Failures:   c.failures(),
		Untried:    c.untried(),
		Attributes: []report.Attribute{{Key: protocol.SitesAttribute, Value: result}},
	}
	if hasRounds {
		a.Notes = limits(result)
	}
	for _, site := range result.Sites {
		a.Details = append(a.Details, details(site))
		a.CallSites = append(a.CallSites, c.forPage(site))
		a.Attributes = append(a.Attributes, report.Attribute{Key: protocol.SiteAttribute, Value: site})
	}
	return a
}

// lead is like "one fault at each of 47 call sites passes (212 runs), and 40 random seeds".
func lead(result *protocol.Sites, s *report.Summary, seeds string) string {
	text := result.String()
	if result.Passes() && s.Accepted > 0 {
		const format = "one fault at each of %s finds no new failure (%s)"
		text = fmt.Sprintf(format, human.Plural(len(result.Sites), "call site"), human.Plural(result.Runs, "run"))
	}
	if result.Passes() && s.Failed == 0 {
		return text + ", and " + seeds
	}
	return fmt.Sprintf("%s; %s, %d failed", text, seeds, s.Failed)
}

// failures lists each failure once for each site and kind of fault that causes it, so that a common cause
// does not hide the others. Failures that need only one fault come first.
func (c *coverage) failures() (lines []string) {
	var listed finding.Tally
	failed := slices.DeleteFunc(slices.Clone(c.listed), func(r *entry) bool { return r.state != runFailed })
	slices.SortStableFunc(failed, func(a, b *entry) int {
		return cmp.Or(a.faults()-b.faults(), a.trial.Rank-b.trial.Rank)
	})
	for _, r := range failed {
		count := finding.Count{Key: r.key, Fault: string(r.trial.Fault.Kind), Site: r.trial.Site, First: r.name.String()}
		if listed.Add(count) == "" {
			lines = append(lines, fmt.Sprintf("%q fails if %s (%sSEED=%v)", r.key.Check, artifact.Visible(r.cause), env.Prefix, r.name))
		}
	}
	return lines
}

// untried names the sites that no fault could strike.
func (c *coverage) untried() []string {
	const mostSites = 8
	if len(c.late) == 0 {
		return nil
	}
	var texts []string
	for _, place := range c.late {
		texts = append(texts, artifact.Visible(place.String()))
	}
	return []string{"not tried, because only the quiet phase reaches them: " + human.List(texts, mostSites)}
}

// limits says what the counts of call sites do not show.
func limits(result *protocol.Sites) []string {
	switch {
	case len(result.Sites) == 0 && result.Failed == 0:
		return []string{result.String()}
	case result.Missed > 0:
		return []string{human.Plural(result.Missed, "fault") + " at call sites did not fire"}
	}
	return nil
}

// forPage returns a site as the page of findings has it.
func (c *coverage) forPage(site protocol.Site) artifact.CallSite {
	site.Peer = c.nodeNames.Shown(site.Peer)
	return artifact.CallSite{
		Node:   c.nodeNames.Shown(site.Node),
		Call:   describe(site),
		Failed: site.Failed,
		Passed: site.Passed,
		Missed: site.Missed,
		Left:   site.Left,
	}
}

func describe(site protocol.Site) string {
	text := fault.Place{Op: site.Op, Peer: site.Peer, Lines: site.Lines}.String()
	if site.StartUp {
		text += ", during start-up"
	}
	if site.RevealedBy != "" {
		text += ", after a first " + site.RevealedBy
	}
	return text
}

// details lists the faults of a site. A fault can have several runs there, and gets only the first label that fits.
func details(site protocol.Site) string {
	text := site.Node + ": " + artifact.Visible(describe(site))
	var listed []string
	list := func(label string, names []string) {
		names = without(names, listed)
		if listed = append(listed, names...); len(names) > 0 {
			text += fmt.Sprintf("; %s: %s", label, strings.Join(names, " "))
		}
	}
	list("FAILED", site.Failed)
	list("passed", without(site.Passed, slices.Concat(site.Missed, site.Left)))
	list("passed in some of its runs", site.Passed)
	list("missed", site.Missed)
	list("left", site.Left)
	return text
}

func without(names, others []string) []string {
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool { return slices.Contains(others, name) })
}
