package faultline

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/internal/runner/report"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simdisk"
)

// counter promises each number to a peer once it is in its file.
type counter struct {
	kernel.Idle
	promised int
}

// counting is a setup without faults. With restarts, its counter must survive a power loss at
// any moment.
func counting(sync, restarts bool, called *int) func(w *World) {
	return func(w *World) {
		w.Client("peer", func(c *Client) { c.Sleep(time.Hour) })
		n := w.Server("n1", func(n *Node) kernel.Handler {
			h := &counter{}
			n.Go("count", func(p *kernel.Proc) {
				disk := n.Disk().In(p)
				f, err := disk.Create("count")
				if err == nil {
					err = disk.SyncDir(".")
				}
				for i := 1; err == nil; i++ {
					if _, err = f.WriteAt([]byte{byte(i)}, 0); err == nil && sync {
						err = f.Sync()
					}
					h.promised = i
					n.Send("peer", i)
					p.Sleep(10 * time.Millisecond)
				}
			})
			return h
		})
		if !restarts {
			return
		}
		w.Restarts("the count is on disk", func(on *Node, disk *simdisk.Volume) error {
			*called++
			h, _ := Program[*counter](on)
			data, err := disk.ReadFile("count")
			if err == nil && (len(data) != 1 || data[0] != byte(h.promised)) {
				err = fmt.Errorf("it is %v, and %d was promised", data, h.promised)
			}
			if on != n {
				err = fmt.Errorf("%s has no disk in use", on.Name())
			}
			_ = disk.Remove("count") // the run must not notice
			return err
		})
	}
}

func TestRestarts(t *testing.T) {
	called := 0
	run := func(sync, restarts bool) Outcome {
		t.Helper()
		out, err := Once(Options{Duration: 10 * time.Second}, 1, counting(sync, restarts, &called))
		if err != nil {
			t.Fatal(err)
		}
		return out
	}
	with, without := run(true, true), run(true, false)
	if with.Failure != nil || with.Result.Hash != without.Result.Hash {
		t.Errorf("the check changes the run, or fails it: %v", with.Failure)
	}
	if called < 10 || called > 100 {
		t.Errorf("%d restarts in 10 seconds with 1000 messages; want some of the moments", called)
	}
	f := run(false, true).Failure
	if f == nil || f.Check != "the count is on disk" || !strings.Contains(f.Message, "n1 would restart with an error: it is [], and 1 was promised\n  lost: write of 1 bytes at 0 to count") {
		t.Errorf("without a sync the failure is %v", f)
	}
}

// A check that ran in no seed is reported. One that ran in some seed is not.
func TestRestartsThatNeverRan(t *testing.T) {
	silent := func(w *World) {
		w.Server("n1", func(*Node) kernel.Handler { return &counter{} })
		w.Restarts("the count is on disk", func(*Node, *simdisk.Volume) error { return nil })
	}
	const warning = `the Restarts check "the count is on disk" never ran`
	var s report.Summary
	for i, c := range []struct {
		setup func(*World)
		warns bool
	}{{silent, true}, {counting(true, true, new(int)), false}, {silent, false}} {
		out, err := Once(Options{Duration: time.Second}, 1, c.setup)
		if err != nil {
			t.Fatal(err)
		}
		s.Add(false, true, report.TotalsOf(&run.Result{System: out.system}))
		if got := s.Text(false); strings.Contains(got, warning) != c.warns {
			t.Errorf("after run %d the warnings are %q", i+1, got)
		}
	}
}
