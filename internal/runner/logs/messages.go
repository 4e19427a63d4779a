package logs

import (
	"regexp"
	"slices"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/internal/mask"
	"github.com/hmdsefi/faultline/kernel"
)

// Message stands for the lines that differ only in their values.
type Message struct {
	Words string // without those values
	First artifact.LogLine
	Last  kernel.Time
	Times int
}

// Unusual returns the messages of some lines in the order in which they first appear. It leaves out those of the usual lines.
func Unusual(lines, usual []artifact.LogLine) (messages []Message) {
	const isUsual = -1
	indexes := map[string]int{}
	for _, l := range usual {
		indexes[mask.Words(Text(l))] = isUsual
	}
	for _, l := range lines {
		words := mask.Words(Text(l))
		i, isKnown := indexes[words]
		if !isKnown {
			i, indexes[words] = len(messages), len(messages)
			messages = append(messages, Message{Words: words, First: l})
		}
		if i != isUsual {
			messages[i].Last = l.Time
			messages[i].Times++
		}
	}
	return messages
}

// timestamp matches a time of day at the start of a line, with the date before it.
var timestamp = regexp.MustCompile(`^([A-Z][a-z]{2} +\d+ |[\d/-]+[ T])?\d\d:\d\d:\d\d\S*\s+`)

// Text returns a line without its colors and its timestamp.
func Text(l artifact.LogLine) string {
	return timestamp.ReplaceAllString(artifact.WithoutColors(l.Text), "")
}

// Split returns the lines before some time, and the other lines.
func Split(lines []artifact.LogLine, at kernel.Time) (before, since []artifact.LogLine) {
	i := slices.IndexFunc(lines, func(l artifact.LogLine) bool { return l.Time >= at })
	if i < 0 {
		return lines, nil
	}
	return lines[:i], lines[i:]
}
