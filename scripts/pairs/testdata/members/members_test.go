package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/scenario"
	"github.com/hmdsefi/faultline/services/postgres"
)

// TestMembers prints the CPU time of a search as a line of the benchmark that $BENCHMARK names. The caller selects
// only the call sites. With these faults, every release then tries the same runs.
func TestMembers(t *testing.T) {
	faultline.ContinueSimulated(t)
	t.Setenv("FAULTLINE_SITES", "all")
	scenario.Run(t, faultline.Options{}, func(w *faultline.World, s *scenario.Scenario) {
		w.Faults(fault.Default().Only(fault.LoseAnswer, fault.CutRequest, fault.Kill))
		postgres.Add(w, "db", postgres.Options{})
		w.Command("members", ".").Ready(faultline.Listens(8080))
		api := s.HTTP("http://members:8080")
		api.Step("POST /members/ann?password=secret", "").Prepare()
		api.Step("PUT /members/ann/points", "")
		api.Read("GET /members")
	})
	fmt.Println(os.Getenv("BENCHMARK"), 1, cpuTime(os.Getpid()).Nanoseconds(), "cpu-ns/op")
}

// cpuTime returns the CPU time of a process and of all its descendants. PostgreSQL is still running, so getrusage
// would leave it out.
func cpuTime(root int) time.Duration {
	const tick = 10 * time.Millisecond
	parents, used := map[int]int{}, map[int]time.Duration{}
	files, _ := filepath.Glob("/proc/[0-9]*/stat")
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			continue // the process has ended
		}
		pid, _ := strconv.Atoi(filepath.Base(filepath.Dir(file)))
		fields := strings.Fields(string(text[strings.LastIndexByte(string(text), ')')+1:]))
		parents[pid], _ = strconv.Atoi(fields[1])
		for _, field := range fields[11:15] { // utime, stime, cutime and cstime
			ticks, _ := strconv.Atoi(field)
			used[pid] += time.Duration(ticks) * tick
		}
	}
	var sum time.Duration
	for pid, d := range used {
		for pid != root && pid != 0 {
			pid = parents[pid]
		}
		if pid == root {
			sum += d
		}
	}
	return sum
}
