package cluster

import (
	"fmt"
	"os"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/workload"
)

// TestStore searches the store of the tutorial "Test a cluster" on $SERVERS servers. It prints the CPU time of the first
// run, and the mean of the later runs, as a line of the benchmark that $BENCHMARK names. $RUNS may limit how many of them count.
func TestStore(t *testing.T) {
	faultline.ContinueSimulated(t)
	servers, err := strconv.Atoi(os.Getenv("SERVERS"))
	if err != nil {
		t.Fatal(err)
	}
	var peers []string
	for i := range servers {
		peers = append(peers, fmt.Sprint("kv-", i))
	}
	var m meter
	faultline.Run(t, faultline.Options{}, func(w *faultline.World) {
		m.next(w)
		w.Commands(servers, "kv", "github.com/hmdsefi/faultline/harness-hashicorpraft/kvstore", "-name=$(HOSTNAME)", "-peers="+strings.Join(peers, ",")).
			Ready(faultline.Listens(8080))
		keys := workload.HTTP{Port: 8080}.Keys("PUT /kv/{key}", "GET /kv/{key}")
		workload.Add(w, workload.Options{Level: workload.StaleReads}, keys) // the store's bug does not break this level
	})
	if m.next(nil); len(m.runs) < 2 {
		t.Fatal("the budget allows no run after the first one")
	}
	if most, err := strconv.Atoi(os.Getenv("RUNS")); err == nil {
		m.runs = m.runs[:min(len(m.runs), 1+most)]
	}
	var later time.Duration
	for _, d := range m.runs[1:] {
		later += d
	}
	n := len(m.runs) - 1
	fmt.Println(os.Getenv("BENCHMARK"), n, later.Nanoseconds()/int64(n), "cpu-ns/op", m.runs[0].Nanoseconds(), "first-cpu-ns")
}

// meter takes the CPU time of each run that has operations. A run without any counts toward the next one.
type meter struct {
	runs    []time.Duration
	current *faultline.World
	began   time.Duration
}

// next ends the current run. w is the next one, or nil.
func (m *meter) next(w *faultline.World) {
	var u syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &u) // it fails only for other arguments
	switch now := time.Duration(u.Utime.Nano() + u.Stime.Nano()); {
	case m.current == nil:
		m.began = now
	case m.current.History().Len() > 0:
		m.runs, m.began = append(m.runs, now-m.began), now
	}
	m.current = w
}
