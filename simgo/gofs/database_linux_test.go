//go:build amd64 || arm64

package gofs_test

import (
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/simdisk"
)

// TestFallocate: files get the same sizes as on Linux.
func TestFallocate(t *testing.T) {
	simulated(t)
	sizes := func(dir string) (list []int64) {
		f, err := os.Create(filepath.Join(dir, "log"))
		if err != nil {
			t.Error(err)
			return nil
		}
		defer func() { _ = f.Close() }()
		const keepSize = 1
		for _, c := range []struct {
			mode           uint32
			offset, length int64
		}{{0, 100, 4000}, {0, 0, 10}, {keepSize, 0, 9000}} {
			var stat syscall.Stat_t
			if err := syscall.Fallocate(int(f.Fd()), c.mode, c.offset, c.length); err != nil {
				t.Error(err)
			}
			if err := syscall.Fstat(int(f.Fd()), &stat); err != nil {
				t.Error(err)
			}
			list = append(list, stat.Size)
		}
		return list
	}
	var got []int64
	run(t, 1, func(*world) { got = sizes("/tmp") })
	if want := sizes(t.TempDir()); !slices.Equal(got, want) {
		t.Errorf("the sizes are %v, and on Linux %v", got, want)
	}
}

// TestFdatasync: a power loss keeps what was written before the call, and only that.
func TestFdatasync(t *testing.T) {
	simulated(t)
	w, _ := run(t, 1, func(w *world) {
		if w.node.Boot() > 1 {
			data, err := os.ReadFile("/log")
			w.say("%s %v", data, err)
			return
		}
		f, _ := os.Create("/log") // the next boot reports what is missing
		_, _ = f.WriteString("synced")
		_ = syscall.Fdatasync(int(f.Fd()))
		_, _ = f.WriteString(", written")
		select {}
	}, func(w *world) {
		w.sim.After(time.Second, func() {
			if err := w.disk.SetNextCrash(simdisk.LoseAll); err != nil {
				t.Error(err)
			}
			w.node.PowerLoss()
			w.node.Start()
		})
	})
	if want := []string{"synced <nil>"}; !slices.Equal(w.lines, want) {
		t.Errorf("the program finds %q, want %q", w.lines, want)
	}
}
