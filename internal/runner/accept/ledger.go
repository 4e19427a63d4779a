// Package accept knows which failures of a system faultline.accepted covers, and looks behind them for other failures.
// Ordinary tests have entries of another form, which package classify knows.
package accept

import (
	"fmt"
	"slices"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/internal/accepted"
	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/runner/gotest"
	"github.com/hmdsefi/faultline/internal/runner/report"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/kernel"
)

// Ledger has the accepted failures of one test. Only the test's own process needs them, because it repeats each run that
// has failed in a worker. The zero value accepts nothing.
type Ledger struct {
	test      string
	accepting bool    // new causes are recorded, and do not fail the test
	chosen    *chosen // nil if all of them are recorded

	entries  []*entry
	newRuns  []finding.RunEntry // are to be added with the faults that they need
	newFates []run.Fate         // are to be added with the causes of their workloads
	examples []example          // are to be added with their causes
}

// example is a failure that --accept has met.
type example struct {
	report.Diagnosis
	failure *kernel.Failure
}

// entry is a line of the file.
type entry struct {
	signature string
	line      int
	cause     *finding.Cause // nil for a finding.RunEntry; it learns the code of the failures that it covers
	isMet     bool

	standsFor  *finding.WorkloadCause // see [Ledger.coversByWords]; may be nil
	isTooBroad bool                   // it is about a failure that has occurred, but says too little to cover it
}

// Read reads the entries of a test.
func Read(test gotest.Test) (*Ledger, error) {
	a := &Ledger{test: test.Name, accepting: protocol.SweepsAccept()}
	module, _ := gotest.Directories()
	file, err := accepted.Read(module)
	for i, e := range file.Entries {
		if e.Class != finding.OfRun || e.Package != test.Package || finding.FailedTest(e.Signature) != test.Name {
			continue
		}
		own := &entry{signature: e.Signature, line: file.Lines[i]}
		if finding.IsCause(e.Signature) {
			cause, _ := finding.ParseCause(e.Signature) // accepted.Read has checked it
			own.cause = &cause
		}
		a.entries = append(a.entries, own)
	}
	return a, err
}

// IsEmpty reports whether no failure can be accepted.
func (a *Ledger) IsEmpty() bool { return len(a.entries) == 0 && !a.accepting }

// Met returns the signatures of the entries that have covered a failure.
func (a *Ledger) Met() (signatures []string) {
	for _, e := range a.entries {
		if e.isMet {
			signatures = append(signatures, e.signature)
		}
	}
	return signatures
}

// Unmet returns a warning for each entry that has covered no failure.
func (a *Ledger) Unmet() (warnings []string) {
	for _, e := range a.entries {
		if !e.isMet && e.line > 0 {
			const format = "the entry at %s:%d has covered nothing; if its bug is fixed, delete that line, or it will hide the bug's return"
			warnings = append(warnings, fmt.Sprintf(format, accepted.FileName, e.line))
		}
	}
	return warnings
}

// Replaced returns the signatures of the entries that --accept must remove, because new entries take their place.
func (a *Ledger) Replaced() (signatures []string) {
	for _, e := range a.entries {
		if a.accepting && e.isTooBroad && !e.isMet {
			signatures = append(signatures, e.signature)
		}
	}
	return signatures
}

// TooBroad names each entry that has not covered a failure because it says too little, and says how to rewrite it.
// It returns "" if there is none.
func (a *Ledger) TooBroad() string {
	var lines string
	for _, e := range a.entries {
		if e.isTooBroad && e.line > 0 {
			lines += fmt.Sprintf("\n\t%s:%d: %s", accepted.FileName, e.line, artifact.Visible(e.signature))
		}
	}
	if lines == "" {
		return ""
	}
	return "these entries are too broad to cover what has failed; run faultline test --accept to rewrite them, and review the result" + lines
}

// New returns the signatures that --accept must add. It also returns a headline for each signature that names a cause.
// The other signatures quote their failures.
func (a *Ledger) New() (signatures []string, headlines map[string]string) { return a.newFor(a.chosen) }

// newFor is [Ledger.New] for some findings, or for all failures if only is nil.
func (a *Ledger) newFor(only *chosen) (signatures []string, headlines map[string]string) {
	signatures, headlines = finding.RunEntries(only.runsAmong(a.newRuns), a.Met()), map[string]string{}
	signatures = append(signatures, a.newWorkloadEntries(only, headlines)...)
	var causes []finding.Cause
	for _, e := range a.examples {
		causes = append(causes, e.Cause)
	}
	for _, c := range finding.Entries(only.causesAmong(causes)) {
		signatures = append(signatures, c.Signature(a.test))
		fits := func(e example) bool { return e.Cause.Trigger == c.Trigger && c.Accepts(e.Cause) }
		if i := slices.IndexFunc(a.examples, fits); i >= 0 {
			headlines[c.Signature(a.test)] = headlineOf(*a.examples[i].Heading(a.examples[i].failure))
		}
	}
	return signatures, headlines
}

// headlineOf has what the row of a finding has on the last screen: the harm, the line and the title.
func headlineOf(h report.Heading) string {
	what := string(h.Damage)
	if place := h.Location.At.Place; place != "" {
		what += " at " + place
	}
	return what + ": " + h.Title
}

// Including returns entries that also cover some causes, and that accept nothing new.
func (a *Ledger) Including(causes []finding.Cause) *Ledger {
	wider := &Ledger{test: a.test, entries: slices.Clone(a.entries)}
	for _, c := range causes {
		wider.entries = append(wider.entries, &entry{signature: c.Signature(a.test), cause: &c})
	}
	return wider
}
