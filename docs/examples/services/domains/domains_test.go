package main

import (
	"log"
	"net/http"
	"os"
	"testing"

	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/scenario"
	"github.com/hmdsefi/faultline/services/postgres"
)

// No run may raise a false alarm. THOROUGH=1 makes the search complete.
func TestDomains(t *testing.T) {
	if os.Getenv("THOROUGH") == "" {
		t.Setenv("FAULTLINE_BUDGET", "15s")
		scenario.Run(t, faultline.Options{}, setup)
		return
	}
	t.Run("complete search", func(t *testing.T) {
		t.Setenv("FAULTLINE_SITES", "all")
		scenario.Run(t, faultline.Options{}, setup)
	})
	t.Run("seeds", func(t *testing.T) {
		t.Setenv("FAULTLINE_SITES", "off")
		scenario.Run(t, faultline.Options{Seeds: 20}, setup)
	})
}

func setup(w *faultline.World, s *scenario.Scenario) {
	postgres.Add(w, "db", postgres.Options{Migrations: "migrations"})
	w.Commands(2, "app", ".").Env("DATABASE_URL=postgres://db/app?pool_max_conns=3").Ready(faultline.Listens(80))
	w.GoServer("registry", serveRegistry)
	api := s.HTTP("http://app-0", "http://app-1")
	api.Stream("GET /events")
	api.Step("POST /domains?name=example.org", "").Save("domain", "number")
	api.Step("PUT /domains/{{domain}}/contact?mail=owner@example.org", "")
	api.Step("POST /domains/{{domain}}/renewals", "")
	api.Step("POST /domains/{{domain}}/verification", "")
	api.Step("POST /domains/{{domain}}/records?host=www", "").Idempotent()
	api.Step("DELETE /domains/{{domain}}", "")
	api.Read("GET /domains")
	api.Read("GET /domains/{{domain}}/records")
	api.Read("GET /names")
	api.Read("GET /status")
}

func serveRegistry(*faultline.Node) {
	log.Fatal(http.ListenAndServe(":80", http.HandlerFunc(func(http.ResponseWriter, *http.Request) {})))
}
