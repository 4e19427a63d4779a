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
		stalledSince := max(calmSince, c.members.settledAt, c.outages.silenceEnded, c.stallBegan())
		if askedAt-stalledSince < c.times.within+c.outages.backoff(calmSince) {
			return nil
		}
		return c.describeStall(stalledSince)
	})
}

// stallBegan returns when clients have tried their first write since the last confirmed write. It returns the current time if
// they have tried none.
func (c *cluster) stallBegan() time.Duration {
	var confirmed time.Duration
	for _, r := range c.records {
		if r.isWrite && r.Status == history.OK {
			confirmed = max(confirmed, r.Return.Time)
		}
	}
	if i := slices.IndexFunc(c.records, func(r record) bool { return r.isWrite && r.Invoke.Time > confirmed }); i >= 0 {
		return c.records[i].Invoke.Time
	}
	return c.now()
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
