package speed

import (
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"os"
	"regexp"
	"strconv"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/faultline"
)

// mesh is a cluster in which each server asks one of three peers ten times a second.
type mesh struct {
	nodes        int
	duration     time.Duration
	appended     int // bytes that a server adds to its file for each request
	extraClients int // on each server, with peers and connections of their own
}

const interval = 100 * time.Millisecond

// run runs the cluster, and returns its events and the bytes in its files.
func (m mesh) run(b *testing.B) (events uint64, stored int) {
	answered := 0
	out, err := faultline.Once(faultline.Options{Duration: m.duration}, 1, func(w *faultline.World) {
		w.GoServers(m.nodes, func(*faultline.Node) {
			go m.serve(&stored)
			for range m.extraClients {
				client := &http.Client{Transport: http.DefaultTransport.(*http.Transport).Clone()}
				time.AfterFunc(rand.N(interval), func() { m.ask(client, &answered) })
			}
			m.ask(http.DefaultClient, &answered)
		})
	})
	if err != nil || out.Failure != nil || answered < m.nodes*(1+m.extraClients)*8*int(m.duration.Seconds()) {
		b.Fatal(err, out.Failure, answered, "answers")
	}
	return out.Result.Events, stored
}

func (m mesh) ask(client *http.Client, answered *int) {
	peers := []int{rand.IntN(m.nodes) + 1, rand.IntN(m.nodes) + 1, rand.IntN(m.nodes) + 1}
	for range time.Tick(interval) {
		if resp, err := client.Get(fmt.Sprintf("http://n%d/", peers[rand.IntN(len(peers))])); err == nil {
			_, _ = io.Copy(io.Discard, resp.Body)
			_ = resp.Body.Close()
			*answered++
		}
	}
}

func (m mesh) serve(stored *int) {
	f, err := os.Create("/log")
	if err != nil {
		panic(err)
	}
	panic(http.ListenAndServe(":80", http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		if m.appended > 0 {
			if n, err := f.Write(make([]byte, m.appended)); err == nil && f.Sync() == nil {
				*stored += n
			}
		}
		_, _ = fmt.Fprint(w, "ok")
	})))
}

// warmUp does what only the first run of a process does.
func warmUp(b *testing.B) { mesh{nodes: 3, duration: 2 * time.Second}.run(b) }

// perEvent measures the CPU time of an event.
func (m mesh) perEvent(b *testing.B) {
	warmUp(b)
	began, events := cpuTime(), uint64(0)
	for b.Loop() {
		n, _ := m.run(b)
		events += n
	}
	b.ReportMetric(float64(cpuTime()-began)/float64(events), "cpu-ns/op")
}

// perRun measures the CPU time and the memory of a run. It needs a process of its own.
func (m mesh) perRun(b *testing.B) {
	warmUp(b)
	began := cpuTime()
	for b.Loop() {
		m.run(b)
	}
	b.ReportMetric(float64(cpuTime()-began)/float64(b.N), "cpu-ns/op")
	b.ReportMetric(peakMemory(b), "peak-B")
}

// fileMemory compares the memory of the process with the bytes in simulated files.
func fileMemory(b *testing.B) {
	stored := 0
	b.Run("ours", func(b *testing.B) {
		for b.Loop() {
			_, stored = mesh{nodes: 5, duration: 100 * time.Second, appended: 64 << 10}.run(b)
		}
		b.ReportMetric(peakMemory(b), "peak-B")
	})
	b.Run("base", func(b *testing.B) { b.ReportMetric(float64(stored), "peak-B") })
}

// peakMemory returns the most bytes that this process has had resident. Getrusage would count the
// memory of its parent too.
func peakMemory(b *testing.B) float64 {
	status, err := os.ReadFile("/proc/self/status")
	found := regexp.MustCompile(`VmHWM:\s+(\d+) kB`).FindSubmatch(status)
	if found == nil {
		b.Fatal("the system does not tell the peak memory:", err)
	}
	kb, _ := strconv.ParseFloat(string(found[1]), 64) // the pattern allows only numbers
	return kb * 1024
}
