package cases

// None of these tests can fail under go test.

import (
	"context"
	"expvar"
	"os"
	"path/filepath"
	"testing"
	"time"
)

func TestRightTimerFollowsTheClock(t *testing.T) {
	ticker := time.NewTicker(time.Second)
	defer ticker.Stop()
	time.Sleep(time.Until(time.Now().Add(time.Second)))
	select {
	case <-ticker.C:
	case <-t.Context().Done():
	default:
		t.Error("no tick")
	}
}

func TestRightUnreceivedTimerIsActive(t *testing.T) {
	timer, stop, fired := time.NewTimer(time.Hour), make(chan bool), make(chan bool)
	timer.Stop()
	go func() {
		select {
		case <-stop:
			close(fired)
		case <-timer.C:
			fired <- true
		}
	}()
	close(stop)
	timer.Reset(0)
	if wasActive := timer.Reset(0); !<-fired && !wasActive {
		t.Error("a value is lost")
	}
}

func TestRightBriefTimeout(t *testing.T) {
	ctx, cancel := context.WithDeadline(t.Context(), time.Now().Add(2*time.Nanosecond))
	defer cancel()
	if ctx.Err() == nil {
		t.Error("not expired")
	}
}

func TestRightDeadline(t *testing.T) {
	if at, ok := t.Deadline(); !ok || time.Until(at).Round(time.Minute) != 10*time.Minute {
		t.Errorf("the deadline is %v", at)
	}
}

func TestRightPolling(t *testing.T) {
	ctx, cancel := context.WithCancel(context.Background())
	go cancel()
	for wrapped := context.WithValue(ctx, t, 1); wrapped.Err() == nil; {
	}
	var ready expvar.Int
	go ready.Set(1)
	for ready.Value() == 0 {
	}
	dir := filepath.Join(t.TempDir(), "made")
	go os.Mkdir(dir, 0o700)
	for err := os.ErrNotExist; err != nil; {
		_, err = os.Stat(dir)
	}
}

func TestRightHandOver(t *testing.T) {
	done := make(chan bool)
	go func() { close(done) }()
	<-done
}
