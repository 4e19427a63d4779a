package timeline

import (
	"fmt"
	"slices"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/internal/human"
)

// maxLogLines is how many log lines a story has.
const maxLogLines = 8

// logs adds the last lines of the nodes that are involved in the failure, or of all nodes if those have
// printed nothing. Each node gets its turn, so that a noisy node does not hide the others.
func (s *story) logs() {
	involved := func(l artifact.LogLine) bool {
		return s.matter[l.Node] || slices.ContainsFunc(s.deeds.all, func(f *deed) bool { return slices.Contains(f.nodes, l.Node) })
	}
	everyone := !slices.ContainsFunc(s.a.Logs, involved)
	var turns [maxLogLines][]int // the last line of each node, the line before that, and so on
	taken := map[string]int{}    // by node
	type printed struct{ node, text string }
	seen := map[printed]bool{}
	for i, l := range slices.Backward(s.a.Logs) {
		n := taken[l.Node]
		if l.Event > s.last || n == maxLogLines || l.Text == "" || seen[printed{l.Node, l.Text}] || !everyone && !involved(l) {
			continue
		}
		turns[n] = append(turns[n], i)
		taken[l.Node], seen[printed{l.Node, l.Text}] = n+1, true
	}
	chosen := slices.Concat(turns[:]...)
	chosen = chosen[:min(len(chosen), maxLogLines)]
	slices.Sort(chosen)
	for _, i := range chosen {
		l := &s.a.Logs[i]
		s.facts = append(s.facts, fact{l.Time, l.Event, fmt.Sprintf("%s logs: %s", l.Node, human.Shorten(l.Shown(), maxFact)), fromLogs})
	}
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
