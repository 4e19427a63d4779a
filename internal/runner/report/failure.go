package report

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/runner/env"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/shrinker"
	"github.com/hmdsefi/faultline/internal/runner/wording"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
	"github.com/hmdsefi/faultline/simgo/testbinary"
)

// textPrefix begins the text of a failure.
const textPrefix = "faultline: "

// FailureText is what a failing seed prints: what failed and when, the story of the
// run, how to replay it, and where the artifact is.
func (rep *Reporter) FailureText(j Job, x *run.Result, f *kernel.Failure, a *Saved, small *shrinker.Result, note string) string {
	var b strings.Builder
	told := x
	if small != nil {
		told = small.Run
	}
	rep.keepEvidence(j, told, f, a)
	isBrief := len(told.FatesWith(j.Causes)) > 0
	if isBrief {
		writeFates(&b, j, told, small)
	} else {
		writeStory(&b, j, x, f, a, small)
	}
	if note != "" {
		fmt.Fprintf(&b, "\nnot shrunk: %s\n", strings.ReplaceAll(note, "\n", "\n  "))
	}
	b.WriteString("\n")
	if isBrief { // a recording does not wait for a recovery, so its message lacks that wait
		writeCheck(&b, j, told, f, f.Message != x.Failure.Message)
		writeReduction(&b, small, a)
	}
	fmt.Fprintf(&b, "seed:     %s", j.Run.String())
	if x.IsBaseline {
		b.WriteString(", the first run of the workload")
	}
	if x.System != nil && len(x.System.Evidence.Descriptions) > 0 {
		fmt.Fprintf(&b, " (%s)", strings.Join(x.System.Evidence.Descriptions, "; "))
	}
	b.WriteString("\n")
	writeReplay(&b, j)
	writeArtifact(&b, a, small)
	if a.Dir != "" && isBrief {
		fmt.Fprintf(&b, "          %s has the whole story\n", artifact.TextFile)
	} else if a.Dir != "" && j.Heading == nil && !a.lacksViews { // a finding has a page
		fmt.Fprintf(&b, "          open %s, or paste %s or %s into a pull request\n", artifact.PageFile, artifact.SpaceFile, artifact.CausesFile)
	}
	writeCommands(&b, j, x, f, a)
	writeRemovedFates(&b, j, x, small)
	return b.String()
}

// writeStory says what has failed and when, and tells the story of the run.
func writeStory(b *strings.Builder, j Job, x *run.Result, f *kernel.Failure, a *Saved, small *shrinker.Result) {
	told := x
	if small != nil {
		told = small.Run
	}
	message, waits := failure.SplitWaits(f)
	if small != nil && len(waits) > 0 { // the shrunk run has fewer goroutines
		message, _, _ = strings.Cut(message, "\n")
	}
	message += overtimeText(j.Overtime, f)
	if j.Heading != nil {
		j.Heading.write(b, message)
	} else {
		writePlaces(b, told)
		b.WriteString(textPrefix + failure.Headline(f) + "\n")
		WriteIndented(b, message)
	}
	if other := j.PinMismatch; other != "" {
		b.WriteString("\n" + other + "\n")
	}
	writeStack(b, j, f)
	switch {
	case j.Heading != nil && j.Heading.IsBrief:
	case j.Heading != nil && small != nil && hadNothingToRemove(small):
		b.WriteString("\nwhat happened:\n")
		WriteIndented(b, strings.Join(a.story, "\n"))
		writeStuck(b, small.Run, small.Run.Failure)
	case small != nil:
		writeShrunk(b, f, small, a)
		writeStuck(b, small.Run, small.Run.Failure)
	case len(a.steps) > 1: // the last step is the failure
		b.WriteString("\nwhat happened:\n")
		WriteIndented(b, strings.Join(a.story, "\n"))
		fallthrough
	default:
		writeStuck(b, x, f)
	}
	mayBeOfDate := needsNoFault(x, small) && !blamesGoroutines(f) && (j.Heading == nil || j.Heading.Trigger == finding.NoFault)
	if mayBeOfDate && x.System.HasPrograms && x.System.Sim.Start().Equal(kernel.Time(0).UTC()) {
		b.WriteString("\nnodes believe that it is the year 2000; if the program needs a later date, set Options.Start\n")
	}
}

func writeStack(b *strings.Builder, j Job, f *kernel.Failure) {
	if f.Stack == "" {
		return
	}
	b.WriteString("\nstack:\n")
	shorten := failure.ShortenStack
	if j.Heading != nil {
		shorten = failure.BriefStack
	}
	WriteIndented(b, shorten(failure.TrimInternalFrames(f.Stack)))
}

