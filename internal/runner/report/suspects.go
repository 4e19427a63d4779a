package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/mask"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/shrinker"
	"github.com/hmdsefi/faultline/kernel"
)

// writeSuspects says what some servers do instead of recovering. passing may be nil.
func writeSuspects(b *strings.Builder, x *run.Result, passing *shrinker.Passing, servers []string) {
	if len(servers) == 0 {
		return
	}
	writeSection(b, "where goroutines wait", waitLines(x, servers))
	title, usual := "what programs repeat only after the first fault", logsBefore(x, firstFault(x))
	if passing != nil {
		title, usual = "what programs repeat only in the failing run", passing.Run.System.Evidence.Logs
	}
	writeSection(b, title, repeatedLines(x.System.Evidence.Logs, usual))
}

// waitLines returns the goroutines of some servers that have waited long in their own code.
func waitLines(x *run.Result, servers []string) (lines []string) {
	const most = 4
	var stacks []string
	for _, g := range x.System.Evidence.Stacks {
		if g.Stuck && slices.Contains(servers, g.Node) && !slices.Contains(stacks, g.Stack) && len(lines) < most {
			lines, stacks = append(lines, g.Summary), append(stacks, g.Stack)
		}
	}
	return lines
}

func firstFault(x *run.Result) kernel.Time {
	first := x.End.Time
	for _, f := range x.System.Injector.Faults() {
		if f.Outcome == fault.Fired {
			first = min(first, kernel.Time(x.System.Injector.FiredAt(f.ID)))
		}
	}
	return first
}

func logsBefore(x *run.Result, end kernel.Time) []artifact.LogLine {
	return slices.DeleteFunc(slices.Clone(x.System.Evidence.Logs), func(l artifact.LogLine) bool { return l.Time >= end })
}

// repeatedLines returns the lines that programs have printed most often, apart from those that are like a usual line.
func repeatedLines(logs, usual []artifact.LogLine) (lines []string) {
	const most, longest = 3, 170
	type repeat struct {
		first artifact.LogLine
		times int
	}
	isUsual, byWords := map[string]bool{}, map[string]*repeat{}
	for _, l := range usual {
		isUsual[wordsOfLog(l)] = true
	}
	var repeats []*repeat
	for _, l := range logs {
		words := wordsOfLog(l)
		if isUsual[words] {
			continue
		}
		if byWords[words] == nil {
			byWords[words] = &repeat{first: l}
			repeats = append(repeats, byWords[words])
		}
		byWords[words].times++
	}
	repeats = slices.DeleteFunc(repeats, func(r *repeat) bool { return r.times < 2 })
	slices.SortStableFunc(repeats, func(a, b *repeat) int { return cmp.Compare(b.times, a.times) })
	for _, r := range repeats[:min(len(repeats), most)] {
		text := human.Shorten(artifact.WithoutColors(r.first.Text), longest)
		lines = append(lines, fmt.Sprintf("%d times, first %s at %.3fs: %s", r.times, r.first.Node, r.first.Time.Sub(0).Seconds(), text))
	}
	return lines
}

func wordsOfLog(l artifact.LogLine) string { return mask.Words(artifact.WithoutColors(l.Text)) }
