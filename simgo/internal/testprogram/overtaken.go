package testprogram

import (
	"sync/atomic"
	"time"
)

// TicksThatOvertake returns how often a ticker of a millisecond has ticked before the next operation of its starter.
func TicksThatOvertake() int {
	var ticks atomic.Int32
	go func() {
		tick := time.Tick(time.Millisecond)
		for range 20 {
			<-tick
			ticks.Add(1)
		}
	}()
	defer time.Sleep(time.Second / 2) // the process must outlive the ticker
	return int(ticks.Load())
}
