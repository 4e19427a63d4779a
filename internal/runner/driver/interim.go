package driver

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/internal/actions"
	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/postmortem"
	"github.com/hmdsefi/faultline/internal/runner/search"
	"github.com/hmdsefi/faultline/simgo/testbinary"
)

// No run is possible after Ctrl-C, because it also ends the databases and the workers. So a sweep always
// has an interim report of its findings ready.

// interim is what the latest interim report was made of.
type interim struct {
	groups [][]*sighting // the findings in their order
	claim  *search.Claim
	made   time.Time
}

// update makes a new interim report if a failure is new, or if the counts are old. It then announces the
// new findings.
func (f *findings) update(t *testing.T, plan *search.Plan) {
	t.Helper()
	isOld := len(f.interim.groups) > 0 && time.Since(f.interim.made) >= progressEvery
	if !f.hasNews && (!isOld || protocol.SweepsReport()) {
		return
	}
	if f.hasNews {
		f.interim.groups, f.hasNews = f.groups(), false
		f.saveForRecheck(f.interim.groups)
		for _, group := range f.interim.groups {
			f.draft(t, group[0])
		}
	}
	f.interim.claim = plan.Claim()
	f.publish()
	for _, s := range f.unannounced {
		_, _ = fmt.Fprintf(testbinary.Terminal(), "faultline: %s has a finding: %v\n\tit replays with %s\n",
			f.Test.Name, actions.Defuse(s.heading().String()), f.replayCommand(s.job))
	}
	f.unannounced = nil
}

// draft gives a sighting the story of its run, unless it has a report already.
func (f *findings) draft(t *testing.T, s *sighting) {
	t.Helper()
	if s.text != "" || !f.canRun() {
		return
	}
	if full := f.runner.execute(t, postmortem.Recording(s.recipe)); failure.Same(full.Failure, s.failure) {
		s.text = f.Reporter.DraftText(f.describe(s.headedJob()), full)
	}
}

// publish gives the interim report to the process that would print it.
func (f *findings) publish() {
	f.interim.made = time.Now()
	if protocol.SweepsReport() {
		f.tellCommand()
		return
	}
	if f.interim.claim == nil { // the only run is being told
		return
	}
	var b strings.Builder
	fmt.Fprintf(&b, "\nfaultline: %s was stopped; these are its findings so far\n\n", f.Test.Name)
	summary := f.Summary
	summary.Accounts = f.interim.claim.Accounts
	summary.Findings, summary.Finish = f.list(f.interim.groups), "the test was stopped"
	for i, group := range f.interim.groups {
		b.WriteString(summary.Findings[i].Text(i+1, f.textOf(group[0])) + "\n")
	}
	testbinary.PrintIfStopped(actions.Defuse(b.String() + f.Reporter.LastScreen(&summary)))
}

// tellCommand gives the findings to faultline test, which has a summary of its own.
func (f *findings) tellCommand() {
	told := protocol.Report{Package: f.Test.Package}
	for _, group := range f.interim.groups {
		s := group[0]
		title := s.heading().String()
		found := finding.Finding{Class: finding.OfRun, Headline: title, Cause: title}
		found.Text, found.Replay = f.textOf(s), f.replayCommand(s.job)
		told.Findings = append(told.Findings, protocol.Failure{Finding: found, Test: f.Test.Name})
	}
	_ = protocol.ReportToCommand(told) // the last report fails too
}

// withdraw takes the interim report back, because the log of the test has it all.
func (f *findings) withdraw() {
	if f.interim.claim != nil {
		testbinary.PrintIfStopped("")
	}
}
