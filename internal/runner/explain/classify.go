package explain

import (
	"fmt"
	"slices"
	"strings"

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
func (ex *Explainer) classify(c Case, x *run.Result, f *kernel.Failure, small *shrinker.Result) triage.Verdict {
	if small != nil && failure.Same(small.Run.Failure, f) {
		x = small.Run
	}
	try := func(variant run.Config) *run.Result {
		if c.Runner.IsStuck() { // nothing more can run
			return &run.Result{Failure: &kernel.Failure{Kind: failure.KindTimeout}}
		}
		return c.Runner.Execute(variant)
	}
	verdict := triage.Classify(ex.Ordinary.Known.Isolate(try, f), x, f)
	if verdict.Class == finding.Chance {
		verdict.Why = triage.WhichChance(ex.Ordinary.Known.Isolate(try, f), x, f)
	}
	return verdict
}

// toldBefore returns the test that has reported the cause of a failure already, with the verdict on this failure. It
// returns "" if the failure must be shrunk. x is its recorded run.
func (ex *Explainer) toldBefore(c Case, x *run.Result, f *kernel.Failure) (test string, v triage.Verdict) {
	o := ex.Ordinary
	mayChangeClass := !c.IsEnumerated && triage.ClassOfKind(f) == "" // shrinking a random schedule can show that it needs no stall
	if o == nil || o.ExactClass && mayChangeClass {
		return "", v
	}
	cause := triage.FindingOf(f, v).Cause
	mayFit := func(told protocol.Failure) bool {
		return strings.HasPrefix(told.Cause, cause) || told.Timer+told.Switches+told.Pacer != "" || told.IsTestFlaw
	}
	if !slices.ContainsFunc(*o.Told, mayFit) {
		return "", v
	}
	v = ex.classify(c, x, f, nil)
	found := triage.FindingOf(f, v)
	for _, told := range *o.Told {
		if finding.SameCause(found, told.Finding) {
			return told.Test, v
		}
	}
	return "", v
}

// noteFinding notes the finding of an ordinary test. sameAs is the result of toldBefore.
func (ex *Explainer) noteFinding(c Case, x *run.Result, f *kernel.Failure, small *shrinker.Result, sameAs string, v triage.Verdict) triage.Verdict {
	found := finding.Finding{
		Class:      finding.Unclassified,
		Signature:  failure.Signature(f),
		Cause:      failure.Signature(f),
		Headline:   failure.OneLine(f),
		Indistinct: "its class is not known",
	}
	ex.Reporter.Contain("classifying the failure", func() {
		if sameAs == "" {
			v = ex.classify(c, x, f, small)
		}
		found = triage.FindingOf(f, v)
	})
	found.SameAs, v.Class = sameAs, found.Class
	ex.Findings = append(ex.Findings, found)
	return v
}

// tellUnshrunk tells of a failure before it is shrunk, which can take long.
func (ex *Explainer) tellUnshrunk(c Case, f *kernel.Failure) {
	if o := ex.Ordinary; o != nil && o.Tell != nil {
		found := finding.Finding{Headline: failure.OneLine(f), Cause: failure.Signature(f), Replay: c.ReplayCommand}
		found.Text = fmt.Sprintf("faultline: %s\nreplay:   %s", artifact.Visible(found.Headline), found.Replay)
		o.Tell(protocol.Failure{Finding: found})
	}
}

// tellFinding tells of the latest finding. x is its recorded run, and text its report.
func (ex *Explainer) tellFinding(c Case, x *run.Result, small *shrinker.Result, text string) {
	o := ex.Ordinary
	if o == nil || o.Tell == nil {
		return
	}
	found := &ex.Findings[len(ex.Findings)-1]
	found.Text, found.Replay = text, c.ReplayCommand
	f := protocol.Failure{Finding: *found}
	if small != nil {
		x = small.Run
	}
	if x.System != nil && protocol.CurrentSuite().Since != "" {
		f.Schedule = x.System.Schedule().Encode()
	}
	o.Tell(f)
}
