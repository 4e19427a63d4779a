package simgo

import (
	"cmp"
	"fmt"
	"math"
	"math/bits"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/kernel/fact"
)

// choiceNames end the names of choice points.
var choiceNames = [choiceKinds]string{"select", "stall", "pick", "switch"}

// placeShift and visitShift are where the name of a place or of a visit begins in the number of a choice.
// The bits below tell apart the choices with the same name. JSON can hold such numbers.
const placeShift, visitShift = 20, 8

// number returns the N of a choice. For a stall and a switch that is enough to find it again.
func (d *choice) number() uint64 {
	switch {
	case d.given != 0:
		return d.given
	case d.visit != 0:
		return d.visit<<visitShift | d.key>>(64-visitShift)
	case d.kind == chooseStall:
		return d.place>>32<<placeShift | d.key>>(64-placeShift)
	}
	return 0
}

// placeIn returns the name of the place or of the visit in the number of a choice.
func placeIn(number uint64) uint64 {
	if visit := number >> visitShift; visit >= visitMark {
		return visit
	}
	return number >> placeShift
}

// MaxChoice returns the largest value that a choice of a program's scheduler can have. A stall has a
// larger value only if it is aimed at a timer, see [StallTime]. ok is false for the points of other modules.
func MaxChoice(point string) (most int64, ok bool) {
	rest, ours := strings.CutPrefix(point, "go/")
	node, kind, whole := strings.Cut(rest, "/")
	if !ours || !whole || node == "" {
		return 0, false
	}
	switch kind {
	case choiceNames[chooseStall]:
		return longestStall, true
	case choiceNames[chooseSelect], choiceNames[choosePick]:
		return 1<<16 - 1, true
	case choiceNames[chooseSwitch]:
		return math.MaxInt32, true
	}
	return 0, false
}

// givenChoices returns those of a replay that the scheduler of programs makes: those that are
// found by what they are about, and by the name of their node the stalls that are found by
// their place.
func givenChoices(list []kernel.Choice) (given []choice, stalls map[string][]stall, err error) {
	stalls = map[string][]stall{}
	for _, c := range list {
		if !strings.HasPrefix(c.Point, "go/") {
			continue
		}
		most, ok := MaxChoice(c.Point)
		kind := uint16(slices.Index(choiceNames[:], path.Base(c.Point)))
		if IsStall(c) {
			most = math.MaxUint32
		}
		switch {
		case !ok:
			return nil, nil, fmt.Errorf("simgo: the schedule has a choice at %q; programs choose at go/<node>/select, stall, pick and switch", c.Point)
		case c.Value < 1 || c.Value > most:
			return nil, nil, fmt.Errorf("simgo: the schedule has the choice %d at %s; it must be between 1 and %d", c.Value, c.Point, most)
		case c.Of == 0 && (IsStall(c) || IsSwitch(c)) && placeIn(c.N) != 0:
			node := nodeOf(c)
			stalls[node] = append(stalls[node], stall{place: placeIn(c.N), kind: kind, number: c.N, from: epoch + int64(c.Time), value: uint32(c.Value)})
			continue
		case c.Of == 0:
			return nil, nil, fmt.Errorf("simgo: the schedule has a choice at %s that does not say what it is about; such choices are found by that alone", c.Point)
		}
		given = append(given, choice{key: c.Of, kind: kind, value: uint32(c.Value)})
	}
	return given, stalls, nil
}

// mayBeInLibrary reports whether a choice can be one at an interleaving point of the standard library. A
// replay that has none is faster.
func mayBeInLibrary(c kernel.Choice) bool {
	visit := c.N >> visitShift
	return (IsStall(c) || IsSwitch(c)) && (c.N == 0 || visit >= visitMark && visit&libraryMark == libraryMark)
}

// IsStall reports whether a choice made a goroutine stall. A stall without Of applies to the node's
// first goroutine that reaches the same place at or after the choice's Time.
func IsStall(c kernel.Choice) bool {
	return strings.HasPrefix(c.Point, "go/") && strings.HasSuffix(c.Point, "/"+choiceNames[chooseStall])
}

// IsSwitch reports whether a choice preempted a goroutine in favor of another runnable goroutine. A switch
// without Of applies as a stall without Of does.
func IsSwitch(c kernel.Choice) bool {
	return strings.HasPrefix(c.Point, "go/") && strings.HasSuffix(c.Point, "/"+choiceNames[chooseSwitch])
}

// StallTime returns how long a stall takes.
func StallTime(c kernel.Choice) time.Duration {
	if c.Value >= exactStall {
		return time.Duration(c.Value-exactStall) * time.Microsecond
	}
	if c.Value > longestStall {
		return time.Duration(min(max(c.Value, shortestAimed), math.MaxInt32)) * time.Millisecond
	}
	return time.Microsecond << max(c.Value, 0)
}

