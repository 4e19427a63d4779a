// Package realtime helps to test the features that are defined in real time, such as a deadline of another process.
// Code that runs in one process uses testing/synctest instead.
package realtime

import (
	"fmt"
	"time"
)

// longest is the watchdog: a check that fails with such a limit has not failed because of load.
const longest = time.Minute

// Stretch calls check with longer and longer limits, until it passes. A busy machine then makes a test
// slower, and does not fail it. check must derive all of its times from the limit, so that a bug fails with every limit.
func Stretch(limit time.Duration, check func(limit time.Duration) error) error {
	for ; ; limit *= 4 {
		err := check(limit)
		if err == nil {
			return nil
		}
		if limit >= longest {
			return fmt.Errorf("with a limit of %v: %w", limit, err)
		}
	}
}
