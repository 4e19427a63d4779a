package workload

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"math/bits"
	"math/rand/v2"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/kernel"
)

// A large value is a short value that names its size, such as "k4-c3-11-65536bz", followed by filler. Only the user's functions
// see the whole value. Everything else has the short one.

const (
	sizeEnd = "b" + valueEnd

	smallestLargeValue  = 256
	defaultLargestValue = 2 << 20 // above the limits of etcd and NATS, and below that of gRPC
	mostLargestValue    = 64 << 20
	longestShortValue   = 64
	largestCheapValue   = 4 << 10 // even if each call copies it
)

// sized returns the ID for a value of some size.
func sized(id string, size int) string { return fmt.Sprintf("%s-%db", id, size) }

// sizeOf returns the size that a short value names, or 0.
func sizeOf(short string) int {
	rest, isLarge := strings.CutSuffix(short, sizeEnd)
	size, _ := strconv.Atoi(rest[strings.LastIndexByte(rest, '-')+1:])
	if !isLarge || size > mostLargestValue {
		return 0
	}
	return size
}

// whole returns a value with its filler. Each value has other letters, and a compression can only halve them.
func whole(short string) string {
	const lowBits, letterA = 0x0f0f0f0f0f0f0f0f, 0x6161616161616161
	size := sizeOf(short)
	if size <= len(short) {
		return short
	}
	letters := rand.NewPCG(kernel.KeyOf(short), 0)
	value := append(make([]byte, 0, size+8), short...)
	for len(value) < size {
		value = binary.LittleEndian.AppendUint64(value, letters.Uint64()&lowBits+letterA)
	}
	return string(value[:size])
}

// brief reverses [whole]. For a damaged value it returns a text that no client has written.
func brief(value string) string {
	i := strings.Index(value[:min(len(value), longestShortValue)], sizeEnd)
	if i < 0 {
		return human.Shorten(value, longestBody)
	}
	switch short := strings.Clone(value[:i+len(sizeEnd)]); {
	case value == whole(short):
		return short
	case len(value) != sizeOf(short):
		return fmt.Sprintf("%s with %d bytes", short, len(value))
	default:
		return short + " with wrong bytes"
	}
}

var endsWithValue = regexp.MustCompile(valuePattern + `$`)

// withoutFiller removes the filler of each intact value from a text, and returns the function that gives a value its filler back.
func withoutFiller(text string) (shortened string, restore func(string) string) {
	var kept strings.Builder
	originals := map[string]string{}
	for {
		i := strings.Index(text, sizeEnd)
		if i < 0 {
			return kept.String() + text, func(short string) string { return cmp.Or(originals[short], short) }
		}
		before, after := text[:i+len(sizeEnd)], text[i+len(sizeEnd):]
		short := endsWithValue.FindString(before[max(len(before)-longestShortValue, 0):])
		value := whole(short)
		if rest, isIntact := strings.CutPrefix(after, value[len(short):]); isIntact {
			originals[short], after = value, rest
		}
		kept.WriteString(before)
		text = after
	}
}

// sizable is an object whose values can be large.
type sizable interface {
	object
	// writeLarge returns a write whose ID comes from [sized].
	writeLarge(id string) operation
	// shows reports whether the object can still be read after such a write.
	shows(r *rehearsal, write operation) bool
}

// sizables returns the objects that get large values in this run. A small seed has none.
func (c *cluster) sizables() (objects []sizable) {
	for _, o := range c.objects {
		if large, ok := o.(sizable); ok && !c.parts.Plan.IsSmall {
			objects = append(objects, large)
		}
	}
	return objects
}

// capacity is what the first run has shown of an object.
type capacity struct {
	largest int // value
	total   int // of all large values; a client may be unable to read more at once

	// These fields say when the system copies all large values, see [upkeep].
	isCopiedByCalls, isCopiedWhileIdle bool
}

