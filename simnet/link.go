package simnet

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/kernel"
)

const (
	// DefaultLatency is the latency of a [Link] with no latency and no jitter.
	DefaultLatency = time.Millisecond
	// DefaultJitter is the jitter of a [Link] with no latency and no jitter.
	DefaultJitter = 4 * time.Millisecond
	// DefaultLongDelay is the bound of long delays where none is given.
	DefaultLongDelay = time.Second
	// MaxDelay is the largest value of each duration of a link.
	MaxDelay = 365 * 24 * time.Hour
	// MaxCopies is the largest number of extra copies of one message.
	MaxCopies = 15
	// MaxBurst is the largest [Link.Burst].
	MaxBurst = 64
	// MaxBits is the largest number of bits of one message that flip.
	MaxBits = 32
)

const (
	million = 1_000_000 // parts per million that mean "always"
	// maxBytes bounds bandwidths and queues, so that no time computed from them
	// overflows.
	maxBytes = 1 << 40
)

// Link configures one direction between two nodes. The zero value has a latency of
// 1 ms plus up to 4 ms of jitter, which reorders messages, and loses nothing.
//
// Probabilities are in parts per million, up to 1,000,000, and apply to each message
// independently.
type Link struct {
	// Latency is the minimum time that a message takes. If it and Jitter are both 0,
	// [DefaultLatency] and [DefaultJitter] apply; for a link without latency use 1 ns.
	Latency time.Duration
	// Jitter is the largest addition to Latency, drawn for each copy of a
	// message, with the distribution of Shape.
	Jitter time.Duration
	// Shape is the distribution of the jitter; the zero value is [Uniform].
	Shape Shape
	// Tail is the probability that a copy on a [Bimodal] link is in its slow tail.
	Tail uint32
	// TailLatency is the largest extra latency of the tail, uniformly distributed
	// from 1 ns. 0 means [DefaultLongDelay].
	TailLatency time.Duration
	// FIFO keeps messages in order: each arrives at least 1 ns after the one before
	// it, so a late one delays those behind it.
	FIFO bool
	// Loss is the probability that a message is lost.
	Loss uint32
	// Burst is the largest number of messages in a row, up to [MaxBurst], that one
	// loss takes; each length is equally likely, and Loss is the probability that a
	// burst begins. 0 and 1 mean single losses.
	Burst int
	// Duplicate is the probability that a message arrives twice. The second
	// copy has a latency of its own.
	Duplicate uint32
	// Delay is the probability that the first copy of a message is delayed by up to
	// LongDelay beyond Latency and Jitter.
	Delay uint32
	// LongDelay is the largest such delay, uniformly distributed from 1 ns. 0 means
	// [DefaultLongDelay].
	LongDelay time.Duration
	// Late is the probability that an extra copy of a message arrives much later than
	// the first, often after a restart of the receiver.
	Late uint32
	// LateBy is the largest such delay, uniformly distributed from 1 ns. 0 means
	// [DefaultLongDelay].
	LateBy time.Duration
	// Corrupt is the probability that bits of a message flip on the way; [Network]
	// says which bits can.
	Corrupt uint32
	// CorruptBits is the largest number of bits that flip, up to [MaxBits]; each
	// number from 1 is equally likely. 0 means 1.
	CorruptBits int
	// Checksum drops messages whose bits have flipped, instead of delivering them.
	Checksum bool
	// Bandwidth is in bytes per second: a message waits for those before it, and then
	// takes as long as its size needs; see [Sizer]. 0 means no limit.
	Bandwidth int64
	// Queue is how many bytes may wait for the bandwidth; 0 means no limit.
	Queue int64
	// Policy says which message a full queue drops; the zero value is [TailDrop].
	Policy Policy
}

// Shape is a distribution of latencies.
type Shape uint8

const (
	// Uniform jitter: each addition from 0 to Link.Jitter is equally likely.
	Uniform Shape = iota
	// Exponential jitter: Link.Jitter is its mean, and 20 times Link.Jitter its
	// limit.
	Exponential
	// Bimodal jitter is uniform, and a few messages, Link.Tail in a million,
	// take up to Link.TailLatency longer.
	Bimodal
)

// String returns the shape as a word.
func (s Shape) String() string {
	if s > Bimodal {
		return "unknown"
	}
	return [...]string{"uniform", "exponential", "bimodal"}[s]
}

// Policy says which message is dropped when a link's queue is full.
type Policy uint8

const (
	// TailDrop drops the message that does not fit.
	TailDrop Policy = iota
	// EarlyDrop also drops messages while the queue fills, with a probability equal to
	// the fraction that is full, like random early detection (Floyd and Jacobson,
	// 1993).
	EarlyDrop
)

// String returns the policy as a word.
func (p Policy) String() string {
	if p > EarlyDrop {
		return "unknown"
	}
	return [...]string{"tail-drop", "early-drop"}[p]
}

