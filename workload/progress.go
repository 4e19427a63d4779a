package workload

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/history"
)

// checkProgress adds the check that a connected majority confirms writes during the faults, and outages that are long enough for it.
func (c *cluster) checkProgress() {
	if len(c.servers) > 2 { // otherwise no outage leaves a majority
		c.parts.Plan.Outlast = c.longestStall()
	}
	c.parts.Checks.WhileCalm(checkProgress, c.times.tick, func(calmSince time.Duration) error {
		bound, now := c.times.within+c.outages.backoff(calmSince), c.now()
		if m := c.members; now >= c.quiet() || m.isChanged || m.isUnsure || now-max(calmSince, c.outages.confirmedAt) < bound {
			return nil
		}
		stalledSince := max(calmSince, c.members.settledAt, c.outages.silenceEnded, c.stallBegan())
		if now-stalledSince < bound {
			return nil
		}
		if err := c.describeStall(stalledSince); err != nil {
			return fmt.Errorf("did not happen within %v, and no fault has touched a majority since %v: %w", c.times.within, calmSince, err)
		}
		return nil
	})
}

// longestStall returns how long an outage must last so that the check can fail. Other faults may delay the start of the bound, and
// may let it grow. Clients also need time to try each server.
func (c *cluster) longestStall() time.Duration {
	return c.times.within + 2*c.times.faultPhase + time.Duration(len(c.servers))*c.times.timeout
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
	return fmt.Errorf("no write has succeeded since %v\n%s\nthe test promises Progress, which a system with shards or with one fixed leader does not have",
		since.Round(time.Millisecond), strings.Join(tries, "\n"))
}
