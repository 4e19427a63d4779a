package timeline

import (
	"fmt"
	"slices"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/internal/human"
)

const (
	maxLogLines   = 8 // of a story
	maxOtherLines = 3 // of them, from nodes that do not seem to be involved
)

// logs adds the last lines of the nodes that are involved in the failure, or of all nodes if those have
// printed nothing. If there is room, it adds what other nodes have printed since the last fault, because
// a fault often shows on the nodes that depend on its target.
func (s *story) logs() {
	involved := func(l artifact.LogLine) bool {
		return s.matter[l.Node] || slices.ContainsFunc(s.deeds.all, func(f *deed) bool { return slices.Contains(f.nodes, l.Node) })
	}
	everyone := !slices.ContainsFunc(s.a.Logs, involved)
	chosen := s.lastLines(maxLogLines, func(l artifact.LogLine) bool { return everyone || involved(l) })
	if faults := s.deeds.all; !everyone && len(faults) > 0 {
		chosen = append(chosen, s.lastLines(min(maxLogLines-len(chosen), maxOtherLines), func(l artifact.LogLine) bool {
			return !involved(l) && l.Event >= faults[len(faults)-1].event
		})...)
	}
	slices.Sort(chosen)
	for _, i := range chosen {
		l := &s.a.Logs[i]
		s.facts = append(s.facts, fact{l.Time, l.Event, fmt.Sprintf("%s logs: %s", l.Node, human.Shorten(l.Shown(), maxFact)), fromLogs, logging})
	}
}

// lastLines returns the indexes of the last distinct log lines that count, at most that many. Each node
// gets its turn, so that a noisy node does not hide the others.
func (s *story) lastLines(most int, counts func(artifact.LogLine) bool) []int {
	turns := make([][]int, most) // the last line of each node, the line before that, and so on
	taken := map[string]int{}    // by node
	type printed struct{ node, text string }
	seen := map[printed]bool{}
	for i, l := range slices.Backward(s.a.Logs) {
		n := taken[l.Node]
		if l.Event > s.last || n == most || l.Text == "" || seen[printed{l.Node, l.Text}] || !counts(l) {
			continue
		}
		turns[n] = append(turns[n], i)
		taken[l.Node], seen[printed{l.Node, l.Text}] = n+1, true
	}
	chosen := slices.Concat(turns...)
	return chosen[:min(len(chosen), most)]
}

// pageLog is a log line in the page.
type pageLog struct {
	Time  int64  `json:"time"`
	Event uint64 `json:"event"`
	Node  string `json:"node"`
	Text  string `json:"text"`
	Gap   int    `json:"gap,omitempty"`
}

func pageLogs(a *artifact.Artifact) []pageLog {
	var out []pageLog
	for i := range a.Logs {
		l := &a.Logs[i]
		out = append(out, pageLog{int64(l.Time), l.Event, artifact.Visible(l.Node), l.Shown(), l.Gap})
	}
	return out
}
