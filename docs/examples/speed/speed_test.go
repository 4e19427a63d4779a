package speed

import (
	"context"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simnet/stream"
)

// clients is how many there are, and servers too.
const clients = 3

// think waits between two operations of a client.
func think(c *faultline.Client) { c.Sleep(time.Duration(c.Rand().IntN(40)) * time.Millisecond) }

// ordinary is the service on net/http and package os.
func ordinary(w *faultline.World) {
	w.GoServers(3, func(*faultline.Node) {
		log.SetOutput(io.Discard)
		serve(nil)
	})
	addClients(w)
}

// addClients adds the clients of the service on net/http.
func addClients(w *faultline.World) {
	for i := range clients {
		w.GoClient(fmt.Sprint("c", i+1), func(c *faultline.Client) {
			client := &http.Client{Timeout: time.Second}
			for range c.Operations() {
				think(c)
				op := c.Invoke("add", nil)
				if sum, err := post(client, fmt.Sprintf("http://n%d/add", 1+c.Rand().IntN(3))); err != nil {
					op.Unknown(err.Error())
				} else {
					op.OK(sum)
				}
			}
		})
	}
}

// withFaults adds the default faults of ordinary programs to either system. No seed leaves out faults, because
// that would let only the ordinary programs do more work.
func withFaults(system func(w *faultline.World)) func(w *faultline.World) {
	return func(w *faultline.World) {
		system(w)
		w.Faults(fault.Default().ForPrograms().Unthinned())
	}
}

// callbacks is the same service on the API of faultline.
func callbacks(w *faultline.World) {
	w.Streams(stream.Config{})
	w.Servers(3, func(n *faultline.Node) kernel.Handler { return &callbackServer{node: n} })
	for i := range clients {
		w.Client(fmt.Sprint("c", i+1), func(c *faultline.Client) {
			client := callbackClient{c, map[string]*stream.Conn{}}
			for range c.Operations() {
				think(c)
				op := c.Invoke("add", nil)
				if sum, err := client.post(fmt.Sprint("n", 1+c.Rand().IntN(3))); err != nil {
					op.Unknown(err.Error())
				} else {
					op.OK(sum)
				}
			}
		})
	}
}

// operations runs a system and returns how many operations have succeeded.
func operations(t testing.TB, seed uint64, system func(w *faultline.World)) (ok int) {
	out, err := faultline.Once(faultline.Options{}, seed, system)
	if err != nil || out.Failure != nil {
		t.Fatal(err, out.Failure)
	}
	for _, op := range out.World.History().Operations() {
		if op.Output != nil {
			ok++
		}
	}
	return ok
}

// TestSameLoad demands that both systems do about the same work, without which their speed
// says nothing.
func TestSameLoad(t *testing.T) {
	if testing.Short() {
		t.Skip("builds a test binary with the simulated runtime")
	}
	faultline.ContinueSimulated(t)
	a, b := operations(t, 1, ordinary), operations(t, 1, callbacks)
	if a < 1000 || a > b*11/10 || b > a*11/10 {
		t.Errorf("%d operations in ordinary Go and %d with callbacks", a, b)
	}
}

// BenchmarkPair compares the systems. It needs the simulated runtime, which a benchmark
// cannot ask for:
//
//	go run ./cmd-faultline/faultline warm -o speed.test ./docs/examples/speed
func BenchmarkPair(b *testing.B) {
	// Ours is the service in ordinary Go, and base with callbacks.
	b.Run("http-seed", func(b *testing.B) {
		b.Run("ours", func(b *testing.B) { seeds(b, withFaults(ordinary)) })
		b.Run("base", func(b *testing.B) { seeds(b, withFaults(callbacks)) })
	})
	// The same requests in the simulation and in a synctest bubble.
	b.Run("http-request", func(b *testing.B) {
		b.Run("ours", func(b *testing.B) { measure(b, simulated) })
		b.Run("base", func(b *testing.B) { measure(b, bubble) })
	})
	b.Run("json-encoding", jsonEncoding)
	b.Run("schedules", schedules)
	b.Run("equal-load/ours", mesh{nodes: 500, duration: 20 * time.Second}.perEvent)
	b.Run("equal-load/base", mesh{nodes: 50, duration: 20 * time.Second, extraClients: 9}.perEvent)
	b.Run("long-run/ours", mesh{nodes: 5, duration: 1000 * time.Second}.perRun)
	b.Run("long-run/base", mesh{nodes: 5, duration: 100 * time.Second}.perRun)
	b.Run("failure-long", failing{longFailure, time.Millisecond}.compare)
	b.Run("failure-short", failing{shortFailure, time.Millisecond}.compare)
	b.Run("shrink-long", failing{longFailure, 5 * time.Second}.compare)
	b.Run("shrink-short", failing{shortFailure, 5 * time.Second}.compare)
	b.Run("file-memory", fileMemory)
	b.Run("log-capture", logCapture)
	b.Run("workers-cpu", workersCPU)
	b.Run("workers-time/ours", twoWorkers.realTime)
	b.Run("workers-time/base", twoShards.realTime)
}

