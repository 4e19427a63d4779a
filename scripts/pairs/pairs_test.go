package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/scripts/internal/testtree"
)

const printed = `goos: linux
BenchmarkPair/queue/ours-2   	1000	 20.0 ns/op	 0 B/op	 0 allocs/op
BenchmarkPair/queue/base-2   	1000	 100 ns/op	 16 B/op	 1 allocs/op
BenchmarkPair/queue/ours-2   	1000	 900 ns/op	 0 B/op	 2 allocs/op
BenchmarkPair/queue/base-2   	1000	 110 ns/op	 16 B/op	 1 allocs/op
BenchmarkPair/queue/ours-2   	1000	 22.0 ns/op	 0 B/op	 0 allocs/op
BenchmarkPair/queue/base-2   	1000	 90 ns/op	 16 B/op	 1 allocs/op
BenchmarkPair/memory/ours   	1	 90 ns/op	 1200 live-B
PASS
`

func read(t *testing.T, text string) samples {
	t.Helper()
	s := samples{}
	if err := s.read(text); err != nil {
		t.Fatal(err)
	}
	return s
}

// TestMeasure runs real benchmarks, one pair of two, in a small workspace.
func TestMeasure(t *testing.T) {
	w := testtree.Write(t, testtree.Three, `
-- kernel/pair_test.go --
package kernel

import (
	"testing"
	"time"
)

func BenchmarkPair(b *testing.B) {
	for _, row := range []string{"sleep", "sleep-longer", "busy"} {
		b.Run(row+"/ours", func(b *testing.B) {
			for b.Loop() {
				time.Sleep(time.Millisecond)
			}
		})
		b.Run(row+"/base", func(b *testing.B) {
			for b.Loop() {
				time.Sleep(10 * time.Millisecond)
			}
		})
	}
}
`)
	rows := []row{
		{name: "sleep", job: pair("sleep", "kernel", "1x", 2), metric: realTime, gate: 1000},
		{name: "shares the job", job: pair("sleep", "kernel", "1x", 2), metric: allocations, gate: reported},
		{name: "busy", job: job{name: "busy", pkg: "kernel", method: apart, work: "1x", rounds: 1}, metric: realTime, gate: 1000},
		{name: "absent", job: pair("absent", "kernel", "1x", 1), metric: realTime},
		{name: "nothing", job: pair("nothing", "simdisk", "1x", 1), metric: realTime},
	}
	b, results := &bench{w: w, dir: t.TempDir()}, samples{{"sleep", "ours", realTime}: {1}} // of an earlier try
	if err := errors.Join(b.build(jobsOf(rows)), b.measure(jobsOf(rows), 0, results)); err != nil {
		t.Fatal(err)
	}
	for k, want := range map[key]int{
		{"sleep", "ours", realTime}: 2, {"sleep", "base", realTime}: 2, {"sleep", "ours", allocations}: 2,
		{"busy", "ours", realTime}: 1, {"busy", "base", realTime}: 1, {"sleep-longer", "ours", realTime}: 0,
	} {
		if len(results[k]) != want {
			t.Errorf("%v has the values %v, want %d", k, results[k], want)
		}
	}
	if text, ok := table(rows, results, false); !ok || strings.Count(text, "MISSING") != 2 {
		t.Errorf("ok is %v:\n%s", ok, text)
	}
}

// of returns a row that is named after its job.
func of(name string, m metric, gate, goal float64) row {
	return row{name: name, job: job{name: name}, metric: m, gate: gate, goal: goal}
}

func TestTable(t *testing.T) {
	results := read(t, printed+"BenchmarkPair/none/ours 1 0 allocs/op\nBenchmarkPair/none/base 1 0 allocs/op\n")
	for _, test := range []struct {
		name   string
		row    row
		strict bool
		want   string
		ok     bool
	}{
		{"median ratio", of("queue", realTime, 0.25, 0.1), false, " 0.22 ", true},
		{"goal", of("queue", realTime, 0.25, 0.22), false, "0.22  goal", true},
		{"broken gate", of("queue", realTime, 0.219, 0.1), false, "BROKEN", false},
		{"zero gate met", of("queue", allocations, 0, 0), false, "0  goal", true},
		{"nothing by nothing", of("none", allocations, 1, 0), false, "BROKEN", false},
		{"reported", of("memory", liveBytes, reported, 0), true, "1200", true},
		{"missing", of("other", realTime, 1, 0), false, "MISSING", true},
		{"missing, strict", of("other", realTime, 1, 0), true, "MISSING", false},
		{"no base", of("memory", liveBytes, 1, 0), true, "MISSING", false},
		{"no such metric", of("queue", peakBytes, 1, 0), true, "MISSING", false},
	} {
		t.Run(test.name, func(t *testing.T) {
			text, ok := table([]row{test.row}, results, test.strict)
			if ok != test.ok || !strings.Contains(text, test.want) {
				t.Errorf("ok is %v, want %v with %q in\n%s", ok, test.ok, test.want, text)
			}
		})
	}
}

