// Package tally is a program whose coverage depends on its role and on its earlier starts.
package tally

import (
	"os"
	"sync"
	"time"
)

// Main does the work of one start in the current directory, and then rests.
func Main(role string, rest time.Duration) {
	if _, err := os.Stat("started"); err == nil {
		count(7)
	} else if role == "restarted" {
		count(20)
	} else {
		count(300)
	}
	if err := os.WriteFile("started", nil, 0o600); err != nil {
		panic(err)
	}
	time.Sleep(rest)
}

func count(n int) (sum int) {
	for i := range n {
		var wg sync.WaitGroup
		wg.Go(func() {
			if i%3 == 0 {
				sum++
			}
		})
		wg.Wait()
	}
	return sum
}