// trySizes finds the largest value that an object accepts. It comes late in the first run, because a large value can do lasting harm.
func (r *rehearsal) trySizes(o sizable) {
	// The exact limit matters, because a server can accept a value that its peers refuse. But each try costs time.
	const enoughBytes = 8 << 20
	defer func(timeout time.Duration) { r.timeout = timeout }(r.timeout)
	r.timeout = timesOf(r.opt, r.lessons, r.lease).timeout / 2 // the other runs must be able to read it in time
	var shown capacity
	var usual upkeep
	seeksCopies := r.opt.LargestValue == 0 && !r.hasCallbacks // a callback's message has no bytes
	if seeksCopies {
		usual = r.measureUpkeep(o)
	}
	most := cmp.Or(r.opt.LargestValue, defaultLargestValue)
	for size, refused := min(4*smallestLargeValue, most), 0; size > max(shown.largest, smallestLargeValue); {
		r.client.Sleep(time.Second / 4) // for a rate limit
		write := o.writeLarge(sized(r.nextID(), size))
		switch {
		case r.callAny(0, write).err != nil:
			refused = size
		case o.shows(r, write):
			shown.largest, shown.total = size, shown.total+size
		default: // the value is in the way of all later reads
			refused = shown.largest + 1
		}
		if seeksCopies && shown.total >= telltaleBytes {
			now := r.measureUpkeep(o)
			shown.isCopiedByCalls, shown.isCopiedWhileIdle = showsCopies(usual.busy, now.busy), showsCopies(usual.idle, now.idle)
			seeksCopies = false
		}
		switch {
		case shown.isCopiedWhileIdle: // a run may wait for minutes
			size = 0
		case refused == 0:
			size = min(4*size, most)
		case shown.total < enoughBytes:
			size = (shown.largest + refused) / 2
		default:
			size = 0
		}
	}
	if _, isPaged := o.(*set); isPaged { // another run may have all of its large members in one page
		shown.total = shown.largest
	}
	r.lessons.capacities[o.name()] = shown
}

// enlarge returns the ID for a value of some size. It returns id itself if the first run has not shown that the object has room.
func (c *cluster) enlarge(o sizable, id string, size int) string {
	shown := c.lessons.capacities[o.name()]
	size = min(size, shown.largest, shown.total-c.largeBytes[o])
	if isEarly := c.now() < c.quiet()-2*c.times.takeover; isEarly && shown.isCopiedByCalls { // many calls would follow
		size = min(size, largestCheapValue)
	}
	if size < smallestLargeValue {
		return id
	}
	c.largeBytes[o] += size
	return sized(id, size)
}

// bulkID returns the ID for a value of a burst. In a quarter of the runs those values have up to 4 KiB, so that they fill buffers.
func (c *cluster) bulkID(o sizable, id string) string {
	draws := c.parts.Sim.Stream("workload/sizes")
	if c.outages == nil || c.now() >= c.quiet() || draws.Below(0, 4) != 0 {
		return id
	}
	return c.enlarge(o, id, 4*smallestLargeValue<<draws.Below(1, 3))
}

// addLargeWriter adds the client that writes large values. They cost much time, so most runs have none.
func (c *cluster) addLargeWriter() {
	const oneInPeriods = 24
	var objects []sizable
	for _, o := range c.sizables() {
		if c.remarkOnSize(o) > 0 {
			objects = append(objects, o)
		}
	}
	if len(objects) == 0 {
		return
	}
	pace, period, due := c.outages.newPace("large"), uint64(0), time.Duration(0)
	c.addRole("client-large", role{
		demand: func() int {
			if draws := (kernel.Seq{Stream: c.parts.Sim.Again(pace.ticks), N: uint64(pace.began)}); period != pace.period {
				if period = pace.period; draws.Below(oneInPeriods) == 0 {
					due = c.now() + time.Duration(draws.Below(uint64(2*c.times.takeover)))
				}
			}
			if due == 0 || c.now() < due || c.confirmer == "" {
				return 0
			}
			due = 0
			return 1
		},
		plan: func(r *rand.Rand, id string) task {
			o := objects[r.IntN(len(objects))]
			op, node := o.writeLarge(c.enlarge(o, id, drawLargeSize(r, c.lessons.capacities[o.name()].largest))), c.accepting()
			return func(me *caller, round int) { me.call(round, op, node) }
		},
	})
}

// drawLargeSize returns the limit itself half of the time. Otherwise each order of magnitude is as likely as the others.
func drawLargeSize(r *rand.Rand, limit int) int {
	if r.IntN(2) == 0 {
		return limit
	}
	most := limit >> r.IntN(bits.Len(uint(limit/smallestLargeValue)))
	return max(most-r.IntN(most/2), smallestLargeValue)
}

// remarkOnSize returns the size of an object's largest value, and states it in the summary.
func (c *cluster) remarkOnSize(o sizable) int {
	shown := c.lessons.capacities[o.name()]
	size := shown.largest
	text := fmt.Sprintf("the values of %s may have up to %s bytes", o.name(), human.Grouped(size))
	switch {
	case c.opt.LargestValue > 0 && c.opt.LargestValue <= smallestLargeValue, !c.lessons.isComplete:
		return 0
	case size == 0:
		text = fmt.Sprintf("the values of %s are short, because the first run could not write and read a large one", o.name())
	case shown.isCopiedWhileIdle:
		text += ", because idle servers keep copying them; Options.LargestValue allows more"
	case size < cmp.Or(c.opt.LargestValue, defaultLargestValue):
		text += ", because the first run could not write and read a larger one"
	}
	c.parts.Programs.AddRemark(run.Remark{IsNote: true, Text: text})
	return size
}
