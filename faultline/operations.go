package faultline

import (
	"cmp"
	"fmt"
	"iter"
	"math/rand/v2"
	"slices"

	"github.com/hmdsefi/faultline/internal/runner/choice"
	"github.com/hmdsefi/faultline/kernel"
)

// clientOps are the operations of one client, over all its incarnations.
type clientOps struct {
	world     *World
	point     *kernel.ChoicePoint
	minimal   *kernel.ChoicePoint
	draws     kernel.Stream
	n         uint64          // of the operation that has begun
	at        kernel.Time     // when it has begun
	atOnce    int             // how many have begun at that time
	scheduled []kernel.Choice // that are still to come, when they are given
}

// opsOf returns the operations of a client, and makes them when it is first called.
func (w *World) opsOf(client string) *clientOps {
	defer leave(w.enter())
	if k := w.clientOps[client]; k != nil {
		return k
	}
	if len(w.clientOps) == 0 {
		w.recordLoadMode()
	}
	base := choice.OperationPrefix + client
	k := &clientOps{world: w, point: w.sim.ChoicePoint(base + choice.OperationSuffix), minimal: w.sim.ChoicePoint(base + choice.MinimalSuffix),
		draws: w.sim.Stream(base + "/draws")}
	if w.load != choice.LoadFree {
		for _, c := range w.replay.Choices {
			if c.Point == base+choice.OperationSuffix {
				k.scheduled = append(k.scheduled, c)
			}
		}
		slices.SortStableFunc(k.scheduled, func(a, b kernel.Choice) int { return cmp.Compare(a.N, b.N) })
	}
	w.clientOps[client] = k
	return k
}

// recordLoadMode records which operations clients run. Without a schedule it records that all of
// them are listed.
func (w *World) recordLoadMode() {
	p := w.sim.ChoicePoint(choice.Clients)
	if w.replay != nil && w.load == choice.LoadFree {
		w.recordUnscheduled(choice.Clients, 0, int64(choice.LoadListedThenFree))
		return
	}
	p.SettleWithin(0, int64(choice.LoadListedThenFree), int64(choice.LoadListedThenQuiet))
}

// recordUnscheduled records a choice that the replayed schedule does not list.
func (w *World) recordUnscheduled(point string, n uint64, value int64) {
	if w.recording {
		w.unscheduled = append(w.unscheduled, kernel.Choice{Point: point, N: n, Value: value, Time: w.sim.Now()})
	}
}

// Operations yields the numbers of a client's operations, from 1. An operation is one round of the
// loop, with the pause before or after it:
//
//	for n := range c.Operations() {
//		c.Sleep(time.Duration(c.Rand().Int64N(int64(time.Second))))
//		put(c, fmt.Sprint("value ", n))
//	}
//
// Shrinking leaves operations out to see which matter. The others keep their numbers, their start
// times, and their values from [Client.Rand], which depend on the client's name and the number. So
// derive values from the number, not from a counter, and keep the rounds independent. Numbering
// continues after a restart. The loop ends when a replayed schedule lists no more operations.
// Clients with other loops are not shrunk.
func (c *Client) Operations() iter.Seq[int] {
	return func(yield func(int) bool) {
		k := c.world.opsOf(c.node.Name())
		for !c.world.sim.Unwinding() && k.next(c) && !k.hurries(c) {
			c.draws.operation(c.world.sim.Again(k.draws), k.n, k.settle(k.minimal, k.n, 0) != 0)
			if !yield(int(k.n)) {
				return
			}
		}
	}
}

// next begins the next operation; false means that there is none.
func (k *clientOps) next(c *Client) bool {
	w := k.world
	if w.reseed.Salt != 0 && w.replay != nil && (len(k.scheduled) == 0 || kernel.Time(k.scheduled[0].Value) >= w.reseed.At) {
		c.until(w.reseed.At) // from here on it does as it likes
		k.n++
		return true
	}
	switch {
	case w.replay == nil:
		k.n++
		k.settle(k.point, k.n, k.now())
		return true
	case len(k.scheduled) > 0:
		g := k.scheduled[0]
		c.until(kernel.Time(g.Value)) // a client that is killed meanwhile has it still to come
		k.scheduled = k.scheduled[1:]
		w.leftOut = w.leftOut || g.N != k.n+1
		k.n = g.N
		k.settle(k.point, g.N, 0)
		return true
	case w.load == choice.LoadListed, w.load == choice.LoadListedThenQuiet && w.quiet == 0:
		w.leftOut = true
		return false
	case w.load == choice.LoadListedThenQuiet: // by itself, so it need not be listed
		w.leftOut = true
		c.until(kernel.Time(w.quiet))
		k.n++
		return true
	}
	k.n++
	w.recordUnscheduled(choice.OperationPrefix+c.node.Name()+choice.OperationSuffix, k.n, k.now())
	return true
}

// mostAtOnce is how many operations a client may begin at one moment. It is far more than a client
// has use for, and takes no noticeable time.
const mostAtOnce = 10_000

// hurries fails the run of a client that never waits. Time would not pass, and each round would
// become an entry of the schedule.
func (k *clientOps) hurries(c *Client) bool {
	defer leave(k.world.enter())
	s := k.world.sim
	if k.at != s.Now() {
		k.at, k.atOnce = s.Now(), 0
	}
	if k.atOnce++; k.atOnce <= mostAtOnce {
		return false
	}
	s.Misuse(fmt.Errorf("faultline: client %s began %d operations at %v, because it does not wait; sleep in each round of Client.Operations, also after an error",
		c.node.Name(), mostAtOnce, s.Now()))
	return true
}

// settle makes a choice, also for clients in ordinary Go.
func (k *clientOps) settle(p *kernel.ChoicePoint, n uint64, value int64) int64 {
	defer leave(k.world.enter())
	return p.Settle(n, value)
}

// now is the time as the value of a choice, which is not 0.
func (k *clientOps) now() int64 { return max(int64(k.world.sim.Now()), 1) }

// until waits for a virtual time, if it is still to come. The first moment of
// a run is written as 1.
func (c *Client) until(at kernel.Time) {
	if at <= 1 {
		return
	}
	for now := c.Sim().Now(); now < at; {
		before := now
		c.Sleep(at.Sub(now))
		if now = c.Sim().Now(); now == before { // its time is over
			return
		}
	}
}

// draws is the source of a client's generator: that of its node before the
// first operation, and one for each operation from then on.
type draws struct {
	node    *rand.Rand
	pcg     rand.PCG
	began   bool
	minimal bool
	least   uint64
}

// operation starts the draws of an operation.
func (d *draws) operation(s kernel.Stream, n uint64, plain bool) {
	d.began, d.minimal, d.least = true, plain, 0
	d.pcg.Seed(s.At(2*n), s.At(2*n+1))
}

// Uint64 returns the next random number. Operations with minimal random values get numbers from
// which a generator makes small values: the first of a few, a short wait. They grow, so that a
// loop that waits for another value ends.
func (d *draws) Uint64() uint64 {
	switch {
	case !d.began:
		return d.node.Uint64()
	case d.minimal:
		d.least += 1 << 44
		return d.least
	}
	return d.pcg.Uint64()
}
