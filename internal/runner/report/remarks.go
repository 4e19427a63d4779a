package report

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/runner/run"
)

// Warn adds a warning about the whole sweep.
func (s *Summary) Warn(r run.Remark) { s.Remarks = append(s.Remarks, r) }

// warnings says why the sweep may have tested less than it seems.
func (s *Summary) warnings() []artifact.Remark {
	if s.NeedsExamples {
		return s.alarms()
	}
	return append(s.alarms(), s.idleFaults()...)
}

func (s *Summary) idleFaults() []artifact.Remark {
	return asRemarks(s.Faults.warnings(s.Runs - s.Pins))
}

// Alarms returns the warnings that a user should see although the test passes. A second line has the replay command.
func (s *Summary) Alarms() (texts []string) {
	for _, r := range s.alarms() {
		texts = append(texts, brief(r)+replayLine(r))
	}
	return texts
}

func (s *Summary) alarms() []artifact.Remark {
	if s.NeedsExamples {
		return slices.Concat(s.remarksByCause(false), s.warningsOfEntries())
	}
	return slices.Concat(asRemarks(s.idleParts()), s.remarksByCause(false), s.warningsOfSearches(), s.warningsOfEntries())
}

// warningsOfEntries warns of accepted entries that cover nothing, or everything.
func (s *Summary) warningsOfEntries() []artifact.Remark {
	warnings := asRemarks(s.UnmetEntries)
	coversAllRuns := s.Accepted > 0 && s.Accepted >= s.Runs+s.Accounts.Runs()
	if coversAllRuns && s.Ops.OK == 0 {
		const text = "every run ended at an accepted failure, so nothing behind that failure was tested; fix it first"
		warnings = append(warnings, artifact.Remark{Text: text})
	}
	return warnings
}

func (s *Summary) warningsOfSearches() []artifact.Remark {
	return asRemarks(gather(s.Accounts, func(a Account) []string { return slices.Concat(a.Warnings, a.BudgetWarnings) }))
}

// notes returns what is worth knowing, and asks for no action.
func (s *Summary) notes() []artifact.Remark {
	notes := slices.Concat(asRemarks(gather(s.Accounts, func(a Account) []string { return a.Notes })), s.remarksByCause(true))
	if s.NeedsExamples {
		return slices.Concat(notes, asRemarks(s.idleParts()), s.warningsOfSearches(), s.idleFaults())
	}
	return notes
}

// remarksByCause returns either the notes or the warnings of the runs, with one entry for each cause.
func (s *Summary) remarksByCause(wantsNotes bool) (list []artifact.Remark) {
	first := map[string]int{} // the index for each cause
	for _, r := range s.Remarks {
		saysMore := func(other run.Remark) bool { // another run has a better example
			return other.Text == r.Text && (r.IsNote && !other.IsNote || r.Example.When == "" && other.Example.When != "")
		}
		if r.IsNote != wantsNotes || slices.ContainsFunc(s.Remarks, saysMore) {
			continue
		}
		if i, isKnown := first[r.Cause]; isKnown && r.Cause != "" {
			list[i].Similar = append(list[i].Similar, r.String())
			continue
		}
		first[r.Cause] = len(list)
		list = append(list, artifact.Remark{Text: r.String(), Replay: r.Example.Replay})
	}
	return list
}

func asRemarks(texts []string) (list []artifact.Remark) {
	for _, text := range texts {
		list = append(list, artifact.Remark{Text: text})
	}
	return list
}

// brief returns one line for all remarks of a cause.
func brief(r artifact.Remark) string {
	if len(r.Similar) > 0 {
		return r.Text + fmt.Sprintf("; and %d more like it", len(r.Similar))
	}
	return r.Text
}

// replayLabel begins the line with the replay command of a remark.
const replayLabel = "  replay: "

// replayLine returns a further line with the replay command of a remark, or "".
func replayLine(r artifact.Remark) string {
	if r.Replay == "" {
		return ""
	}
	return "\n\t" + replayLabel + artifact.Visible(r.Replay)
}

// writeRemarks writes each cause after a label, and its further remarks below it.
func writeRemarks(b *strings.Builder, label string, list []artifact.Remark) {
	for _, r := range list {
		b.WriteString("\n\t" + label + artifact.Visible(r.Text) + replayLine(r))
		for _, text := range r.Similar {
			b.WriteString("\n\t  likewise: " + artifact.Visible(text))
		}
	}
}

// manyCalls is how often an operation must have failed before that says something about the test.
const manyCalls = 100

// idleParts warns of the operations, the settings and the checks that have tested nothing.
func (s *Summary) idleParts() (out []string) {
	if s.Ops.OK == 0 && s.operations() > 0 {
		const text = "no client operation succeeded, so there was nothing that faults could break"
		out = append(out, text+usualError(s.Calls...))
	}
	for _, c := range s.Calls {
		if !c.Succeeded && c.Calls >= manyCalls && s.Ops.OK > 0 && !s.ExpectsRefusals {
			const format = "none of the %s operations %q succeeded, so they tested nothing; check the client that calls them"
			out = append(out, fmt.Sprintf(format, human.Grouped(c.Calls), c.Function)+usualError(c))
		}
	}
	out = append(out, s.Unused...)
	for _, c := range s.Restarts {
		if c.Calls == 0 {
			out = append(out, fmt.Sprintf("the Restarts check %q never ran; it runs only after a node that uses its disk sends a message", c.Name))
		}
	}
	return out
}
