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

func TestLastWordsAreOfInvolvedNodes(t *testing.T) {
	a := stepDowns(1)
	a.Logs = []artifact.LogLine{{Event: 2, Node: "n1", Text: "retry"}, {Event: 3, Node: "n1", Text: "cannot open \x1b"}, {Time: 1e9, Event: 4, Node: "n1", Text: "retry"},
		{Time: 1e9, Event: 5, Node: "bystander", Text: "healthy"}, {Time: 2e9, Event: 101, Node: "n1", Text: "after the failure"}}
	if got, want := LastWords(a), []string{`0s n1 logs: cannot open \x1b`, "1s n1 logs: retry"}; !slices.Equal(got, want) {
		t.Errorf("the last words are %q, want %q", got, want)
	}
}
