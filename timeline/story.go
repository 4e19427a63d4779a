package timeline

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/kernel/fact"
)

// Story returns the [StorySteps] of a run as [StoryLines].
func Story(a *artifact.Artifact) []string { return StoryWith(a, StoryOptions{}) }

// StoryWith is [Story] with options.
func StoryWith(a *artifact.Artifact, o StoryOptions) []string { return StoryLines(StorySteps(a, o)) }

// StoryOptions is what else is known of a run when its story is told.
type StoryOptions struct {
	// Kept are the IDs of the faults that are also in the shrunk run. The story has them all, and
	// says which they are.
	Kept []string
	// Decisions are random decisions that a shrunk run needs, such as a write that survives a power
	// loss. The story finds lost messages and stalls in the trace by itself.
	Decisions []Decision
	// Passing is a run that passes, and that differs from this run only in what Without names. The story
	// is then about the differences between the two. It may be nil.
	Passing *artifact.Artifact
	// Without says what the passing run lacks, such as "the kill".
	Without string
	// NeedsRestart says that a scenario fails only because it has restarted its servers cleanly.
	NeedsRestart bool
	// IsScenario says that the run is that of a scenario. A trace does not show that before the first read.
	IsScenario bool
}

// Decision is a random decision of a run, in words.
type Decision struct {
	Time kernel.Time // when it takes effect
	Text string      // such as "n2's unsynced write 2 to log survives"
}

// StorySteps returns the steps of a run that have to do with its failure, in order, and then the
// verdict. The package documentation says how they are chosen. If the trace cannot be read, the story
// is shorter.
func StorySteps(a *artifact.Artifact, o StoryOptions) []artifact.Step { return tell(a, o, maxSteps) }

// tell returns a story that has about that many steps at most.
func tell(a *artifact.Artifact, o StoryOptions, most int) []artifact.Step {
	s := read(a, a.Report.Failure, o)
	if copies := s.findCopies(); copies != nil && most <= maxSteps {
		return s.tellCopies(copies)
	}
	s.markRepeatedBoots()
	polls := s.findPolls(s.end())
	if p := s.findPair(); p != nil && most <= maxSteps {
		s.markPolls(polls)
		return p.steps()
	}
	if o.Passing != nil {
		s.passing, s.without = read(o.Passing, a.Report.Failure, StoryOptions{}), shown(o.Without)
		there := s.passing.findPolls(s.end())
		maps.DeleteFunc(polls, func(p poll, _ bool) bool { return !there[p] && p.route != route{} })
		s.passing.markPolls(polls)
	}
	s.markPolls(polls)
	if s.passing != nil {
		s.compare()
	}
	s.addWaits()
	s.findRivals()
	summaries := s.pollSummaries()
	chosen := s.choose(most)
	var cuts []artifact.Step
	if s.isScenario() {
		s.showLines(chosen)
	}
	if (s.isScenario() || o.IsScenario) && most <= maxSteps {
		chosen, cuts = s.fitScreen(chosen)
	}
	if s.isScenario() {
		s.nameOwners(chosen)
	}
	s.nameGoroutines(chosen)
	s.nameLostKeys(chosen)
	numberExchanges(chosen)
	steps := slices.Concat(s.comparisonSummaries(), cuts, summaries, s.omissions())
	flows := map[*flow]int{nil: 0}
	for _, e := range chosen {
		if _, known := flows[e.flow]; !known && e.To != "" {
			flows[e.flow] = len(flows)
		}
	}
	for _, e := range chosen {
		e.Flow = flows[e.flow]
		steps = append(steps, e.Step)
	}
	verdict := s.verdict()
	if f := a.Report.Failure; o.IsScenario && f != nil && f.Kind == "startup" {
		verdict.Repeats = true
	}
	return append(steps, verdict)
}

// stepsOf returns the steps that a view shows: those of the report, which knows more than the trace. It
// tells the story again if the report has no steps, or if most is positive.
func stepsOf(a *artifact.Artifact, most int) []artifact.Step {
	if len(a.Report.Steps) > 0 && most <= 0 {
		return a.Report.Steps
	}
	return tell(a, StoryOptions{}, cmp.Or(max(most, 0), maxSteps))
}

// maxVerdict is how many lines of a failure's message the verdict has.
const maxVerdict = 4

func (s *story) verdict() artifact.Step {
	r := s.a.Report
	f := r.Failure
	if f == nil {
		return artifact.Step{Kind: artifact.StepVerdict, Time: r.Run.Time, Text: "all checks held"}
	}
	text := f.What()
	if f.Kind == "final" || f.Kind == "liveness" || f.Kind == "read-back" {
		text = fmt.Sprintf("%s check %q failed", f.Kind, f.Check)
	}
	if f.Node != "" {
		text += " on " + f.Node
	}
	var lines []string
	for line := range strings.Lines(strings.TrimPrefix(withoutStacks(f), f.What()+": ")) {
		if line = strings.Join(strings.Fields(line), " "); line != "" && len(lines) < maxVerdict && !s.hasWaitStep(line) {
			lines = append(lines, shown(line))
		}
	}
	return artifact.Step{
		Kind: artifact.StepVerdict, Time: f.Time, Event: f.Event, Node: shown(f.Node),
		Text: shown(text), Note: strings.Join(lines, "\n"), Repeats: s.isScenario() && f.Node == customer,
	}
}

// hasWaitStep reports whether a step of the story says the same as a line of the failure's message.
func (s *story) hasWaitStep(line string) bool {
	says := func(w fact.LockWait) bool { return w.Text == line }
	return slices.ContainsFunc(s.deadlock, says) && !slices.ContainsFunc(s.waits, says)
}

// withoutStacks returns the message of a failure without the stacks of goroutines.
func withoutStacks(f *artifact.Failure) string {
	if f.Kind == "deadlock" || f.Kind == "leak" {
		message, _, _ := strings.Cut(f.Message, "\n\n")
		return message
	}
	return f.Message
}

// rounded rounds a duration to three digits.
func rounded(d time.Duration) time.Duration {
	unit := time.Duration(1)
	for d.Abs()/unit >= 1000 {
		unit *= 10
	}
	return d.Round(unit)
}
