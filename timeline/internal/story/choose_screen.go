package story

import (
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/timeline/internal/draw"
)

// screenLines is how long the story of a scenario may be. Its message and its commands need the rest of a screen.
const screenLines = 35

// screen shortens the story of a scenario that is too long.
type screen struct {
	*run
	shown []*entry
}

// dispensable lists the kinds of steps that such a story can do without, the least telling first.
var dispensable = []func(*screen, *entry) bool{
	(*screen).isNeedlessLog,
	(*screen).isOtherLookup,
	(*screen).isFurtherMissing,
	(*screen).isOtherChangeOfJob,
	(*screen).isPlainLookup,
}

// fitScreen leaves out one kind of step after another, until a story fits. It may still be too long then.
// The summaries count what it has left out.
func fitScreen(rn *run, chosen []*entry) (shown []*entry, summaries []artifact.Step) {
	var steps []artifact.Step
	for _, e := range chosen {
		steps = append(steps, e.Step)
	}
	if len(draw.Lines(steps)) <= screenLines {
		return chosen, nil
	}
	c := &screen{rn, chosen}
	for _, isDispensable := range dispensable {
		if len(draw.Lines(c.briefSteps())) > screenLines {
			c.drop(func(e *entry) bool { return isDispensable(c, e.head()) })
		}
	}
	for i, step := range c.briefSteps() {
		c.shown[i].Step = step
	}
	if n := len(chosen) - len(c.shown); n > 0 {
		text := "left out to fit the screen: " + human.Plural(n, "event")
		summaries = append(summaries, artifact.Step{Kind: artifact.StepSummary, Text: text})
	}
	return c.shown, summaries
}

// drop removes some steps, and the ends of transactions that have no other step left.
func (c *screen) drop(fits func(*entry) bool) {
	left := slices.DeleteFunc(slices.Clone(c.shown), fits)
	c.shown = slices.DeleteFunc(slices.Clone(left), func(e *entry) bool {
		end := e.head()
		isEnded := func(other *entry) bool { return other.head() != end && other.transaction == end.transaction }
		return end.isQuietStatement() && end.endsTransaction() && !slices.ContainsFunc(left, isEnded)
	})
}

// briefSteps returns the steps without the middle of long IDs, and without the callers and the long texts that
// an earlier step has.
func (c *screen) briefSteps() (steps []artifact.Step) {
	const repeatedText = 45 // columns
	isTold, message := map[string]bool{}, draw.Message(verdictOf(c.run))
	for _, e := range c.shown {
		step, source := e.Step, draw.SourceOf(e.Step)
		if isTold[source] {
			step.Callers = ""
		}
		switch {
		case e.Kind == artifact.StepRequest && isTold[e.Text]:
			step.Text = human.Shorten(e.Text, repeatedText)
		case e.Kind == artifact.StepMissing, e.transaction != nil && e.Kind != artifact.StepResponse:
			step.Text, step.Note = draw.Abridged(e.Text, draw.Width, message), draw.Abridged(e.Note, repeatedText, message)
		}
		isTold[source], isTold[e.Text] = true, true
		steps = append(steps, step)
	}
	return steps
}

// isNeedlessLog reports whether an entry is a log line, and the other steps tell enough without it. They do
// not if a program exits, or if a request fails although none of its calls has failed.
func (c *screen) isNeedlessLog(e *entry) bool {
	if e.Kind != artifact.StepLog || e.final || e.role == required {
		return false
	}
	tellsWhy := func(call *entry) bool {
		return call.flow == e.flow && len(call.head().lines) > 0 && (call.hit || call.hasFailed())
	}
	hasFailed := e.flow != nil && (e.flow.failed || e.flow == c.failing)
	return !hasFailed || slices.ContainsFunc(c.shown, tellsWhy)
}

// isQuietStatement reports whether an entry is a statement that has met no fault, error, lock or rival.
func (e *entry) isQuietStatement() bool {
	isHit := e.hit || e.response != nil && e.response.hit
	waits := e.lock != "" || e.atTheEnd
	return e.transaction != nil && !e.transaction.mentioned && e.role != required &&
		!isHit && !waits && !e.hasFailed() && !e.isRival && !e.isOutdated
}

func (e *entry) endsTransaction() bool { return e.transaction.explicit && e.transaction.end == e }

// isLookup reports whether an entry is such a query, or a change that finds no rows and is no migration.
func (e *entry) isLookup() bool {
	switch {
	case !e.isQuietStatement():
		return false
	case e.access.Changes:
		return e.foundNothing && (e.flow.boot == 0 || e.repeatsBoot)
	}
	return strings.HasPrefix(strings.ToUpper(e.topic), "SELECT")
}

// isOtherLookup reports whether a lookup is in a table that no blamed step has changed. If no step is
// blamed, all changes in the story count.
func (c *screen) isOtherLookup(e *entry) bool {
	if len(c.blamedTables) == 0 {
		changesIt := func(other *entry) bool { return other.changes() && other.subject() == e.subject() }
		return e.isLookup() && (e.subject() == "" || !slices.ContainsFunc(c.shown, changesIt))
	}
	return e.isLookup() && !slices.Contains(c.blamedTables, e.subject())
}

// isPlainLookup reports whether a step is blamed, and a lookup is not known to have another result in
// the passing run.
func (c *screen) isPlainLookup(e *entry) bool {
	return len(c.blamedTables) > 0 && e.isLookup() && (!e.Differs || e.counterpart == nil)
}

// isFurtherMissing reports whether an entry is a missing step, but not the first missing change.
func (c *screen) isFurtherMissing(e *entry) bool {
	first := slices.IndexFunc(c.shown, func(e *entry) bool { return e.Kind == artifact.StepMissing && e.access.Changes })
	return e.Kind == artifact.StepMissing && first >= 0 && c.shown[first] != e
}

// isOtherChangeOfJob reports whether a job changes a table that neither a blamed step nor the message is about.
func (c *screen) isOtherChangeOfJob(e *entry) bool {
	isOfJob := e.isQuietStatement() && e.changes() && e.background && e.flow.boot == 0
	isNamed := strings.Contains(strings.ToLower(draw.Message(verdictOf(c.run))), strings.ToLower(e.subject()))
	return isOfJob && len(c.blamedTables) > 0 && !c.concernsBlamedData(e) && !isNamed
}
