package testprogram

import (
	"runtime"
	"sync"
	"time"
)

// UnlockedByOther lets goroutines take a read lock, of which the main goroutine releases one, as
// with the read transactions of bbolt. Then each passes so many interleaving points that it has to
// yield, unless it counts as a holder of the lock.
func UnlockedByOther() {
	var shared sync.RWMutex
	for range 8 {
		go func() {
			shared.RLock()
			time.Sleep(2 * time.Second)
			go runtime.Gosched() // waits for its turn
			c := make(chan int, 200)
			for i := range cap(c) {
				c <- i
			}
		}()
	}
	time.Sleep(time.Second)
	shared.RUnlock()
	select {}
}
