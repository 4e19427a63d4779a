package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/runner/logs"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/shrinker"
	"github.com/hmdsefi/faultline/kernel"
)

// writeSuspects says what some servers do instead of recovering. passing may be nil.
func writeSuspects(b *strings.Builder, x *run.Result, passing *shrinker.Passing, f run.Fate) {
	if len(f.Suspects) == 0 {
		return
	}
	writeSection(b, "where goroutines wait", waitLines(x, f.Suspects))
	all := x.System.Evidence.Logs
	title := "what programs log only after the first fault"
	usual, lines := logs.Split(all, firstFault(x))
	if passing != nil {
		title, usual, lines = "what programs log only in the failing run", passing.Run.System.Evidence.Logs, all
	}
	if f.LastSuccess != nil {
		_, lines = logs.Split(lines, kernel.Time(f.LastSuccess.Return.Time))
	}
	writeSection(b, title, messageLines(logs.Unusual(lines, usual), f.LastSuccess != nil))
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

// messageLines returns the messages that programs repeat most. A program may give up after one warning, so it adds the
// first messages if those are known to follow the onset of an outage.
func messageLines(messages []logs.Message, followOnset bool) (lines []string) {
	const most, mostRepeated, longest = 4, 3, 150
	repeated := slices.DeleteFunc(slices.Clone(messages), func(m logs.Message) bool { return m.Times < 2 })
	slices.SortStableFunc(repeated, func(a, b logs.Message) int { return cmp.Compare(b.Times, a.Times) })
	shown := repeated[:min(len(repeated), mostRepeated)]
	if followOnset {
		shown = shown[:min(len(shown), most/2)]
		for _, m := range messages {
			if len(shown) < most && !slices.Contains(shown, m) {
				shown = append(shown, m)
			}
		}
	}
	for _, m := range messages {
		if slices.Contains(shown, m) {
			text := human.Shorten(logs.Text(m.First), longest)
			lines = append(lines, fmt.Sprintf("%.3fs  %s, %s: %s", m.First.Time.Sub(0).Seconds(), m.First.Node, human.Plural(m.Times, "time"), text))
		}
	}
	return lines
}
