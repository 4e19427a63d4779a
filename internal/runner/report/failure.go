package report

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/runner/describe"
	"github.com/hmdsefi/faultline/internal/runner/env"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/shrinker"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
	"github.com/hmdsefi/faultline/simgo/testbinary"
)

// FailureText is what a failing seed prints: what failed and when, the story of the
// run, how to replay it, and where the artifact is.
func (rep *Reporter) FailureText(j Job, x *run.Result, f *kernel.Failure, a *Saved, small *shrinker.Result, note string) string {
	var b strings.Builder
	b.WriteString("faultline: " + failure.Headline(f) + "\n")
	message, waits := failure.SplitWaits(f)
	if small != nil && len(waits) > 0 { // the shrunk run has fewer goroutines
		message, _, _ = strings.Cut(message, "\n")
	}
	writeIndented(&b, message)
	if other := j.PinMismatch; other != "" {
		b.WriteString("\n" + other + "\n")
	}
	if f.Stack != "" {
		b.WriteString("\nstack:\n")
		writeIndented(&b, failure.ShortenStack(failure.TrimInternalFrames(f.Stack)))
	}
	switch {
	case small != nil:
		writeShrunk(&b, small, a.story)
		writeStuck(&b, small.Run, small.Run.Failure)
	case a.steps > 1: // the last step is the failure
		b.WriteString("\nwhat happened:\n")
		writeIndented(&b, strings.Join(a.story, "\n"))
		fallthrough
	default:
		writeStuck(&b, x, f)
	}
	if needsNoFault(x, small) && x.System.HasPrograms && x.System.Sim.Start().Equal(kernel.Time(0).UTC()) && !blamesGoroutines(f) {
		b.WriteString("\nnodes believe that it is the year 2000; if the program needs a later date, set Options.Start\n")
	}
	if note != "" {
		fmt.Fprintf(&b, "\nnot shrunk: %s\n", strings.ReplaceAll(note, "\n", "\n  "))
	}
	fmt.Fprintf(&b, "\nseed:     %s", j.Run.String())
	if x.System != nil && len(x.System.Evidence.Descriptions) > 0 {
		fmt.Fprintf(&b, " (%s)", strings.Join(x.System.Evidence.Descriptions, "; "))
	}
	fmt.Fprintf(&b, "\nreplay:   %s\n", j.ReplayCommand)
	if names := testbinary.VariablesRead(); len(names) > 0 {
		fmt.Fprintf(&b, "          the test read %s from the environment; a replay needs the same values\n", artifact.Visible(human.List(names, 10)))
	}
	writeArtifact(&b, j, x, f, a, small)
	return b.String()
}

// needsNoFault reports whether a failure happens without faults and without unusual choices.
func needsNoFault(x *run.Result, small *shrinker.Result) bool {
	switch {
	case x.System == nil:
		return false
	case small != nil:
		events, _ := small.Events(maxShown)
		return len(events) == 0
	}
	return !slices.ContainsFunc(x.System.Injector.Faults(), func(f fault.Fault) bool { return f.Outcome == fault.Fired })
}

// blamesGoroutines reports whether the cause of a failure is known to be no date.
func blamesGoroutines(f *kernel.Failure) bool {
	return slices.Contains([]string{failure.KindDeadlock, simgo.KindLeak, simgo.KindRace, simgo.KindRealIO, failure.KindDeterminism}, f.Kind)
}

// writeArtifact says where the artifact is, and what can be done with it.
func writeArtifact(b *strings.Builder, j Job, x *run.Result, f *kernel.Failure, a *Saved, small *shrinker.Result) {
	switch {
	case a.Dir == "" && a.Err != nil:
		protocol.NotifyIfFull(a.Err)
		fmt.Fprintf(b, "artifact: none: %v\n", a.Err)
		return
	case a.Dir == "":
		b.WriteString("artifact: none (turned off)\n")
		return
	}
	fmt.Fprintf(b, "artifact: %s\n%s", a.Dir, a.missingParts(small))
	fmt.Fprintf(b, "          open %s, or paste %s or %s into a pull request\n", artifact.PageFile, artifact.SpaceFile, artifact.CausesFile)
	if x.System != nil && len(x.System.Evidence.Logs) > 0 {
		fmt.Fprintf(b, "logs:     faultline logs %s\n", human.ShellQuote(a.Dir))
	}
	if j.NoReplay {
		b.WriteString("pin:      none: the recorded schedule does not reproduce this failure; pin the seed in a .seed file, and report this as a bug of faultline\n")
	}
	if x.System != nil && j.PinFile != "" {
		fmt.Fprintf(b, "pin:      faultline pin%s %s\n", pinFlags(j, f), human.ShellQuote(a.Dir))
	}
}

// pinFlags returns the flags that make faultline pin write the job's pin file.
func pinFlags(j Job, f *kernel.Failure) (flags string) {
	if name := strings.TrimSuffix(filepath.Base(j.PinFile), ".json"); name != artifact.PinName(f.Check, j.Run.Last()) {
		flags = " --name " + human.ShellQuote(name)
	}
	if _, err := os.Stat(j.PinFile); err == nil {
		flags += " --force"
	}
	return flags
}

// maxShown is how many entries of a shrunk schedule a report lists.
const maxShown = 12

// writeShrunk says how much the failure needs, and tells the story of the shrunk run.
func writeShrunk(b *strings.Builder, small *shrinker.Result, story []string) {
	switch after := describe.Count(small.After); {
	case after.Total() == 0:
		b.WriteString("\nit fails in the same way without faults:\n")
	case !small.Complete && after == describe.Count(small.Before):
		fmt.Fprintf(b, "\nshrinking has removed nothing from %v:\n", after)
	default:
		fmt.Fprintf(b, "\nthe shrunk run fails in the same way with only %s:\n", small.Reduction())
	}
	writeIndented(b, strings.Join(story, "\n"))
	if !small.Complete {
		fmt.Fprintf(b, "shrinking ran out of time; %sSHRINK=%dm may leave less\n", env.Prefix, max(2, int(4*small.Took.Minutes())))
	}
	if len(small.Others) > 0 {
		fmt.Fprintf(b, "other failures met while shrinking: %s\n", strings.Join(small.OtherChecks(), ", "))
	}
}

// writeIndented writes lines, and escapes what a terminal would act on.
func writeIndented(b *strings.Builder, text string) {
	for line := range strings.Lines(strings.TrimRight(text, "\n") + "\n") {
		fields := strings.Split(strings.TrimSuffix(line, "\n"), "\t")
		for i := range fields {
			fields[i] = artifact.Visible(fields[i])
		}
		b.WriteString("  " + strings.Join(fields, "\t") + "\n")
	}
}
