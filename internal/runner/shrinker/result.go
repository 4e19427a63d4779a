package shrinker

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/runner/choice"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/wording"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/timeline"
)

// Result is the result of shrinking.
type Result struct {
	Before   *fault.Schedule   // schedule of the run that failed
	After    *fault.Schedule   // what is left of it
	Run      *run.Result       // recorded run of the shrunk schedule
	Passing  *Passing          // nearest run that passes; nil if there is none
	Runs     int               // number of runs that it took
	Budget   time.Duration     // of the search
	Took     time.Duration     // real time
	Complete bool              // neither the budget nor a watchdog has ended the search
	Others   []*kernel.Failure // other failures that came up, one of each signature
	Cache    *Cache            // verdicts of this search; may be nil
	Why      *artifact.Why     // what the entries are needed for; may be nil

	WasStopped bool // a watchdog or the test's deadline has ended the search, so the result depends on the machine
}

// Reduction says how much is left, such as "1 of 39 faults, 2 of 26 client operations".
func (s *Result) Reduction() string { return reduction(s.Before, s.After) }

func reduction(from, to *fault.Schedule) string {
	before, after := wording.Count(from), wording.Count(to)
	noun := "random network and disk disturbance"
	if slices.ContainsFunc(to.Choices, choice.OfScheduler) {
		noun = "random scheduling and I/O decision"
	}
	if slices.ContainsFunc(to.Choices, choice.IsTrial) || len(to.Choices) == 1 && to.Choices[0].Point == choice.AroundOutage {
		noun = "choice"
	}
	var parts []string
	for _, n := range []struct {
		after, before int
		what          string
	}{
		{after.Faults, before.Faults, "fault"},
		{after.Choices, before.Choices, noun},
		{after.Operations, before.Operations, "client operation"},
	} {
		switch {
		case n.after > 0 && n.after >= n.before: // it was not reduced, or clients have run others with fewer faults
			parts = append(parts, human.Plural(n.after, n.what))
		case n.after > 0:
			parts = append(parts, fmt.Sprintf("%d of %s", n.after, human.Plural(n.before, n.what)))
		}
	}
	return cmp.Or(strings.Join(parts, ", "), "no fault, random decision or client operation")
}

// Events describes what is left, in order of time. It leaves out the jitter of the network, which
// causes nothing. Of more than n entries it has the most telling ones, and says how many it leaves
// out.
func (s *Result) Events(n int) (lines []string, left int) {
	items := slices.DeleteFunc(itemsOf(s.After), func(e item) bool { return e.shape != nil })
	slices.SortStableFunc(items, byTime)
	shown := mostTelling(items, n)
	return append(describeItems(shown, s.Run.System), freeClients(s.After)...), len(items) - len(shown)
}

// Decisions describes the last n random decisions that are left, in order of time, and how many are
// before them. It leaves out the fates of messages and the scheduler's decisions, which the trace has.
func (s *Result) Decisions(n int) (decisions []timeline.Decision) {
	for _, e := range itemsOf(s.After) {
		if e.choice == nil || e.isOperation() {
			continue
		}
		if c := *e.choice; !choice.OfNetwork(c) && !choice.OfScheduler(c) && !choice.IsTrial(c) {
			decisions = append(decisions, timeline.Decision{Time: c.Time, Text: s.Run.System.DescribeChoice(c)})
		}
	}
	slices.SortStableFunc(decisions, func(a, b timeline.Decision) int { return cmp.Compare(a.Time, b.Time) })
	if more := len(decisions) - n; more > 1 {
		decisions[0].Text = fmt.Sprintf("%s follow, which only %s lists", human.Plural(more, "random decision"), artifact.MinimalFile)
		decisions = slices.Delete(decisions, 1, more)
	}
	return decisions
}

