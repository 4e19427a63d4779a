package simnet

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/kernel"
)

// fate is what the network does to one message.
type fate struct {
	drop   Reason        // why it does not arrive, or notDropped
	lost   bool          // chance loses it, if nothing else drops it before
	copies uint8         // extra ones
	bits   uint8         // that flip; above MaxBits a checksum notices
	delay  time.Duration // of the first copy
	late   time.Duration // of one more copy; 0 means that there is none
	hold   time.Duration // of every copy, by Network.Intercept
	queued time.Duration // of every copy, until the bandwidth lets it through
}

// decide decides the fate of a message. It can be dropped by a cut link,
// [Network.Intercept], chance, the queue of the link, and a checksum, in this order. What
// is not dropped here can still find its receiver down, see [delivery.Fire].
func (l *linkState) decide(d *delivery, f *fate) {
	if l.chances.any {
		l.chances.draw(l, d, f)
	}
	switch {
	case l.cut:
		f.drop = DropCut
	case len(l.active) > 0 && l.intercepted(d, f):
		f.drop = DropIntercepted
	case f.lost:
		f.drop = DropLoss
	case l.set.Bandwidth > 0 && !l.enqueue(d, f):
		f.drop = DropQueue
	}
	for _, e := range l.active {
		if e.changes(f) {
			e.affected++
		}
	}
	if f.drop == notDropped && (f.bits > MaxBits || f.bits > 0 && d.typ.segment) {
		f.drop = DropChecksum
		l.stats.Corrupted++
		l.net.stats.Corrupted++
	}
}

// intercepted reports whether an effect of [Network.Intercept] drops the message. It
// applies their delays too.
func (l *linkState) intercepted(d *delivery, f *fate) bool {
	drop := false
	for _, e := range l.active {
		if e.intercept == nil || !e.intercept.hits(d.typ, d.msg) {
			continue
		}
		e.affected++
		drop = drop || e.intercept.Hold == 0
		f.hold += e.intercept.Hold
	}
	if !drop && f.hold > 0 {
		l.stats.Delayed++
		l.net.stats.Delayed++
		d.recordDelay(f.hold, (*Effect).hasIntercepted)
	}
	return drop
}

// enqueue puts a message into the queue for the link's bandwidth, and reports
// whether there is room for it.
func (l *linkState) enqueue(d *delivery, f *fate) (fits bool) {
	sim := l.net.sim
	f.queued, fits = l.queue.add(sim.Now(), sizeOf(d.msg), &l.set, sim.Again(l.latency), d.key)
	return fits
}

// chances decides what happens to a link's messages by chance. Its choice points
// are made when they are first needed.
type chances struct {
	any       bool // something can happen
	replaying bool // the choices are given: every point is asked for every message

	drop, duplicate, delay, late, corrupt *kernel.ChoicePoint

	burst int64 // messages that the current burst of losses still takes
}

// prepare makes the choice points that the link's settings need.
func (c *chances) prepare(l *linkState) {
	set := &l.set
	c.any = c.replaying || set.Loss|set.Duplicate|set.Delay|set.Late|set.Corrupt != 0 && !l.cut
	if set.Burst <= 1 {
		c.burst = 0
	}
	point := func(p **kernel.ChoicePoint, ppm uint32, what string) {
		if *p == nil && (c.replaying || ppm > 0) {
			*p = l.net.sim.ChoicePoint(l.name + what)
		}
	}
	point(&c.drop, set.Loss, "/drop")
	point(&c.duplicate, set.Duplicate, "/dup")
	point(&c.delay, set.Delay, "/delay")
	point(&c.late, set.Late, "/late")
	point(&c.corrupt, set.Corrupt, "/corrupt")
}

