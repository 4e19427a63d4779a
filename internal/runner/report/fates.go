package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/shrinker"
	"github.com/hmdsefi/faultline/internal/runner/source"
	"github.com/hmdsefi/faultline/internal/runner/wording"
	"github.com/hmdsefi/faultline/kernel"
)

// A failure of a workload prints what has become of its values. The artifact has the whole story.

// fatesOf returns the fates that a job tells of a recorded run. Their summaries are complete, with the faults among their steps.
func (j Job) fatesOf(x *run.Result) []run.Fate {
	fates := x.FatesWith(j.Causes)
	for i := range fates {
		f := &fates[i]
		faults, omittedFaults := faultSteps(x, *f)
		operations, omittedOperations := adminSteps(*f)
		f.Steps = slices.Concat(faults, operations, lossSteps(x, *f), roleSteps(x, *f), f.Steps)
		slices.SortStableFunc(f.Steps, func(a, b run.Step) int { return cmp.Compare(a.Time, b.Time) })
		f.Summary = f.Linked(x.System.Sim.Records())
		f.Summary.Notes = slices.Concat(f.Summary.Notes,
			omission(omittedFaults, "further fault"), omission(omittedOperations, "further administrative operation"))
	}
	return fates
}

// omission returns the note for some things that a summary leaves out, if there are any.
func omission(count int, thing string) []string {
	if count == 0 {
		return nil
	}
	return []string{fmt.Sprintf("the run has %s before its last step", human.Plural(count, thing))}
}

// faultSteps returns the steps for the faults that are nearest to a fate.
func faultSteps(x *run.Result, fate run.Fate) (steps []run.Step, omitted int) {
	injector := x.System.Injector
	timeOf := func(f fault.Fault) artifact.Duration { return artifact.Duration(injector.FiredAt(f.ID)) }
	faults, omitted := fate.NearestFaults(injector)
	for _, f := range faults {
		if left := x.System.Tally.FaultPhase.Max - time.Duration(timeOf(f)); left > 0 { // the quiet phase cuts a fault short
			f.For = min(f.For, left)
		}
		f.For = f.For.Round(time.Millisecond)
		text := f.Text()
		if place, ok := injector.Place(f.ID); ok && len(place.Lines) > 0 {
			text = wording.AtPlace(&f, place)
		}
		steps = append(steps, run.Step{
			FateStep: artifact.FateStep{Kind: artifact.FateFault, Time: timeOf(f), Text: text},
			Anchor:   run.Anchor{Kinds: []string{"fault/fire"}, Attrs: []kernel.Attr{kernel.Str("fault", f.ID)}},
		})
	}
	return steps, omitted
}

// adminSteps returns the administrative operations that are nearest to the steps of a fate. Shrinking leaves only those that
// the failure needs.
func adminSteps(fate run.Fate) (steps []run.Step, omitted int) {
	const most = 4
	calls := fate.AdminBeforeHarm()
	rank := func(c run.Call) artifact.Duration {
		return fate.Distance(artifact.Duration(c.Invoke.Time), artifact.Duration(max(c.Invoke.Time, c.Return.Time)))
	}
	slices.SortStableFunc(calls, func(a, b run.Call) int { return cmp.Compare(rank(a), rank(b)) })
	for _, c := range calls[:min(len(calls), most)] {
		step := artifact.FateStep{Kind: artifact.FateFault, Time: artifact.Duration(c.Invoke.Time), Text: c.Request()}
		steps = append(steps, run.Step{FateStep: step, Anchor: c.Invocation()})
	}
	return steps, len(calls) - len(steps)
}

// lossSteps names the files that the last power loss of each node has damaged, if servers do not recover.
func lossSteps(x *run.Result, fate run.Fate) (steps []run.Step) {
	const mostFiles = 4
	if fate.Damage != finding.Outage && fate.Damage != finding.Panic {
		return nil
	}
	for _, volume := range x.System.Evidence.Disks.Volumes() {
		losses := volume.Losses()
		if len(losses) == 0 || fate.Damage == finding.Panic && volume.Node().Name() != fate.Suspects[0] {
			continue
		}
		at := losses[len(losses)-1].At
		var files []string
		for _, loss := range losses {
			if loss.At == at && !slices.Contains(files, loss.Path) {
				files = append(files, loss.Path)
			}
		}
		text := fmt.Sprintf("%s lost unsynced changes to %s", volume.Node().Name(), human.List(files, mostFiles))
		steps = append(steps, run.Step{
			FateStep: artifact.FateStep{Time: artifact.Duration(at), Text: text},
			Anchor:   run.Anchor{Kinds: []string{"disk/crash"}, Node: volume.Node().Name(), Since: at},
		})
	}
	return steps
}

// removedFates is like fatesOf, for the causes that only the original run x has. small may be nil.
func (j Job) removedFates(x *run.Result, small *shrinker.Result) []run.Fate {
	isKept := func(c finding.WorkloadCause) bool { return small == nil || small.Run.FateWith(c) != nil }
	j.Causes = slices.DeleteFunc(slices.Clone(j.Causes), isKept)
	return j.fatesOf(x)
}

// writeFates writes the summary of each fate that a job tells, and the check of each but the last. small may be nil.
func writeFates(b *strings.Builder, j Job, x *run.Result, small *shrinker.Result) {
	passing := j.Passing
	if small != nil {
		passing = small.Passing
	}
	fates := j.fatesOf(x)
	for i, f := range fates {
		if i > 0 {
			b.WriteString("\n" + checkLine(fates[i-1].Check, fates[i-1].Message) + "\n")
			b.WriteString("\nthe same run has another cause:\n")
		}
		writeFate(b, x, passing, f)
	}
	if j.PinMismatch != "" {
		b.WriteString("\n" + j.PinMismatch + "\n")
	}
}