// LimitStalls sets how long a goroutine that could run is held up at most, at a time. 0 keeps the default
// of 16 ms, and a negative limit allows no stalls. With a limit above the default, some stalls end just
// after a pending timer. The limit also shortens the stalls of a replay. Call it before [Runtime.Run].
func (r *Runtime) LimitStalls(limit time.Duration) {
	r.options.stallLimit = stallLimitOf(limit)
	r.options.drawSearch(r.options.seed)
}

// HasOwnCounters reports whether the running goroutine may use counters that belong to programs alone. It may not
// within a call into the simulator.
func (p *Process) HasOwnCounters() bool { return !door.inCallback() }

// stallLimitOf returns the runtime's option for a limit on stalls.
func stallLimitOf(limit time.Duration) int32 {
	switch {
	case limit == 0:
		return 0
	case limit < 2*time.Microsecond:
		return -1
	case limit < shortestAimed*time.Millisecond:
		return int32(bits.Len64(uint64(limit/time.Microsecond)) - 1)
	}
	return int32(min(limit/time.Millisecond, math.MaxInt32))
}

// nodeOf returns the name of the node whose program makes a choice.
func nodeOf(c kernel.Choice) string {
	node, _, _ := strings.Cut(strings.TrimPrefix(c.Point, "go/"), "/")
	return node
}

// choices makes those of the scheduler choices of the run.
type choices struct {
	sim       *kernel.Sim
	stalls    map[string][]stall // of a replay, by node
	points    map[point]*kernel.ChoicePoint
	origins   map[uint64]Origin // by what they are about; nil unless they are kept
	replay    bool
	inLibrary bool          // a given choice may be in the standard library
	notable   []string      // in words, those of the last event that its record tells
	switches  []fact.Switch // the same as values
	stalled   []fact.Stall  // has the stacks of the stalls among them, in a replay

	stacksTaken int // for the stalls of the whole run
}

// point is where a choice is made.
type point struct {
	node *kernel.Node
	kind uint16
}

func (c *choices) init(s *kernel.Sim, replay bool) {
	c.sim, c.replay = s, replay
	c.points = map[point]*kernel.ChoicePoint{}
	if s.Level() == kernel.LevelFull {
		c.origins = map[uint64]Origin{}
	}
}

// holdsUp reports whether a choice lets time pass while a goroutine could run. A bubble's clock stands still meanwhile.
func holdsUp(d choice) bool { return d.kind == chooseStall && d.value != 0 && !d.inBubble }

// Stalled reports whether a goroutine has stalled in an earlier event, outside of a synctest bubble.
func (r *Runtime) Stalled() bool { return r.stalled }

// recordChoices tells the simulator what the scheduler has chosen.
func (r *Runtime) recordChoices() {
	taken := door.takeChoices()
	r.stalled = r.stalled || slices.ContainsFunc(taken, holdsUp)
	if r.choices.origins == nil && (!r.options.replay || r.options.explores) {
		return
	}
	for i := range taken {
		d := &taken[i]
		r.choices.record(r.nodes[d.process], d, r.observed.task(d.task)) // also of a process that has just exited
		if holdsUp(*d) {
			r.noteStall(d)
		}
	}
	r.choices.annotate()
}

func (c *choices) record(n *kernel.Node, d *choice, task fact.Task) {
	at := point{n, d.kind}
	p := c.points[at]
	if p == nil {
		p = c.sim.ChoicePoint(pointName(n, d.kind))
		c.points[at] = p
	}
	of := d.key
	if d.given != 0 {
		of = 0
	}
	if p.SettleOf(d.number(), of, int64(d.value)) == 0 || c.origins == nil {
		return
	}
	origin := d.origin()
	c.origins[cmp.Or(of, d.given)] = origin
	if d.kind == chooseStall || c.replay {
		made := kernel.Choice{Point: pointName(n, d.kind), Value: int64(d.value)}
		decision := switchOf(made, origin)
		decision.For = task
		if d.kind == chooseStall && c.replay {
			stall := fact.Stall{Choice: of, Goroutine: origin.Goroutine, Length: decision.Stall, Lines: c.stalledLines(d)}
			c.stalled = append(c.stalled, stall)
		}
		c.notable, c.switches = append(c.notable, Describe(made, origin)), append(c.switches, decision)
	}
}

// annotate adds the notable choices to the record of the turns in which they were made: stalls, and
// in a replay all, since a shrunk schedule has only those that the failure needs.
func (c *choices) annotate() {
	if len(c.notable) > 0 {
		c.sim.Annotate("interleaving", strings.Join(c.notable, "; "))
		fact.Switches.Add(c.sim, c.switches)
		c.notable, c.switches = c.notable[:0], nil
	}
	if len(c.stalled) > 0 {
		fact.Stalls.Add(c.sim, c.stalled)
		c.stalled = nil
	}
}

// pointName returns the name of the point at which the scheduler of a node's program makes choices
// of a kind.
func pointName(n *kernel.Node, kind uint16) string { return "go/" + n.Name() + "/" + choiceNames[kind] }
