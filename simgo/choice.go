package simgo

import (
	"cmp"
	"fmt"
	"runtime"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/kernel"
)

// choiceNames end the names of choice points.
var choiceNames = [choiceKinds]string{"select", "stall", "pick"}

// placeShift is where the name of the place begins in the number of a stall. The bits below
// tell apart the stalls of a place. JSON can hold such numbers.
const placeShift = 20

// number returns the N of a choice. For a stall that is enough to find it again.
func (d *choice) number() uint64 {
	switch {
	case d.given != 0:
		return d.given
	case d.kind == chooseStall:
		return d.place>>32<<placeShift | d.key>>(64-placeShift)
	}
	return 0
}

// odds draws how wild the scheduler of a run is: some bugs need many unusual choices,
// others a single one among many usual ones.
func odds(seed uint64) [choiceKinds]uint32 {
	s := kernel.NewStream(seed, "go/policy")
	stall := [...]uint32{0, 300, 2000, 10000}[s.Below(0, 4)]
	pick := [...]uint32{0, 300, 3000, 20000}[s.Below(1, 4)]
	return [choiceKinds]uint32{chooseSelect: 32768, chooseStall: stall, choosePick: pick}
}

// MaxChoice returns the largest value that a choice of a program's scheduler can have.
// ok is false for the points of other modules.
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
		switch {
		case !ok:
			return nil, nil, fmt.Errorf("simgo: the schedule has a choice at %q; programs choose at go/<node>/select, stall and pick", c.Point)
		case c.Value < 1 || c.Value > most:
			return nil, nil, fmt.Errorf("simgo: the schedule has the choice %d at %s; it must be between 1 and %d", c.Value, c.Point, most)
		case c.Of == 0 && IsStall(c) && c.N>>placeShift != 0:
			node := nodeOf(c)
			stalls[node] = append(stalls[node], stall{place: c.N >> placeShift, number: c.N, from: epoch + int64(c.Time), value: uint32(c.Value)})
			continue
		case c.Of == 0:
			return nil, nil, fmt.Errorf("simgo: the schedule has a choice at %s that does not say what it is about; such choices are found by that alone", c.Point)
		}
		given = append(given, choice{key: c.Of, value: uint16(c.Value)})
	}
	return given, stalls, nil
}

// IsStall reports whether a choice made a goroutine stall. A stall without Of does not say
// which one: it is the first of the node that comes by the same place, from the Time of the
// choice on.
func IsStall(c kernel.Choice) bool {
	return strings.HasPrefix(c.Point, "go/") && strings.HasSuffix(c.Point, "/"+choiceNames[chooseStall])
}

// StallTime returns how long a stall takes.
func StallTime(c kernel.Choice) time.Duration {
	return time.Microsecond << min(max(c.Value, 0), longestStall)
}

// nodeOf returns the name of the node whose program makes a choice.
func nodeOf(c kernel.Choice) string {
	node, _, _ := strings.Cut(strings.TrimPrefix(c.Point, "go/"), "/")
	return node
}

// choices makes those of the scheduler choices of the run.
type choices struct {
	sim     *kernel.Sim
	taken   []choice
	stalls  map[string][]stall // of a replay, by node
	points  map[point]*kernel.ChoicePoint
	origins map[uint64]Origin // by what they are about; nil unless they are kept
	replay  bool
	notable []string // in words, those of the last event that its record tells
}

// point is where a choice is made.
type point struct {
	node *kernel.Node
	kind uint16
}

func (c *choices) init(s *kernel.Sim, replay bool) {
	c.sim, c.replay = s, replay
	c.taken = make([]choice, 1<<10)
	c.points = map[point]*kernel.ChoicePoint{}
	if s.Level() == kernel.LevelFull {
		c.origins = map[uint64]Origin{}
	}
}

// recordChoices tells the simulator what the scheduler has chosen.
func (r *Runtime) recordChoices() {
	n := door.takeChoices(r.choices.taken)
	if r.choices.origins == nil && !r.options.replay {
		return
	}
	for i := range r.choices.taken[:n] {
		d := &r.choices.taken[i]
		r.choices.record(r.nodes[d.process], d) // also of a process that has just exited
	}
	r.choices.annotate()
}

func (c *choices) record(n *kernel.Node, d *choice) {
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
		c.notable = append(c.notable, Describe(kernel.Choice{Point: pointName(n, d.kind), Value: int64(d.value)}, origin))
	}
}

// annotate adds the notable choices to the record of the turns in which they were made: stalls, and
// in a replay all, since a shrunk schedule has only those that the failure needs.
func (c *choices) annotate() {
	if len(c.notable) > 0 {
		c.sim.Annotate("interleaving", strings.Join(c.notable, "; "))
		c.notable = c.notable[:0]
	}
}

// pointName returns the name of the point at which the scheduler of a node's program makes choices
// of a kind.
func pointName(n *kernel.Node, kind uint16) string { return "go/" + n.Name() + "/" + choiceNames[kind] }

// Origin says where in a program its scheduler made a choice. Places are a file and a
// line, such as store.go:139.
type Origin struct {
	// Func is the function that was running: one of the program itself where there
	// is one on the stack, and not of the standard library.
	Func string `json:"func,omitempty"`
	// At is the place in that function.
	At string `json:"at,omitempty"`
	// Started is the go statement that started the goroutine, or the call that led to
	// one in the standard library. It is empty for the main goroutine.
	Started string `json:"started,omitempty"`
	// Before is the go statement of the goroutine that could have run earlier, when
	// the choice was which one runs next.
	Before string `json:"before,omitempty"`
}

// Origin returns where in a program a choice was made. ok is false when that is not
// known: it is for choices of programs, in runs that keep the whole trace.
func (r *Runtime) Origin(c kernel.Choice) (o Origin, ok bool) {
	o, ok = r.choices.origins[cmp.Or(c.Of, c.N)]
	return o, ok && strings.HasPrefix(c.Point, "go/")
}

func (d *choice) origin() Origin {
	if d.kind == choosePick {
		return Origin{Before: place(d.pcs[0]), Started: place(d.pcs[1])}
	}
	o := Origin{Started: place(d.started)}
	frames := runtime.CallersFrames(d.pcs[:])
	for more := true; more; {
		var f runtime.Frame
		if f, more = frames.Next(); f.Function == "" {
			break
		}
		if o.At == "" || UnderTest(f) {
			o.Func, o.At = f.Function, placeOf(f)
		}
		if UnderTest(f) {
			break
		}
	}
	return o
}

// Describe says in words what a choice of a program's scheduler did. It is empty for
// choices of other modules.
func Describe(c kernel.Choice, o Origin) string {
	rest, _ := strings.CutPrefix(c.Point, "go/")
	node, kind, _ := strings.Cut(rest, "/")
	who := "a goroutine of " + node
	if o.Started != "" {
		who = fmt.Sprintf("the goroutine of %s started at %s", node, o.Started)
	}
	at := ""
	if o.At != "" {
		at = " at " + o.At
	}
	switch kind {
	case choiceNames[chooseStall]:
		return fmt.Sprintf("%s stalls for %v%s", who, StallTime(c), at)
	case choiceNames[chooseSelect]:
		return fmt.Sprintf("%s takes ready case %d of its select%s", who, c.Value+1, at)
	case choiceNames[choosePick]:
		text := fmt.Sprintf("%s runs before %d that waited for longer", who, c.Value)
		if o.Before != "" {
			text += ", the first of them started at " + o.Before
		}
		return text
	}
	return ""
}
