package main

import (
	"encoding/json"
	"log"
	"net/http"
	"os"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/docs/examples/scenarios/internal/findings"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/scenario"
)

// serveProfile has the same bug in two handlers. Each reads the profile, and later writes all of it back.
func serveProfile(*faultline.Node) {
	read := func() map[string]bool {
		profile := map[string]bool{}
		data, _ := os.ReadFile("profile")
		_ = json.Unmarshal(data, &profile)
		return profile
	}
	set := func(profile map[string]bool, field string) {
		profile[field] = true
		data, _ := json.Marshal(profile)
		f, _ := os.CreateTemp(".", "")
		_, _ = f.Write(data)
		_ = f.Close()
		_ = os.Rename(f.Name(), "profile")
	}
	mux := http.NewServeMux()
	mux.HandleFunc("PUT /{field}", func(_ http.ResponseWriter, r *http.Request) {
		profile := read()
		set(profile, r.PathValue("field"))
	})
	mux.HandleFunc("POST /verify", func(http.ResponseWriter, *http.Request) {
		profile := read()
		set(profile, "verified")
	})
	mux.HandleFunc("GET /", func(w http.ResponseWriter, _ *http.Request) { _ = json.NewEncoder(w).Encode(read()) })
	log.Fatal(http.ListenAndServe(":80", mux))
}

// TestProfile is the scenario that the next test runs.
func TestProfile(t *testing.T) {
	if os.Getenv("BUG") == "" {
		t.Skip("the next test runs it")
	}
	scenario.Run(t, faultline.Options{Seeds: 1}, func(w *faultline.World, s *scenario.Scenario) {
		w.GoServer("app", serveProfile)
		w.Faults(nil)
		api := s.HTTP("http://app")
		api.Step("PUT /public", "")
		api.Step("PUT /dark", "")
		api.Step("POST /verify", "")
		api.Read("GET /")
	})
}

// Three pairs fail in two ways each. The second handler fails only in pairs in which the first handler fails too.
func TestTwoHandlersAreTwoFindings(t *testing.T) {
	result := findings.Run(t, "TestProfile", "BUG=1", "FAULTLINE_SITES=all")
	result.Expect(t, true, `finding 2.*POST /verify at once leave (public|dark) wrong in GET /`)
	if strings.Contains(result.Output, "finding 3") || strings.Count(result.Output, "also: ") != 4 {
		t.Errorf("want two findings with six failures:\n%s", result.Output)
	}
}
