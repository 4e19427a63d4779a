package main

import (
	"log"
	"net/http"
	"net/url"
	"os"
	"testing"

	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/scenario"
)

// No run may raise a false alarm. THOROUGH=1 makes the search complete.
func TestForum(t *testing.T) {
	if os.Getenv("THOROUGH") == "" {
		t.Setenv("FAULTLINE_BUDGET", "2s")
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
	w.Command("forum", ".").Ready(faultline.Listens(80))
	w.GoServer("blog", serveBlog)
	author, reader := s.HTTP("http://forum"), s.HTTP("http://forum")
	author.Form("POST /sessions", url.Values{"user": {"author"}}).Prepare()
	reader.Form("POST /sessions", url.Values{"user": {"reader"}}).Prepare()
	author.Form("POST /threads", url.Values{"title": {"Tea & cake"}}).Save("thread", "header:Location")
	reader.Form("POST /threads", url.Values{"title": {"Coffee"}})
	reader.Form("POST {{thread}}/replies", url.Values{"text": {"Yes, please"}})
	author.Form("POST {{thread}}/extend", nil)
	author.Form("POST {{thread}}/preview", url.Values{"link": {"http://blog/"}})
	author.Form("POST {{thread}}/delete", nil)
	reader.Read("GET /")
	reader.Read("GET {{thread}}")
	reader.Read("GET /titles")
	reader.Read("GET /metrics")
}

func serveBlog(*faultline.Node) {
	log.Fatal(http.ListenAndServe(":80", http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "image/png")
	})))
}