func TestUpdate(t *testing.T) {
	path := filepath.Join(t.TempDir(), "page.md")
	const before, after = "`queue` is fast.\n| `queue` | a / b |", "\n| `other` | c / d | 1 | 2 |\n"
	if err := os.WriteFile(path, []byte(before+" 9 | 9 |"+after), 0o600); err != nil {
		t.Fatal(err)
	}
	err := update(path, []row{of("queue", realTime, 0.25, 0), of("other", realTime, 3, 0)}, read(t, printed))
	if got, _ := os.ReadFile(path); err != nil || string(got) != before+" 0.22 | 0.25 |"+after {
		t.Errorf("%v\n%s", err, got)
	}
}

// The published table has only rows that exist, with their gates.
func TestMeasurementsPage(t *testing.T) {
	text, err := os.ReadFile("../../" + measurementsFile)
	lines := regexp.MustCompile("(?m)^\\| `([a-z-]+)` \\|.*\\| ([^|]+) \\|$").FindAllStringSubmatch(string(text), -1)
	if len(lines) == 0 {
		t.Fatal("there is no table:", err)
	}
	for _, line := range lines {
		if r, err := choose(rows, line[1]); err != nil || r[0].gateText() != line[2] {
			t.Errorf("%s: the gate differs from rows.go, or %v", line[0], err)
		}
	}
}

func TestGateFollowsTheBaseline(t *testing.T) {
	relative := []row{{name: "share", job: job{name: "share"}, metric: cpuTime, gate: ofBaseline}}
	measured := func(ours float64) samples {
		return samples{{"share", "ours", cpuTime}: {ours}, {"share", "base", cpuTime}: {100}}
	}
	gated, err := (&comparison{results: measured(40)}).withGates(relative)
	if err != nil {
		t.Fatal(err)
	}
	for ours, want := range map[float64]bool{43: true, 45: false} {
		if text, ok := table(gated, measured(ours), true); ok != want {
			t.Errorf("%v against the baseline's 40 passes: %v\n%s", ours, ok, text)
		}
	}
	if _, err := new(comparison).withGates(relative); err == nil {
		t.Error("a row that the baseline lacks has a gate")
	}
}

func TestReadErrors(t *testing.T) {
	for _, line := range []string{
		"BenchmarkPair/queue/theirs-2 10 20 ns/op",
		"BenchmarkPair/queue-2 10 20 ns/op",
		"BenchmarkPair/queue/ours-2 10 fast ns/op",
	} {
		if err := (samples{}).read(line); err == nil {
			t.Errorf("no error for %q", line)
		}
	}
}

func TestMedian(t *testing.T) {
	if _, ok := median(nil); ok {
		t.Error("nothing has a median")
	}
	if m, _ := median([]float64{4, 1, 3, 2}); m != 2.5 {
		t.Errorf("median of 1 to 4 is %v, want 2.5", m)
	}
}

func TestChoose(t *testing.T) {
	if all, err := choose(rows, ""); err != nil || len(all) != len(rows) {
		t.Errorf("no names choose %d rows, %v", len(all), err)
	}
	if two, err := choose(rows, "queue-hold,ping-pong"); err != nil || len(two) != 2 {
		t.Errorf("two names choose %v, %v", two, err)
	}
	if _, err := choose(rows, "queue"); err == nil || !strings.Contains(err.Error(), `"queue"`) {
		t.Errorf("an unknown name says %v", err)
	}
}

func TestOnlyNearMissesAreMeasuredAgain(t *testing.T) {
	results := read(t, printed)
	for gate, want := range map[float64]int{0.22: 0, 0.2: 1, 0.1: 0, reported: 0} {
		if again := nearMisses([]row{of("queue", realTime, gate, 0), of("missing", realTime, gate, 0)}, results); len(again) != want {
			t.Errorf("with the gate %v, 0.22 gives %v", gate, again)
		}
	}
}

func TestSimulatorsTime(t *testing.T) {
	const ours = "github.com/hmdsefi/faultline/"
	for stack, want := range map[string]bool{
		"runtime.memmove runtime.(*simVariables).exchange runtime.execute":         true,
		"crypto/sha256.block " + ours + "kernel.(*tracer).flush main.serve":        true,
		"runtime.simInterleave sync.(*Mutex).Lock example.com/app.(*Store).Add":    true,
		"runtime.mallocgc net/http.readRequest " + ours + "simgo.(*Process).Start": false,
		ours + "docs/examples/accounts.(*Store).Add " + ours + "faultline.Run":     false,
		"runtime.scanobject gcWriteBarrier runtime.gcBgMarkWorker":                 false,
	} {
		if got := isSimulators(strings.Fields(stack)); got != want {
			t.Errorf("%s: %v", stack, got)
		}
	}
}

func TestReadTraces(t *testing.T) {
	const line = "-----------+-------------------------------------------------------\n"
	traces := "Type: cpu\nDuration: 1s, Total samples = 100ms\n" + line +
		"      50ms   runtime.mallocgc\n             go.etcd.io/raft/v3/tracker.(*Progress).String (inline)\n             github.com/hmdsefi/faultline/kernel.(*Sim).Run\n" + line +
		"      role:  worker\n      10ms   runtime.gcBgMarkWorker\n" + line
	want := "[{50 [runtime.mallocgc go.etcd.io/raft/v3/tracker.(*Progress).String github.com/hmdsefi/faultline/kernel.(*Sim).Run]} {10 [runtime.gcBgMarkWorker]}]"
	if got := fmt.Sprint(readTraces(traces)); got != want {
		t.Errorf("the stacks are %s; want %s", got, want)
	}
}
