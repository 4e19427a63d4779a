package findings

import (
	"strings"

	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/runner/driver"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/postmortem"
	"github.com/hmdsefi/faultline/internal/runner/report"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/kernel"
)

// facts are what the heading of a finding is made of.
type facts struct {
	Cause       finding.Cause
	Unsynced    *Unsynced // nil unless a power loss has caused the failure
	IsPartition bool      // cuts of the network alone cause the failure
	Advice      string    // points at what to change; may be empty
	Error       string    // what the program has reported in an outage; may be empty
}

// heading is [report.Diagnosis.Describe].
func (s facts) heading(f *kernel.Failure) report.Heading {
	message, _, _ := strings.Cut(f.Message, "\n")
	b := failure.KeyOf(f).Breach
	var replaced string
	if b != nil && b.Headline != "" {
		replaced, message = message, b.Headline
	}
	switch {
	case s.Error != "" && f.Check == finding.StartTogether:
		message += ": " + s.Error
	case s.Error != "" && s.Cause.Exit != "" && !strings.Contains(message, s.Error):
		message = "the system does not start: " + s.Error
	case b == nil && f.Kind == failure.KindStartup:
		message = "the system does not start: " + message
	case b == nil:
		message = f.Check + ": " + strings.TrimPrefix(message, f.Check+": ")
	case s.Advice != "" && s.Unsynced == nil:
		reason, _, _ := strings.Cut(s.Advice, "\n")
		message += "; " + reason
	}
	h := report.Heading{Title: message, Replaces: replaced, Advice: s.Advice, IsPartition: s.IsPartition}
	h.Story.IsScenario = true
	if u := s.Unsynced; u != nil {
		h.IsBrief = u.Database != "" && !s.Cause.IsCorruption()
		h.Title += "; " + u.Subject() + " was not synced"
		if h.IsBrief {
			h.Title = "SQLite loses commits to " + u.Database + ", as its setting synchronous allows"
		}
	}
	return h
}

// Explain implements [driver.Kind].
func (*Kind) Explain(ex *postmortem.Explainer, c postmortem.Case, full *run.Result, f *kernel.Failure) driver.Report {
	if h := c.Heading; h != nil {
		ex.Reporter.Contain("leaving out the restart", func() { h.Story.NeedsRestart = needsRestart(c, full, f) })
	}
	return driver.Report{Text: ex.Explain(c, full, f)}
}

// needsRestart reports whether the failure of a scenario ends or changes without the scenario's clean restart.
func needsRestart(c postmortem.Case, full *run.Result, f *kernel.Failure) bool {
	if full.System == nil || c.Runner.IsStuck() || c.Runner.IsLate() {
		return false
	}
	for r := range full.Sim().Records() {
		if r.Kind == "go/signal" {
			c.Config.SkipsRestart, c.Config.Silent = true, true
			return !failure.Same(c.Runner.Execute(c.Config).Failure, f)
		}
	}
	return false
}
