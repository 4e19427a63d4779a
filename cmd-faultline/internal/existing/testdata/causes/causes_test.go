package causes

import (
	"math/rand/v2"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"
	"time"
)

// pollAndStop starts a poller that overwrites a stop which comes too early. It then polls that many times.
func pollAndStop(polls int) (done chan bool) {
	var stopped atomic.Bool
	begun, done := make(chan bool), make(chan bool)
	go func() {
		defer close(done)
		close(begun)
		stopped.Store(false)
		for ; polls != 0 && !stopped.Load(); polls-- {
			time.Sleep(10 * time.Second)
		}
	}()
	<-begun
	stopped.Store(true)
	return done
}

func TestPollsForever(t *testing.T) { pollAndStop(-1) }

func TestPollsForAWhile(t *testing.T) { pollAndStop(30) }

func TestWaitsForPoller(t *testing.T) { <-pollAndStop(-1) }

// A goroutine that only some schedules start has not ended in the default schedule.
func TestStartsJanitorAtTimes(t *testing.T) {
	var busy atomic.Bool
	go busy.Store(true)
	if busy.Load() {
		go func() {
			for range time.Tick(time.Minute) {
			}
		}()
	}
}

func TestMapOrder(t *testing.T) {
	order := ""
	for key := range map[string]bool{"a": true, "b": true, "c": true} {
		order += key
	}
	if order != "abc" {
		t.Error("another order")
	}
}

func TestDice(t *testing.T) {
	if rand.N(6) == 0 {
		t.Error("bad luck")
	}
}

func TestWeekend(t *testing.T) {
	if time.Now().Weekday() == time.Sunday {
		t.Error("closed")
	}
}

func TestWriteTakesTime(t *testing.T) {
	began := time.Now()
	if os.WriteFile(filepath.Join(t.TempDir(), "a"), []byte("a"), 0o600); time.Since(began) < time.Microsecond {
		t.Error("no time has passed")
	}
}
