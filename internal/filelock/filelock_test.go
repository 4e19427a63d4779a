package filelock_test

import (
	"path/filepath"
	"sync/atomic"
	"testing"

	"github.com/hmdsefi/faultline/internal/filelock"
)

func TestSecondHolderWaits(t *testing.T) {
	name := filepath.Join(t.TempDir(), "lock")
	unlockFirst, err := filelock.Lock(name, func() { t.Error("the first holder waits") })
	if err != nil {
		t.Fatal(err)
	}
	var isReleased atomic.Bool
	unlockSecond, err := filelock.Lock(name, func() {
		go func() {
			isReleased.Store(true)
			unlockFirst()
		}()
	})
	if err != nil {
		t.Fatal(err)
	}
	defer unlockSecond()
	if !isReleased.Load() {
		t.Error("two holders have the lock")
	}
}
