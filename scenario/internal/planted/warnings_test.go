package planted

import (
	"context"
	"net/http"
	"os"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/scenario"
)

// droppedFileError confirms a write that has failed.
func droppedFileError() service {
	return service{
		faults: []fault.Kind{fault.FileError},
		routes: func(a *app) {
			a.change("POST /", func() {
				_ = os.Mkdir("posted", 0o700)
				if dir, err := os.Open("."); err == nil {
					_, _ = dir.Sync(), dir.Close()
				}
			})
			a.HandleFunc("POST /ping", func(http.ResponseWriter, *http.Request) {})
			a.show("GET /", func() any { _, err := os.Stat("posted"); return object{"posted": err == nil} })
		},
		steps: func(s *scenario.Scenario, api *scenario.API) {
			postAndGet(s, api)
			api.Step("POST /ping", "")
		},
		bug: `POST / is confirmed`,
	}
}

func TestWarningsHaveALineAndAReplay(t *testing.T) {
	s := droppedFileError()
	s.hasDefaultFaults, s.bug = true, ""
	s.fixed = `WARNING: the service mishandles .*POST / is confirmed.*; see warnings_test.go:\d+, during POST / .*\n.*replay: .*SEED=\S+:calls:(?s:.*)` +
		`WARNING: no read can see .*POST /ping; see warnings_test.go:\d+\n.*replay: `
	s.check(t)
}

// Each run leaks that goroutine, so no fault is its reason.
func TestWarningOfEveryRunBlamesNoFault(t *testing.T) {
	s := asksProvider(fault.TryLater, func(*app) {
		go func() { <-make(chan int) }()
		_ = askWith(context.Background())
	}, "")
	if s.searchesHere(t) {
		return
	}
	if output := expect(t, "fixed", `goroutine leak`); strings.Contains(output, "it begins during") {
		t.Errorf("the warning has the step of a fault:\n%s", output)
	}
}
