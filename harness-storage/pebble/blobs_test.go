package pebble

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	storage "github.com/hmdsefi/faultline/harness-storage"
)

// TestBlobFiles shows why Engine keeps no values in blob files: v2.1.7 uses such a file after
// closing it if the disk was full. It fails with the first release that does not.
func TestBlobFiles(t *testing.T) {
	if testing.Short() {
		t.Skip("builds a test binary with the simulated runtime")
	}
	faultline.ContinueSimulated(t)
	opt := faultline.Options{Duration: 3 * time.Second, Seeds: 1}
	t.Run("With", func(t *testing.T) { faultline.ExpectFailure(t, opt, "panic", flushToFullDisk(true)) })
	t.Run("Without", func(t *testing.T) { faultline.Run(t, opt, flushToFullDisk(false)) })
}

// flushToFullDisk sets one key, and flushes the memtable while the disk has no room for its value.
func flushToFullDisk(blobs bool) func(w *faultline.World) {
	return func(w *faultline.World) {
		e := engine(w, blobs)
		flushed := false
		w.GoServer("db", func(n *faultline.Node) {
			opened, err := e.Open()
			if err == nil {
				s := opened.(store)
				err = errors.Join(s.Commit([]storage.Change{{Key: "key", Value: strings.Repeat("x", 1000)}}), s.Sync())
				n.Point("committed")
				err = errors.Join(err, s.db.Flush())
			}
			if err != nil {
				w.Fail("the store works", "%v", err)
			}
			flushed = true
			select {}
		})
		w.Script(fault.Fault{Kind: fault.FullDisk, When: fault.Trigger{Point: "committed"}, Rate: 50, For: time.Second})
		w.Final("the flush ends", func() error {
			if !flushed {
				return errors.New("it is still running")
			}
			return nil
		})
	}
}
