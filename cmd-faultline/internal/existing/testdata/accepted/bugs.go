// Package accepted has tests with old flaws. A second bug in each test must not hide behind the first.
package accepted

import (
	"log"
	"sync"
	"sync/atomic"
)

const secondBug = false

// rarely reports true only if an update is lost.
func rarely() bool {
	log.Print("counting")
	var n atomic.Int64
	var wg sync.WaitGroup
	wg.Go(func() { n.Store(n.Load() + 1) })
	n.Store(n.Load() + 1)
	wg.Wait()
	return n.Load() == 1
}

func startWorker() {
	jobs := make(chan int)
	go func() { <-jobs }()
}
