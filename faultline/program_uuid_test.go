package faultline

import (
	"fmt"
	"slices"
	"testing"
	"time"
	"uuid"
)

// Package uuid remembers its latest time, so that the UUIDs of a process grow. No other process or run may see that.
func TestEachProcessHasItsOwnUUIDs(t *testing.T) {
	ContinueSimulated(t)
	var times []string
	for range 2 {
		_, err := Once(Options{Duration: time.Second}, 1, func(w *World) {
			w.GoServers(2, func(*Node) {
				id := uuid.NewV7()
				times = append(times, fmt.Sprintf("%x", id[:8]))
				time.Sleep(time.Hour)
			})
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	if len(times) != 4 || !slices.Equal(times[:2], times[2:]) {
		t.Errorf("two runs of one seed have UUIDs with the times %v", times)
	}
}
