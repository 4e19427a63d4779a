//go:build cgo

package sqlstore_test

import (
	"syscall"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/faultline"
	storage "github.com/hmdsefi/faultline/harness-storage"
	"github.com/hmdsefi/faultline/harness-storage/mattn"
	"github.com/hmdsefi/faultline/harness-storage/sqlite"
)

// BenchmarkDrivers runs each seed of the contract with both drivers, and compares their CPU times. It needs
// a binary from faultline warm.
func BenchmarkDrivers(b *testing.B) {
	cpuTime(b, 0, mattn.Engine) // the first run of a process reads its symbol table
	var inC, inGo time.Duration
	for seed := uint64(1); b.Loop(); seed++ {
		inC += cpuTime(b, seed, mattn.Engine)
		inGo += cpuTime(b, seed, sqlite.Engine)
	}
	b.ReportMetric(inC.Seconds()*1000/float64(b.N), "mattn-ms/seed")
	b.ReportMetric(inGo.Seconds()*1000/float64(b.N), "modernc-ms/seed")
	b.ReportMetric(inC.Seconds()/inGo.Seconds(), "mattn/modernc")
}

func cpuTime(b *testing.B, seed uint64, draw func(*faultline.World) storage.Engine) time.Duration {
	before := used(b)
	opt := faultline.Options{Duration: 20 * time.Second, QuietFor: storage.Liveness + time.Second}
	out, err := faultline.Once(opt, seed, func(w *faultline.World) {
		storage.Setup(w, draw(w))
		w.Faults(storage.Faults())
	})
	if err != nil || out.Failure != nil {
		b.Fatalf("seed %d: %v %v", seed, err, out.Failure)
	}
	return used(b) - before
}

func used(b *testing.B) time.Duration {
	var usage syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &usage); err != nil {
		b.Fatal(err)
	}
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}
