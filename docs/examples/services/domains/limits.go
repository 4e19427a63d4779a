package main

import (
	"sync/atomic"
	"time"
)

// rateLimit admits 30 requests in each second of the clock.
type rateLimit struct{ second, requests atomic.Int64 }

func (l *rateLimit) admits() bool {
	if now := time.Now().Unix(); l.second.Swap(now) != now {
		l.requests.Store(0)
	}
	return l.requests.Add(1) <= 30
}

// cachedCount keeps a number for 15 seconds. Nothing clears it earlier.
type cachedCount struct{ latest atomic.Pointer[count] }

type count struct {
	value   int
	expires time.Time
}

func (c *cachedCount) get(load func(*int) error) (int, error) {
	if latest := c.latest.Load(); latest != nil && time.Now().Before(latest.expires) {
		return latest.value, nil
	}
	fresh := &count{expires: time.Now().Add(15 * time.Second)}
	if err := load(&fresh.value); err != nil {
		return 0, err
	}
	c.latest.Store(fresh)
	return fresh.value, nil
}