// DraftText is [Reporter.FailureText] for a recorded run that has no artifact yet. It is "" after a panic.
func (rep *Reporter) DraftText(j Job, x *run.Result) (text string) {
	const note = "the test was stopped first; the replay shrinks it, and writes its artifact"
	rep.Contain("describing the failure", func() {
		a := rep.newArtifact(j, x, x.Failure)
		rep.tell(a, j, j.storyOptions(nil))
		r := a.Report
		text = rep.FailureText(j, x, x.Failure, &Saved{isDraft: true, view: view{story: r.Story, steps: r.Steps}}, nil, note)
	})
	return text
}

// overtimeText returns a line that says whether a check is only late, or "" if that is not known.
func overtimeText(o *run.Overtime, f *kernel.Failure) string {
	if o == nil {
		return ""
	}
	late := max(o.Until.Sub(f.Time).Round(time.Millisecond), time.Millisecond)
	if o.Passed {
		return fmt.Sprintf("\nthe check passes %v later if the run goes on; allow more time if that is acceptable", late)
	}
	return fmt.Sprintf("\nthe check still fails %v later if the run goes on", late)
}

// needsNoFault reports whether a failure happens without faults and without unusual choices.
func needsNoFault(x *run.Result, small *shrinker.Result) bool {
	switch {
	case x.System == nil:
		return false
	case small != nil:
		events, _ := small.Events(MaxShown)
		return len(events) == 0
	}
	return !slices.ContainsFunc(x.System.Injector.Faults(), func(f fault.Fault) bool { return f.Outcome == fault.Fired })
}

// blamesGoroutines reports whether the cause of a failure is known to be no date.
func blamesGoroutines(f *kernel.Failure) bool {
	return slices.Contains([]string{failure.KindDeadlock, simgo.KindLeak, simgo.KindRace, simgo.KindRealIO, failure.KindDeterminism}, f.Kind)
}

// writeReplay says how to replay a run.
func writeReplay(b *strings.Builder, j Job) {
	fmt.Fprintf(b, "replay:   %s\n", j.ReplayCommand)
	if names := slices.DeleteFunc(testbinary.VariablesRead(), simgo.DescribesHost); len(names) > 0 {
		fmt.Fprintf(b, "          the test read %s from the environment; a replay needs the same values\n", artifact.Visible(human.List(names, 10)))
	}
}

// Footer returns the last lines of a failure's text: the replay command, the artifact, and what can be done with it.
func Footer(j Job, x *run.Result, f *kernel.Failure, a *Saved, small *shrinker.Result) string {
	var b strings.Builder
	writeReplay(&b, j)
	writeArtifact(&b, a, small)
	writeCommands(&b, j, x, f, a)
	return b.String()
}

// writeArtifact says where the artifact is.
func writeArtifact(b *strings.Builder, a *Saved, small *shrinker.Result) {
	switch {
	case a.isDraft:
	case a.Dir == "" && a.Err != nil:
		protocol.NotifyIfFull(a.Err)
		fmt.Fprintf(b, "artifact: none: %v\n", a.Err)
	case a.Dir == "":
		b.WriteString("artifact: none (turned off)\n")
	default:
		fmt.Fprintf(b, "artifact: %s\n%s", a.Dir, a.missingParts(small))
	}
}

// writeCommands says what can be done with the artifact, if there is one.
func writeCommands(b *strings.Builder, j Job, x *run.Result, f *kernel.Failure, a *Saved) {
	if a.Dir == "" {
		return
	}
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
	if j.Heading != nil && !j.ReplacesPin { // two findings can have the same words, so the command picks a free name
		return ""
	}
	if name := strings.TrimSuffix(filepath.Base(j.PinFile), ".json"); name != artifact.PinName(f.Check, j.Run.Last()) {
		flags = " --name " + human.ShellQuote(name)
	}
	if _, err := os.Stat(j.PinFile); err == nil {
		flags += " --force"
	}
	return flags
}

const stoppedByRealTime = "real time has ended shrinking, so another machine may print another story"

// MaxShown is how many entries of a shrunk schedule a report lists.
const MaxShown = 12

