package protocol

import (
	"fmt"
	"os"
	"strconv"
	"strings"

	"github.com/hmdsefi/faultline/internal/actions"
	"github.com/hmdsefi/faultline/internal/finding"
)

// A test that calls faultline.Run or faultline.Test runs as under go test, also under faultline test. It reads its
// accepted failures itself, and tells the command which failures have come up.

const (
	sweepsVariable = Variable + "_SWEEPS" // holds Suite.Reports for such a test
	acceptVariable = Variable + "_ACCEPT" // is set if Suite.Accept is
	chosenVariable = Variable + "_CHOSEN" // holds Suite.Findings
)

// OwnSimulation is Outcome.NotSimulated of such a test.
const OwnSimulation = "it starts a simulation of its own; run it with go test"

// FindingAttr is the key of a test's attribute with the headline of one of its findings.
const FindingAttr = "faultline.finding"

// UncheckedAttr is the key of an attribute of a failed test. Its value says why the test has left out checks.
// Such a failure cannot be accepted.
const UncheckedAttr = "faultline.unchecked"

// MissedDeadline is the value of [UncheckedAttr] for a test that go test -timeout has ended.
const MissedDeadline = "it has missed its deadline, so a part of it has not run; raise -timeout"

// HasSimulatedItself reports whether a test has started a simulation of its own, and was allowed to run it.
func (o *Outcome) HasSimulatedItself() bool { return o.NotSimulated == OwnSimulation && o.RanNatively }

// SweepFailures has the failures that have not failed such a test.
type SweepFailures struct {
	Test     string   // full name
	Met      []string // the signatures of the entries that have covered a failure
	New      []string // the signatures of the class OfRun that --accept must add
	Replaced []string // the signatures of the entries that are too broad for those failures, and that have covered none
	Complete bool     // no other failure has ended the sweep
	Warnings []string // that the user should see even if the test passes
	Covered  string   `json:",omitempty"` // what a scenario that passes has tried
	Review   *Review  `json:",omitempty"` // what a test that fails has found

	// Headlines says what the new entries accept, by their signatures. It may lack some.
	Headlines map[string]string `json:",omitempty"`

	Ordinary bool             `json:",omitempty"` // the test calls faultline.Test
	Found    []finding.Excuse `json:",omitempty"` // what --accept must add for that test
}

// Review has the findings of a test, for the summary and the annotations of faultline test.
type Review struct {
	Screen    string // the last screen of the test
	Findings  []actions.Finding
	Headlines []string // the [FindingAttr] of each finding
}

// ForSweeps returns the entries of the environment for a process that runs such tests.
func (s *Suite) ForSweeps() []string {
	entries := []string{sweepsVariable + "=" + s.Reports}
	if s.Accept && !s.Earlier {
		entries = append(entries, acceptVariable+"=1", chosenVariable+"="+strings.Trim(fmt.Sprint(s.Findings), "[]"))
	}
	return entries
}

// SweepsReport reports whether faultline test has started this process for such tests.
func SweepsReport() bool { return os.Getenv(sweepsVariable) != "" }

// SweepsAccept reports whether faultline test --accept has started this process.
func SweepsAccept() bool { return os.Getenv(acceptVariable) != "" }

// FindingsToAccept returns [Suite.Findings] in such a process.
func FindingsToAccept() (numbers []int) {
	for word := range strings.FieldsSeq(os.Getenv(chosenVariable)) {
		n, _ := strconv.Atoi(word) // no finding has the number 0
		numbers = append(numbers, n)
	}
	return numbers
}

// ReportToCommand tells faultline test of a sweep or of a failure. It does nothing under go test.
func ReportToCommand(r Report) error {
	file := os.Getenv(sweepsVariable)
	if file == "" {
		return nil
	}
	return AppendLine(file, r)
}

// NeedsCommands says that a test runs main packages, which the binary of faultline test lacks. The body is its name.
const NeedsCommands MessageKind = "needs-commands"

// AskForCommands sends that message if faultline test has started this process.
func AskForCommands(test string) {
	if SweepsReport() {
		Send(os.Stdout, NeedsCommands, test)
	}
}
