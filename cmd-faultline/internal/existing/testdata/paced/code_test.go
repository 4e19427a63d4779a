package paced

import (
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"example.com/clock"
)

func TestRaceWithAfter(t *testing.T) {
	if count(clock.After) > 1 {
		t.Error("an event is counted twice")
	}
}

func TestRaceWithLater(t *testing.T) {
	if count(clock.Later) > 1 {
		t.Error("an event is counted twice")
	}
}

func TestFragile(t *testing.T) {
	var isLate atomic.Bool
	clock.Later(2*time.Millisecond, func() { isLate.Store(true) })
	count(clock.After)
	if isLate.Load() {
		t.Error("counting is slow")
	}
}

func tickTwice() int64 {
	var m clock.Mock
	var wg sync.WaitGroup
	wg.Go(func() { m.Tick() })
	wg.Go(func() { m.Tick() })
	wg.Wait()
	return m.Now()
}

func TestMockFails(t *testing.T) {
	if tickTwice() != 2 {
		t.Error("a tick is lost")
	}
}

func TestMockBlocks(t *testing.T) {
	if tickTwice() != 2 {
		<-make(chan int)
	}
}
