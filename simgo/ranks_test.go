package simgo_test

import (
	"maps"
	"math/rand/v2"
	"sync"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/kernel"
)

// TestMapsWithPointerKeys checks the contents of such maps against a slice, since the runtime stores their keys
// in its own way. It does so outside and inside of a simulation.
func TestMapsWithPointerKeys(t *testing.T) {
	fromOutside := map[any]int{}
	changeAtRandom(t, fromOutside)
	simulate(t, kernel.Config{Seed: 1}, func(w *world) {
		w.AddNode("n1", w.rt.Main(func() {
			changeAtRandom(t, map[any]int{})
			changeAtRandom(t, make(map[any]int, 2000))
			changeAtRandom(t, fromOutside)
		}))
	}, runFor(time.Second)).mustPass(t)
}

// changeAtRandom lets a map grow and shrink. The map keeps the entries that it had before, until it is cleared.
func changeAtRandom(t *testing.T, m map[any]int) {
	t.Helper()
	var keys []any
	var present []bool
	for key := range m {
		m[key] = len(keys)
		keys, present = append(keys, key), append(present, true)
	}
	for i := 0; len(keys) < 3000; i++ {
		key := []any{new(int), i, [2]*int{new(int)}}[i%3]
		if _, isOld := m[key]; !isOld {
			keys, present = append(keys, key), append(present, false)
		}
	}
	chance := rand.New(rand.NewPCG(1, 2))
	for round, span := range []int{3000, 3000, 3000, 10, 20, 3000} {
		switch round {
		case 1:
			original := m
			m = maps.Clone(m)
			maps.DeleteFunc(original, func(_ any, i int) bool { return i%2 == 0 }) // the copy must not notice
		case 3:
			clear(m)
			clear(present)
		}
		for range 4000 {
			i := chance.IntN(span)
			if value, found := m[keys[i]]; found != present[i] || found && value != i {
				t.Errorf("round %d: key %d has %d, %v; want it present: %v", round, i, value, found, present[i])
				return
			}
			if present[i] = chance.IntN(3) > 0; present[i] {
				m[keys[i]] = i
			} else {
				delete(m, keys[i])
			}
		}
		visited := make([]bool, len(keys))
		for _, i := range m {
			visited[i] = true
		}
		for i := range keys {
			if visited[i] != present[i] {
				t.Errorf("round %d: a loop has visited key %d: %v; want %v", round, i, visited[i], present[i])
				return
			}
		}
	}
}

// TestRangeVisitsOnce: sync.Map promises that Range visits no key twice, also if the key is stored anew.
func TestRangeVisitsOnce(t *testing.T) {
	const keys = 100
	visits := 0
	simulate(t, kernel.Config{Seed: 1}, func(w *world) {
		w.AddNode("n1", w.rt.Main(func() {
			var m sync.Map
			for i := range keys {
				m.Store(new(int), i)
			}
			for key, value := range m.Range {
				m.Delete(key)
				m.Store(key, value)
				visits++
			}
		}))
	}, runFor(time.Minute)).mustPass(t)
	if visits != keys {
		t.Errorf("Range has made %d visits to %d keys", visits, keys)
	}
}

// TestKeysWithOneAddress: different keys can hold the same address. Deleting one of them must not lose another.
func TestKeysWithOneAddress(t *testing.T) {
	type (
		empty   struct{}
		nothing struct{}
		pair    struct{ first, _ int }
		texts   struct {
			a, b string
			p    *pair
		}
	)
	p := new(pair)
	twins := []any{
		p, &p.first, [1]*pair{p}, new(empty), new(nothing), (*pair)(nil), (*int)(nil),
		[2]any{nil, p}, [2]any{p, nil}, texts{"", "x", p}, texts{"x", "", p},
	}
	for deleted := range twins {
		m := map[any]int{}
		for i := range 20 {
			m[new(int)] = i
		}
		for i, key := range twins {
			m[key] = i
			m[key] = i
		}
		delete(m, twins[deleted])
		delete(m, twins[deleted])
		for i, key := range twins {
			if value, found := m[key]; found != (i != deleted) || found && value != i {
				t.Errorf("after key %d is deleted, key %d has %d, %v", deleted, i, value, found)
			}
		}
	}
}