// seeds measures the processor time of a seed.
func seeds(b *testing.B, system func(w *faultline.World)) {
	operations(b, 0, system)
	began, seed := cpuTime(), uint64(0)
	for b.Loop() {
		seed++
		operations(b, seed, system)
	}
	b.ReportMetric(float64(cpuTime()-began)/float64(b.N), "cpu-ns/op")
}

// measure measures the processor time of a request.
func measure(b *testing.B, run func(b *testing.B, requests int)) {
	const requests = 2000
	run(b, requests)
	began := cpuTime()
	for b.Loop() {
		run(b, requests)
	}
	b.ReportMetric(float64(cpuTime()-began)/float64(b.N)/requests, "cpu-ns/op")
}

// answerOK is a server without files.
func answerOK(w http.ResponseWriter, _ *http.Request) { _, _ = fmt.Fprint(w, 1) }

// repeat sends requests one after the other.
func repeat(b *testing.B, client *http.Client, requests int) {
	for range requests / clients {
		if _, err := post(client, "http://n1/add"); err != nil {
			b.Error(err)
		}
	}
}

// simulated sends requests in the simulation.
func simulated(b *testing.B, requests int) {
	ended := 0
	out, err := faultline.Once(faultline.Options{}, 1, func(w *faultline.World) {
		w.GoServers(1, func(*faultline.Node) { _ = http.ListenAndServe(":80", http.HandlerFunc(answerOK)) })
		for i := range clients {
			w.GoClient(fmt.Sprint("c", i+1), func(c *faultline.Client) {
				c.Sleep(time.Millisecond) // until the server listens
				repeat(b, &http.Client{}, requests)
				ended++
			})
		}
	})
	if err != nil || out.Failure != nil || ended != clients {
		b.Fatal(err, out.Failure, ended)
	}
}

// pipes is a listener for connections in memory.
type pipes chan net.Conn

func (p pipes) Accept() (net.Conn, error) {
	if c, ok := <-p; ok {
		return c, nil
	}
	return nil, net.ErrClosed
}
func (p pipes) Close() error   { close(p); return nil }
func (p pipes) Addr() net.Addr { return &net.TCPAddr{} }

// bubble sends requests in a synctest bubble, over connections in memory.
func bubble(b *testing.B, requests int) {
	inBubble(b, func() {
		l := make(pipes)
		server := &http.Server{Handler: http.HandlerFunc(answerOK)}
		go func() { _ = server.Serve(l) }()
		done := make(chan bool)
		for range clients {
			go func() {
				transport := &http.Transport{DialContext: func(context.Context, string, string) (net.Conn, error) {
					near, far := net.Pipe()
					l <- far
					return near, nil
				}}
				repeat(b, &http.Client{Transport: transport}, requests)
				transport.CloseIdleConnections()
				done <- true
			}()
		}
		for range clients {
			<-done
		}
		_ = server.Close()
	})
}

// inBubble runs f in a synctest bubble.
func inBubble(b *testing.B, f func()) {
	asTest(b, func(t *testing.T) { synctest.Test(t, func(*testing.T) { f() }) })
}

// asTest runs what needs a test from a benchmark.
func asTest(b *testing.B, f func(t *testing.T)) {
	if !passes(f) {
		b.Fatal("the test has failed")
	}
}

func passes(test func(t *testing.T)) bool {
	return testing.RunTests(func(string, string) (bool, error) { return true, nil }, []testing.InternalTest{{Name: "TestPair", F: test}})
}
