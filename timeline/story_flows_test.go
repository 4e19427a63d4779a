package timeline_test

import (
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/kernel/fact"
	"github.com/hmdsefi/faultline/timeline"
)

var (
	firstHandler  = fact.Goroutine{Number: 5, Started: "server.go:9"}
	secondHandler = fact.Goroutine{Number: 6, Started: "server.go:9"}
	worker        = fact.Goroutine{Number: 2, Started: "worker.go:3"}
)

// twoRequests is a tale in which app serves two orders, and has a worker from its boot. The first handler may wake it.
func twoRequests(wakesWorker bool) *tale {
	l := &tale{shrunk: true, goroutine: worker}
	l.boot("app", 1)
	l.turns("app")
	for i, g := range []fact.Goroutine{firstHandler, secondHandler} {
		l.say("c1", "timer")
		l.goroutine = fact.Goroutine{}
		l.send("c1", "app", []string{"POST /first/x7", "POST /second/x7"}[i])
		l.goroutine = g
		if l.turns("app"); wakesWorker && g == firstHandler {
			l.also("app", "go/turns", fact.Ran.Attr([]fact.Goroutine{worker}))
		}
	}
	return l
}

// joinEvents makes one event of the records from a place on, except the last record.
func (t *tale) joinEvents(from int) {
	for i := from; i < len(t.records)-1; i++ {
		t.records[i].Event = t.records[from].Event
	}
}

// stepWith returns the first step that begins with a text.
func stepWith(t *testing.T, l *tale, text string) artifact.Step {
	t.Helper()
	steps := timeline.StorySteps(l.artifact("", "x7 is wrong"), timeline.StoryOptions{})
	for _, s := range steps {
		if strings.HasPrefix(s.Text, text) {
			return s
		}
	}
	t.Fatalf("the story lacks %q:\n%s", text, strings.Join(timeline.StoryLines(steps), "\n"))
	return artifact.Step{}
}

// The goroutine says to which request a call belongs. The order of events does not.
func TestStoryFollowsGoroutines(t *testing.T) {
	for name, c := range map[string]struct {
		caller     fact.Goroutine
		afterTimer bool   // or else the second handler wakes the caller
		want       string // the request whose flow has the call; empty for neither
	}{
		"a handler that has slept":        {firstHandler, true, "POST /first"},
		"a handler that has got its lock": {firstHandler, false, "POST /first"},
		"a worker that a handler wakes":   {worker, false, "POST /second"},
		"a worker that ticks":             {worker, true, ""},
	} {
		t.Run(name, func(t *testing.T) {
			l := twoRequests(!c.afterTimer)
			l.goroutine = c.caller
			began := len(l.records)
			if c.afterTimer {
				l.say("app", "timer")
			}
			l.send("app", "bank", "POST /charge/x7")
			l.joinEvents(began)
			call := stepWith(t, l, "POST /charge")
			for _, request := range []string{"POST /first", "POST /second"} {
				if got := stepWith(t, l, request).Flow == call.Flow; got != (request == c.want) {
					t.Errorf("the call belongs to %s: %v", request, got)
				}
			}
		})
	}
}

// A handler gets the next request on its connection while another request of its last flow still waits.
func TestStoryFollowsAHandlerToItsNextRequest(t *testing.T) {
	l := &tale{shrunk: true}
	serve := func(request string, handler fact.Goroutine) {
		l.goroutine = fact.Goroutine{}
		l.send("c1", "app", request)
		l.goroutine = handler
	}
	l.say("c1", "timer")
	serve("GET /slow", firstHandler)
	l.turns("app")
	serve("GET /quick", secondHandler)
	l.turns("app")
	l.send("app", "c1", "200 OK to GET /quick")
	l.say("c1", "timer")
	serve("POST /next/x7", secondHandler)
	l.send("app", "bank", "POST /charge/x7")
	if stepWith(t, l, "POST /charge").Flow != stepWith(t, l, "POST /next").Flow {
		t.Error("the call belongs to the handler's earlier request")
	}
}

// In a race, each handler has its own lifeline, although one go statement has started both.
func TestStoryNamesHandlers(t *testing.T) {
	l := twoRequests(false)
	stall := fact.Switch{Goroutine: firstHandler, Stall: 1e9, Text: "stalls for 1s"}
	l.say("app", "go/turns", str("interleaving", "words"), fact.Switches.Attr([]fact.Switch{stall}))
	l.send("app", "c1", "200 OK to POST /second/x7")
	for text, want := range map[string]string{"POST /first": "5 (server.go:9)", "POST /second": "6 (server.go:9)"} {
		if got := stepWith(t, l, text).ToGoroutine; got != want {
			t.Errorf("%s goes to goroutine %q, want %q", text, got, want)
		}
	}
}
