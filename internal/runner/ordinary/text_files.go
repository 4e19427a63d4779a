package ordinary

import (
	"fmt"
	"iter"
	"path"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/kernel/fact"
)

// shownFileSteps is how many operations on files a report lists.
const shownFileSteps = 12

// fileVerbs has the operations on files whose order can matter.
var fileVerbs = map[string]string{
	"disk/read":     "reads",
	"disk/write":    "writes",
	"disk/append":   "writes",
	"disk/truncate": "truncates",
	"disk/rename":   "renames",
	"disk/remove":   "removes",
}

// fileStep is an operation of a goroutine on a file, or several equal operations in a row.
type fileStep struct {
	by               fact.Goroutine
	verb, file, line string
}

// writeFileSteps lists where goroutines have taken turns on a file. A goroutine that waits for the disk lets other
// goroutines run, so such a switch is no decision of the schedule.
func writeFileSteps(b *strings.Builder, records iter.Seq[kernel.Record]) {
	steps := interleaved(fileStepsOf(records))
	if len(steps) == 0 {
		return
	}
	b.WriteString("\ngoroutines took turns on a file:\n")
	if more := len(steps) - shownFileSteps; more > 0 {
		fmt.Fprintf(b, "  (%s)\n", human.Plural(more, "earlier operation"))
		steps = steps[more:]
	}
	for _, s := range steps {
		text := fmt.Sprintf("goroutine %d %s %s", s.by.Number, s.verb, path.Base(s.file))
		if s.line != "" {
			text += " at " + s.line
		}
		fmt.Fprintf(b, "  %s\n", artifact.Visible(text))
	}
}

func fileStepsOf(records iter.Seq[kernel.Record]) (steps []fileStep) {
	for r := range records {
		verb := fileVerbs[r.Kind]
		if emptied, _ := fact.Emptied.Of(&r); emptied {
			verb = fileVerbs["disk/truncate"]
		}
		if by, isKnown := fact.By.Of(&r); isKnown && verb != "" {
			file, _ := r.Get("file")
			line, _ := r.Get("by")
			steps = append(steps, fileStep{by, verb, file.Text, line.Text})
		}
	}
	return slices.Compact(steps)
}

// interleaved returns the steps on both sides of each switch between goroutines. It leaves out the files that nobody
// changes after the first switch, and the files to which no goroutine returns.
func interleaved(steps []fileStep) (list []fileStep) {
	type history struct {
		last              int // the index of the latest step
		left              map[fact.Goroutine]bool
		returned, changed bool
	}
	files, atSwitch := map[string]*history{}, map[int]bool{}
	for i, s := range steps {
		h := files[s.file]
		if h == nil {
			h = &history{last: i, left: map[fact.Goroutine]bool{}}
			files[s.file] = h
		}
		if before := steps[h.last].by; before != s.by {
			atSwitch[h.last], atSwitch[i], h.left[before] = true, true, true
		}
		h.last = i
		h.returned = h.returned || h.left[s.by]
		h.changed = h.changed || len(h.left) > 0 && s.verb != fileVerbs["disk/read"]
	}
	for i, s := range steps {
		if h := files[s.file]; atSwitch[i] && h.returned && h.changed {
			list = append(list, s)
		}
	}
	return list
}
