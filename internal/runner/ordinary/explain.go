package ordinary

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/runner/driver"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/ordinary/classify"
	"github.com/hmdsefi/faultline/internal/runner/postmortem"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/shrinker"
	"github.com/hmdsefi/faultline/kernel"
)

// Explain implements [driver.Kind]. The report begins with the class of the failure.
func (k *Kind) Explain(ex *postmortem.Explainer, c postmortem.Case, full *run.Result, f *kernel.Failure) driver.Report {
	k.tellUnshrunk(c, f)
	var sameAs string
	var verdict classify.Verdict
	if c.NotShrunk == "" {
		ex.Reporter.Contain("shrinking", func() { sameAs, verdict = k.toldBefore(c, full, f) })
	}
	if sameAs != "" {
		c.NotShrunk = "it has the same cause as a failure of " + sameAs
	}
	c.ShrinksAgain = ex.Env.Run != nil // only shrinking names the switches
	e := ex.Examine(c, full, f)
	verdict = k.noteFinding(c, full, f, e.Shrunk, sameAs, verdict)
	text := ex.Text(e, f, func() string { return failureText(e, full, f, verdict) })
	k.tellFinding(c, full, e.Shrunk, text)

	latest := k.findings[len(k.findings)-1]
	return driver.Report{Text: text, IsWarning: k.WarnOnTiming && latest.Class == finding.Timing || k.records(latest)}
}

// records reports whether --accept records a failure of faultline.Test.
func (k *Kind) records(f finding.Finding) bool {
	return k.OnlyRecords && f.Indistinct == "" && f.Class.IsAcceptedByTest()
}

// verdictOn finds the class of a failure. x is its recorded run.
func (k *Kind) verdictOn(c postmortem.Case, x *run.Result, f *kernel.Failure, small *shrinker.Result) classify.Verdict {
	if small != nil && failure.Same(small.Run.Failure, f) {
		x = small.Run
	}
	try := func(config run.Config) *run.Result {
		if c.Runner.IsStuck() { // nothing more can run
			return &run.Result{Failure: &kernel.Failure{Kind: failure.KindTimeout}}
		}
		return c.Runner.Execute(config)
	}
	verdict := classify.Classify(k.Known.Isolate(try, f), x, f)
	if verdict.Class == finding.Chance {
		verdict.Why = classify.WhichChance(k.Known.Isolate(try, f), x, f)
	}
	return verdict
}

// toldBefore returns the test that has reported the cause of a failure already, with the verdict on this failure. It
// returns "" if the failure must be shrunk. x is its recorded run.
func (k *Kind) toldBefore(c postmortem.Case, x *run.Result, f *kernel.Failure) (test string, v classify.Verdict) {
	mayChangeClass := !c.IsEnumerated && classify.ClassOfKind(f) == "" // shrinking a random schedule can show that it needs no stall
	if k.ExactClass && mayChangeClass {
		return "", v
	}
	cause := classify.FindingOf(f, v).Cause
	mayFit := func(told protocol.Failure) bool {
		return strings.HasPrefix(told.Cause, cause) || told.Timer+told.Switches+told.Pacer != "" || told.IsTestFlaw
	}
	if !slices.ContainsFunc(k.Told, mayFit) {
		return "", v
	}
	v = k.verdictOn(c, x, f, nil)
	found := classify.FindingOf(f, v)
	for _, told := range k.Told {
		if finding.SameCause(found, told.Finding) {
			return told.Test, v
		}
	}
	return "", v
}

// noteFinding notes the finding. sameAs is the result of toldBefore.
func (k *Kind) noteFinding(c postmortem.Case, x *run.Result, f *kernel.Failure, small *shrinker.Result, sameAs string, v classify.Verdict) classify.Verdict {
	found := finding.Finding{
		Class:      finding.Unclassified,
		Signature:  failure.Signature(f),
		Cause:      failure.Signature(f),
		Headline:   failure.OneLine(f),
		Indistinct: "its class is not known",
	}
	k.sweep.Reporter.Contain("classifying the failure", func() {
		if sameAs == "" {
			v = k.verdictOn(c, x, f, small)
		}
		found = classify.FindingOf(f, v)
	})
	found.SameAs, v.Class = sameAs, found.Class
	k.findings = append(k.findings, found)
	return v
}

// tellUnshrunk tells of a failure before it is shrunk, which can take long.
func (k *Kind) tellUnshrunk(c postmortem.Case, f *kernel.Failure) {
	if k.Tell != nil {
		found := finding.Finding{Headline: failure.OneLine(f), Cause: failure.Signature(f), Replay: c.ReplayCommand}
		found.Text = fmt.Sprintf("faultline: %s\nreplay:   %s", artifact.Visible(found.Headline), found.Replay)
		k.Tell(protocol.Failure{Finding: found})
	}
}

// tellFinding tells of the latest finding. x is its recorded run, and text its report.
func (k *Kind) tellFinding(c postmortem.Case, x *run.Result, small *shrinker.Result, text string) {
	if k.Tell == nil {
		return
	}
	found := &k.findings[len(k.findings)-1]
	found.Text, found.Replay = text, c.ReplayCommand
	f := protocol.Failure{Finding: *found}
	if small != nil {
		x = small.Run
	}
	if x.System != nil && protocol.CurrentSuite().Since != "" {
		f.Schedule = x.System.Schedule().Encode()
	}
	k.Tell(f)
}
