//go:build !linux

package cputime

import "time"

// queued returns 0, because only Linux says how long threads have waited for a processor.
func queued() time.Duration { return 0 }
