// Command stock sells items, and has a race.
package main

import "sync/atomic"

var left int32

func sell() bool {
	if atomic.LoadInt32(&left) == 0 {
		return false
	}
	atomic.AddInt32(&left, -1)
	return true
}

func main() {}
