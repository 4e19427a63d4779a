package report

import (
	"encoding/json"
	"fmt"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/history"
	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/actions"
	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/runner/env"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/gotest"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo/testbinary"
)

// Summary adds up the runs of a test.
type Summary struct {
	Totals
	Runs, Failed int
	wrongSetups  int // number of failed runs that did not start
	Pins         int
	NearPins     int           // the runs that pins have made beside their own schedules; Runs lacks them
	SharedRuns   int           // those of NearPins that the search counts too, without making them again
	Retries      int           // the runs that have repeated a seed without the faults of a finding; Runs lacks them
	Recheck      string        // the command that tries the findings again after a fix; may be empty
	Longest      time.Duration // real time of a seed
	Accepted     int           // runs that have had only accepted failures
	Failures     finding.Tally
	Findings     []Finding
	Unchecked    bool                // the test has no check
	Unused       []string            // warnings of what the setup has and no fault uses
	UnmetEntries []string            // warnings of accepted failures that have not occurred
	Schedules    *protocol.Schedules // what an ordinary test has covered; nil for other tests and after a failure
	Accounts     Accounts            // of the systematic searches
	Lines        []string            // take the place of the line that counts the runs; may be empty
	Finish       string              // how to make the runs that the enumerations have left; may be empty
	More         string              // how to run more seeds; empty if that was decided

	HasNamedRuns    bool // go test -run has named the runs, so they are not random
	ExpectsRefusals bool // some operations are meant to fail in every run
	NeedsExamples   bool // what the totals show has no step, line or replay, so it is a note and no warning

	Review *protocol.Review // [Reporter.Publish] sets it if there are findings

	Unsaved  artifact.Coverage // of the runs that the coverage file does not have yet
	NewlyMet bool              // one of these runs was the first to meet a property
}

// Add counts a run.
func (s *Summary) Add(pinned, passed bool, did Totals) {
	s.Runs++
	if !passed {
		s.Failed++
	}
	if pinned {
		s.Pins++
	}
	met := countMet(s.Coverage)
	s.merge(did)
	s.Unsaved.Merge(did.Coverage)
	s.NewlyMet = s.NewlyMet || countMet(s.Coverage) > met
}

// countMet returns how many properties were met at least once.
func countMet(c artifact.Coverage) int {
	n := 0
	for _, p := range c.Properties {
		if p.Seen > 0 {
			n++
		}
	}
	return n
}

// AddWrongSetup counts a run that did not start, and returns its failure.
func (s *Summary) AddWrongSetup(subtest string, pinned bool, err error) *kernel.Failure {
	f := &kernel.Failure{Kind: failure.KindWrongSetup, Check: failure.KindWrongSetup, Message: err.Error()}
	s.wrongSetups++
	s.Add(pinned, false, Totals{})
	s.Failures.Add(CountOf(f, "", subtest))
	return f
}

// withoutChecks says what a pass means if the test declares no check. It is no warning, because World.Fail may be enough.
const withoutChecks = "only a panic or World.Fail can fail this test, because it has no check such as World.Invariant or World.Eventually"

// Log logs the summary, and fails the test for what only a whole sweep can
// show, unless that is left to a merge of coverage files.
func (s *Summary) Log(t *testing.T, requireSometimes bool, set *env.Settings) {
	t.Helper()
	if !s.hasRun() {
		return
	}
	s.Accounts.publish(t)
	s.publishFindings(t)
	if s.Schedules != nil {
		text, _ := json.Marshal(s.Schedules) // it has only numbers, strings and booleans
		t.Attr("faultline.schedules", string(text))
	}
	if s.Review != nil {
		if testing.Verbose() {
			_, _ = fmt.Fprintln(t.Output(), triedLine(s.tried()))
			for _, note := range s.notes() {
				_, _ = fmt.Fprintln(t.Output(), "note:", actions.Defuse(artifact.Visible(brief(note))))
			}
		}
		if !protocol.SweepsReport() { // faultline test prints it after all tests
			_, _ = io.WriteString(t.Output(), actions.Defuse(s.Review.Screen))
		}
		return
	}
	t.Log("faultline: " + actions.Defuse(s.Text(testing.Verbose())))
	if !testing.Verbose() && !t.Failed() && protocol.CurrentSuite() == nil { // go test shows no log then; faultline test has its own summary
		_, _ = fmt.Fprintf(gotest.SummaryOutput(), "faultline: %s: %s\n", t.Name(), actions.Defuse(s.line()))
		if s.Unchecked {
			_, _ = fmt.Fprintf(testbinary.Terminal(), "faultline: %s passes; %s\n", t.Name(), withoutChecks)
		}
		for _, w := range s.Alarms() {
			_, _ = fmt.Fprintf(testbinary.Terminal(), "faultline: %s passes, WARNING: %s\n", t.Name(), actions.Defuse(w))
		}
	}
	lacksSeeds := s.hasFailed() || set.OnlySites() && s.Accounts.Runs() > 0
	if lacksSeeds || !requireSometimes || set.Coverage != "" {
		return
	}
	for _, text := range Shortfalls(s.Coverage) {
		if set.Shards > 1 {
			text += fmt.Sprintf("; or judge all %d shards together, by %[2]sCOVERAGE in each and %[2]sCOVERAGE_MERGE after", set.Shards, env.Prefix)
		}
		t.Error(text)
	}
}

