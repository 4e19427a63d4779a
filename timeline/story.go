package timeline

import (
	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/timeline/internal/draw"
	"github.com/hmdsefi/faultline/timeline/internal/phrase"
	"github.com/hmdsefi/faultline/timeline/internal/story"
)

// Story returns the [StorySteps] of a run as [StoryLines].
func Story(a *artifact.Artifact) []string { return draw.Lines(StorySteps(a, StoryOptions{})) }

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
func StorySteps(a *artifact.Artifact, o StoryOptions) []artifact.Step {
	options := story.Options{
		Kept:         o.Kept,
		Passing:      o.Passing,
		Without:      o.Without,
		NeedsRestart: o.NeedsRestart,
		IsScenario:   o.IsScenario,
	}
	for _, d := range o.Decisions {
		step := artifact.Step{Kind: artifact.StepFault, Time: artifact.Duration(d.Time), Text: phrase.Shown(d.Text)}
		options.Decisions = append(options.Decisions, step)
	}
	return story.Tell(a, options)
}

// StoryLines returns steps as aligned lines of at most 86 columns: the time, who acts, and what happens. A
// long step continues on indented lines. Times are rounded to the digits that tell most steps apart.
// If the run was compared with a passing run, + marks the steps that differ, and - those that are missing.
// The race of a scenario has other columns: the request or the job, what happens, and where.
func StoryLines(steps []artifact.Step) []string { return draw.Lines(steps) }

// stepsOf returns the steps that a view shows: those of the report, which knows more than the trace. It
// tells the story again if the report has no steps, or if most is positive.
func stepsOf(a *artifact.Artifact, most int) []artifact.Step {
	if len(a.Report.Steps) > 0 && most <= 0 {
		return a.Report.Steps
	}
	return story.Tell(a, story.Options{MaxSteps: max(most, 0)})
}

// SpaceTime returns spacetime.svg: the story as a sequence diagram. Each node has a lifeline, or each of its
// goroutines if they race. If maxSteps is 0, it shows the steps of the report; otherwise it chooses about
// that many. The error comes from reading the trace.
func SpaceTime(a *artifact.Artifact, maxSteps int) ([]byte, error) {
	if err := readable(a); err != nil {
		return nil, err
	}
	return draw.Sequence(stepsOf(a, maxSteps), a.Report.Failure == nil).File("The story of "+human.Shorten(a.Report.Test, phrase.MaxValue), draw.SequenceColors+draw.SequenceStyle), nil
}

// readable returns the error of reading the trace.
func readable(a *artifact.Artifact) error {
	if a.Dir == "" { // it is in memory
		return nil
	}
	for _, err := range a.Records() {
		if err != nil {
			return err
		}
	}
	return nil
}

// Mermaid returns causes.mmd: the sequence diagram of [SpaceTime] in Mermaid, which GitHub and GitLab
// draw in a code block. maxSteps and the error are as there.
func Mermaid(a *artifact.Artifact, maxSteps int) ([]byte, error) {
	if err := readable(a); err != nil {
		return nil, err
	}
	return draw.Mermaid(stepsOf(a, maxSteps)), nil
}
