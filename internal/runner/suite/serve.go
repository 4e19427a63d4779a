package suite

import (
	"encoding/json"
	"flag"
	"os"
	"regexp"
	"runtime"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/runner/env"
	"github.com/hmdsefi/faultline/internal/runner/gotest"
	"github.com/hmdsefi/faultline/internal/runner/run"
)

// stdout is where the coordinator reads. A run that was abandoned can leave its own file in [os.Stdout].
var stdout = os.Stdout

// servingTest returns the only test of a process that carries out the searches of a coordinator. See process.go.
func servingTest(s *protocol.Suite, file string, searcher Searcher) testing.InternalTest {
	if env.WorkerOf != "" {
		return searchingTest(s, readJSON[protocol.Search](file), searcher, new(protocol.SearchResult))
	}
	requests := os.Stdin
	return testing.InternalTest{Name: "searches", F: func(t *testing.T) {
		defer run.RelaxGC()() // also between the sweeps
		if flagValue("memprofile") == "" {
			runtime.MemProfileRate = 0
		}
		for {
			if _, err := requests.Read(make([]byte, 1)); err != nil {
				return
			}
			if deadline, ok := t.Deadline(); ok { // RunTests counts from now
				exitIf(flag.Set("test.timeout", max(time.Until(deadline), time.Nanosecond).String()))
			}
			var result protocol.SearchResult
			test := searchingTest(s, readJSON[protocol.Search](file), searcher, &result)
			if !testing.RunTests(regexp.MatchString, []testing.InternalTest{test}) {
				result.Status = protocol.Failed
			}
			send(protocol.Searched, result)
		}
	}}
}

// searchingTest returns the test that carries out a search.
func searchingTest(s *protocol.Suite, search protocol.Search, searcher Searcher, result *protocol.SearchResult) testing.InternalTest {
	if search.BinaryHash != "" {
		gotest.SetBinaryHash(search.BinaryHash)
	}
	return testing.InternalTest{Name: search.Test, F: func(t *testing.T) {
		defer func() {
			result.Status = protocol.Passed
			if t.Skipped() || result.SkippedItself || result.NotSimulated != "" || result.Unselected != "" {
				result.Status = protocol.Skipped
			}
		}()
		searcher(t, s, search, result)
	}}
}

// Tell tells the coordinator of a failure that a search has found. If the process has carried out other searches before,
// the coordinator repeats this search anyway. So the process ends, unless it has coverage or a profile to write.
func Tell(search protocol.Search, f protocol.Failure) {
	if protocol.Debugging == nil {
		send(protocol.Found, f)
	}
	if search.Reused && testing.CoverMode() == "" && flagValue("cpuprofile") == "" {
		os.Exit(1)
	}
}

func send(kind protocol.MessageKind, body any) {
	data, _ := json.Marshal(body) // it has only plain values
	protocol.Send(stdout, kind, string(data))
}

func readJSON[T any](file string) (value T) {
	data, err := os.ReadFile(file)
	exitIf(err)
	exitIf(json.Unmarshal(data, &value))
	return value
}
