package simgo_test

import (
	crand "crypto/rand"
	"fmt"
	"hash/maphash"
	"math"
	"math/rand/v2"
	"runtime"
	"slices"
	"sync"
	"testing"
	"time"
	"unique"
	"weak"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
	"github.com/hmdsefi/faultline/simgo/internal/testprogram"
)

// TestObserversChangeNothing runs programs that tell every order that they can observe. They must tell the same in the
// first run of a seed, in a later run, with a full trace, and beside a hostile observer.
func TestObserversChangeNothing(t *testing.T) {
	var earlier []observation
	for seed := range seeds(2, 40) {
		fixture := make([]*testprogram.Object, 1000)
		for i := range fixture {
			fixture[i] = &testprogram.Object{ID: i}
		}
		want := observe(t, kernel.Config{Seed: seed}, fixture, nil)
		if slices.Equal(want, earlier) {
			t.Fatalf("seed %d has the orders of the seed before it", seed)
		}
		earlier = want
		compare := func(run string, got []observation) {
			if kinds := differingKinds(got, want); len(kinds) > 0 {
				t.Errorf("seed %d: %s changes %d kinds of observation, such as %q", seed, run, len(kinds), kinds[:min(len(kinds), 10)])
			}
		}
		compare("a second run", observe(t, kernel.Config{Seed: seed}, fixture, nil))
		compare("a full trace", observe(t, kernel.Config{Seed: seed, Level: kernel.LevelFull}, fixture, nil))
		compare("a hostile observer", observe(t, kernel.Config{Seed: seed}, fixture, &hostile{chance: rand.New(rand.NewPCG(seed, 1))}))
	}
}

// observation is one order that a program has told.
type observation struct{ node, kind, order string }

// observe runs the programs across a kill and a power loss. The observer may be nil.
func observe(t *testing.T, cfg kernel.Config, fixture []*testprogram.Object, observer *hostile) (told []observation) {
	t.Helper()
	simulate(t, cfg, func(w *world) {
		for _, name := range []string{"n1", "n2"} {
			s := testprogram.Surroundings{
				Tell: func(kind string, order any) {
					simgo.Current().Call(func() { told = append(told, observation{name, kind, fmt.Sprint(order)}) })
				},
				Expose:  func(e *testprogram.Exposed) { simgo.Current().Call(func() { observer.watch(e) }) },
				Visit:   func() { simgo.Current().Call(observer.act) },
				Fixture: fixture,
			}
			w.AddNode(name, w.rt.Main(func() { testprogram.Orders(s) }))
		}
		w.Invariant("observer", func(*kernel.Node) error {
			observer.act()
			observer.collect()
			return nil
		})
		w.rt.LimitStalls(10 * time.Microsecond) // or the large maps would take most of the run
		w.After(15*time.Millisecond, func() { w.Node("n1").Kill(); w.Node("n1").Start() })
		w.After(25*time.Millisecond, func() { w.Node("n2").PowerLoss(); w.Node("n2").Start() })
	}, runFor(50*time.Millisecond)).mustPass(t)
	if !slices.ContainsFunc(told, func(o observation) bool { return o.kind == "canceled contexts" }) {
		t.Fatalf("seed %d: no program has finished a round", cfg.Seed)
	}
	return told
}

// differingKinds compares the observations of two runs, kind by kind.
func differingKinds(got, want []observation) (kinds []string) {
	byKind := func(all []observation) map[string][]observation {
		groups := map[string][]observation{}
		for _, o := range all {
			groups[o.kind] = append(groups[o.kind], o)
		}
		return groups
	}
	gotByKind := byKind(got)
	for kind, list := range byKind(want) {
		if !slices.Equal(gotByKind[kind], list) {
			kinds = append(kinds, kind)
		}
	}
	if len(kinds) == 0 && !slices.Equal(got, want) {
		return []string{"the order of the observations"}
	}
	slices.Sort(kinds)
	return kinds
}

// hostile is an observer that uses all that programs use, at random moments. It acts between events, and on the
// goroutines of programs while they call the simulator. A nil observer does nothing.
type hostile struct {
	chance  *rand.Rand
	exposed *testprogram.Exposed
	kept    []any
}

func (h *hostile) watch(e *testprogram.Exposed) {
	if h != nil {
		h.exposed = e
	}
}

func (h *hostile) collect() {
	if h != nil && h.chance.IntN(16) == 0 {
		h.kept = nil
		runtime.GC()
	}
}

func (h *hostile) act() {
	if h == nil {
		return
	}
	actions := []func(){h.hashOwnObjects, h.allocate, h.draw, h.startTimer, h.choose, h.hashExposed, h.readExposed}
	for _, action := range actions {
		if h.chance.IntN(3) == 0 {
			action()
		}
	}
}

func (h *hostile) hashOwnObjects() {
	objects, floats := map[*testprogram.Object]int{}, map[float64]int{math.NaN(): 1}
	var shared sync.Map
	for i := range h.chance.IntN(20) {
		o := &testprogram.Object{ID: i}
		objects[o] = i
		shared.Store(o, i)
		unique.Make[any](o)
	}
	for o := range objects {
		h.kept = append(h.kept, o, len(floats))
	}
}

func (h *hostile) allocate() {
	h.kept = append(h.kept, make([]byte, h.chance.IntN(4000)), &testprogram.Object{}, unique.Make(h.chance.IntN(1000)))
}

func (h *hostile) draw() { h.kept = append(h.kept, rand.Uint64(), crand.Text()) }

func (h *hostile) startTimer() { time.NewTimer(time.Hour).Stop() }

// choose makes a select choose among its ready cases.
func (h *hostile) choose() {
	a, b := make(chan int, 1), make(chan int, 1)
	select {
	case a <- 1:
	case b <- 1:
	}
}

// hashExposed hashes the objects of a program before the program does, and in another order.
func (h *hostile) hashExposed() {
	if h.exposed == nil {
		return
	}
	seed, seen := maphash.MakeSeed(), map[*testprogram.Object]uint64{}
	for _, o := range slices.Backward(h.exposed.Objects) {
		seen[o] = maphash.Comparable(seed, o)
		h.kept = append(h.kept, weak.Make(o))
	}
}

// readExposed looks into the maps of a program, also for keys that are not there yet, and borrows from its pool.
func (h *hostile) readExposed() {
	e := h.exposed
	if e == nil || e.Map == nil {
		return
	}
	for _, o := range slices.Backward(e.Objects) {
		_, inSyncMap := e.SyncMap.Load(o)
		h.kept = append(h.kept, e.Map[o], inSyncMap)
	}
	for _, id := range e.Map {
		h.kept = append(h.kept, id)
	}
	e.Pool.Get()
}
