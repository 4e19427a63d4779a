package faultline

import (
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/unit"
)

// replayTest runs the body of an ordinary test under a schedule.
func replayTest(t *testing.T, s *fault.Schedule, body func(*testing.T)) Outcome {
	t.Helper()
	out, err := Replay(Options{QuietFor: -1, Leaks: FailOnLeaks}, s, func(w *World) {
		w.parts.AddTest(unit.Test{Name: "TestX", Limit: time.Hour, Body: body})
	})
	if err != nil {
		t.Fatal(err)
	}
	return out
}

// tossCoin returns which of two ready cases a select takes.
func tossCoin() string {
	heads, tails := make(chan bool), make(chan bool)
	close(heads)
	close(tails)
	select {
	case <-heads:
		return "h"
	case <-tails:
		return "t"
	}
}

func TestSelectIsFair(t *testing.T) {
	needsPrograms(t)
	ContinueSimulated(t)
	for name, toss := range map[string]func() string{
		"at once": tossCoin,
		"slowly": func() string {
			time.Sleep(time.Second)
			return tossCoin()
		},
		"in many goroutines": func() string {
			side := make(chan string)
			go func() { side <- tossCoin() }()
			return <-side
		},
	} {
		var sides string
		replayTest(t, &fault.Schedule{}, func(*testing.T) {
			for range 900 {
				sides += toss()
			}
		})
		streak := strings.Repeat("t", 20)
		if !strings.HasPrefix(sides, streak) || strings.Contains(sides, streak+"t") || strings.Count(sides, "h") < 380 {
			t.Errorf("%s: the select takes %s", name, sides)
		}
	}
}

func TestNoSearchStarvesACase(t *testing.T) {
	needsPrograms(t)
	Test(t, func(t *testing.T) {
		first := tossCoin()
		for range 20 {
			if tossCoin() != first {
				return
			}
		}
		t.Error("a case has starved")
	})
}
