package faultline

import (
	"os"
	"slices"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/simgo"
)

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
