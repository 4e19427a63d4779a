package workload_test

import (
	"io"
	"log"
	"net/http"
	"strings"
	"sync"
	"testing"

	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/workload"
)

// This store pushes each write to its peers once. The test finds that a replica never gets a write that it has missed.
// The servers are functions here. To run a main package, use [faultline.World.Commands].
func Example() {
	replica := func(n *faultline.Node) {
		var values sync.Map
		http.HandleFunc("PUT /kv/{key}", func(_ http.ResponseWriter, r *http.Request) {
			value, _ := io.ReadAll(r.Body)
			values.Store(r.PathValue("key"), value)
			for _, peer := range []string{"n1", "n2", "n3"} {
				if peer != n.Name() && !r.URL.Query().Has("pushed") {
					push, _ := http.NewRequest(http.MethodPut, "http://"+peer+r.URL.Path+"?pushed", strings.NewReader(string(value)))
					go http.DefaultClient.Do(push) //nolint:errcheck // that is the bug
				}
			}
		})
		http.HandleFunc("GET /kv/{key}", func(w http.ResponseWriter, r *http.Request) {
			if value, ok := values.Load(r.PathValue("key")); ok {
				_, _ = w.Write(value.([]byte))
			}
		})
		log.Fatal(http.ListenAndServe(":80", nil))
	}

	_ = func(t *testing.T) { // in your code: func TestStore(t *testing.T)
		faultline.Run(t, faultline.Options{}, func(w *faultline.World) {
			w.GoServers(3, replica)
			inMemory := workload.Options{Level: workload.Eventual, Without: workload.Persistence}
			workload.Add(w, inMemory, workload.HTTP{}.Keys("PUT /kv/{key}", "GET /kv/{key}"))
		})
	}
}

// One test can have several workloads. This operator also moves the leadership, and removes a member for a while.
func ExampleAdmin() {
	api := workload.HTTP{Port: 8080, Refusals: []int{http.StatusMisdirectedRequest}}
	post := func(path string) func(workload.Call, string) error {
		return func(c workload.Call, target string) error {
			_, err := api.Send(c, "POST "+path+target)
			return err
		}
	}
	_ = func(w *faultline.World) { // the setup for Run, after its servers
		workload.Add(w, workload.Options{},
			api.Keys("PUT /kv/{key}", "GET /kv/{key}", "DELETE /kv/{key}", "PUT /kv/{key}?if={old}"),
			api.Log("POST /events", "GET /events"),
			workload.Admin{Name: "transfer", Do: post("/transfer/")},
			workload.Admin{Name: "remove", Do: post("/remove/"), Undo: post("/add/")},
		)
	}
}
