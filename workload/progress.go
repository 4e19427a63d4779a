package workload

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/history"
)

// checkProgress adds the check that a connected majority confirms writes during the faults.
func (c *cluster) checkProgress() {
	var calmSince, askedAt time.Duration
	c.world.Progress(checkProgress, c.times.within, func(since time.Duration) error {
		if since != askedAt { // otherwise the calm goes on
			calmSince = since
		}
		askedAt = c.now()
		if m := c.members; askedAt >= c.quiet() || m.isChanged || m.isUnsure {
			return nil
		}
		stalledSince := max(calmSince, c.members.settledAt, c.lastWrite())
		if askedAt-stalledSince < c.times.within+c.outages.backoff(calmSince) {
			return nil
		}
		return c.describeStall(stalledSince)
	})
}

// lastWrite returns when a write has last been confirmed, or 0.
func (c *cluster) lastWrite() (at time.Duration) {
	for _, r := range c.records {
		if r.isWrite && r.Status == history.OK {
			at = max(at, r.Return.Time)
		}
	}
	return at
}

// describeStall returns an error with the last write at each server. It returns nil unless clients have lately tried
// every server, because they fall silent on purpose.
func (c *cluster) describeStall(since time.Duration) error {
	var tries []string
	lately := (since + c.now()) / 2
	for _, node := range c.names {
		for _, r := range slices.Backward(c.records) {
			if r.isWrite && r.Done() && r.Invoke.Time > lately && inputOf(r.Operation).Node == node {
				tries = append(tries, r.String())
				break
			}
		}
	}
	if len(tries) < len(c.names) {
		return nil
	}
	return fmt.Errorf("no write has succeeded since %v\n%s\nif the system needs more time, set Options.Within; if it needs every server, drop Progress",
		since.Round(time.Millisecond), strings.Join(tries, "\n"))
}
