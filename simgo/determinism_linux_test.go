package simgo_test

import (
	"slices"
	"sync/atomic"
	"syscall"
	"testing"
	"time"
	"unsafe"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
	"github.com/hmdsefi/faultline/simgo/internal/testprogram"
)

// TestForeignMemory runs a program with counters in memory that is not Go's. An allocator such as
// malloc reuses an address at times of its own, so the run must not depend on whether it does.
func TestForeignMemory(t *testing.T) {
	memory, err := syscall.Mmap(-1, 0, 4096, syscall.PROT_READ|syscall.PROT_WRITE, syscall.MAP_ANON|syscall.MAP_PRIVATE)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = syscall.Munmap(memory) }()
	run := func(seed uint64, stride int) *world {
		return simulate(t, kernel.Config{Seed: seed, Level: kernel.LevelFull}, func(w *world) {
			w.AddNode("n1", w.rt.Main(func() {
				testprogram.CountOnce(func(i int) *atomic.Int32 { return (*atomic.Int32)(unsafe.Pointer(&memory[i*stride])) })
			}))
		}, runFor(time.Minute))
	}
	stalled := false
	for seed := range uint64(10) {
		reused, fresh := run(seed, 0), run(seed, 4)
		if reused.Hash() != fresh.Hash() {
			t.Errorf("seed %d leads to another trace when an address is reused", seed)
		}
		stalled = stalled || slices.ContainsFunc(fresh.Choices(), simgo.IsStall)
	}
	if !stalled {
		t.Error("no goroutine has stalled")
	}
}
