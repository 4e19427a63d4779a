package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/kernel"
)

// Cause is what a run shows of the cause of its failure.
type Cause struct {
	Fault      fault.Kind // at a call site; empty for other runs
	OfScenario bool
	run.Blame
}

// isLike reports whether two failures with one signature are the same. A written check fails alike for many causes, so
// the kind of fault counts. The signatures of a scenario name the steps.
func (c Cause) isLike(other Cause) bool {
	return c.Field == other.Field && c.IsLost == other.IsLost && (c.OfScenario || c.Fault == other.Fault)
}

// counted is a failure and how often the sweep met it.
type counted struct {
	signature string
	cause     Cause  // of its first run
	what      string // the headline of that run
	message   string // its first line
	first     string // the name of its subtest
	runs      int
	// suspects are from its runs with the first kind of fault. A harsher fault may fail for a further reason.
	suspects []string
}

// Found counts a failure. It returns the subtest that had the same failure before, or "".
func (s *Summary) Found(f *kernel.Failure, cause Cause, subtest string) (first string) {
	found := s.findingOf(f, cause)
	if found != nil {
		first = found.first
	} else {
		message, _, _ := strings.Cut(f.Message, "\n")
		if cause.Field != "" {
			message += "; " + cause.Field + " is wrong"
		}
		if cause.IsLost {
			message += "; the step is lost"
		}
		found = &counted{
			signature: failure.Signature(f),
			cause:     cause,
			what:      failure.Headline(f),
			message:   artifact.Visible(message),
			first:     subtest,
		}
		s.findings = append(s.findings, found)
	}
	found.runs++
	found.cause.Fault = cmp.Or(found.cause.Fault, cause.Fault) // a seed may have come first
	if cause.Suspect != "" && cause.Fault == found.cause.Fault && !found.hasSuspect(cause.Suspect) {
		found.suspects = append(found.suspects, cause.Suspect)
	}
	return first
}

func (f *counted) hasSuspect(suspect string) bool { return slices.Contains(f.suspects, suspect) }

func (f *counted) sharesSuspect(other *counted) bool {
	return slices.ContainsFunc(f.suspects, other.hasSuspect)
}

func (f *counted) sharesEffect(other *counted) bool {
	return f.cause.Effect != "" && f.cause.Effect == other.cause.Effect
}

// Knows reports whether [Summary.Found] has counted a failure with that cause.
func (s *Summary) Knows(f *kernel.Failure, cause Cause) bool { return s.findingOf(f, cause) != nil }

func (s *Summary) findingOf(f *kernel.Failure, cause Cause) *counted {
	signature := failure.Signature(f)
	for _, known := range s.findings {
		if known.signature == signature && known.cause.isLike(cause) {
			return known
		}
	}
	return nil
}

// FirstWithSuspect returns the subtest that has told the story of a suspect, or "".
func (s *Summary) FirstWithSuspect(suspect string) string {
	for _, group := range s.groups() {
		if group[0].hasSuspect(suspect) {
			return group[0].first
		}
	}
	return ""
}

// groups sorts the findings by their causes. Only the suspects of a group's first finding count, so a failure with
// two causes does not join their groups.
func (s *Summary) groups() (groups [][]*counted) {
	for _, f := range s.findings {
		i := slices.IndexFunc(groups, func(group []*counted) bool {
			return f.sharesSuspect(group[0]) || slices.ContainsFunc(group, f.sharesEffect)
		})
		if i < 0 {
			i, groups = len(groups), append(groups, nil)
		}
		groups[i] = append(groups[i], f)
	}
	return groups
}

// publishFindings tells faultline test of each cause, if the test runs a simulation of its own.
func (s *Summary) publishFindings(t *testing.T) {
	if !protocol.SweepsReport() {
		return
	}
	for _, group := range s.groups() {
		headline := group[0].message
		if s.Scenario == nil {
			headline = artifact.Visible(group[0].what) + ": " + headline
		}
		t.Attr(protocol.FindingAttr, strings.Join(strings.Fields(headline), " "))
	}
}

// writeFindings lists the findings of a scenario, or the distinct failures of a test that has more than one failure.
func (s *Summary) writeFindings(b *strings.Builder) {
	if s.Scenario != nil {
		for i, group := range s.groups() {
			for _, f := range group {
				label := "  also in that field"
				if f == group[0] {
					label = fmt.Sprint("finding ", i+1)
				} else if f.sharesSuspect(group[0]) {
					label = "  also from that call"
				}
				fmt.Fprintf(b, "\n\t%s, in %s: %s (first: %s)", label, human.Plural(f.runs, "run"), f.message, f.first)
			}
		}
		return
	}
	for _, f := range s.findings {
		if f.cause.Fault == "" && s.Failed > 1 {
			fmt.Fprintf(b, "\n\tfailed in %d of %d: %s (first: %s)", f.runs, s.Runs, f.what, f.first)
		}
	}
	if s.Sites != nil && s.Failed+s.Sites.failed > 1 {
		s.Sites.writeFailures(b)
	}
}
