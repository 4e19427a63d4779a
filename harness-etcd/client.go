package etcd

import (
	"context"
	"time"

	"github.com/hmdsefi/faultline/faultline"
)

// client is a program that uses the leases or locks of one member.
type client struct {
	*faultline.Client
	*connection
	settings settings
	audit    *audit
}

// request calls etcd with a timeout.
func (c *client) request(limit time.Duration, do request) error {
	ctx, cancel := context.WithTimeout(context.Background(), limit)
	defer cancel()
	return c.send(ctx, do)
}

// resting returns how long the clients of the lock will rest; 0 means that they work.
func (c *client) resting() time.Duration {
	const cycle = 6 * time.Second
	left := cycle - time.Duration(c.Sim().Now())%cycle
	if left < time.Duration(c.settings.Rest)*time.Millisecond {
		return left
	}
	return 0
}

// rest sleeps until those clients work again.
func (c *client) rest() {
	if left := c.resting(); left > 0 {
		c.Sleep(left)
	}
}

// pause sleeps for a random time.
func (c *client) pause(most time.Duration) { c.Sleep(time.Duration(c.Rand().Int64N(int64(most)))) }
