package ordinary

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/local"
)

// A report shows so many statements before each held statement or else the last overlap, and before the end.
const shownStatements = 25

// writeStatements lists the statements of a run on its local servers, with their results and the lines that have sent them.
func writeStatements(b *strings.Builder, order *local.Order) {
	if order == nil || len(order.Log) == 0 {
		return
	}
	const mostHolds = 4 // a run with more holds was not shrunk
	var ends []int
	for i, s := range order.Log {
		if s.Held && len(ends) < mostHolds || i == len(order.Log)-1 {
			ends = append(ends, i)
		}
	}
	if len(ends) == 1 { // the end may be only the cleanup
		ends = append(ends, endOfOverlap(order.Log))
	}
	b.WriteString("\nthe statements ran in this order:\n")
	leftOut := 0
	for i, s := range order.Log {
		if !slices.ContainsFunc(ends, func(end int) bool { return end-shownStatements < i && i <= end }) {
			leftOut++
			continue
		}
		if leftOut > 0 {
			fmt.Fprintf(b, "  (%s)\n", human.Plural(leftOut, "more statement"))
			leftOut = 0
		}
		fmt.Fprintf(b, "  %s\n", artifact.Visible(describeStatement(s)))
	}
}

// endOfOverlap returns the index of a statement shortly after the last overlap of two sessions, or -1.
func endOfOverlap(log []*local.Statement) int {
	const aftermath = 4 // the statement that has waited, and the end of its transaction
	for i, s := range slices.Backward(log) {
		if s.Overlaps || s.Waited {
			return i + aftermath
		}
	}
	return -1
}

func describeStatement(s *local.Statement) string {
	text := fmt.Sprintf("session %d: %s", s.Session, s.Text)
	if s.Held {
		text += " [held up]"
	}
	if s.Waited {
		text += " [waits for a lock]"
	}
	if s.Result != "" {
		text += " → " + s.Result
	}
	if s.Source != "" {
		text += "   (" + s.Source + ")"
	}
	return text
}
