package run

// SmallPrefix has the first four hexadecimal digits of each small seed.
const SmallPrefix = 0x5a11

const prefixShift = 48

// IsSmall reports whether a seed is small. Its run keeps all of its short faults, but draws no outage of minutes, and its
// workload writes no large value. Both can make a run ten times as costly, and most bugs need neither.
//
// The seed itself says so. That makes its schedules, its pins and its failovers small too.
func IsSmall(seed uint64) bool { return seed>>prefixShift == SmallPrefix }

// Small returns the small seed that has the same last digits as seed.
func Small(seed uint64) uint64 { return SmallPrefix<<prefixShift | seed&(1<<prefixShift-1) }