// draw decides what chance does to a message. When the choices are given, they
// decide alone, and all points are asked, so that each choice finds its message.
func (c *chances) draw(l *linkState, d *delivery, f *fate) {
	if c.replaying && !l.net.sim.Redrawn() {
		f.lost = d.replay(c.drop, "/drop", 1) != 0
		f.copies = uint8(d.replay(c.duplicate, "/dup", MaxCopies))
		f.delay = time.Duration(d.replay(c.delay, "/delay", int64(MaxDelay)))
		f.late = time.Duration(d.replay(c.late, "/late", int64(MaxDelay)))
		f.bits = uint8(d.replay(c.corrupt, "/corrupt", 2*MaxBits))
		return
	}
	set := &l.set
	if set.Loss > 0 && c.isLost(d.key, set) {
		f.lost = d.choose(c.drop, 1) != 0
		return
	}
	if set.Duplicate > 0 && c.duplicate.Stream().PPM(d.key, set.Duplicate) {
		f.copies = uint8(d.choose(c.duplicate, 1))
	}
	if set.Delay > 0 && c.delay.Stream().PPM(d.key, set.Delay) {
		f.delay = time.Duration(d.choose(c.delay, drawUpTo(c.delay, "by", d.key, int64(set.LongDelay))))
	}
	if set.Late > 0 && c.late.Stream().PPM(d.key, set.Late) {
		f.late = time.Duration(d.choose(c.late, drawUpTo(c.late, "by", d.key, int64(set.LateBy))))
	}
	if set.Corrupt > 0 && c.corrupt.Stream().PPM(d.key, set.Corrupt) {
		bits := drawUpTo(c.corrupt, "bits", d.key, int64(max(set.CorruptBits, 1)))
		if set.Checksum {
			bits += MaxBits
		}
		f.bits = uint8(d.choose(c.corrupt, bits))
	}
}

// isLost draws whether a message is lost, alone, as the first of a burst, or in one.
func (c *chances) isLost(key uint64, set *Link) bool {
	begins := c.drop.Stream().PPM(key, set.Loss)
	if set.Burst <= 1 {
		return begins
	}
	c.burst = max(c.burst-1, 0)
	if begins {
		c.burst = max(c.burst, c.drop.Stream().Derive("burst").Between(key, 1, int64(set.Burst)))
	}
	return c.burst > 0
}

// drawUpTo draws how much a choice point does: from 1 to most.
func drawUpTo(p *kernel.ChoicePoint, what string, key uint64, most int64) int64 {
	return p.Stream().Derive(what).Between(key, 1, most)
}

// choose records a choice about the message, with its number for readers and its key
// for replays.
func (d *delivery) choose(p *kernel.ChoicePoint, value int64) int64 {
	return p.SettleOf(d.number, d.key, value)
}

// replay returns the recorded choice about the message, or 0. A value that no run can
// have chosen is a misuse.
func (d *delivery) replay(p *kernel.ChoicePoint, what string, most int64) int64 {
	l := d.link
	v := p.SettleOf(d.number, d.key, 0)
	if v == 0 {
		v = p.SettleRenamed(d.number, d.key, l.isGone)
	}
	if v < 0 || v > most {
		l.net.sim.Misuse(fmt.Errorf("simnet: the choice given for message %d at %s%s is %d; it must be between 1 and %d", d.number, l.name, what, v, most))
		return 0
	}
	return v
}

// isGone reports whether a choice was recorded for a message of a type that this run
// has not sent so far. Such a type was probably renamed in the program since, and the
// choice finds its message by number.
func (l *linkState) isGone(c kernel.Choice) bool {
	return !slices.ContainsFunc(l.net.types.keys, func(key uint64) bool { return kernel.CanName(c.Of, l.key^key, c.Time) })
}

// MaxChoice returns the largest value that a choice about messages can have,
// by the name of its choice point, such as "net/n1>n2/delay", and false if there is
// no such point. The smallest is 1. Replaying a larger one fails the run.
func MaxChoice(point string) (most int64, known bool) {
	rest, ok := strings.CutPrefix(point, "net/")
	link, what, cut := strings.Cut(rest, "/")
	if !ok || !cut || !strings.Contains(link, ">") {
		return 0, false
	}
	switch what {
	case "drop":
		return 1, true
	case "dup":
		return MaxCopies, true
	case "delay", "late":
		return int64(MaxDelay), true
	case "corrupt":
		return 2 * MaxBits, true
	}
	return 0, false
}
