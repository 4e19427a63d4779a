package timeline

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/internal/human"
	"github.com/hmdsefi/faultline/kernel"
)

// fact is a line of the story.
type fact struct {
	time   kernel.Time
	event  uint64
	text   string
	source source
	phase  phase
}

// source says where a fact comes from.
type source int

const (
	fromSchedule source = iota // an operation, a fault or a decision; it is never left out
	fromSteps
	fromSQL
	fromLogs
)

// phase orders the facts of one event, because log lines have no place in the trace. A program
// usually logs after something has woken it, and before it writes, sends or exits.
type phase int

const (
	waking phase = iota
	logging
	acting
)

func phaseOf(r *kernel.Record) phase {
	switch r.Kind {
	case "go/exit", "net/send", "disk/open", "disk/write", "disk/rename":
		return acting
	}
	return waking
}

func (f fact) line() string {
	return human.Shorten(artifact.Visible(fmt.Sprintf("%v %s", f.time, f.text)), maxSentence)
}

func compareFacts(a, b fact) int {
	return cmp.Or(cmp.Compare(a.time, b.time), cmp.Compare(a.event, b.event), cmp.Compare(a.phase, b.phase))
}

// shorten leaves out facts until the story fits on a screen: first steps, then statements or log
// lines, whichever are more. The earliest go first.
func (s *story) shorten() {
	var counts [fromLogs + 1]int
	for _, f := range s.facts {
		counts[f.source]++
	}
	const least = 2 // statements, and log lines
	for len(s.facts) > maxLines {
		from := fromSteps
		switch {
		case counts[fromSteps] > 0:
		case counts[fromSQL] > max(counts[fromLogs], least):
			from = fromSQL
		case counts[fromLogs] > least:
			from = fromLogs
		default:
			return
		}
		first := slices.IndexFunc(s.facts, func(f fact) bool { return f.source == from })
		s.facts = slices.Delete(s.facts, first, first+1)
		counts[from]--
	}
}
