package simnet

import (
	"fmt"
	"strings"
	"time"
)

// Degradation is what [Network.Degrade] adds to the settings of a link. Probabilities
// are in parts per million; sums above 1,000,000 mean always.
type Degradation struct {
	Latency   time.Duration // added to every message; at most MaxDelay in sum
	Loss      uint32        // added to Link.Loss
	Duplicate uint32        // added to Link.Duplicate
	Delay     uint32        // added to Link.Delay
	LongDelay time.Duration // as Link.LongDelay; the largest among degradations with a Delay applies

	Burst       int           // as Link.Burst; the largest counts
	Tail        uint32        // added to Link.Tail; the link is then [Bimodal]
	TailLatency time.Duration // as Link.TailLatency; the largest among degradations with a Tail applies
	Late        uint32        // added to Link.Late
	LateBy      time.Duration // as Link.LateBy; the largest among degradations with Late set applies
	Corrupt     uint32        // added to Link.Corrupt
	CorruptBits int           // as Link.CorruptBits; the largest among degradations with Corrupt set applies
	Checksum    bool          // as Link.Checksum, if Corrupt is set
	Bandwidth   int64         // as Link.Bandwidth; the smallest counts
	Queue       int64         // as Link.Queue, if Bandwidth is set; the smallest applies
	Policy      Policy        // as Link.Policy, if Queue is set
}

// String returns the degradation as text, such as "latency+=20ms loss=1000ppm".
func (c Degradation) String() string {
	var b strings.Builder
	if c.Latency > 0 {
		fmt.Fprintf(&b, " latency+=%v", c.Latency)
	}
	l := c.asLink().withDefaults()
	l.writeFaults(&b)
	if b.Len() == 0 {
		return "nothing"
	}
	return b.String()[1:]
}

func (c *Degradation) validate() error {
	l := c.asLink()
	return l.validate("Degrade: ")
}

// asLink returns the degradation as settings of a link.
func (c *Degradation) asLink() Link {
	return Link{
		Latency: c.Latency, Loss: c.Loss, Duplicate: c.Duplicate, Delay: c.Delay, LongDelay: c.LongDelay,
		Burst: c.Burst, Tail: c.Tail, TailLatency: c.TailLatency, Late: c.Late, LateBy: c.LateBy,
		Corrupt: c.Corrupt, CorruptBits: c.CorruptBits, Checksum: c.Checksum, Bandwidth: c.Bandwidth, Queue: c.Queue, Policy: c.Policy,
	}
}

// on returns l with the degradation added.
func (c *Degradation) on(l Link) Link {
	add := c.asLink().withDefaults()
	l.Latency = min(l.Latency+c.Latency, MaxDelay)
	l.Loss = min(l.Loss+c.Loss, million)
	l.Burst = max(l.Burst, c.Burst)
	l.Duplicate = min(l.Duplicate+c.Duplicate, million)
	addChance(&l.Delay, &l.LongDelay, c.Delay, add.LongDelay)
	addChance(&l.Late, &l.LateBy, c.Late, add.LateBy)
	addChance(&l.Tail, &l.TailLatency, c.Tail, add.TailLatency)
	if c.Tail > 0 {
		l.Shape = Bimodal
	}
	if c.Corrupt > 0 {
		l.Corrupt = min(l.Corrupt+c.Corrupt, million)
		l.CorruptBits, l.Checksum = max(l.CorruptBits, c.CorruptBits), l.Checksum || c.Checksum
	}
	if c.Bandwidth > 0 && (l.Bandwidth == 0 || c.Bandwidth < l.Bandwidth) {
		l.Bandwidth = c.Bandwidth
		if c.Queue > 0 && (l.Queue == 0 || c.Queue < l.Queue) {
			l.Queue, l.Policy = c.Queue, c.Policy
		}
	}
	return l
}

// addChance adds to the probability of a delay. The longest delay that has a
// probability counts.
func addChance(ppm *uint32, longest *time.Duration, more uint32, delay time.Duration) {
	switch {
	case more == 0:
		return
	case *ppm == 0:
		*longest = delay
	default:
		*longest = max(*longest, delay)
	}
	*ppm = min(*ppm+more, million)
}
