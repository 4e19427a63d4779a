package failovers

import (
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simdisk"
)

// syncedFiles learns which files hold what servers promise each other, such as a log or a vote. A message waits for the sync of such a
// file, so it leaves at the very moment when the disk is done. No message waits for a file of metrics.
type syncedFiles struct {
	synced, awaited map[string]bool     // by path
	work            map[string]diskWork // by server
}

// diskWork is a series of operations, each of which begins when the one before it ends. It may sync a file, and then rename it.
type diskWork struct {
	synced []string
	end    kernel.Time
	goesOn bool // the operation in progress belongs to it
}

func newSyncedFiles() *syncedFiles {
	return &syncedFiles{synced: map[string]bool{}, awaited: map[string]bool{}, work: map[string]diskWork{}}
}

// mayHoldPromise reports whether a message has waited for a file. Any file may hold a promise until the run has shown otherwise.
func (f *syncedFiles) mayHoldPromise(path string) bool {
	return f.awaited[path] || !f.synced[path] || len(f.awaited) == 0
}

func (f *syncedFiles) noteOp(server string, op simdisk.Op, when simdisk.When, now kernel.Time) {
	w := f.work[server]
	if when == simdisk.Before {
		w.goesOn = now == w.end
		f.work[server] = w
		return
	}
	if !w.goesOn {
		w.synced = nil
	}
	if op.Kind == simdisk.Sync {
		f.synced[op.Path], w.synced = true, append(w.synced, op.Path)
	}
	f.work[server] = diskWork{synced: w.synced, end: now}
}

func (f *syncedFiles) noteMessage(server string, now kernel.Time) {
	if w := f.work[server]; w.end == now {
		for _, path := range w.synced {
			f.awaited[path] = true
		}
	}
}
