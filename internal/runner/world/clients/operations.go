package clients

import (
	"cmp"
	"fmt"
	"iter"
	"math/rand/v2"
	"slices"

	"github.com/hmdsefi/faultline/internal/runner/choice"
	"github.com/hmdsefi/faultline/internal/runner/world/programs"
	"github.com/hmdsefi/faultline/kernel"
)

// clientOps are the operations of one client, over all its incarnations.
type clientOps struct {
	set       *Set
	point     *kernel.ChoicePoint
	minimal   *kernel.ChoicePoint
	draws     kernel.Stream
	n         uint64          // of the operation that has begun
	at        kernel.Time     // when it has begun
	atOnce    int             // how many have begun at that time
	scheduled []kernel.Choice // that are still to come, when they are given
}

// opsOf returns the operations of a client, and makes them when it is first called.
func (s *Set) opsOf(client string) *clientOps {
	defer programs.Leave(s.programs.Enter())
	if k := s.clientOps[client]; k != nil {
		return k
	}
	if len(s.clientOps) == 0 {
		s.recordLoadMode()
	}
	base := choice.OperationPrefix + client
	k := &clientOps{set: s, point: s.sim.ChoicePoint(base + choice.OperationSuffix), minimal: s.sim.ChoicePoint(base + choice.MinimalSuffix),
		draws: s.sim.Stream(base + "/draws")}
	if s.load != choice.LoadFree {
		for _, c := range s.plan.Replay.Choices {
			if c.Point == base+choice.OperationSuffix {
				k.scheduled = append(k.scheduled, c)
			}
		}
		slices.SortStableFunc(k.scheduled, func(a, b kernel.Choice) int { return cmp.Compare(a.N, b.N) })
	}
	s.clientOps[client] = k
	return k
}

// recordLoadMode records which operations clients run. Without a schedule it records that all of
// them are listed.
func (s *Set) recordLoadMode() {
	p := s.sim.ChoicePoint(choice.Clients)
	if s.plan.Replay != nil && s.load == choice.LoadFree {
		s.recordUnscheduled(choice.Clients, 0, int64(choice.LoadListedThenFree))
		return
	}
	p.SettleWithin(0, int64(choice.LoadListedThenFree), int64(choice.LoadListedThenQuiet))
}

// recordUnscheduled records a choice that the replayed schedule does not list.
func (s *Set) recordUnscheduled(point string, n uint64, value int64) {
	if s.recording {
		s.unscheduled = append(s.unscheduled, kernel.Choice{Point: point, N: n, Value: value, Time: s.sim.Now()})
	}
}

// Operations yields the numbers of the client's operations, each when it is to begin.
func (c *Process) Operations() iter.Seq[int] {
	return func(yield func(int) bool) {
		k := c.set.opsOf(c.node.Name())
		for !c.set.sim.Unwinding() && k.next(c) && !k.hurries(c) {
			if !yield(k.begin(c)) {
				return
			}
		}
	}
}

// begin gives the client the draws of its current operation, and returns the number of that operation.
func (k *clientOps) begin(c *Process) int {
	c.draws.operation(k.set.sim.Again(k.draws), k.n, k.settle(k.minimal, k.n, 0) != 0)
	return int(k.n)
}

// isReseeded reports whether the next operation belongs to the part of a replay that draws from another seed.
func (k *clientOps) isReseeded() bool {
	p := k.set.plan
	return p.Reseed.Salt != 0 && p.Replay != nil && (len(k.scheduled) == 0 || kernel.Time(k.scheduled[0].Value) >= p.Reseed.At)
}

// next begins the next operation; false means that there is none.
func (k *clientOps) next(c *Process) bool {
	s := k.set
	if k.isReseeded() {
		c.SleepUntil(s.plan.Reseed.At) // from here on it does as it likes
		k.n++
		return true
	}
	switch {
	case s.plan.Replay == nil:
		k.n++
		k.settle(k.point, k.n, k.now())
		return true
	case len(k.scheduled) > 0:
		g := k.scheduled[0]
		c.SleepUntil(kernel.Time(g.Value)) // a client that is killed meanwhile has it still to come
		k.scheduled = k.scheduled[1:]
		s.leftOut = s.leftOut || g.N != k.n+1
		k.n = g.N
		k.settle(k.point, g.N, 0)
		return true
	case s.load == choice.LoadListed, s.load == choice.LoadListedThenQuiet && s.plan.Quiet == 0:
		s.leftOut = true
		return false
	case s.load == choice.LoadListedThenQuiet: // by itself, so it need not be listed
		s.leftOut = true
		c.SleepUntil(kernel.Time(s.plan.Quiet))
		k.n++
		return true
	}
	k.n++
	s.recordUnscheduled(choice.OperationPrefix+c.node.Name()+choice.OperationSuffix, k.n, k.now())
	return true
}

// mostAtOnce is how many operations a client may begin at one moment. It is far more than a client
// has use for, and takes no noticeable time.
const mostAtOnce = 10_000

// hurries fails the run of a client that never waits. Time would not pass, and each round would
// become an entry of the schedule.
func (k *clientOps) hurries(c *Process) bool {
	defer programs.Leave(k.set.programs.Enter())
	s := k.set.sim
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
	defer programs.Leave(k.set.programs.Enter())
	return p.Settle(n, value)
}

// now is the time as the value of a choice, which is not 0.
func (k *clientOps) now() int64 { return max(int64(k.set.sim.Now()), 1) }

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
