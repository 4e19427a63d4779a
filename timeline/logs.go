package timeline

import (
	"regexp"
	"strings"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/kernel"
)

// lastOutput is how many lines the story has of a program that exits.
const lastOutput = 3

// outputState is what the story follows of a program's output.
type outputState struct {
	last    []*entry       // lines of this boot
	banners map[string]int // the first boot that has printed a line while it started, by shape
}

var (
	// logDate begins a line of most loggers. A step has its own time.
	logDate  = regexp.MustCompile(`^(\d{4}[/-]\d\d[/-]\d\d[ T]\d\d:\d\d:\d\d\S*|time=\S+|\d?\d:\d\d[AP]M) +`)
	jsonDate = regexp.MustCompile(`^\{"time":"[^"]*",`)
)

// readLogs adds the log lines up to an event. A line that a program prints at each boot, or during its first
// boot, belongs to that boot: the story has it only as the last output of the program.
func (s *story) readLogs(event uint64) {
	for ; len(s.logs) > 0 && s.logs[0].Event <= event; s.logs = s.logs[1:] {
		l := &s.logs[0]
		if strings.TrimSpace(l.Text) == "" {
			continue
		}
		text := jsonDate.ReplaceAllString(logDate.ReplaceAllString(l.Shown(), ""), "{")
		text = human.Shorten(strings.TrimRight(text, " "), maxValue)
		e := s.add(&kernel.Record{Time: l.Time, Event: l.Event, Node: l.Node}, artifact.StepLog, remark, text)
		shape := e.shape()
		n := s.node(l.Node)
		o := &n.output
		if !n.serving && o.banners[shape] == 0 && len(o.banners) < maxChanges {
			o.banners[shape] = l.Boot
		}
		repeated := !n.serving && o.banners[shape] < l.Boot
		if repeated || e.flow != nil && e.flow.boot == 1 && s.a.Report.Run.Nodes != 1 && !e.named {
			e.role = attached
		}
		o.last = append(o.last[max(len(o.last)-lastOutput+1, 0):], e)
	}
}

// finishLogs gives the story the last output of the programs that never get to serve a request.
func (s *story) finishLogs() {
	for _, n := range s.nodes {
		for _, e := range n.output.last {
			if !n.serving && n.crashed == 0 {
				e.role = remark
			}
		}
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
