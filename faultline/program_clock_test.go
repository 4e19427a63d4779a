package faultline

import (
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
)

// Replicas that seed their election timeouts from equal clocks would never elect a leader.
func TestServersStartWithDifferentClocks(t *testing.T) {
	needsPrograms(t)
	ContinueSimulated(t)
	seeds := map[int64]bool{}
	_, err := Replay(Options{}, &fault.Schedule{Duration: time.Second}, func(w *World) {
		w.GoServers(3, func(*Node) {
			seeds[time.Now().UnixNano()] = true
			time.Sleep(time.Hour)
		})
	})
	if err != nil {
		t.Fatal(err)
	}
	if len(seeds) != 3 {
		t.Errorf("three servers read %d different times", len(seeds))
	}
}
