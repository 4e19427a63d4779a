package findings

import "time"

// VirtualTime is a sum of virtual time, in nanoseconds. A time.Duration would overflow at 292
// years. Sums above 104 days are rounded to about 16 digits.
type VirtualTime float64

// Hours returns the time in hours.
func (v VirtualTime) Hours() float64 { return float64(v) / float64(time.Hour) }
