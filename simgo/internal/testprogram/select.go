package testprogram

import (
	"sync/atomic"
	"time"
)

// RaceAfterSelect wakes a select, and then has a race. first says which of two channels, and of two timers, is in the first case.
func RaceAfterSelect(first int) {
	var channels [2]chan int
	var timers [2]*time.Timer
	for i := range 2 {
		channels[i], timers[i] = make(chan int, 1), time.NewTimer(time.Hour)
	}
	wake := make(chan int)
	var counter atomic.Int32
	go func() {
		select {
		case <-channels[first]:
		case <-channels[1-first]:
		case <-timers[first].C:
		case <-timers[1-first].C:
		case <-wake:
		}
		counter.Store(1)
		counter.Store(2)
	}()
	time.Sleep(time.Second)
	wake <- 1
	channels[first] <- 1
	counter.Store(3)
	counter.Store(4)
	time.Sleep(time.Second)
}
