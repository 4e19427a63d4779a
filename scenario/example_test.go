package scenario_test

import (
	"fmt"
	"log"
	"net/http"
	"net/url"
	"sync/atomic"
	"testing"

	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/scenario"
)

// This test finds a lost update: two votes at once count as one.
// The server is a function here. To run a main package, use [faultline.World.Command].
func ExampleRun() {
	poll := func(*faultline.Node) {
		var votes atomic.Int64
		mux := http.NewServeMux()
		mux.HandleFunc("POST /votes", func(http.ResponseWriter, *http.Request) {
			count := votes.Load()
			votes.Store(count + 1)
		})
		mux.HandleFunc("GET /votes", func(w http.ResponseWriter, _ *http.Request) {
			_, _ = fmt.Fprintf(w, `{"votes": %d}`, votes.Load())
		})
		log.Fatal(http.ListenAndServe(":80", mux))
	}

	_ = func(t *testing.T) { // in your code: func TestPoll(t *testing.T)
		scenario.Run(t, faultline.Options{}, func(w *faultline.World, s *scenario.Scenario) {
			w.GoServer("poll", poll)
			w.Faults(nil) // the votes are only in memory, so try no crashes
			api := s.HTTP("http://poll")
			api.Step("POST /votes", "")
			api.Read("GET /votes")
		})
	}
}

// Later requests use the token and the ID from earlier answers.
func ExampleStep_Save() {
	_ = func(_ *faultline.World, s *scenario.Scenario) { // the setup for Run
		api := s.HTTP("http://shop:8080")
		api.Step("POST /login", `{"user": "owner"}`).Save("token", "token").Prepare()
		api.Header("Authorization", "Bearer {{token}}")
		api.Step("POST /orders", `{"item": "tea"}`).Save("order", "id")
		api.Step("POST /orders/{{order}}/pay", "").Once()
		api.Read("GET /orders")
	}
}

// The form has a hidden CSRF token. Cookies are kept, as in a browser.
func ExampleAPI_Form() {
	_ = func(_ *faultline.World, s *scenario.Scenario) { // the setup for Run
		browser := s.HTTP("http://forum:8080")
		browser.Step("GET /topics/new", "").Save("csrf", "form:csrf").Prepare()
		browser.Form("POST /topics", url.Values{"title": {"Hello"}, "csrf": {"{{csrf}}"}})
		browser.Read("GET /topics")
	}
}

// The fake's requests are compared too, so a second charge is a finding.
func ExampleScenario_Fake() {
	_ = func(_ *faultline.World, s *scenario.Scenario) { // the setup for Run
		s.Fake("pay.example.com", http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			_, _ = fmt.Fprint(w, `{"status": "paid"}`)
		}))
		api := s.HTTP("http://shop:8080")
		api.Step("POST /orders", `{"item": "tea"}`)
		api.Read("GET /orders")
	}
}
