//go:build slow

package verdicts

import (
	"crypto/sha256"
	"testing"
	"time"
)

func TestOutlastsTimeout(*testing.T) {
	go func() {
		for range time.Tick(time.Millisecond) {
			sha256.Sum256(make([]byte, 1<<20))
		}
	}()
	time.Sleep(time.Hour)
}
