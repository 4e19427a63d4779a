package realtime

import (
	"errors"
	"os"
	"testing"
	"time"
)

func TestStretch(t *testing.T) {
	for needed, want := range map[time.Duration]error{0: nil, time.Minute: nil, time.Hour: os.ErrDeadlineExceeded} {
		got := Stretch(time.Second, func(limit time.Duration) error {
			if limit < needed {
				return os.ErrDeadlineExceeded
			}
			return nil
		})
		if !errors.Is(got, want) {
			t.Errorf("a check that needs %v ends with %v, want %v", needed, got, want)
		}
	}
}