func (l Link) withDefaults() Link {
	if l.Latency == 0 && l.Jitter == 0 {
		l.Latency, l.Jitter = DefaultLatency, DefaultJitter
	}
	l.LongDelay = cmp.Or(l.LongDelay, DefaultLongDelay)
	l.TailLatency = cmp.Or(l.TailLatency, DefaultLongDelay)
	l.LateBy = cmp.Or(l.LateBy, DefaultLongDelay)
	return l
}

// drawJitter draws the addition to the latency of one copy of a message. key is the
// copy's own.
func (l *Link) drawJitter(random kernel.Stream, key uint64) time.Duration {
	switch l.Shape {
	case Exponential:
		return min(random.Exponential(key, l.Jitter), 20*l.Jitter)
	case Bimodal:
		d := time.Duration(random.Between(key, 0, int64(l.Jitter)))
		if random.Derive("tail").PPM(key, l.Tail) {
			d += time.Duration(random.Derive("tail-latency").Between(key, 1, int64(l.TailLatency)))
		}
		return d
	}
	return time.Duration(random.Between(key, 0, int64(l.Jitter)))
}

// String returns the settings as text, such as
// "latency=1ms jitter=4ms fifo loss=500ppm".
func (l Link) String() string {
	l = l.withDefaults()
	var b strings.Builder
	fmt.Fprintf(&b, "latency=%v jitter=%v", l.Latency, l.Jitter)
	if l.FIFO {
		b.WriteString(" fifo")
	}
	l.writeFaults(&b)
	return b.String()
}

// writeFaults writes the settings that disturb messages, each after a space.
func (l *Link) writeFaults(b *strings.Builder) {
	if l.Loss > 0 {
		fmt.Fprintf(b, " loss=%dppm", l.Loss)
	}
	if l.Duplicate > 0 {
		fmt.Fprintf(b, " duplicate=%dppm", l.Duplicate)
	}
	if l.Delay > 0 {
		fmt.Fprintf(b, " delay=%dppm long-delay=%v", l.Delay, l.LongDelay)
	}
	if l.Shape != Uniform {
		fmt.Fprintf(b, " %v", l.Shape)
	}
	if l.Tail > 0 {
		fmt.Fprintf(b, " tail=%dppm tail-latency=%v", l.Tail, l.TailLatency)
	}
	if l.Burst > 1 {
		fmt.Fprintf(b, " burst=%d", l.Burst)
	}
	if l.Late > 0 {
		fmt.Fprintf(b, " late=%dppm late-by=%v", l.Late, l.LateBy)
	}
	if l.Corrupt > 0 {
		fmt.Fprintf(b, " corrupt=%dppm bits=%d", l.Corrupt, max(l.CorruptBits, 1))
		if l.Checksum {
			b.WriteString(" checksum")
		}
	}
	if l.Bandwidth > 0 {
		fmt.Fprintf(b, " bandwidth=%dB/s", l.Bandwidth)
		if l.Queue > 0 {
			fmt.Fprintf(b, " queue=%dB %v", l.Queue, l.Policy)
		}
	}
}

// validate returns an error that names the first setting that is invalid. where
// goes before the name of the field.
func (l *Link) validate(where string) error {
	for _, d := range []struct {
		field string
		value time.Duration
	}{
		{"Latency", l.Latency}, {"Jitter", l.Jitter}, {"LongDelay", l.LongDelay}, {"TailLatency", l.TailLatency}, {"LateBy", l.LateBy},
	} {
		if err := validDuration(where+d.field, d.value); err != nil {
			return err
		}
	}
	for _, c := range []struct {
		field string
		ppm   uint32
	}{{"Loss", l.Loss}, {"Duplicate", l.Duplicate}, {"Delay", l.Delay}, {"Tail", l.Tail}, {"Late", l.Late}, {"Corrupt", l.Corrupt}} {
		if c.ppm > million {
			return fmt.Errorf("simnet: %s is %d ppm; it must be at most 1000000, which is always", where+c.field, c.ppm)
		}
	}
	for _, c := range []struct {
		field       string
		value, most int64
	}{
		{"Shape", int64(l.Shape), int64(Bimodal)}, {"Burst", int64(l.Burst), MaxBurst}, {"CorruptBits", int64(l.CorruptBits), MaxBits},
		{"Bandwidth", l.Bandwidth, maxBytes}, {"Queue", l.Queue, maxBytes}, {"Policy", int64(l.Policy), int64(EarlyDrop)},
	} {
		if c.value < 0 || c.value > c.most {
			return fmt.Errorf("simnet: %s is %d; it must be between 0 and %d", where+c.field, c.value, c.most)
		}
	}
	return nil
}

func validDuration(name string, d time.Duration) error {
	if d < 0 || d > MaxDelay {
		return fmt.Errorf("simnet: %s is %v; it must be between 0 and %v", name, d, MaxDelay)
	}
	return nil
}