// hasRun reports whether any run has had a valid setup.
func (s *Summary) hasRun() bool {
	return s.Runs > s.wrongSetups || s.Schedules != nil || s.Accounts.Runs() > 0 || len(s.Lines) > 0
}

func (s *Summary) hasFailed() bool { return s.Failed > 0 || len(s.Failures)+len(s.Findings) > 0 }

// Pass returns the summary's own Lines. It is empty after a failure.
func (s *Summary) Pass() string {
	if s.hasFailed() {
		return ""
	}
	return strings.Join(s.Lines, "\n")
}

// line returns a line about the whole sweep, or its own Lines.
func (s *Summary) line() string {
	if len(s.Lines) > 0 {
		return strings.Join(s.Lines, "\n\t")
	}
	text := s.lineOfRuns()
	for _, a := range s.Accounts {
		if a.Lead == nil && a.Result != "" {
			text += "; " + a.Result
		}
	}
	if s.Accepted > 0 {
		text += "; " + human.Plural(s.Accepted, "run") + " had accepted failures"
	}
	if s.Finish != "" && !s.hasFailed() {
		text += "; " + s.Finish
	}
	return text
}

func (s *Summary) lineOfRuns() string {
	if s.Schedules != nil && s.Pins > 0 {
		return fmt.Sprintf("%v, and %s", s.Schedules, fmt.Sprint(s.Pins, " ", s.pinsNoun()))
	}
	if s.Schedules != nil {
		return s.Schedules.String()
	}
	for _, a := range s.Accounts {
		if a.Lead != nil {
			return a.Lead(s, s.seedsAndPins())
		}
	}
	text := human.Plural(s.Runs, "run")
	if s.Accounts.Runs() > 0 { // the searches count their own runs
		text = s.seedsAndPins()
	} else if s.Pins > 0 {
		text += fmt.Sprintf(" (%d of pinned failures)", s.Pins)
	}
	text += fmt.Sprintf(", %d failed; %v of virtual time, %s", s.Failed, s.Virtual.Round(time.Millisecond), human.Plural(int(s.Events), "event"))
	if s.NearPins > 0 && s.Accounts.Runs() == 0 { // else the count of the pins has them
		text += "; the pins made " + human.Plural(s.NearPins, "more run")
	}
	if s.HasSites && s.Failed == 0 {
		text += fmt.Sprintf("; no call site was tried (%sSITES=all tries them)", env.Prefix)
	}
	return text
}

// pinsNoun follows the number of pins. It is like "pins (485 runs)" if they have searched nearby.
func (s *Summary) pinsNoun() string {
	if s.NearPins == 0 {
		return nounFor(s.Pins, "pin")
	}
	return fmt.Sprintf("%s (%d runs)", nounFor(s.Pins, "pin"), s.Pins+s.NearPins)
}

// seedsAndPins is like "40 random seeds and 2 pins".
func (s *Summary) seedsAndPins() string {
	text := human.Plural(s.Runs-s.Pins, "random seed")
	if s.Pins > 0 {
		text += " and " + fmt.Sprint(s.Pins, " ", s.pinsNoun())
	}
	return text
}

// Text returns a line about the whole sweep, then distinct failures and warnings if there are
// any, and the details if asked for.
func (s *Summary) Text(details bool) string {
	var b strings.Builder
	b.WriteString(s.line() + s.More)
	s.writeFailures(&b)
	if !s.hasFailed() {
		writeLines(&b, gather(s.Accounts, func(a Account) []string { return a.Untried }))
		s.Horizon.write(&b)
	}
	if s.Unchecked && !s.hasFailed() {
		b.WriteString("\n\t" + withoutChecks)
	}
	writeRemarks(&b, "note: ", s.notes())
	writeRemarks(&b, "WARNING: ", s.warnings())
	if details {
		s.writeDetails(&b)
	}
	return b.String()
}

func (s *Summary) operations() int {
	return s.Ops.OK + s.Ops.Fail + s.Ops.Unknown + s.Ops.Pending
}

func (s *Summary) writeDetails(b *strings.Builder) {
	writeOperations(b, "operations", s.Ops)
	writeOperations(b, "while faults were on", s.UnderFaults)
	s.Faults.write(b)
	for _, e := range s.Excused {
		b.WriteString("\n\ttolerated: " + e.String())
	}
	writeLines(b, DescribeCoverage(s.Coverage))
	writeLines(b, gather(s.Accounts, func(a Account) []string { return a.Details }))
}

// writeLines adds indented lines to a summary.
func writeLines(b *strings.Builder, lines []string) {
	for _, line := range lines {
		b.WriteString("\n\t" + line)
	}
}

// writeOperations writes a line about how operations have ended, unless there are none.
func writeOperations(b *strings.Builder, label string, c history.Counts) {
	total := c.OK + c.Fail + c.Unknown + c.Pending
	if total == 0 {
		return
	}
	share := func(n int) int { return (n*100 + total/2) / total }
	fmt.Fprintf(b, "\n\t%s: %d ok (%d%%), %d failed (%d%%), %d unknown (%d%%), %d pending",
		label, c.OK, share(c.OK), c.Fail, share(c.Fail), c.Unknown, share(c.Unknown), c.Pending)
}
