package main

import (
	"fmt"
	"log"
	"net/http"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/docs/examples/scenarios/internal/findings"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/scenario"
)

// serveSeat gives one seat to whoever asks first. With a bug, a second user can overwrite the first user.
func serveSeat(hasBug bool) {
	var mu sync.Mutex
	var holder string
	var took time.Duration // it is 0 unless something stalls, and must raise no alarm
	currentHolder := func() string {
		mu.Lock()
		defer mu.Unlock()
		return holder
	}
	log.Fatal(http.ListenAndServe(":80", http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		began := time.Now()
		seen := currentHolder()
		mu.Lock()
		defer mu.Unlock()
		switch {
		case r.Method == http.MethodGet:
			_, _ = fmt.Fprintf(w, `{"holder": %q, "took": %d}`, holder, took.Milliseconds())
		case r.Method == http.MethodDelete:
			holder = ""
		case seen != "", holder != "" && !hasBug:
			w.WriteHeader(http.StatusConflict)
		default:
			holder, took = r.FormValue("user"), time.Since(began)
		}
	})))
}

// TestSeat is a scenario that the other tests run, at the addresses in the variable REPLICAS.
func TestSeat(t *testing.T) {
	replicas, hasBug := strings.Fields(os.Getenv("REPLICAS")), os.Getenv("BUG") != ""
	if len(replicas) == 0 {
		t.Skip("the other tests run it")
	}
	scenario.Run(t, faultline.Options{Seeds: 1}, func(w *faultline.World, s *scenario.Scenario) {
		w.GoServer("app", func(*faultline.Node) { serveSeat(hasBug) })
		w.Faults(nil)
		api := s.HTTP(replicas[0], replicas[1:]...)
		api.Step("POST /seat?user=first", "")
		api.Step("DELETE /seat", "")
		api.Step("POST /seat?user=second", "")
		api.Read("GET /seat")
	})
}

// The state is that of an order in which one user is refused. Only the answers show the bug.
func TestTwoUsersGetOneSeat(t *testing.T) {
	findings.Run(t, "TestSeat", "REPLICAS=http://app", "FAULTLINE_SITES=all").Expect(t, false,
		"tried: 6 pairs", "vary without faults: took in GET /seat\n")
	findings.Run(t, "TestSeat", "REPLICAS=http://app", "FAULTLINE_SITES=all", "BUG=1").Expect(t, true,
		`both have succeeded\s+compared with an order in which POST /seat\?user=\w+ succeeds`)
}

func TestSecondReplicaMustWork(t *testing.T) {
	findings.Run(t, "TestSeat", "REPLICAS=http://app http://app:81").Expect(t, true, `refused.* from the replica`)
}
