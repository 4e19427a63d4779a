package timeline

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/kernel"
)

// stepDowns returns a shrunk run in which count faults have killed n1 and stepped its clock.
func stepDowns(count int) *artifact.Artifact {
	var records []kernel.Record
	text := func(key, value string) kernel.Attr {
		return kernel.Attr{Key: key, Type: kernel.AttrString, Text: value}
	}
	for event := uint64(1); event <= uint64(count); event++ {
		fire := []kernel.Attr{text("fault", fmt.Sprint("f", event)), text("kind", "clock-step-down"), text("nodes", "n1")}
		records = append(records, kernel.Record{Index: 2 * event, Event: event, Kind: "fault/fire", Attrs: fire},
			kernel.Record{Index: 2*event + 1, Event: event, Kind: "node/kill", Node: "n1"})
	}
	report := &artifact.Report{Variant: artifact.ShrunkVariant, Failure: &artifact.Failure{Kind: "final", Check: "c", Event: 100}}
	return artifact.InMemory(report, nil, nil, slices.Values(records))
}

func TestShrunkStoryHasAllFaultsAndTheirKills(t *testing.T) {
	story := strings.Join(Story(stepDowns(6)), "\n")
	if strings.Count(story, "clock-step-down on n1: it killed n1") != 6 || strings.Contains(story, "probably matter") {
		t.Errorf("the story is\n%s", story)
	}
}

func TestLogLinesAreOfInvolvedNodes(t *testing.T) {
	a := stepDowns(1)
	a.Logs = []artifact.LogLine{{Node: "bystander", Text: "healthy"}, {Event: 2, Node: "n1", Text: "retry"}, {Event: 3, Node: "n1", Text: "cannot open \x1b"}, {Time: 1e9, Event: 4, Node: "n1", Text: "retry"},
		{Time: 1e9, Event: 5, Node: "caller", Text: "n1 is gone"}, {Time: 2e9, Event: 101, Node: "n1", Text: "after the failure"}}
	got := slices.DeleteFunc(Story(a), func(line string) bool { return !strings.Contains(line, " logs: ") })
	if want := []string{`0s n1 logs: cannot open \x1b`, "1s n1 logs: retry", "1s caller logs: n1 is gone"}; !slices.Equal(got, want) {
		t.Errorf("the log lines are %q, want %q", got, want)
	}
}

// A story with much of everything fits on a screen, and keeps what the run needs and the last lines.
func TestShrunkStoryIsShort(t *testing.T) {
	a := stepDowns(12)
	for i := range 20 {
		a.Logs = append(a.Logs, artifact.LogLine{Event: 50, Node: "n1", Text: fmt.Sprint("line ", i)})
	}
	story := StoryWith(a, StoryOptions{Decisions: []Decision{{Text: "message 3 from n1 to n2 is lost"}}})
	text := strings.Join(story, "\n")
	if len(story) != maxLines+1 || strings.Count(text, "clock-step-down") != 12 || !strings.Contains(text, "message 3") || !strings.Contains(text, "line 19") {
		t.Errorf("the story is\n%s", text)
	}
}

func TestStoryLeavesOutTCP(t *testing.T) {
	segment := func(kind, http string) *kernel.Record {
		return &kernel.Record{Kind: "net/deliver", Attrs: []kernel.Attr{{Key: "type", Type: kernel.AttrString, Text: "*stream.segment"},
			{Key: "kind", Type: kernel.AttrString, Text: kind}, {Key: "http", Type: kernel.AttrString, Text: http}}}
	}
	for _, r := range []*kernel.Record{segment("fin", ""), segment("data", ""), {Kind: "stream/open"}, {Kind: "stream/reset"}} {
		if weight(r) != 0 {
			t.Errorf("a story can have %+v", r)
		}
	}
	for _, r := range []*kernel.Record{segment("data", "GET /"), {Kind: "stream/refuse"}} {
		if weight(r) == 0 {
			t.Errorf("a story cannot have %+v", r)
		}
	}
}

// Later transactions do not push out those on the table that the failure is about.
func TestStoryPrefersTablesOfTheFailure(t *testing.T) {
	var steps sqlSteps
	for i := range 30 {
		table := "receipts"
		if i == 0 {
			table = "entries"
		}
		number := kernel.Attr{Key: "transaction", Type: kernel.AttrInt, Num: int64(i)}
		steps.add(&kernel.Record{Kind: "sql/statement", Attrs: []kernel.Attr{number, {Key: "text", Type: kernel.AttrString, Text: "INSERT INTO " + table}}})
		steps.add(&kernel.Record{Kind: "sql/commit", Attrs: []kernel.Attr{number}})
	}
	if got := steps.last(sayingsOf("SELECT request FROM entries")); len(got) != 2 || get(&got[0], "text") != "INSERT INTO entries" {
		t.Errorf("the story has %+v", got)
	}
	if got := steps.last(sayingsOf("a request has failed")); len(got) != maxSQLSteps {
		t.Errorf("without a table in the message, the story has %d records", len(got))
	}
}

func TestLogLineIsBetweenSignalAndExit(t *testing.T) {
	records := []kernel.Record{{Index: 1, Event: 1, Time: 1, Kind: "go/signal", Node: "n1"}, {Index: 2, Event: 1, Time: 1, Kind: "go/exit", Node: "n1"}}
	a := artifact.InMemory(&artifact.Report{Failure: &artifact.Failure{Kind: "final", Check: "c", Event: 2}}, nil, nil, slices.Values(records))
	a.Logs = []artifact.LogLine{{Time: 1, Event: 1, Node: "n1", Text: "shutting down"}}
	if story := Story(a); len(story) != 4 || !strings.Contains(story[1], "shutting down") || !strings.Contains(story[2], "exits") {
		t.Errorf("the story is %q", story)
	}
}
