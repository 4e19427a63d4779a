package faultline

import (
	"os"
	"slices"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/choice"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/unit"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
)

// firstFailure runs a systematic search of a test's body, and returns a replay of the first schedule that fails.
func firstFailure(t *testing.T, search *simgo.Reduction, body func(*testing.T)) *fault.Schedule {
	t.Helper()
	opt, err := Options{QuietFor: -1}.complete()
	if err != nil {
		t.Fatal(err)
	}
	execute := executor(opt, func(w *World) { w.parts.AddTest(unit.Test{Name: "TestX", Limit: time.Hour, Body: body}) })
	found := simgo.Alternatives{Reduction: search}
	for !search.Complete() && !search.GaveUp() {
		s := &fault.Schedule{Choices: []kernel.Choice{{Point: choice.InstantFiles, Value: 1}}}
		x := execute(run.Config{Replay: s, Alternatives: &found, Silent: true}, time.Time{})
		if x.SetupErr != nil {
			t.Fatal(x.SetupErr)
		}
		if x.Failure != nil {
			s.Choices = append(s.Choices, found.Implied...)
			return replayTest(t, s, body).Schedule
		}
	}
	t.Fatalf("all %d schedules pass", search.Schedules())
	return nil
}

func TestWatcherCanRunBetweenTwoChanges(t *testing.T) {
	needsPrograms(t)
	ContinueSimulated(t)
	s := firstFailure(t, &simgo.Reduction{}, func(t *testing.T) {
		dir := t.TempDir()
		fd, _ := syscall.InotifyInit1(syscall.IN_NONBLOCK)
		if _, err := syscall.InotifyAddWatch(fd, dir, syscall.IN_CREATE); err != nil {
			t.Fatal(err)
		}
		var watcher sync.WaitGroup
		watcher.Go(func() {
			_, _ = os.NewFile(uintptr(fd), "watch").Read(make([]byte, 100))
			if text, _ := os.ReadFile(dir + "/settings"); len(text) == 0 {
				t.Error("the settings are empty")
			}
		})
		time.Sleep(time.Minute)
		_ = os.WriteFile(dir+"/settings", []byte("on"), 0o600)
		watcher.Wait()
	})
	if s.Expect == nil || !slices.ContainsFunc(s.Choices, simgo.IsSwitch) {
		t.Errorf("the schedule is %s", s.Encode())
	}
}
