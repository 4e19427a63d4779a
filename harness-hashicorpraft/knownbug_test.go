package hashicorpraft

import (
	"os"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/raft"
	wal "github.com/hashicorp/raft-wal"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
)

// TestLogStaysSealed kills a program that appends to a log of raft-wal, when the log is about to record that a
// segment is full. After the restart, the log refuses every entry. The control kills at a write to a segment.
func TestLogStaysSealed(t *testing.T) {
	simulate(t)
	for file, wantSealed := range map[string]bool{"wal-meta.db": true, "*.wal": false} {
		watcher := &audit{}
		out, err := faultline.Once(faultline.Options{Duration: 5 * time.Second}, 1, func(w *faultline.World) {
			w.GoServer("n1", func(*faultline.Node) {
				if err := appendForever(watcher); err != nil {
					w.Fail("the log takes entries", "%v", err)
				}
			})
			w.Script(fault.Fault{
				Kind: fault.Kill, At: time.Second, For: 100 * time.Millisecond,
				When: fault.Trigger{Op: "write", File: dir + "/" + file},
			})
		})
		if err != nil {
			t.Fatal(err)
		}
		sealed := out.Failure != nil && strings.Contains(out.Failure.Message, wal.ErrSealed.Error())
		if sealed != wantSealed || !sealed && out.Failure != nil {
			t.Errorf("a kill at a write to %s gives the failure %v; want a sealed log: %v", file, out.Failure, wantSealed)
		}
		excused := false
		if err := (knownBug{watcher}).CheckExcusing(nil, func(string) { excused = true }); err != nil || excused != wantSealed {
			t.Errorf("after a kill at a write to %s, the run is excused: %v, with the error %v; want %v", file, excused, err, wantSealed)
		}
	}
}

// appendForever opens a log, and appends ten entries a second. It returns the first error.
func appendForever(watcher *audit) error {
	if err := os.MkdirAll(dir, 0o750); err != nil {
		return err
	}
	log, err := wal.Open(dir, wal.WithSegmentSize(4096))
	if err != nil {
		return err
	}
	index, err := log.LastIndex()
	for err == nil {
		time.Sleep(100 * time.Millisecond)
		index++
		err = watchedLog{log, watcher}.StoreLog(&raft.Log{Index: index, Data: make([]byte, 1000)})
	}
	return err
}
