package main

import (
	"os"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/scenario"
)

func TestTallyShutdown(t *testing.T) {
	scenario.Run(t, faultline.Options{}, func(w *faultline.World, s *scenario.Scenario) {
		w.Command("tally", ".").Env("TALLY_POLLS=1").Ready(faultline.Listens(8080))
		w.Faults(fault.Rules{{Kind: fault.Terminate, Every: 4 * time.Second, Target: fault.Target{Group: "servers"}}})
		api := s.HTTP("http://tally:8080")
		api.Step("POST /poll", "")
		api.Read("GET /poll")
	})
}

// TestOpenFindings reads a findings.json with the library, and prints what it has read.
func TestOpenFindings(t *testing.T) {
	file := os.Getenv("OLD_FINDINGS")
	if file == "" {
		t.Skip("set OLD_FINDINGS")
	}
	data, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	report, err := artifact.ParseFindings(data, file)
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range report.Findings {
		t.Logf("finding at %s: %s", f.Place(), f.Title)
	}
}
