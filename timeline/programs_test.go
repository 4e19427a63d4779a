package timeline_test

import (
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/timeline"
)

// The views of servers in ordinary Go show requests and answers, connections, the lines that use
// files, where goroutines were started, and where one stalled.
func TestViewsOfPrograms(t *testing.T) {
	a := recorded(t, "accounts")
	text, err := timeline.Text(a, timeline.Options{All: true})
	if err != nil {
		t.Fatal(err)
	}
	causes, err := timeline.Slice(a, 25)
	if err != nil {
		t.Fatal(err)
	}
	var sentences []string
	for i := range causes.Steps {
		for j := range causes.Steps[i].Records {
			sentences = append(sentences, timeline.Sentence(&causes.Steps[i].Records[j]))
		}
	}
	for view, c := range map[string]struct {
		text  string
		parts []string
	}{
		"the timeline": {string(text), []string{
			"← n2 data #3 after 3.632ms: POST /accounts/n1.watched?amount=1&id=c1-4a",
			"→ n2 data #3: 200 OK to POST /accounts/n1.watched?amount=1&id=c1-4a",
			"connection n2→n1:80 #1 accepted",
			"writes 59 bytes to data/accounts/log.new at 0 (store.go:137)",
			"goroutines run: main, server.go:42",
			"stalls for 8.192ms at store.go:170 (goroutine started at server.go:42)",
		}},
		"the story": {strings.Join(timeline.Story(a), "\n"), []string{
			"n3 → n1  POST /accounts/n1.watched?amount=1&id=c3-5a",
			"0.200s  n1       goroutine (server.go:42) stalls for 8.19ms at store.go:170",
		}},
		"the causes": {strings.Join(sentences, "\n"), []string{
			"n1 receives POST /accounts/n1.watched?amount=1&id=c1-4a from n2",
			"n1 sends 200 OK to POST /accounts/n1.watched?amount=1&id=c1-4a to n2",
			"n1: connection n2→n1:80 #1 accepted",
			"n1 has synced data/accounts/log.new (operations: 1) (store.go:211)",
			"the goroutine of n1 started at server.go:42 stalls for 8.192ms at store.go:170",
		}},
	} {
		for _, part := range c.parts {
			if !strings.Contains(c.text, part) {
				t.Errorf("%s lacks %q", view, part)
			}
		}
	}
	if causes.Interleavings != 1 || len(causes.About) != 2 {
		t.Errorf("the causes include %d interleavings and the operations %v, want one and two", causes.Interleavings, causes.About)
	}
}