// mostTelling returns n of the items, which are in order of time: faults first, then operations,
// then disturbances, of which a long list is mostly noise. The last ones of each are next to the
// failure. Some disturbances stay, because a race consists of them.
func mostTelling(items []item, n int) []item {
	var faults, operations, disturbances []item
	for _, e := range items {
		switch {
		case e.fault != nil:
			faults = append(faults, e)
		case e.isOperation():
			operations = append(operations, e)
		default:
			disturbances = append(disturbances, e)
		}
	}
	last := func(list []item, n int) []item { return list[max(len(list)-n, 0):] }
	some := min(len(disturbances), n/4)
	faults = last(faults, n-some)
	operations = last(operations, n-some-len(faults))
	disturbances = last(disturbances, n-len(faults)-len(operations))
	shown := slices.Concat(faults, operations, disturbances)
	slices.SortStableFunc(shown, byTime)
	return shown
}

// OtherChecks names the checks of the other failures. Those of the same check have another message.
func (s *Result) OtherChecks() []string {
	var checks []string
	for _, f := range s.Others {
		name := strconv.Quote(f.Check)
		if own := s.Run.Failure; own != nil && own.Check == f.Check {
			name += " with another message"
		}
		if !slices.Contains(checks, name) {
			checks = append(checks, name)
		}
	}
	return checks
}

// Text says in several lines how much is left, what that is, and which other failures came up.
func (s *Result) Text() string {
	var b strings.Builder
	b.WriteString("shrunk:   " + summaryLine(s.Before, s.After, s.Took, s.Runs))
	if !s.Complete {
		b.WriteString(" (ran out of time; a larger budget may leave less)")
	}
	const most = 12
	left := DescribeSchedule(s.After, s.Run.System)
	for i, line := range left {
		if i == most {
			fmt.Fprintf(&b, "\n          … %d more in schedule.min.json", len(left)-most)
			break
		}
		b.WriteString("\n          " + line)
	}
	for _, f := range s.Others {
		b.WriteString("\n          another failure: " + failure.OneLine(f))
	}
	return b.String() + "\n"
}

// summaryLine says how far shrinking has come.
func summaryLine(before, after *fault.Schedule, took time.Duration, runs int) string {
	return fmt.Sprintf("%s (%s in %v)", reduction(before, after), human.Plural(runs, "run"), took.Round(100*time.Millisecond))
}

// DescribeSchedule describes each entry of a schedule; sys is what a run of it has left.
func DescribeSchedule(s *fault.Schedule, sys *run.System) []string {
	return append(describeItems(itemsOf(s), sys), freeClients(s)...)
}

func describeItems(items []item, sys *run.System) []string {
	var lines []string
	for _, e := range items {
		if line := e.describe(sys); line != "" {
			lines = append(lines, line)
		}
	}
	return lines
}

// freeClients says when clients run operations that a schedule does not list.
func freeClients(s *fault.Schedule) []string {
	if h := runShapeOf(s); h.load == choice.LoadListedThenQuiet && h.quiet > 0 {
		return []string{fmt.Sprintf("%v from here on, in the quiet phase, clients run operations that are not listed", kernel.Time(h.quiet))}
	}
	return nil
}

// time returns when an item takes effect.
func (e item) time() kernel.Time {
	switch {
	case e.fault != nil:
		return kernel.Time(e.fault.At)
	case e.choice == nil:
		return 0
	case e.isOperation():
		return kernel.Time(e.choice.Value)
	}
	return e.choice.Time
}

func byTime(a, b item) int { return cmp.Compare(a.time(), b.time()) }

func (e item) describe(sys *run.System) string {
	switch {
	case e.fault != nil:
		return sys.DescribeFault(e.fault)
	case e.choice != nil:
		if client, is := choice.IsOperation(*e.choice); is {
			return sys.DescribeOperation(client, *e.choice)
		}
		return fmt.Sprintf("%v %s", e.choice.Time, sys.DescribeChoice(*e.choice))
	case e.shape.noJitter:
		return "the network has no jitter"
	}
	return ""
}
