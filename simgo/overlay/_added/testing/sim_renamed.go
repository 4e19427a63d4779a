//go:build go1.28

package testing

import "time"

// highPrecisionTimeNow is the clock of tests, under the name that it had before Go 1.28.
func highPrecisionTimeNow() time.Time { return time.Now() }
