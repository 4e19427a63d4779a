package report

import (
	"cmp"
	"fmt"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/timeline"
)

// Heading says what a finding is.
type Heading struct {
	Damage   finding.Damage
	Location finding.Location
	Trigger  finding.Trigger
	Title    string
	Row      string // is the title without the damage, for a table that has both; may be empty
	When     string // names the faults in place of the trigger, such as "after kill on n1"; may be empty
	Replaces string // the first line of the failure's message, if the title says it in other words
	Advice   string // what to change; may be empty
	IsBrief  bool   // the advice says it all, so only the artifact has the story

	IsPartition bool // the failed calls of its trigger come from a partition

	Cause finding.WorkloadCause // tells which fate of its run is meant; zero without a workload

	Story timeline.StoryOptions // how to tell its runs
}

// String is like "race: two POST /pay at once leave total too low in GET /cart".
func (h Heading) String() string {
	if h.When != "" {
		return artifact.Visible(h.titleWithFaults())
	}
	return h.triggerName() + ": " + artifact.Visible(h.Title)
}

func (h Heading) titleWithFaults() string {
	if h.When == "" {
		return h.Title
	}
	return h.Title + ", " + h.When
}

// Beside returns the heading for a place that shows its damage too.
func (h Heading) Beside() Heading {
	h.Title = cmp.Or(h.Row, h.Title)
	return h
}

// triggerName is more exact than the name that accepted entries store.
func (h Heading) triggerName() string {
	if h.IsPartition {
		return "partition"
	}
	return h.Trigger.String()
}

func (h Heading) harm() string { return cmp.Or(string(h.Damage), "failure") }

// Finding is an entry in the summary of a test.
type Finding struct {
	Heading
	Replay   string // the command
	StaysRed bool   // no accepted entry can cover it
	// Members has the distinct failures of the finding. The first member is the one that is told.
	Members []Member
}

// Member is one of the failures that a finding groups.
type Member struct {
	Heading
	Subtest string // names its first run, such as "seed=0x0000000000000001"
	Replay  string // the command that repeats that run
	Runs    int
}

func (f *Finding) runs() (n int) {
	for _, m := range f.Members {
		n += m.Runs
	}
	return n
}

// Text puts the number of a finding before the text of its failure, and lists its other members
// after that text. An empty text means that a subtest has told the failure.
func (f *Finding) Text(number int, text string) string {
	var b strings.Builder
	fmt.Fprintf(&b, "finding %d, in %s: ", number, human.Plural(f.runs(), "run"))
	if text == "" {
		fmt.Fprintf(&b, "%v (%s)\n", f.Heading, f.Members[0].Subtest)
	}
	b.WriteString(strings.TrimPrefix(text, textPrefix))
	for _, m := range f.Members[1:] {
		fmt.Fprintf(&b, "also: %s (%s)\n", artifact.Visible(m.titleWithFaults()), m.Subtest)
	}
	return b.String()
}

// write begins the text of a finding: what is wrong, what to change, and where.
func (h Heading) write(b *strings.Builder, message string) {
	b.WriteString(textPrefix + h.String() + "\n")
	for _, text := range []string{h.beyondTitle(message), h.beyondTitle(h.Advice)} {
		if text != "" {
			WriteIndented(b, text)
		}
	}
	if lines := locationLines(locationsOf(h.Location)); len(lines) > 0 {
		b.WriteString("\n" + h.harm() + " at:\n")
		WriteIndented(b, strings.Join(lines, "\n"))
	}
}

// beyondTitle returns a message without its first line, if the title has said that line.
func (h Heading) beyondTitle(message string) string {
	if first, rest, _ := strings.Cut(message, "\n"); first == h.Replaces || strings.Contains(h.Title, first) {
		return rest
	}
	return message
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
	for _, headline := range s.headlines() {
		t.Attr(protocol.FindingAttr, headline)
	}
}

// headlines returns one line for each cause.
func (s *Summary) headlines() (lines []string) {
	add := func(headline string) { lines = append(lines, strings.Join(strings.Fields(headline), " ")) }
	for _, f := range s.Findings {
		add(f.String() + " " + artifact.Visible(f.Location.At.Place)) // two findings can have one title
	}
	for _, f := range s.Failures {
		add(artifact.Visible(f.Headline + ": " + f.Message))
	}
	return lines
}

// writeFailures lists the distinct failures of a test that has more than one failure.
func (s *Summary) writeFailures(b *strings.Builder) {
	for _, f := range s.Failures {
		if f.Fault == "" && s.Failed > 1 {
			fmt.Fprintf(b, "\n\tfailed in %d of %d: %s (first: %s)", f.Runs, s.Runs, f.Headline, f.First)
		}
	}
	for _, a := range s.Accounts {
		if s.Failed+a.Failed > 1 && len(s.Lines) == 0 {
			writeLines(b, a.Failures)
		}
	}
}
