package report

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/kernel"
)

// Heading says what a scenario's finding is.
type Heading struct {
	Damage   finding.Damage
	Location finding.Location
	Trigger  finding.Trigger
	Title    string
	Advice   string // what to change; may be empty
	IsBrief  bool   // the advice says it all, so only the artifact has the story
}

// String is like "race: two POST /pay at once end like neither of their orders".
func (h Heading) String() string { return h.Trigger.String() + ": " + artifact.Visible(h.Title) }

// Finding is an entry in the summary of a scenario.
type Finding struct {
	Heading
	Replay string // the command
	// Members has the distinct failures of the finding. The first member is the one that is told.
	Members []Member

	runs     int
	titles   []string // of its failures
	subtests []string // for each title
}

// Member is one of the failures that a finding groups.
type Member struct {
	Heading
	Subtest string // names its first run, such as "seed=0x0000000000000001"
	Replay  string // the command that repeats that run
	Runs    int
}

// Add counts a failure of the finding. The first is the one that is told.
func (f *Finding) Add(title, subtest string, runs int) {
	f.runs += runs
	if !slices.Contains(f.titles, title) {
		f.titles, f.subtests = append(f.titles, title), append(f.subtests, subtest)
	}
}

// CountOf returns the entry of a failure for [Summary.Failures]. kind is that of its fault at a call site, or "".
func CountOf(f *kernel.Failure, kind fault.Kind, subtest string) finding.Count {
	message, _, _ := strings.Cut(f.Message, "\n")
	return finding.Count{Key: failure.KeyOf(f), Fault: string(kind), Headline: failure.Headline(f), Message: message, First: subtest}
}

// publishFindings tells faultline test of each cause, if the test runs a simulation of its own.
func (s *Summary) publishFindings(t *testing.T) {
	if !protocol.SweepsReport() {
		return
	}
	publish := func(headline string) { t.Attr(protocol.FindingAttr, strings.Join(strings.Fields(headline), " ")) }
	for _, f := range s.Findings {
		publish(f.String())
	}
	for _, f := range s.Failures {
		publish(artifact.Visible(f.Headline + ": " + f.Message))
	}
}

// writeFailures lists the distinct failures of a test that has more than one failure.
func (s *Summary) writeFailures(b *strings.Builder) {
	for _, f := range s.Failures {
		if f.Fault == "" && s.Failed > 1 {
			fmt.Fprintf(b, "\n\tfailed in %d of %d: %s (first: %s)", f.Runs, s.Runs, f.Headline, f.First)
		}
	}
	if s.Sites != nil && s.Failed+s.Sites.failed > 1 && s.Scenario == nil {
		s.Sites.writeFailures(b)
	}
}

// mostEffects is how many further failures the summary lists below a finding.
const mostEffects = 3

// LastScreen returns the summary of a scenario that has failed: what was tried, the findings, and what to do next.
func (s *Summary) LastScreen() string {
	var b strings.Builder
	b.WriteString(s.line())
	for i, f := range s.Findings {
		fmt.Fprintf(&b, "\n\tfinding %d, in %s: %v (%s)", i+1, human.Plural(f.runs, "run"), f.Heading, f.subtests[0])
		for n := 1; n < min(len(f.titles), 1+mostEffects); n++ {
			fmt.Fprintf(&b, "\n\t  also: %s (%s)", artifact.Visible(f.titles[n]), f.subtests[n])
		}
		if more := len(f.titles) - 1 - mostEffects; more > 0 {
			fmt.Fprintf(&b, "\n\t  and %d more", more)
		}
	}
	for i, f := range s.Failures { // replays cannot find the causes of these
		fmt.Fprintf(&b, "\n\tfinding %d, in %s: %s (%s)",
			len(s.Findings)+i+1, human.Plural(f.Runs, "run"), artifact.Visible(f.Message), f.First)
	}
	for _, w := range s.Alarms() {
		b.WriteString("\n\tWARNING: " + w)
	}
	if len(s.Findings) > 0 {
		b.WriteString("\n\tnext: fix finding 1, and check it with " + s.Findings[0].Replay)
		b.WriteString("\n\t      or record the findings with faultline test --accept, so that only new ones fail")
	}
	return b.String()
}
