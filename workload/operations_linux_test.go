package workload_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/workload"
)

// addWebFleet adds a fleet of ordinary programs, and returns its workloads. Each process gets a check, which can fail a request.
func addWebFleet(w *faultline.World, b blueprint, newCheck func() func(context.Context) error) []workload.Workload {
	f := newFleet(w, b)
	program := func(version string) func(*faultline.Node) {
		return func(n *faultline.Node) {
			found, _ := os.ReadFile("/data")
			f.start(n.Name(), version, string(found), saveFile)
			_ = http.ListenAndServe(":8080", f.handler(n.Name(), newCheck()))
		}
	}
	servers := w.GoServers(len(f.members), program("v1"))
	f.watch(servers)
	if b.hasV2 {
		w.GoVersion("v2", program("v2"), servers...)
	}
	web := workload.HTTP{Port: 8080, Refusals: []int{http.StatusConflict}}
	workloads := []workload.Workload{web.Keys("PUT /put?key={key}", "GET /get?key={key}")}
	for i := range b.spares {
		w.GoSpare(fmt.Sprint("s", i+1), program("v1"))
	}
	if b.spares > 0 {
		workloads = append(workloads, web.Members("POST /add?server={server}", "POST /remove?server={server}"))
	}
	return workloads
}

// saveFile replaces the file of a server in one step.
func saveFile(content string) error {
	file, err := os.Create("/new")
	if err != nil {
		return err
	}
	_, err = file.WriteString(content)
	err = errors.Join(err, file.Sync(), os.Rename("/new", "/data"))
	return errors.Join(err, file.Sync(), file.Close()) // the second sync commits the new name
}

func (f *fleet) handler(name string, check func(context.Context) error) http.HandlerFunc {
	return func(out http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		if err = errors.Join(err, check(r.Context())); err != nil {
			http.Error(out, err.Error(), http.StatusBadGateway)
			return
		}
		c := command{Do: r.URL.Path[1:], Key: r.FormValue("key"), Value: string(body) + r.FormValue("server")}
		if result := f.serve(name, c); result.Failure != "" {
			http.Error(out, result.Failure, http.StatusInternalServerError)
		} else {
			respond(out, c, result)
		}
	}
}

func noCheck() func(context.Context) error { return func(context.Context) error { return nil } }

// reachesPeers returns the check of a server that needs two of the three servers for each request. With the bug, it looks
// their addresses up only once.
func reachesPeers(keepsAddresses bool) func() func(context.Context) error {
	return func() func(context.Context) error {
		peers := []string{"n1", "n2", "n3"}
		for i, peer := range peers {
			if found, err := net.LookupHost(peer); err == nil && keepsAddresses {
				peers[i] = found[0]
			}
		}
		return func(ctx context.Context) error {
			var failures []error
			for _, peer := range peers {
				conn, err := (&net.Dialer{Timeout: 50 * time.Millisecond}).DialContext(ctx, "tcp", peer+":8080")
				if err == nil {
					err = conn.Close()
				}
				if err != nil {
					failures = append(failures, err)
				}
			}
			if len(failures) < 2 {
				return nil
			}
			return errors.Join(failures...)
		}
	}
}

func TestOperationsOverHTTP(t *testing.T) {
	if testing.Short() {
		t.Skip("builds a test binary with the simulated runtime")
	}
	faultline.ContinueSimulated(t)
	run := func(c fleetTest, newCheck func() func(context.Context) error) {
		t.Run(c.name, func(t *testing.T) {
			c.run(t, 4, func(w *faultline.World, b blueprint) []workload.Workload { return addWebFleet(w, b, newCheck) })
		})
	}
	for _, c := range operationTests {
		run(c, noCheck)
	}
	run(fleetTest{"new address", blueprint{}, survives(workload.NewAddress), ""}, reachesPeers(false))
	run(fleetTest{"old address is kept", blueprint{}, survives(workload.NewAddress), recovers}, reachesPeers(true))
}