// writeShrunk says how much the failure f needs, and tells the story of the shrunk run.
func writeShrunk(b *strings.Builder, f *kernel.Failure, small *shrinker.Result, a *Saved) {
	switch before, after := wording.Count(small.Before), wording.Count(small.After); {
	case after.Total() == 0:
		b.WriteString("\nit fails in the same way without faults:\n")
	case after == before && !small.Complete:
		fmt.Fprintf(b, "\nshrinking has removed nothing from %v:\n", after)
	case leadsWithReduction(before, after):
		fmt.Fprintf(b, "\nthe shrunk run fails in the same way with only %s:\n", small.Reduction())
	default:
		fmt.Fprintf(b, "\nthe shrunk run fails in the same way with %s:\n", small.Reduction())
	}
	WriteIndented(b, strings.Join(a.story, "\n"))
	if was, is := otherValues(f.Message, small.Run.Failure.Message); was != "" {
		fmt.Fprintf(b, "the shrunk run has %s where the original run has %s\n", is, was)
	}
	if !small.Complete {
		b.WriteString("shrinking ran out of time, so the failure may need less; " + howToGoOn(small, a) + "\n")
	}
	if small.WasStopped {
		b.WriteString(stoppedByRealTime + "\n")
	}
	if len(small.Others) > 0 {
		fmt.Fprintf(b, "other failures met while shrinking: %s\n", strings.Join(small.OtherChecks(), ", "))
	}
}

// hadNothingToRemove reports whether a schedule has had only the choice of a trial and
// one fault or stall, and shrinking has kept both.
func hadNothingToRemove(small *shrinker.Result) bool {
	count := wording.Count(small.After)
	return count == wording.Count(small.Before) && count.Faults <= 1 && count.Total() <= 2
}

// leadsWithReduction reports whether shrinking has reduced the count that [shrinker.Result.Reduction] names first.
func leadsWithReduction(before, after wording.Counts) bool {
	switch {
	case after.Faults > 0:
		return after.Faults < before.Faults
	case after.Choices > 0:
		return after.Choices < before.Choices
	}
	return after.Operations < before.Operations
}

// howToGoOn says how to give a search more time.
func howToGoOn(small *shrinker.Result, a *Saved) string {
	minutes := max(2, int(4*small.Budget.Minutes()))
	if !a.small {
		return fmt.Sprintf("%sSHRINK=%dm gives it more time", env.Prefix, minutes)
	}
	return fmt.Sprintf("to go on from here:\n  faultline shrink --budget %dm %s", minutes, human.ShellQuote(a.Dir))
}

// otherValues compares the first lines of two messages of the same failure, and returns the first words in
// which they differ. Both results are empty if only times differ, which shrinking nearly always moves.
func otherValues(original, shrunk string) (was, is string) {
	const most = 3
	wordsOf := func(message string) []string {
		line, _, _ := strings.Cut(message, "\n")
		return strings.FieldsFunc(line, func(r rune) bool { return unicode.IsSpace(r) || strings.ContainsRune(`,;:()[]"`, r) })
	}
	before, after := wordsOf(original), wordsOf(shrunk)
	var old, fresh []string
	last := -1 // place of the last word in old
	for i := range min(len(before), len(after)) {
		if before[i] == after[i] {
			continue
		}
		if len(before) != len(after) && withoutDigits(before[i]) != withoutDigits(after[i]) {
			break // the words no longer pair up
		}
		from := i
		if _, err := strconv.Atoi(before[i]); err == nil {
			from = max(i-1, 0) // the word before a number says what it is
		} else if _, err := time.ParseDuration(before[i]); err == nil {
			continue
		}
		value, other := strings.Join(before[from:i+1], " "), strings.Join(after[from:i+1], " ")
		switch n := len(old); {
		case n > 0 && from < i && from == last+1: // one phrase, such as "4 of 12"
			old[n-1], fresh[n-1], last = old[n-1]+" "+value, fresh[n-1]+" "+other, i
		case n < most && !slices.Contains(old, value):
			old, fresh, last = append(old, value), append(fresh, other), i
		}
	}
	shown := func(words []string) string { return human.Shorten(artifact.Visible(strings.Join(words, ", ")), 80) }
	return shown(old), shown(fresh)
}

func withoutDigits(word string) string {
	return strings.Join(strings.FieldsFunc(word, unicode.IsDigit), "")
}

// WriteIndented writes lines, and escapes what a terminal would act on.
func WriteIndented(b *strings.Builder, text string) {
	for line := range strings.Lines(strings.TrimRight(text, "\n") + "\n") {
		fields := strings.Split(strings.TrimSuffix(line, "\n"), "\t")
		for i := range fields {
			fields[i] = artifact.Visible(fields[i])
		}
		b.WriteString("  " + strings.Join(fields, "\t") + "\n")
	}
}