// writeRemovedFates writes the summary and the check of each fate that shrinking has removed from the run x.
func writeRemovedFates(b *strings.Builder, j Job, x *run.Result, small *shrinker.Result) {
	for _, f := range j.removedFates(x, small) {
		b.WriteString("\nbefore it was shrunk, the run had another cause:\n")
		writeFate(b, x, nil, f)
		b.WriteString("\n" + checkLine(f.Check, f.Message) + "\n")
	}
}

// writeFate writes the summary of one fate of a run. passing may be nil.
func writeFate(b *strings.Builder, x *run.Result, passing *shrinker.Passing, f run.Fate) {
	b.WriteString(textPrefix + artifact.Visible(f.Summary.Headline) + "\n")
	if lines := f.Summary.Lines(); len(lines) > 0 {
		WriteIndented(b, strings.Join(lines, "\n"))
	}
	writeSection(b, "", quotedLines(x, f))
	writeSection(b, "", locationLines(locationsOf(source.Complete(f.Location))))
	if f.Damage == finding.Panic {
		writeSection(b, "stack", stackLines(x.Failure))
	} else {
		writeSuspects(b, x, passing, f)
	}
}

// nextLine continues a labeled line.
const nextLine = "\n          "

func checkLine(check, message string) string {
	first, _, _ := strings.Cut(message, "\n")
	return "check:    " + artifact.Visible(check+": "+first)
}

// writeCheck names the check of the last fate that a job tells of the run told. f is the failure of the original run.
// hasWaited says that its check has waited in vain for the system to recover.
func writeCheck(b *strings.Builder, j Job, told *run.Result, f *kernel.Failure, hasWaited bool) {
	fates := told.FatesWith(j.Causes)
	if last := fates[len(fates)-1]; !last.Summary.Explains(reported(told.Failure)) || !failure.Same(told.Failure, f) {
		b.WriteString(checkLine(last.Check, last.Message) + "\n")
		return
	}
	b.WriteString(checkLine(f.Check, f.Message))
	lines := strings.Split(f.Message, "\n")
	if len(lines) > 1 && (f.Kind == failure.KindLiveness || f.Kind == failure.KindFinal && hasWaited) { // the last line has advice, or the wait
		b.WriteString(nextLine + artifact.Visible(lines[len(lines)-1]))
	}
	b.WriteString(strings.ReplaceAll(overtimeText(j.Overtime, f), "\n", nextLine) + "\n")
}

// writeReduction says what shrinking has left. small may be nil.
func writeReduction(b *strings.Builder, small *shrinker.Result, a *Saved) {
	if small == nil {
		return
	}
	b.WriteString("shrunk:   to " + cmp.Or(small.Reduction(), "no faults"))
	if !small.Complete {
		b.WriteString(nextLine + "shrinking ran out of time; " + strings.ReplaceAll(howToGoOn(small, a), ":\n  ", ": "))
	}
	if small.WasStopped {
		b.WriteString(nextLine + stoppedByRealTime)
	}
	b.WriteString("\n")
}

// quotedLines returns what a report quotes of a fate's message. A baseline is not shrunk, so only its whole message says
// what its client has tried. The advice to declare a behavior is never left out or shortened.
func quotedLines(x *run.Result, f run.Fate) []string {
	all := strings.Split(f.Message, "\n")[1:]
	if x.IsBaseline && f.Damage != finding.Panic {
		return all
	}
	lines := callLines(f)
	if f.Advice != "" && !slices.Contains(lines, f.Advice) {
		lines = append(lines, f.Advice)
	}
	return lines
}

// callLines returns the operations that contradict each other. If they are no write and a response, the checker's words say more.
func callLines(f run.Fate) (lines []string) {
	// A cycle of six transactions has 13 lines.
	const mostOfChecker, longest = 13, 140
	if (f.Damage == finding.Outage || f.Damage == finding.Divergence) && len(f.Others) > 0 { // the steps have them
		return nil
	}
	if f.Witness == nil || f.Missed == nil && f.Shown == nil {
		for _, line := range strings.Split(f.Message, "\n")[1:] {
			lines = append(lines, human.Shorten(line, 2*longest))
		}
		if len(lines) > mostOfChecker {
			return append(lines[:mostOfChecker-1], fmt.Sprintf("… and %d more lines", len(lines)-mostOfChecker+1))
		}
		return lines
	}
	calls := f.Calls()
	slices.SortStableFunc(calls, func(a, b run.Call) int { return cmp.Compare(a.ID, b.ID) })
	for _, c := range calls {
		lines = append(lines, human.Shorten(c.String(), longest))
	}
	return lines
}

// stackLines returns the innermost frames of a panic.
func stackLines(f *kernel.Failure) []string {
	const most = 10
	lines := strings.Split(strings.TrimSpace(failure.BriefStack(failure.TrimInternalFrames(f.Stack))), "\n")
	return lines[:min(len(lines), most)]
}

// writeSection writes some lines after an empty line and a title. The title may be empty.
func writeSection(b *strings.Builder, title string, lines []string) {
	if len(lines) == 0 {
		return
	}
	b.WriteString("\n")
	if title != "" {
		b.WriteString(title + ":\n")
	}
	WriteIndented(b, strings.Join(lines, "\n"))
}
