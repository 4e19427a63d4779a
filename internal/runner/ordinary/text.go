package ordinary

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/runner/choice"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/ordinary/classify"
	"github.com/hmdsefi/faultline/internal/runner/postmortem"
	"github.com/hmdsefi/faultline/internal/runner/report"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/shrinker"
	"github.com/hmdsefi/faultline/internal/runner/source"
	"github.com/hmdsefi/faultline/kernel"
)

// failureText is what a failure of an ordinary test prints: its class, what has failed, the decisions
// that it needs, and how to replay it.
func failureText(e postmortem.Examined, x *run.Result, f *kernel.Failure, v classify.Verdict) string {
	j, small, note := e.Job, e.Shrunk, e.NotShrunk
	var b strings.Builder
	shown := f
	if small != nil && small.Run.Failure != nil { // its values and goroutines are those of the decisions below
		shown = small.Run.Failure
	}
	message, waits := failure.SplitWaits(shown)
	writeClass(&b, shown, failure.WithoutColors(message), v)
	if other := j.PinMismatch; other != "" {
		b.WriteString("\n" + other + "\n")
	}
	if slices.ContainsFunc(waits, func(line string) bool { return strings.Contains(line, "←") }) { // otherwise the message has said it all
		b.WriteString("\nwhere they wait:\n")
		report.WriteIndented(&b, strings.Join(waits, "\n"))
	}
	if f.Stack != "" {
		b.WriteString("\nstack:\n")
		report.WriteIndented(&b, failure.ShortenStack(failure.TrimInternalFrames(f.Stack)))
	}
	if small != nil {
		writeDecisions(&b, small, v.Class)
	}
	if small != nil {
		writeStatements(&b, small.Run.System.Statements)
	} else if x.System != nil {
		writeStatements(&b, x.System.Statements)
	}
	writeAdvice(&b, v)
	if note != "" {
		fmt.Fprintf(&b, "\nnot shrunk: %s\n", strings.ReplaceAll(note, "\n", "\n  "))
	}
	b.WriteString("\n")
	if j.Run.Seed != 0 { // the systematic search has no seed of its own
		fmt.Fprintf(&b, "seed:     %s\n", j.Run.String())
	}
	return b.String() + report.Footer(j, x, f, e.Saved, small)
}

// writeClass begins with the class of a failure, and goes on with its message.
func writeClass(b *strings.Builder, f *kernel.Failure, message string, v classify.Verdict) {
	first := v.Why
	if first == "" {
		first, message, _ = strings.Cut(strings.TrimPrefix(message, f.Kind+": "), "\n")
	}
	if f.Facts != nil && f.Facts.BehindLeak { // pins store the first line of its message
		first = "a goroutine is left behind with a lock, and others wait for that lock"
	}
	if f.Kind == kernel.KindPanic {
		message = "panic: " + strings.TrimPrefix(message, "panic: ")
	}
	fmt.Fprintf(b, "faultline: %s: %s\n", v.Class, artifact.Visible(first))
	if message != "" {
		report.WriteIndented(b, message)
	}
}

// writeAdvice says what to do about a failure that is likely no bug, or what else it needs.
// It names no setting that could hide a race.
func writeAdvice(b *strings.Builder, v classify.Verdict) {
	switch {
	case v.Note != "":
		b.WriteString(v.Note + "\n")
	case v.Class == finding.Timing && v.Timer != "":
		fmt.Fprintf(b, "\nmeanwhile the timer from %s fires. A busy machine can do that too, so wait for the event instead of a time\n", v.Timer)
	case v.Class == finding.Timing:
		b.WriteString("\na busy machine can do that too, so wait for the event instead of a time\n")
	case v.Class == finding.Leak && v.Always() && protocol.CurrentSuite() != nil:
		b.WriteString("\nevery run leaves them behind; end them before the test ends, or record this leak with --accept\n")
	case v.Class == finding.Leak && v.Always():
		b.WriteString("\nevery run leaves them behind; end them before the test ends, or allow leaks with Options.Leaks\n")
	}
}

// writeDecisions lists what a shrunk run needs beside the default schedule. It quotes the source line of each switch.
func writeDecisions(b *strings.Builder, small *shrinker.Result, class finding.Class) {
	system := small.Run.System
	var lines []string
	for _, c := range inOrderOfTime(small.After.Choices) {
		text := system.DescribeChoice(c)
		if text == "" {
			continue
		}
		if c.Time > 0 {
			text = fmt.Sprintf("at %v, %s", c.Time, text)
		}
		origin := system.Words.ProgramOrigin(c)
		for _, at := range []string{origin.At, origin.Caller} {
			if at == "" {
				continue
			}
			if code := strings.TrimSpace(source.At(at).Code); code != "" {
				text += fmt.Sprintf("\n    %s: %s", at, code)
			}
		}
		lines = append(lines, text)
	}
	switch {
	case len(lines) == 0 && class != finding.Alone && class != finding.Chance:
		b.WriteString("\nit happens with the default order of goroutines\n")
	case len(lines) > 0:
		b.WriteString("\nit happens when:\n")
		if more := len(lines) - report.MaxShown; more > 0 {
			lines = append([]string{fmt.Sprintf("(%s are only in %s)", human.Plural(more, "earlier decision"), artifact.MinimalFile)}, lines[more:]...)
		}
		report.WriteIndented(b, strings.Join(lines, "\n"))
	}
	if class == finding.Order || class == finding.Chance || class == finding.Timing {
		writeFileSteps(b, system.Sim.Records())
	}
	if !small.Complete {
		b.WriteString("shrinking ran out of time, so it may need less; FAULTLINE_SHRINK=2m gives it more\n")
	}
}

// inOrderOfTime returns the choices that are decisions of their own, sorted by time.
func inOrderOfTime(choices []kernel.Choice) []kernel.Choice {
	list := slices.DeleteFunc(slices.Clone(choices), func(c kernel.Choice) bool {
		_, isMark := choice.IsMinimal(c)
		return isMark || choice.IsShared(c)
	})
	slices.SortStableFunc(list, func(a, b kernel.Choice) int { return cmp.Compare(a.Time, b.Time) })
	return list
}
