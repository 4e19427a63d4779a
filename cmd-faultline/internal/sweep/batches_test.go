//go:build unix

package sweep

import (
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/cmd-faultline/internal/findings"
	"github.com/hmdsefi/faultline/cmd-faultline/internal/queue/queuetest"
)

func TestEachBatchBelongsToOnePart(t *testing.T) {
	for _, length := range []int64{1, 7, 19, 20, 40, 1000} {
		next := int64(0)
		for first := int64(0); first < 2000; first += length {
			for batch := batchFrom(first); batch < batchFrom(first+length); batch++ {
				if seed := seedOf(batch); batch != next || seed < first || seed >= first+length {
					t.Fatalf("the %d seeds from %d have batch %d of seed %d, want batch %d", length, first, batch, seed, next)
				}
				next++
			}
		}
		if next < 50 {
			t.Errorf("parts of %d seeds have only %d batches", length, next)
		}
	}
}

// Two workers share the failovers of a test, and one of them is killed within a batch.
func TestWorkersSearchFailovers(t *testing.T) {
	if os.Getenv("END_TO_END") == "" {
		t.Skip("builds the tests of another module; END_TO_END=1 runs it")
	}
	const standby = "github.com/hmdsefi/faultline/faultline/internal/deploytest/testdata/standby"
	binaries, err := Build(t.Context(), []string{standby}, nil, t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	undisturbed := campaign(t, filepath.Join(t.TempDir(), "f.db"), Options{Seeds: 300})
	if err := undisturbed.Run(t.Context(), binaries); err != nil {
		t.Fatal(err)
	}
	seeds, err := RunPart(t.Context(), binaries[0], status(t, undisturbed).Tests[0].Test, findings.Part{After: 300}, func(string) {})
	if err != nil || seeds.Len() != 300 || len(seeds.Failures) > 0 {
		t.Fatalf("the seeds alone end with %+v (%v), want 300 that pass", seeds, err)
	}

	held := filepath.Join(t.TempDir(), "held")
	t.Setenv("STANDBY_HELD", held)
	url := queuetest.Serve(t, t.TempDir(), 0).ClientURL()
	workers := map[string]*exec.Cmd{}
	for range 2 {
		worker, _ := startWorker(t, url, "")
		workers[strconv.Itoa(worker.Process.Pid)] = worker
	}
	c, h := shared(t, url, 0)
	ended := make(chan error, 1)
	go func() { ended <- c.Run(t.Context(), binaries) }()
	for id := ""; workers[id] == nil; {
		select {
		case err := <-ended:
			t.Fatalf("the campaign has ended before its second batch: %v", err)
		case <-time.After(time.Millisecond):
		}
		if id, _ = os.Readlink(held); workers[id] != nil {
			if err := workers[id].Process.Kill(); err != nil {
				t.Fatal(err)
			}
		}
	}
	if err := <-ended; err != nil {
		t.Fatal(err)
	}

	wantWhole(t, c)
	s := status(t, c)
	if got, want := s.Tests[0].Searched, status(t, undisturbed).Tests[0].Searched; want["failovers"] < 8*20 || !maps.Equal(got, want) {
		t.Errorf("the searches have made the runs %v, want the %v of eight batches", got, want)
	}
	if !h.has("a worker was lost or gave up while it ran TestStandby") {
		t.Errorf("the messages are %q", h.text)
	}
	all, err := c.File.Findings()
	if err != nil || len(all) != 1 {
		t.Fatalf("the findings are %+v (%v), want one", all, err)
	}
	if f := all[0]; f.Check != "one primary" || !strings.Contains(f.First, ":failover.") || len(f.Schedule) == 0 {
		t.Errorf("the check %q has failed in the run %s with the schedule %q, want a failover that was shrunk", f.Check, f.First, f.Schedule)
	}
}
