package sweep

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/shrinker"
	"github.com/hmdsefi/faultline/internal/runner/triage"
	"github.com/hmdsefi/faultline/kernel"
)

// classify finds the class of a failure of an ordinary test. x is its recorded run.
func (ex *explainer) classify(t *testing.T, x *run.Result, f *kernel.Failure, small *shrinker.Result) triage.Verdict {
	t.Helper()
	if small != nil && failure.Same(small.Run.Failure, f) {
		x = small.Run
	}
	try := func(c run.Config) *run.Result {
		if ex.runner.leakedGoroutine { // nothing more can run
			return &run.Result{Failure: &kernel.Failure{Kind: failure.KindTimeout}}
		}
		return ex.runner.execute(t, c)
	}
	verdict := triage.Classify(ex.known().Isolate(try, f), x, f)
	if verdict.Class == finding.Chance {
		verdict.Why = triage.WhichChance(ex.known().Isolate(try, f), x, f)
	}
	return verdict
}

// toldBefore returns the test that has reported the cause of a failure already, with the verdict on this failure. It
// returns "" if the failure must be shrunk. x is its recorded run.
func (ex *explainer) toldBefore(t *testing.T, j job, x *run.Result, f *kernel.Failure) (test string, v triage.Verdict) {
	t.Helper()
	o := ex.opt.Ordinary
	mayChangeClass := !j.search && triage.ClassOfKind(f) == "" // shrinking a random schedule can show that it needs no stall
	if o == nil || o.ExactClass && mayChangeClass {
		return "", v
	}
	cause := triage.FindingOf(f, v).Cause
	mayFit := func(told protocol.Failure) bool {
		return strings.HasPrefix(told.Cause, cause) || told.Timer+told.Switches+told.Pacer != "" || told.IsTestFlaw
	}
	if !slices.ContainsFunc(o.Told, mayFit) {
		return "", v
	}
	v = ex.classify(t, x, f, nil)
	found := triage.FindingOf(f, v)
	for _, told := range o.Told {
		if finding.SameCause(found, told.Finding) {
			return told.Test, v
		}
	}
	return "", v
}

// noteFinding notes the finding of an ordinary test. sameAs is the result of toldBefore.
func (ex *explainer) noteFinding(t *testing.T, x *run.Result, f *kernel.Failure, small *shrinker.Result, sameAs string, v triage.Verdict) triage.Verdict {
	t.Helper()
	found := finding.Finding{
		Class:      finding.Unclassified,
		Signature:  failure.Signature(f),
		Cause:      failure.Signature(f),
		Headline:   failure.OneLine(f),
		Indistinct: "its class is not known",
	}
	ex.reporter.Contain("classifying the failure", func() {
		if sameAs == "" {
			v = ex.classify(t, x, f, small)
		}
		found = triage.FindingOf(f, v)
	})
	found.SameAs, v.Class = sameAs, found.Class
	ex.findings = append(ex.findings, found)
	return v
}

// isOnlyWarning reports whether the latest finding does not fail the test.
func (ex *explainer) isOnlyWarning() bool {
	o := ex.opt.Ordinary
	if o == nil {
		return false
	}
	latest := ex.findings[len(ex.findings)-1]
	return o.WarnOnTiming && latest.Class == finding.Timing || o.Records(latest)
}

// tellUnshrunk tells of a failure before it is shrunk, which can take long.
func (ex *explainer) tellUnshrunk(j job, f *kernel.Failure) {
	if o := ex.opt.Ordinary; o != nil && o.Tell != nil {
		found := finding.Finding{Headline: failure.OneLine(f), Cause: failure.Signature(f), Replay: ex.replayCommand(j)}
		found.Text = fmt.Sprintf("faultline: %s\nreplay:   %s", artifact.Visible(found.Headline), found.Replay)
		o.Tell(protocol.Failure{Finding: found})
	}
}

// tellFinding tells of the latest finding. x is its recorded run, and text its report.
func (ex *explainer) tellFinding(j job, x *run.Result, small *shrinker.Result, text string) {
	o := ex.opt.Ordinary
	if o == nil || o.Tell == nil {
		return
	}
	found := &ex.findings[len(ex.findings)-1]
	found.Text, found.Replay = text, ex.replayCommand(j)
	f := protocol.Failure{Finding: *found}
	if small != nil {
		x = small.Run
	}
	if x.System != nil && protocol.CurrentSuite().Since != "" {
		f.Schedule = x.System.Schedule().Encode()
	}
	o.Tell(f)
}
