package sockets

import (
	"log"
	"net/http"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"

	coder "github.com/coder/websocket"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/scenario"
)

// TestRoom passes. With WAITS=1, a member that stops reading blocks the room, and the test fails.
func TestRoom(t *testing.T) {
	t.Run("gorilla", search(func(_ *scenario.Scenario, api *scenario.API) { api.Stream("GET /gorilla", "Upgrade: websocket") }))
	t.Run("coder", search(func(_ *scenario.Scenario, api *scenario.API) { api.Stream("GET /coder", "Upgrade: websocket") }))
	t.Run("function", search(func(s *scenario.Scenario, _ *scenario.API) { s.Stream("listen", listen) }))
}

func search(subscribe func(*scenario.Scenario, *scenario.API)) func(*testing.T) {
	waits := os.Getenv("WAITS") != ""
	return func(t *testing.T) {
		scenario.Run(t, faultline.Options{Seeds: 20}, func(w *faultline.World, s *scenario.Scenario) {
			w.GoServer("chat", func(*faultline.Node) {
				log.Fatal(http.ListenAndServe(":80", (&Room{WaitsForMembers: waits}).Handler()))
			})
			w.Faults(nil) // The messages are only in memory.
			api := s.HTTP("http://chat")
			subscribe(s, api)
			api.Step("POST /messages/hello", "")
			api.Read("GET /messages")
		})
	}
}

// listen is a subscriber as a Go function. It could send something before it reads.
func listen(c *scenario.Call, emit func(any)) error {
	conn, _, err := coder.Dial(c.Context, "ws://chat/gorilla", nil)
	if err != nil {
		return err
	}
	defer func() { _ = conn.CloseNow() }()
	for {
		_, message, err := conn.Read(c.Context)
		if err != nil {
			return err
		}
		emit(message)
	}
}

func TestFindsStalledMember(t *testing.T) {
	faultline.ContinueSimulated(t)
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command(self, "-test.v", "-test.run=^TestRoom$")
	cmd.Env = slices.DeleteFunc(os.Environ(), func(v string) bool { return strings.HasPrefix(v, "FAULTLINE_") })
	cmd.Env = append(cmd.Env, "WAITS=1", "FAULTLINE_BUDGET=2s", "FAULTLINE_SHRINK=off", "FAULTLINE_ARTIFACTS=off", "FAULTLINE_PARALLEL=1")
	output, err := cmd.CombinedOutput()
	for _, stream := range []string{"GET /gorilla", "GET /coder", "listen"} {
		if want := stream + " blocks other clients"; err == nil || !strings.Contains(string(output), want) {
			t.Fatalf("the search has ended with the error %v, and must fail with %q:\n%s", err, want, output)
		}
	}
}
