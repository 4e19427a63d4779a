package main

import (
	"fmt"
	"log"
	"net/http"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/docs/examples/scenarios/internal/findings"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/scenario"
)

// serveRefunds has a worker that pays a refund and then removes its job. After a crash between the two, the state is
// right until the job's lease ends.
func serveRefunds(*faultline.Node) {
	go func() {
		for now := range time.Tick(time.Second) {
			if job, err := os.Stat("job"); err == nil && job.ModTime().Before(now) {
				_ = os.Chtimes("job", now, now.Add(time.Minute))
				_, _ = os.MkdirTemp(".", "refund")
				_ = os.Remove("job")
			}
		}
	}()
	log.Fatal(http.ListenAndServe(":80", http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPost {
			_ = os.Mkdir("job", 0o700)
		}
		paid, _ := filepath.Glob("refund*")
		_, _ = fmt.Fprintf(w, `{"paid": %d}`, len(paid))
	})))
}

// TestRefunds is the scenario that the next test runs.
func TestRefunds(t *testing.T) {
	if os.Getenv("BUG") == "" {
		t.Skip("the next test runs it")
	}
	scenario.Run(t, faultline.Options{}, func(w *faultline.World, s *scenario.Scenario) {
		w.GoServer("app", serveRefunds)
		w.Faults(fault.Default().Only(fault.Kill))
		api := s.HTTP("http://app")
		s.Step("sign in", func(*scenario.Call) (any, error) { return "key", nil }).Save("token", "").Prepare()
		api.Header("Authorization", "{{token}}") // no read works before it, which must not put the blame on signing in
		api.Step("POST /refunds", "")
		api.Read("GET /refunds")
	})
}

func TestJobRunsAgainAfterItsLease(t *testing.T) {
	findings.Run(t, "TestRefunds$/call_sites", "BUG=1", untilFirstFinding).Expect(t, true,
		`POST /refunds .*\n.*\n\s+paid in GET /refunds is 2, not 1`)
}
