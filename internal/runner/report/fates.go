package report

import (
	"cmp"
	"fmt"
	"math"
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

// fatesOf returns the fates that a job tells of a run, with the faults among their steps.
func (j Job) fatesOf(x *run.Result) []run.Fate {
	fates := x.FatesWith(j.Causes)
	for i := range fates {
		s := &fates[i].Summary
		faults, omitted := faultSteps(x, fates[i])
		if omitted > 0 {
			s.Notes = append(slices.Clip(s.Notes), fmt.Sprintf("the run has %s before its last step", human.Plural(omitted, "further fault")))
		}
		s.Steps = slices.Concat(faults, lossSteps(x, fates[i]), roleSteps(x, fates[i]), s.Steps)
		slices.SortStableFunc(s.Steps, func(a, b artifact.FateStep) int { return cmp.Compare(a.Time, b.Time) })
	}
	return fates
}

// faultSteps returns the faults that are nearest to the steps of a fate, and the last crash of its first suspect.
func faultSteps(x *run.Result, fate run.Fate) (steps []artifact.FateStep, omitted int) {
	const most = 4
	injector, own := x.System.Injector, fate.Summary.Steps
	timeOf := func(f fault.Fault) artifact.Duration { return artifact.Duration(injector.FiredAt(f.ID)) }
	faults := slices.DeleteFunc(slices.Clone(injector.Faults()), func(f fault.Fault) bool {
		return f.Outcome != fault.Fired || len(own) > 0 && timeOf(f) > own[len(own)-1].Time
	})
	slices.SortStableFunc(faults, func(a, b fault.Fault) int { return cmp.Compare(timeOf(b), timeOf(a)) })
	var lastCrash string
	for _, f := range faults {
		if isCrash(f.Kind) && len(fate.Suspects) > 0 && slices.Contains(f.Nodes, fate.Suspects[0]) {
			lastCrash = cmp.Or(lastCrash, f.ID)
		}
	}
	distance := func(f fault.Fault) (nearest artifact.Duration) {
		nearest = math.MaxInt64
		for _, s := range own {
			nearest = min(nearest, max(timeOf(f)-s.Time, s.Time-timeOf(f)-artifact.Duration(f.For), 0))
		}
		if f.ID == lastCrash {
			return -1
		}
		return nearest
	}
	slices.SortStableFunc(faults, func(a, b fault.Fault) int { return cmp.Compare(distance(a), distance(b)) })
	for _, f := range faults[:min(len(faults), most)] {
		if left := x.System.Tally.FaultPhase.Max - time.Duration(timeOf(f)); left > 0 { // the quiet phase cuts a fault short
			f.For = min(f.For, left)
		}
		f.For = f.For.Round(time.Millisecond)
		text := f.Text()
		if place, ok := injector.Place(f.ID); ok && len(place.Lines) > 0 {
			text = wording.AtPlace(&f, place)
		}
		steps = append(steps, artifact.FateStep{Time: timeOf(f), Text: text})
	}
	return steps, len(faults) - len(steps)
}

func isCrash(kind fault.Kind) bool {
	info, _ := kind.Info()
	return kind == fault.Kill || kind == fault.Terminate || info.Effects&fault.CutsPower != 0
}

// lossSteps names the files that the last power loss of each node has damaged, if servers do not recover.
func lossSteps(x *run.Result, fate run.Fate) (steps []artifact.FateStep) {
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
		steps = append(steps, artifact.FateStep{Time: artifact.Duration(at), Text: text})
	}
	return steps
}

// writeFates writes the summary of each fate that a job tells. small may be nil.
func writeFates(b *strings.Builder, j Job, x *run.Result, small *shrinker.Result) {
	passing := j.Passing
	if small != nil {
		passing = small.Passing
	}
	for i, f := range j.fatesOf(x) {
		if i > 0 {
			b.WriteString("\nthe same run has another cause:\n")
		}
		b.WriteString(textPrefix + artifact.Visible(f.Summary.Headline) + "\n")
		if lines := f.Summary.Lines(); len(lines) > 0 {
			WriteIndented(b, strings.Join(lines, "\n"))
		}
		writeSection(b, "", callLines(f))
		writeSection(b, "", locationLines(locationsOf(source.Complete(f.Location))))
		if f.Damage == finding.Panic {
			writeSection(b, "stack", stackLines(x.Failure))
		} else {
			writeSuspects(b, x, passing, f)
		}
	}
	if j.PinMismatch != "" {
		b.WriteString("\n" + j.PinMismatch + "\n")
	}
}

// writeCheck names the check that has failed, and says what shrinking has left. small may be nil.
// hasWaited says that the check has waited in vain for the system to recover.
func writeCheck(b *strings.Builder, j Job, f *kernel.Failure, hasWaited bool, small *shrinker.Result, a *Saved) {
	const nextLine = "\n          "
	lines := strings.Split(f.Message, "\n")
	b.WriteString("check:    " + artifact.Visible(f.Check+": "+lines[0]))
	if len(lines) > 1 && (f.Kind == failure.KindLiveness || f.Kind == failure.KindFinal && hasWaited) { // the last line has advice, or the wait
		b.WriteString(nextLine + artifact.Visible(lines[len(lines)-1]))
	}
	b.WriteString(strings.ReplaceAll(overtimeText(j.Overtime, f), "\n", nextLine) + "\n")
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

// callLines returns the operations that contradict each other. If they are no write and a response, the checker's words say more.
func callLines(f run.Fate) (lines []string) {
	// A cycle of six transactions has 13 lines.
	const most, mostOfChecker, longest = 4, 13, 140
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
	calls = calls[:min(len(calls), most)]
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
