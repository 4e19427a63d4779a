package cases

// Each of these tests can fail under go test, and none has a data race.

import (
	"context"
	"os"
	"path/filepath"
	"runtime"
	"sync/atomic"
	"testing"
	"time"
)

func TestWrongWriteDuringCleanup(t *testing.T) {
	dir := t.TempDir()
	os.Mkdir(filepath.Join(dir, "early"), 0o700)
	go os.Mkdir(filepath.Join(dir, "late"), 0o700)
}

func TestWrongContextOutlivesTheBody(t *testing.T) {
	var returned atomic.Bool
	ctx, done := t.Context(), make(chan bool)
	t.Cleanup(func() { <-done })
	go func() {
		defer close(done)
		if returned.Load() && ctx.Err() == nil {
			t.Error("the context is alive")
		}
	}()
	returned.Store(true)
}

func TestWrongSleepsForATimeout(t *testing.T) {
	ctx, cancel := context.WithTimeout(t.Context(), time.Millisecond)
	defer cancel()
	if time.Sleep(5 * time.Millisecond); ctx.Err() == nil {
		t.Error("not expired")
	}
}

func TestWrongSleepsForAnExit(t *testing.T) {
	before, done := runtime.NumGoroutine(), make(chan bool)
	go close(done)
	<-done
	if time.Sleep(time.Millisecond); runtime.NumGoroutine() != before {
		t.Error("a goroutine is left")
	}
}

func TestWrongExpectsSpeed(t *testing.T) {
	if began := time.Now(); time.Since(began) > 10*time.Millisecond {
		t.Error("too slow")
	}
}

func TestWrongAtTheEndOfAMonth(t *testing.T) {
	if first := time.Now(); first.Month() != time.Now().Month() {
		t.Error("another month")
	}
}

func TestWrongLateInTheEvening(t *testing.T) {
	if now := time.Now(); now.Add(time.Hour).Day() != now.Day() {
		t.Error("another day")
	}
}

func TestWrongTimersAreClose(t *testing.T) {
	var began atomic.Bool
	stop, timedOut := make(chan bool), make(chan bool)
	go func() {
		began.Store(true)
		select {
		case <-time.After(90 * time.Millisecond):
			timedOut <- true
		case <-stop:
			timedOut <- false
		}
	}()
	time.Sleep(100 * time.Millisecond)
	if close(stop); !<-timedOut {
		t.Error("no timeout")
	}
}
